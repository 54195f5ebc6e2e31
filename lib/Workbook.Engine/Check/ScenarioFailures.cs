using System.Collections.Concurrent;

namespace Workbook.Check;

/// <summary>
/// The runs of an exploration in which the scenario itself threw. The other runs go on, because one
/// of them may break a property.
/// </summary>
internal sealed class ScenarioFailures
{
    /// <summary>An endless run takes long, so an exploration ends with this many of them.</summary>
    private const int MaxEndless = 3;

    private int _endless;

    public int Count { get; private set; }

    public ScenarioException? First { get; private set; }

    public bool AreTooMany => _endless >= MaxEndless;

    /// <summary>
    /// Plays runs on all cores, and returns the results of those that did not throw. The results
    /// are the same as on one core.
    /// </summary>
    public List<T> PlayAll<T>(int count, Func<int, T> play)
    {
        var results = new T[count];
        var failures = new ScenarioException?[count];
        var endless = new ConcurrentQueue<int>();
        Explore.OnAllCores(count, number =>
        {
            if (!endless.IsEmpty && endless.Count(other => other < number) >= MaxEndless) return;
            try
            {
                results[number] = play(number);
            }
            catch (ScenarioException failure) when (!failure.IsCancellation)
            {
                failures[number] = failure;
                if (IsEndless(failure)) endless.Enqueue(number);
            }
        });

        var played = new List<T>(count);
        for (var number = 0; number < count && !AreTooMany; number++)
        {
            if (failures[number] is { } failure) Add(failure);
            else played.Add(results[number]);
        }

        return played;
    }

    private void Add(ScenarioException failure)
    {
        Count++;
        First ??= failure;
        if (IsEndless(failure)) _endless++;
    }

    private static bool IsEndless(ScenarioException failure) =>
        failure.InnerException is EndlessRunException or InsufficientExecutionStackException or OutOfMemoryException;
}
