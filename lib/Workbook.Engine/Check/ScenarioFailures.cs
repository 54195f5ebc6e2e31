using System.Collections.Concurrent;

namespace Workbook.Check;

/// <summary>
/// The runs of an exploration in which the scenario itself threw. The other runs go on, because one
/// of them may break a property.
/// </summary>
internal sealed class ScenarioFailures
{
    /// <summary>An endless run takes long, so an exploration ends with this many of them.</summary>
    private const int MaxEndlessRuns = 3;

    private int _endlessRunCount;

    public int Count { get; private set; }

    public ScenarioException? First { get; private set; }

    public bool HasTooManyEndlessRuns => _endlessRunCount >= MaxEndlessRuns;

    /// <summary>
    /// Plays runs on all cores, and returns the results of those that did not throw. The results
    /// are the same as on one core.
    /// </summary>
    public List<T> PlayAll<T>(int count, Func<int, T> play)
    {
        var results = new T[count];
        var failures = new ScenarioException?[count];
        var endlessRuns = new ConcurrentQueue<int>();
        Explore.RunOnAllCores(count, number =>
        {
            var earlierEndlessRuns = endlessRuns.IsEmpty ? 0 : endlessRuns.Count(other => other < number);
            if (earlierEndlessRuns >= MaxEndlessRuns) return;

            try
            {
                results[number] = play(number);
            }
            catch (ScenarioException failure) when (!failure.IsCancellation)
            {
                failures[number] = failure;
                if (IsEndless(failure)) endlessRuns.Enqueue(number);
            }
        });

        var goodResults = new List<T>(count);
        for (var number = 0; number < count && !HasTooManyEndlessRuns; number++)
        {
            if (failures[number] is { } failure) Add(failure);
            else goodResults.Add(results[number]);
        }

        return goodResults;
    }

    private void Add(ScenarioException failure)
    {
        Count++;
        First ??= failure;
        if (IsEndless(failure)) _endlessRunCount++;
    }

    private static bool IsEndless(ScenarioException failure) =>
        failure.InnerException is EndlessRunException or InsufficientExecutionStackException or OutOfMemoryException;
}
