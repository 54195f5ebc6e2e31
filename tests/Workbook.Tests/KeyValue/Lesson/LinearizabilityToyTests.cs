using Workbook.Check;
using Workbook.Draw;
using Workbook.KeyValue;
using Workbook.Sim;
using Workbook.Stages;
using Workbook.Tests.Check.Linearizable;

namespace Workbook.Tests.KeyValue;

/// <summary>The history to drag: all that it draws and says is true.</summary>
public sealed class LinearizabilityToyTests
{
    [Fact]
    public void Each_example_has_the_verdict_and_the_reason_that_its_step_tells() => Assert.Equal(
        [
            "Four clients share x, which starts at 0. Wx1 Rx1 Wx2 Rx2",
            "That answer is right, too. Wx1 Wx2 Rx2 Rx2",
            "Dave gets an old value. Alice to Bob: 1 before 2, Bob to Dave: 2 before 1",
            "Now the same answer is right. Wx1 Rx1 Rx1 Wx2",
            "Carol sees 2, and later Dave sees 1. Alice to Carol: 1 before 2, Carol to Dave: 2 before 1",
            "Carol reads 2 before Bob writes it. Carol to Bob: read too early",
            "Carol and Dave disagree. Carol to Carol: 2 before 1, Dave to Dave: 1 before 2",
            "This read only looks stale. Wx1 Wx2 Wx1 Rx1",
        ],
        from scenario in new LinearizabilityToy().Scenarios
        from step in scenario.Steps
        let shown = Show(StageScript.Read(step.Script).Inputs["history"])
        select $"{step.Headline} " + (shown.Holds
            ? string.Join(' ', shown.Marks<TimePoint>().Select(shown.OperationAt))
            : string.Join(", ", shown.Marks<TimeArrow>()
                .Select(arrow => $"{arrow.Tail.Lane} to {arrow.Tip.Lane}: {arrow.Text}"))));

    [Fact]
    public void No_example_gives_a_challenge_away() => Assert.All(
        new StagePage(new LinearizabilityToy()).Recordings, recording => Assert.Empty(recording.Run.MetChallenges));

    [Theory]
    [InlineData("Alice write 1 50-50, Bob read 1 60-60", "**One server", "Alice writes 1, Bob reads 1.")]
    [InlineData("Alice write 1 50-50, Bob read 0 50-50", "**One server", "Bars that touch count as overlapping.")]
    [InlineData("Alice write 1 50-50, Bob read 0 51-51", "**No.**", "x has already left 0")]
    [InlineData("Alice write 1 0-9, Bob read 3 0-20", "**No.**", "nobody writes 3")]
    [InlineData("Alice write 1 0-9, Bob write 1 0-9, Carol read 1 20-30", "**One server", "Carol reads 1.")]
    [InlineData(
        "Alice write 1 0-9, Bob write 0 10-19, Carol read 0 20-30", "**One server", "Bob writes 0, Carol reads 0.")]
    [InlineData(
        "Alice write 1 0-9, Bob write 2 10-19, Carol read 1 20-29, Dave write 1 30-39",
        "**No.**", "Dave’s write of 1 is too late to help.")]
    [InlineData(
        "Alice write 1 0-9, Bob write 1 0-9, Carol write 2 10-19, Dave read 1 20-29",
        "**No.**", "No order explains Dave’s read of 1")]
    public void An_odd_history_is_explained(string history, string verdict, string reason)
    {
        Assert.StartsWith(verdict, Show(history).Sentence);
        Assert.Contains(reason, Show(history).Sentence);
    }

