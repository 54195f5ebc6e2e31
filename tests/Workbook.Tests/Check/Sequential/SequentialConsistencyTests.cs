using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Check.Linearizable;

namespace Workbook.Tests.Check.Sequential;

/// <summary>
/// Known histories get their verdicts and reasons, and random ones are judged as by the definition.
/// </summary>
public sealed class SequentialConsistencyTests(ITestOutputHelper output)
{
    private const string Cycle = " Together these form a cycle, so no order exists.";

    [Fact]
    public void A_stale_read_is_sequentially_consistent_but_not_linearizable()
    {
        var history = History.Parse("c1: |-Wx1-|\nc2:         |-Rxnil-|");
        Assert.Equal(Verdict.No, history.IsLinearizable().Verdict);
        Assert.Equal("yes: Rxnil Wx1", history.IsSequentiallyConsistent().ToString());
    }

    [Fact]
    public void Store_buffering_is_causal_and_each_key_has_an_order_but_the_whole_has_none()
    {
        var history = Sessions("c1: Wx1 Ry-|c2: Wy1 Rx-");
        Assert.Equal(Verdict.Yes, history.IsCausal().Verdict);
        Assert.All(
            history.Operations.GroupBy(step => step.Values[0].Key),
            key => Assert.Equal(Verdict.Yes, new CausalHistory(key).IsSequentiallyConsistent().Verdict));
        Assert.Equal(
            "no: Client c1 calls Wx1 before its empty read of y. "
                + "Client c1's empty read of y misses Wy1 of client c2, so it comes before that write. "
                + "Client c2 calls Wy1 before its empty read of x. "
                + "Client c2's empty read of x misses Wx1 of client c1, so it comes before that write." + Cycle,
            history.IsSequentiallyConsistent().ToString());
    }

    [Theory]
    [InlineData("c1: Wx1|c2: Rx7", "Rx7 of client c2 sees a value that nobody wrote.")]
    [InlineData(
        "c1: Wx1 Wx2|c2: Rx2 Rx1",
        "Client c1 calls Wx1 before Wx2. So Wx2 of client c1 replaces the value of Wx1, and must come after Rx1 of "
            + "client c2.")]
    [InlineData(
        "c1: Wx1 Rx2|c2: Wx2 Rx1",
        "Rx2 of client c1 sees Wx2 of client c2 instead of Wx1, so Wx1 comes before")]
    [InlineData("c1: Wx1|c2: Wy1|c3: Rx1 Ry-|c4: Ry1 Rx-", "Ry1 of client c4 sees Wy1 of client c2, so it comes after")]
    public void A_no_says_which_operations_clash(string text, string sentence) =>
        Assert.Contains(sentence, Sessions(text).IsSequentiallyConsistent().Reason, StringComparison.Ordinal);

    [Fact]
    public void The_core_lacks_the_operations_that_do_not_matter() => Assert.Equal(
        "Wx1 Wy1 Ry1 Rxnil",
        string.Join(' ', Sessions("c1: Wz1 Wx1 Rz1 Wy1 Wy2|c2: Rz- Ry1 Wz2 Rx-").IsSequentiallyConsistent().Core));

    [Fact]
    public void A_no_without_a_cycle_shows_the_longest_attempt() => Assert.Equal(
        "No order keeps each client's own order and explains all results. The longest attempt is enqueue(1) "
            + "enqueue(2). Dequeue() = 2 of client c2 cannot come next, because the queue holds [1 2].",
        History.Parse("c1: |-enqueue(1)-| |-enqueue(2)-|\nc2: |-dequeue() = 2-|").IsSequentiallyConsistent().Reason);

    [Theory]
    [InlineData("c1: |-Wx1?-| |-Rxnil-| |-Rx1-|", Verdict.Yes)]
    [InlineData("c1: |-Wx1?-| |-Rx1-| |-Rxnil-|", Verdict.No)]
    [InlineData("c1: |-Rx1-| |-Wx1?-|", Verdict.No)]
    [InlineData("c1: |-Wx1?-|", Verdict.Unknown)]
    [InlineData("c1: |-fly(x)-|", Verdict.Unknown)]
    public void A_write_without_an_answer_may_happen_late_but_not_early(string drawing, Verdict verdict) =>
        Assert.Equal(verdict, History.Parse(drawing).IsSequentiallyConsistent().Verdict);

    [Fact]
    public void A_search_that_reaches_a_limit_says_unknown()
    {
        var history = Sessions("c1: Wx1|c2: Wy1|c3: Rx1 Ry-|c4: Ry1 Rx-");
        Assert.Equal(
            "unknown: The search took all of its 3 steps and had not decided.",
            history.IsSequentiallyConsistent(new() { Steps = 3 }).ToString());
        Assert.Equal(Verdict.Unknown, history.IsSequentiallyConsistent(new() { Memory = 100 }).Verdict);
        Assert.Equal(Verdict.Unknown, history.IsSequentiallyConsistent(new() { Time = TimeSpan.Zero }).Verdict);
    }

    [Fact]
    public void A_read_of_several_keys_is_refused() => Assert.Contains(
        "is a transaction", Sessions("c1: Wx1 get_trans(x,y)=(1,-)").IsSequentiallyConsistent().Reason,
        StringComparison.Ordinal);

    [Fact]
    public void Thousands_of_stale_reads_get_their_order()
    {
        var operations = Enumerable.Range(1, 2_000).SelectMany(value => new Operation[]
        {
            new("writer", "write", value, value) { Key = $"k{value % 3}", Argument = $"{value}" },
            new($"reader{value % 4}", "read", value + 50, value + 50) { Key = $"k{value % 3}", Result = $"{value}" },
        });
        var verdict = new History(operations).IsSequentiallyConsistent(
            limits: new() { Steps = 1_000_000, Time = TimeSpan.FromHours(1) });
        Assert.Equal(4_000, verdict.Order.Count);
    }

