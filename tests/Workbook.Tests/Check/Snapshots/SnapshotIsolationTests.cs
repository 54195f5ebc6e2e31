using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check.Snapshots;

/// <summary>Well-known histories get their verdicts, and long ones are decided.</summary>
public sealed class SnapshotIsolationTests
{
    private const string LongFork = "T1: w x 1|T2: w y 1|T3: r x 1, r y 0|T4: r y 1, r x 0";

    [Theory]
    [InlineData("T1: r x 0, w y 1|T2: r y 0, w x 1", "start T1, start T2, commit T1, commit T2")]
    [InlineData("T1: r x [], a y 1|T2: r y [], a x 1", "start T1, start T2, commit T1, commit T2")]
    // The read-only anomaly of Fekete, O'Neil and O'Neil (2004).
    [InlineData(
        "T1: r y 0, w y 20|T2: r x 0, r y 0, w x -11|T3: r x 0, r y 20",
        "start T1, start T2, commit T1, start T3, commit T2, commit T3")]
    public void A_cycle_with_two_misses_in_a_row_is_allowed(string text, string steps)
    {
        Assert.Equal(Verdict.No, Parse(text).IsSerializable().Verdict);
        Assert.Equal($"yes: {steps}", Parse(text).IsSnapshotIsolated().ToString());
    }

    [Theory]
    [InlineData("T1: r x 7", "impossible")]
    [InlineData("T1: w x 1|T2: r x 0, r x 1", "impossible")]
    [InlineData("T1: w x 1 aborted|T2: r x 1", "G1a aborted read")]
    [InlineData("T1: w x 1, w x 2|T2: r x 1", "G1b intermediate read")]
    [InlineData("T1: a x 1, a y 1|T2: a x 2, a y 2|T3: r x [1 2], r y [2 1]", "G0 write cycle")]
    [InlineData("T1: a x 1, r y [1]|T2: a y 1, r x [1]", "G1c circular information")]
    [InlineData("T1: r x 0, w x 1|T2: r x 0, w x 2", "lost update")]
    [InlineData("T1: r x 0, w x 1 ?|T2: r x 0, w x 2|T3: r x 1", "lost update")]
    [InlineData("T1: r x 0, w x 1 ?|T2: r x 0, w x 2", "")]
    [InlineData("T1: w x 1, w y 1|T2: r x 0, r y 1", "G-single read skew")]
    [InlineData("T1: r x 0, w y 1, w z 1|T2: r y 0, w x 2, w z 2", "write conflict")]
    [InlineData("T1: r x 0, w y 1, a z 1|T2: r y 0, w x 2, a z 2", "write conflict")]
    [InlineData("T1: r x 0, w y 1, w x 2|T2: r y 0, w x 1", "write conflict")]
    [InlineData(LongFork, "G-nonadjacent long fork")]
    [InlineData("T1: w x 1|T2: w y 1|T3: r x 1, w z 1|T4: r z 1, r y 0|T5: r y 1, r x 0", "G-nonadjacent")]
    public void Each_anomaly_gets_its_name(string text, string anomaly) =>
        Assert.Equal(anomaly, Parse(text).IsSnapshotIsolated().Anomaly);

    [Fact]
    public void A_long_fork_is_told_step_by_step() => Assert.Equal(
        "no: T3 and T4 see two writes in opposite orders (G-nonadjacent long fork). "
            + "T3 read y = 0, which T2 replaced with 1, so T3 must start before T2 commits. "
            + "T4 read y = 1, which T2 wrote, so T2 must commit before T4 starts. "
            + "T4 read x = 0, which T1 replaced with 1, so T4 must start before T1 commits. "
            + "T3 read x = 1, which T1 wrote, so T1 must commit before T3 starts.",
        Parse(LongFork).IsSnapshotIsolated().ToString());

    [Fact]
    public void Only_the_strong_level_makes_a_client_see_its_earlier_transaction()
    {
        var history = Parse("T1 c1 0-1: w x 1|T2 c1 2-3: r x 0");
        Assert.Equal(Verdict.Yes, history.IsSnapshotIsolated().Verdict);
        Assert.Equal("G-single in real time", history.IsStronglySnapshotIsolated().Anomaly);
    }

    [Fact]
    public void A_yes_is_drawn_from_starts_to_commits() => Assert.Equal(
        [("T1", 0, 2), ("T2", 1, 3)],
        Parse("T1 0-1: r x 0, w y 1|T2 5-6: r y 0, w x 1").IsSnapshotIsolated().Drawing().Bars
            .Select(bar => (bar.Client, bar.From, bar.To!.Value)));

    [Fact]
    public void The_smallest_part_keeps_the_level() => Assert.Equal(
        ["T1", "T2", "T3", "T4"],
        Parse($"A: r a 0, w b 1|B: r b 0, w a 1|{LongFork}").IsSnapshotIsolated().Shrink()
            .Select(transaction => transaction.Name).Order());

    [Fact]
    public void A_search_that_reaches_its_limit_says_unknown() => Assert.Equal(
        Verdict.Unknown,
        Parse("T1: w x 1|T2: w x 2, w y 2|T3: r x 1, r y 2").IsSnapshotIsolated(new() { Steps = 1 }).Verdict);

    [Theory, Slow]
    [InlineData("x", 0)]
    [InlineData("x", 0.3)]
    [InlineData("list", 0)]
    public void A_long_history_takes_few_steps_per_transaction(string kind, double stale)
    {
        string[] keys = [.. Enumerable.Range(0, 100).Select(key => $"{kind}{key}")];
        var history = new SnapshotStore(keys, Clients: 20) { Stale = stale, Silent = 0.01 }.Run(new Rng(1), 3_000);
        var limits = new SearchLimits { Steps = 1_000_000, Time = TimeSpan.FromHours(1) };

        var verdict = history.IsSnapshotIsolated(limits);

        Assert.Equal(Verdict.Yes, verdict.Verdict);
        Assert.True(SnapshotOrders.IsOne(history, verdict.Steps, isStrong: false));
    }

    private static TransactionHistory Parse(string text) => TransactionHistory.Parse(text.Replace('|', '\n'));
}