    [Theory]
    [InlineData("", "1 to 12 operations")]
    [InlineData("<img src=x>", "is not an operation like")]
    [InlineData("Alice erase 1 4-30", "is not an operation like")]
    [InlineData("Alice write 1 -4-30", "is not an operation like")]
    [InlineData("Eve write 1 4-30", "The clients are Alice, Bob, Carol and Dave.")]
    [InlineData("Alice write 7 4-30", "The values are 0, 1, 2 and 3.")]
    [InlineData("Alice write 1 4-99999999999", "A time is a whole number from 0 to 200.")]
    [InlineData("Alice write 1 30-4", "can’t end before it begins")]
    [InlineData("Alice write 1 4-30, Alice read 1 30-40", "must get an answer before the next request")]
    public void A_damaged_history_gets_one_sentence(string history, string complaint) =>
        Assert.Contains(complaint, Assert.Throws<FormatException>(() => Show(history)).Message);

    [Fact, Slow]
    public void Every_verdict_point_and_contradiction_agrees_with_trying_all_orders()
    {
        var (count, kinds) = (Seeds.Count(5_000), new Dictionary<string, int>());
        for (var seed = 0UL; seed < (ulong)count; seed++)
        {
            var text = RandomHistory(new Rng(seed));
            var shown = Show(text);
            var fault = shown.Holds != HasOrder(shown.Operations) ? "the verdict is wrong"
                : shown.Holds ? FaultOfOrder(shown) : FaultOfContradiction(shown);

            Assert.True(fault is null, $"{text}: {fault}. {shown.Sentence}");
            var kind = shown.Holds ? "Order" : shown.Contradiction.GetType().Name;
            kinds[kind] = kinds.GetValueOrDefault(kind) + 1;
        }

        Assert.Equal(6, kinds.Count);
        Assert.All(kinds, kind => Assert.True(kind.Value >= count / 200, $"{kind}"));
    }

    /// <summary>A coarse grid gives many ties, and operations of no length.</summary>
    private static string RandomHistory(Rng random)
    {
        var (grid, values, areDistinct) = (random.Pick([1, 25]), random.Next(3, 5), random.Chance(0.5));
        var (operations, writes) = (new List<string>(), 0);
        foreach (var client in SharedX.Clients)
        {
            var start = random.Next(100 / grid + 1) * grid;
            for (var left = random.Next(1, 3); left > 0 && start <= SharedX.EndTime; left--)
            {
                var end = Math.Min(SharedX.EndTime, start + random.Next(100 / grid) * grid);
                var isWrite = random.Chance(0.55) && (!areDistinct || writes < values - 1);
                var value = isWrite && areDistinct ? ++writes : random.Next(values);
                operations.Add($"{client} {(isWrite ? "write" : "read")} {value} {start}-{end}");
                start = end + grid * random.Next(1, 50 / grid + 1);
            }
        }

        return string.Join(", ", operations);
    }

    private static string? FaultOfOrder(Shown shown)
    {
        var (points, bands, x) = (shown.Marks<TimePoint>(), shown.Bands, SharedX.InitialValue);
        var order = points.ConvertAll(shown.OperationAt);
        if (order.Count != shown.Operations.Count || shown.Operations.Except(order).Any())
            return "each bar must hold one point";
        if (points.Zip(points.Skip(1)).Any(pair => pair.First.At > pair.Second.At)) return "the points go back in time";
        if (bands[0].Start != 0 || bands[^1].End != SharedX.EndTime) return "x lacks a value at an edge";
        if (bands.Zip(bands.Skip(1)).Any(pair => pair.First.End != pair.Second.Start)) return "the bands have a gap";
        var place = 0;
        foreach (var (operation, point) in order.Zip(points))
        {
            if (operation!.Argument is { } written) (x, place) = (written, place + 1);
            else if (operation.Result != x) return $"{operation} misses the latest write";
            if (bands[place].ShortText != x || point.At < bands[place].Start || point.At > bands[place].End)
                return $"the band under {operation} is wrong";
        }

        return null;
    }