    [Theory, Slow]
    [InlineData("write read read")]
    [InlineData("write read cas")]
    [InlineData("append append get get put")]
    [InlineData("enqueue dequeue")]
    [InlineData("add remove contains")]
    public void Small_random_histories_are_judged_as_by_the_definition(string functions)
    {
        var (model, specification) = functions[0] switch
        {
            'w' => (Model.CasRegister, EveryOrder.Register),
            'e' => (Model.Queue, EveryOrder.Queue),
            _ when functions.StartsWith("add", StringComparison.Ordinal) => (Model.Set, EveryOrder.Set),
            _ => (Model.KeyValue, (EveryOrder.Specification)EveryOrder.KeyValue),
        };
        var (yes, no, onlySequential) = (0, 0, 0);
        for (var seed = 1; seed <= Seeds.Count(1_000); seed++)
        {
            var operations = Draw(new Rng((ulong)seed), functions.Split(' '), specification);
            var history = new History(operations);
            var verdict = history.IsSequentiallyConsistent(model);
            if (operations.TrueForAll(operation => operation.Outcome != Outcome.Ok)) continue;
            var hasOrder = HasOrder(operations, [], specification);
            Assert.True(verdict.Verdict == (hasOrder ? Verdict.Yes : Verdict.No), $"seed {seed}, {history}: {verdict}");
            if (hasOrder)
            {
                Assert.True(IsOrder(verdict.Order, operations, specification), $"seed {seed}, {history}: {verdict}");
                // The explanation is a second opinion: it must find nothing wrong here.
                Assert.Null(OrderCycle.Explain(operations.FindAll(call => call.Outcome != Outcome.Failed), model));
                yes++;
                if (history.IsLinearizable(model).Verdict == Verdict.No) onlySequential++;
            }
            else
            {
                Assert.False(HasOrder([.. verdict.Core], [], specification), $"seed {seed}, {history}: {verdict}");
                no++;
            }
        }

        var counts = $"{yes} had an order, {onlySequential} of them were not linearizable, and {no} had none.";
        output.WriteLine(counts);
        Assert.True(no > 20 && onlySequential > 20, counts);
    }

    private static CausalHistory Sessions(string text) => CausalHistory.Parse(text.Replace('|', '\n'));

    /// <summary>
    /// Three clients with skewed clocks use two keys. Now and then a key goes back to an old state.
    /// </summary>
    private static List<Operation> Draw(Rng random, string[] functions, EveryOrder.Specification specification)
    {
        var (operations, states) =
            (new List<Operation>(), new List<(string Key, string State)> { ("x", ""), ("y", "") });
        long[] clocks = [random.Next(12), random.Next(12), random.Next(12)];
        var values = random.Pick([2, 9]);
        for (var count = 0; count < 8; count++)
        {
            var (client, key, function) = (random.Next(3), random.Pick(["x", "x", "y"]), random.Pick(functions));
            var operation = new Operation($"c{client}", function, clocks[client], clocks[client] += random.Next(3))
            {
                Key = key,
                Argument = function is "read" or "get" or "dequeue" ? null : $"{random.Next(values)}",
                Expected = function == "cas" ? $"{random.Next(2)}" : null,
                Outcome = random.Chance(0.15) ? Outcome.Unknown : random.Chance(0.05) ? Outcome.Failed : Outcome.Ok,
            };
            var past = states.FindAll(state => state.Key == key);
            var (after, result) =
                specification((random.Chance(0.4) ? random.Pick(past) : past[^1]).State, operation)!.Value;
            if (operation.Outcome == Outcome.Ok || random.Chance(0.5)) states.Add((key, after));
            var isTold = operation.Outcome == Outcome.Ok && result != EveryOrder.AnyResult;
            operations.Add(operation with { Result = isTold ? result : null });
        }

        return operations;
    }

    /// <summary>Tries every order, from the definition alone.</summary>
    private static bool HasOrder(List<Operation> all, List<Operation> done, EveryOrder.Specification specification) =>
        Fits(done, all, specification) && (IsComplete(done, all) || all
            .Where(next => next.Outcome != Outcome.Failed && !Has(done, next))
            .Any(next => HasOrder(all, [.. done, next], specification)));

    private static bool IsOrder(
        IReadOnlyList<Operation> order, List<Operation> all, EveryOrder.Specification specification) =>
        IsComplete(order, all)
        && Enumerable.Range(1, order.Count).All(length => Fits([.. order.Take(length)], all, specification));

    private static bool IsComplete(IReadOnlyList<Operation> order, List<Operation> all) =>
        all.TrueForAll(operation => operation.Outcome != Outcome.Ok || Has(order, operation));

    /// <summary>
    /// Whether the last operation follows its client's earlier ones, and returns its result.
    /// </summary>
    private static bool Fits(List<Operation> order, List<Operation> all, EveryOrder.Specification specification)
    {
        if (order is not [.. var before, var last]) return true;
        var state = before.Where(operation => operation.Key == last.Key)
            .Aggregate("", (state, operation) => specification(state, operation)!.Value.State);
        var result = specification(state, last)!.Value.Result;
        return (last.Outcome == Outcome.Unknown || result == EveryOrder.AnyResult || result == last.Result)
            && !Has(before, last)
            && all.TakeWhile(operation => !ReferenceEquals(operation, last)).All(earlier =>
                earlier.Client != last.Client || earlier.Outcome != Outcome.Ok || Has(before, earlier));
    }

    private static bool Has(IEnumerable<Operation> operations, Operation wanted) =>
        operations.Any(operation => ReferenceEquals(operation, wanted));
}
