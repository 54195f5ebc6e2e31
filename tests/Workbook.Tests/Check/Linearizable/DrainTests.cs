using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check.Linearizable;

/// <summary>
/// A client that drains a queue dequeues one element after the other until there is none, while
/// others may do the same.
/// </summary>
public sealed class DrainTests
{
    [Theory]
    [InlineData("c1 1-2 enqueue 1; c1 3-4 enqueue 2; c2 5-6 drain = [1 2]", "")]
    [InlineData("c1 1-2 enqueue 1; c1 3-4 enqueue 2; c2 5-9 drain = [1]; c3 6-8 drain = [2]", "")]
    [InlineData("c1 1-? enqueue 1; c2 3-4 enqueue 2; c2 5-6 drain = [2]", "")]
    [InlineData("c1 1-? enqueue 1; c2 3-4 enqueue 2; c2 5-6 drain = [2 1]", "")]
    [InlineData("c1 1-2 enqueue 1; c3 3-? drain; c1 5-6 enqueue 2; c2 7-8 drain", "")]
    [InlineData("c1 1-2 enqueue 1; c1 3-4 enqueue 2; c2 5-6 drain = [2 1]",
        "enqueue(1) of client c1 was done before enqueue(2) of client c1 began, "
            + "but drain() = [2 1] of client c2 has them the other way round.")]
    [InlineData("c1 1-2 enqueue 1; c1 3-4 enqueue 2; c2 5-6 drain = [2]",
        "drain() = [2] of client c2 found nothing, but 1 was in the queue all the time.")]
    [InlineData("c1 1-2 enqueue 1; c2 3-4 drain = [1 1]",
        "1 was put in once, but taken out by drain() = [1 1] of client c2 and by drain() = [1 1] of client c2.")]
    public void A_drain_takes_out_everything_in_order(string history, string reason) =>
        Assert.Equal(reason, Sketch.History(history).IsLinearizable(Model.Queue).Reason);

    [Fact]
    public void Elements_that_are_equal_cannot_be_told_apart_in_a_drain()
    {
        var found = Sketch.History("c1 1-2 enqueue 1; c1 3-4 enqueue 1; c2 5-6 drain = [1 1]").IsLinearizable();
        Assert.Equal("unknown: A drain can be judged only where no two elements that come out are equal.", $"{found}");
    }

    [Fact, Slow]
    public void The_checker_finds_an_order_exactly_where_there_is_one()
    {
        var verdicts = new int[2];
        for (var seed = 0; seed < Seeds.Count(4_000); seed++)
        {
            var history = Draw(new Rng((ulong)seed));
            var has = EveryOrder.HasOne([.. history.SelectMany(OneByOne)], "", EveryOrder.Queue, Precedes);
            var found = new History(history).IsLinearizable(Model.Queue);
            Assert.True(
                found.Verdict == (has ? Verdict.Yes : Verdict.No),
                $"seed {seed}: {found}, of {string.Join("; ", history.Select(operation => $"{operation} {operation.Invoked}-{operation.Returned}"))}");
            verdicts[has ? 1 : 0]++;
        }

        Assert.All(verdicts, count => Assert.True(count > Seeds.Count(4_000) / 10));
    }

    /// <summary>A drain as the dequeues that it is made of, numbered.</summary>
    private static IEnumerable<Operation> OneByOne(Operation operation) => operation.Function != "drain" ? [operation]
        : operation.Result!.Trim('[', ']').Split(' ', StringSplitOptions.RemoveEmptyEntries).Append(null)
            .Select((value, place) => operation with { Function = "dequeue", Result = value, Key = $"{place}" });

    private static bool Precedes(Operation first, Operation other) => first.Precedes(other)
        || (first.Client == other.Client
            && first.Invoked == other.Invoked
            && string.CompareOrdinal(first.Key, other.Key) < 0);

    /// <summary>
    /// A few clients put something in while two drain the queue; then some answers are changed.
    /// </summary>
    private static List<Operation> Draw(Rng random)
    {
        var (operations, queue) = (new List<Operation>(), new Queue<string>());
        var puts = Enumerable.Range(0, random.Next(1, 5))
            .Select(put => (Value: $"{put}", From: random.Next(10), At: random.Next(4), Until: random.Next(6)))
            .ToList();
        foreach (var (value, from, at, until) in puts)
        {
            var isKnown = random.Chance(0.8);
            operations.Add(new Operation(
                $"c{value}", "enqueue", 10 * from, isKnown ? 10 * (from + at + until) + 5 : Operation.Never)
            {
                Argument = value,
                Outcome = isKnown ? Outcome.Ok : Outcome.Unknown,
            });
        }

        List<(int Begin, List<string> Took)> drains = [(random.Next(14), []), (random.Next(14), [])];
        for (var now = 0; now < 40; now++)
        {
            foreach (var (value, _, _, _) in puts.Where(put => put.From + put.At == now)) queue.Enqueue(value);
            foreach (var (drain, (begin, took)) in drains.Index().ToList())
            {
                if (begin > now || operations.Exists(operation => operation.Client == $"d{drain}")) continue;
                if (queue.TryDequeue(out var first))
                {
                    took.Add(first);
                }
                else
                {
                    operations.Add(new Operation($"d{drain}", "drain", 10 * begin, 10 * now + 6)
                    {
                        Result = Changed(random, took),
                    });
                }
            }
        }

        return operations;
    }

    private static string Changed(Rng random, List<string> took)
    {
        if (took.Count > 0 && random.Chance(0.2)) took.RemoveAt(random.Next(took.Count));
        if (took.Count > 1 && random.Chance(0.3)) took.Reverse();
        return $"[{string.Join(' ', took)}]";
    }
}