    private static string? FaultOfContradiction(Shown shown)
    {
        var (ringed, writes) = (shown.Ringed, shown.Operations.Where(operation => operation.IsWrite).ToList());
        if (HasOrder(writes.Union(ringed))) return "the ringed reads are not to blame";
        foreach (var (tail, tip, _) in shown.Marks<TimeArrow>())
        {
            if (!ringed.Exists(first => (first.Client, first.Returned) == tail)
                || !ringed.Exists(second => (second.Client, second.Invoked) == tip)
                || tail.At >= tip.At)
            {
                return "an arrow must lead from a ringed end to a later ringed start";
            }
        }

        if (shown.Contradiction is Contradiction.NoWriteFits(var stuck, _))
        {
            if (writes.Select(write => write.Value).Append(SharedX.InitialValue).Distinct().Count() > writes.Count)
                return "no value comes twice, so there is a simpler reason";
            return HasOrder(writes.Union(shown.Operations.Where(operation => operation.Returned <= stuck.Returned)))
                ? "an order explains the read"
                : null;
        }

        if (shown.Bands is [var only])
            return writes.Exists(write => only.ShortText == $"is {write.Value}") ? "somebody writes that value" : null;
        if (shown.Bands.FirstOrDefault(band => !IsTrue(band, writes, ringed)) is { } wrong)
            return $"“{wrong.Text}” is not true";
        return shown.Bands is [var one, var other] && (Excludes(one, other) || Excludes(other, one))
            ? null
            : "the two bands don't clash";
    }

    /// <summary>
    /// Tests a band against the writes and its own value's ringed reads. One more read, of no
    /// length, probes x in the middle of the band.
    /// </summary>
    private static bool IsTrue(TimeBand band, List<Operation> writes, List<Operation> ringed)
    {
        var (claim, value) = (band.ShortText.Split(' ')[0], band.ShortText.Split(' ')[1]);
        var own = ringed.FindAll(operation => operation.Value == value);
        return claim switch
        {
            "stays" => SharedX.Values.All(other => other == value || !CanRead(other, writes.Union(own))),
            "not" => !CanRead(value, writes),
            _ => own.Exists(one => one.Invoked == band.Start) && own.Exists(one => one.Returned == band.End),
        };

        bool CanRead(string read, IEnumerable<Operation> others)
        {
            var middle = (long)(band.Start + band.End);
            return HasOrder(others
                .Select(other => other with { Invoked = 2 * other.Invoked, Returned = 2 * other.Returned })
                .Append(new("probe", "read", middle, middle) { Key = "x", Result = read }));
        }
    }

    /// <summary>A band about a whole stretch of time leaves no room for the other band.</summary>
    private static bool Excludes(TimeBand whole, TimeBand other) =>
        !whole.ShortText.StartsWith("is", StringComparison.Ordinal) && whole.Hue != other.Hue
        && (other.ShortText.StartsWith("is", StringComparison.Ordinal)
            ? (whole.Start < other.Start || whole.Hue == Hue.Gray) && other.End < whole.End
            : whole.Start < other.End && other.Start < whole.End);

    private static bool HasOrder(IEnumerable<Operation> operations) =>
        EveryOrder.HasOne(new History(operations), SharedX.InitialValue, EveryOrder.Register);

    private static Shown Show(string history)
    {
        var toy = StageRecording.Of(typeof(LinearizabilityToy), StageScript.Read($"set history {history}")).Run.Stage;
        return new((TimelineView)toy.Picture, toy.Score!.Holds, toy.Introduction, SharedX.Parse(history));
    }

    private sealed record Shown(TimelineView View, bool Holds, string Sentence, History History)
    {
        public IReadOnlyList<Operation> Operations => History.Operations;

        public IReadOnlyList<TimeBand> Bands => View.Lanes[^1].Bands;

        public Contradiction Contradiction => Contradiction.Of(History.IsLinearizable(SharedX.Register));

        public List<Operation> Ringed =>
        [
            .. from lane in View.Lanes
               from bar in lane.Bars
               where bar.IsRinged
               select OperationAt(new(lane.Name, bar.Start))!,
        ];

        public List<TMark> Marks<TMark>() => [.. View.Marks.OfType<TMark>()];

        public Operation? OperationAt(TimePoint point) => Operations.SingleOrDefault(operation =>
            operation.Client == point.Lane && operation.Invoked <= point.At && point.At <= operation.Returned);
    }
}
