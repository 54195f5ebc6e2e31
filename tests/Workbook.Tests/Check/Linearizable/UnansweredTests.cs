using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check.Linearizable;

/// <summary>
/// Servers that crash leave calls without an answer by the thousand. Where one can say where they
/// belong, that must not take a search through all that may have happened.
/// </summary>
public sealed class UnansweredTests
{
    private static readonly SearchLimits FewSteps = new() { Time = TimeSpan.FromHours(1), Steps = 2_000_000 };

    /// <summary>
    /// The function that changes an object, the one that looks at it, and the object itself.
    /// </summary>
    private static readonly Dictionary<
        string, (string Change, string Look, Func<List<int>, string?> Seen)> Objects = new()
        {
            ["set"] = ("add", "read", members => $"[{string.Join(' ', members)}]"),
            ["queue"] = ("enqueue", "drain", members => $"[{string.Join(' ', members)}]"),
            ["counter"] = ("increment", "read", members => $"{members.Count}"),
            ["register"] = ("write", "read", members => members.Count == 0 ? null : $"{members[^1]}"),
            ["kv"] = ("append", "get", members => string.Concat(members.Select(member => $"{member},"))),
        };

    public static TheoryData<string> Names => [.. Objects.Keys];

    [Theory, Slow]
    [MemberData(nameof(Names))]
    public void Two_thousand_changes_that_are_mostly_unanswered_are_judged(string name)
    {
        var operations = Changes(2_040, name, new Rng(1));
        var verdict = new History(operations).IsLinearizable(Model.Named(name), FewSteps);
        Assert.True(verdict.Verdict == Verdict.Yes, verdict.Reason);

        // The last look misses changes that had been answered.
        var last = operations.FindLastIndex(operation => operation.Client == "r");
        operations[last] = operations[last] with
        {
            Result = operations.Find(operation => operation.Client == "r")!.Result,
        };
        verdict = new History(operations).IsLinearizable(Model.Named(name), FewSteps);
        Assert.True(verdict.Verdict == Verdict.No, verdict.Reason);
    }

    [Fact]
    public void An_addition_that_nobody_saw_is_left_out_also_where_something_is_removed()
    {
        var history = Sketch.History(
            string.Join("; ", Enumerable.Range(1, 30).Select(number => $"c{number} 0-? add {number}"))
                + "; r 1-2 add 0; r 3-4 remove 0; r 5-6 read = [7]; r 7-8 read = [0 7]");
        Assert.Equal(Verdict.No, history.IsLinearizable(null, FewSteps).Verdict);
    }

    /// <summary>
    /// Changes one after the other, each by a client of its own. One in five is answered; of the
    /// others half happen, some of them later. Now and then somebody looks.
    /// </summary>
    private static List<Operation> Changes(int count, string name, Rng random)
    {
        var (change, look, seen) = Objects[name];
        var (operations, members, late) = (new List<Operation>(), new List<int>(), new List<int>());
        for (var number = 0; number < count; number++)
        {
            var isAnswered = random.Chance(0.2);
            operations.Add(new($"c{number}", change, 10 * number, isAnswered ? (10 * number) + 5 : Operation.Never)
            {
                Argument = name switch { "counter" => null, "kv" => $"{number},", _ => $"{number}" },
                Outcome = isAnswered ? Outcome.Ok : Outcome.Unknown,
            });
            if (isAnswered || random.Chance(0.25)) members.Add(number);
            else if (random.Chance(0.3)) late.Add(number);
            if (number % 50 != 49) continue;
            members.AddRange(late);
            late.Clear();
            operations.Add(new("r", look, (10 * number) + 6, (10 * number) + 7) { Result = seen(members) });
            if (look == "drain") members.Clear();
        }

        return operations;
    }
}
