using System.Text.Json.Nodes;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Sweeps;

namespace Workbook.Tests.Sweeps;

public sealed class SweepTests
{
    private static double TimeElection(int timeout, ulong seed)
    {
        var options = new RaftOptions
        {
            ElectionTimeoutMin = timeout.Milliseconds(),
            ElectionTimeoutMax = (2 * timeout).Milliseconds(),
        };
        return new RaftCluster(3, seed, options: options).RunUntilLeader().Run.Now.SinceStart.TotalMilliseconds;
    }

    private static JsonNode Figure(Workbook.Draw.IDisplay result) => JsonNode.Parse(result.ToMimeBundle().Plotly!)!;

    [Fact]
    public void Two_sweeps_are_compared_in_the_smaller_of_their_units_of_time()
    {
        ISweepResult fast = Sweep.Over("x", [1, 2]).Measure((x, _) => (30 * x).Milliseconds());
        ISweepResult slow = Sweep.Over("x", [1, 2]).Measure((x, _) => (3 * x).Seconds());

        var both = Assert.IsType<SweepResult<int, string>>(fast.CompareWith(slow, "fast", "slow"));
        var reversed = Assert.IsType<SweepResult<int, string>>(slow.CompareWith(fast, "slow", "fast"));

        Assert.Equal([30, 60, 3000, 6000], both.Rows.Select(row => row.Median));
        Assert.Equal([3000, 6000, 30, 60], reversed.Rows.Select(row => row.Median));
        Assert.All(both.Rows.Concat(reversed.Rows), row => Assert.Equal("ms", row.Unit));
    }

    [Fact]
    public void A_sweep_without_any_time_takes_the_unit_of_its_partner()
    {
        ISweepResult slow = Sweep.Over("x", [0, 2]).Measure((x, _) => (3 * x).Seconds());
        ISweepResult instant = Sweep.Over("x", [0, 2]).Measure((_, _) => TimeSpan.Zero);

        var both = Assert.IsType<SweepResult<int, string>>(slow.CompareWith(instant, "slow", "instant"));
        var reversed = Assert.IsType<SweepResult<int, string>>(instant.CompareWith(slow, "instant", "slow"));

        Assert.Equal([0, 6, 0, 0], both.Rows.Select(row => row.Median));
        Assert.All(both.Rows.Concat(reversed.Rows), row => Assert.Equal("s", row.Unit));
    }

    [Fact]
    public void A_row_has_the_quantiles_of_its_seeds()
    {
        var sweep = Sweep.Over("x", [1, 10]).And("offset", [0, 100])
            .Measure((x, offset, seed) => offset + x * (int)seed, seeds: 11);

        Assert.Equal([(1, 0), (10, 0), (1, 100), (10, 100)], sweep.Rows.Select(row => (row.X, row.Series)));
        var row = sweep.At(10, 100);
        Assert.Equal((110, 150, 190, 150), (row.Low, row.Median, row.High, row.Mean));
        Assert.Equal((0UL, 10UL), (row.Lowest.Seed, row.Highest.Seed));
    }

    [Fact]
    public void The_numbers_equal_those_of_a_loop_on_one_core()
    {
        var sweep = Sweep.Over("timeout", [150, 600]).Measure(TimeElection, seeds: 8);

        Assert.All(sweep.Rows, row =>
            Assert.Equal(Enumerable.Range(0, 8).Select(seed => TimeElection(row.X, (ulong)seed)), row.Values));
    }

    [Fact]
    public void A_run_has_no_trace_until_it_is_repeated()
    {
        var traced = Sweep.Over("servers", [3]).Measure(
            (servers, seed) => new RaftCluster(servers, seed).RunUntilLeader().Run.Trace.IsOn ? 1 : 0, seeds: 3);
        var worst = Sweep.Over("timeout", [150]).Measure(TimeElection, seeds: 5).At(150).Highest;

        Assert.Equal([0, 0, 0], traced.Rows[0].Values);
        Assert.Equal(worst.Value, worst.Repeat().Now.SinceStart.TotalMilliseconds);
        Assert.Contains("RequestVote", worst.SpaceTime().ToMimeBundle().Html);
    }

    [Fact]
    public void A_function_that_reads_a_trace_gets_a_whole_one()
    {
        AssertSameAsOutside(raft => raft.Run.Trace.Records.Count(record => record.Kind == TraceKind.Sent));
        AssertSameAsOutside(raft => raft.Run.Trace.Total);
        AssertSameAsOutside(raft => raft.Run.Trace.Records.Last().Index);
        AssertSameAsOutside(raft => raft.Replay().ToMimeBundle().Html.Length);

        static void AssertSameAsOutside(Func<RaftCluster, long> read)
        {
            var sweep = Sweep.Over("servers", [3]).Measure(Count, seeds: 3);

            Assert.Equal([Count(3, 0), Count(3, 1), Count(3, 2)], sweep.Rows[0].Values);

            long Count(int servers, ulong seed) => read(new RaftCluster(servers, seed).RunUntilLeader());
        }
    }

    [Fact]
    public void Runs_that_throw_block_or_break_a_property_are_counted_and_shown()
    {
        var sweep = Sweep.Over("x", [1, 2]).Measure("y", Play, seeds: 6);

        Assert.Equal([0, 4], sweep.Rows.Select(row => row.Failed));
        Assert.Equal([4, 5], sweep.At(2).Values);
        Assert.Equal("out of luck", sweep.At(2).Lowest.Failure);
        Assert.Contains("never", sweep.At(2).Runs[2].Failure);
        Assert.NotEmpty(sweep.At(2).Runs[1].Repeat().Trace.Records);
        Assert.Contains("4 of 12 runs", sweep.ToMimeBundle().Plain);
        Assert.Contains("4 of 12 runs", $"{sweep}");
        Assert.Contains(Figure(sweep)["data"]!.AsArray(), trace => $"{trace!["text"]?[0]}".StartsWith("4 of 6"));

        static double Play(int x, ulong seed)
        {
            if (x == 1) return seed;
            if (seed == 0) throw new InvalidDataException("out of luck");
            if (seed == 1) new KeyValueCluster(servers: 3, seed: seed).Crash("s1").Crash("s2").Put("x", "1");
            if (seed == 2) new RaftCluster(3, seed).Run.Always("never", () => false).RunFor(1.Seconds());
            return seed == 3 ? double.NaN : seed;
        }
    }

    [Fact]
    public void A_total_outage_is_a_failed_run_and_no_latency_of_zero()
    {
        var sweep = Sweep.Over("crash", [false, true]).Measure((crash, seed) =>
        {
            var store = new KeyValueCluster(3, 3, seed, options: new() { RequestTimeout = 200.Milliseconds() });
            store.RunFor(1.Seconds());
            if (crash) store.Crash("s1").Crash("s2");
            return store.Measure(rate: 10, during: 1.Seconds()).Median;
        }, seeds: 2);

        Assert.Equal([0, 2], sweep.Rows.Select(row => row.Failed));
    }

    [Fact]
    public void A_table_tells_close_values_of_a_parameter_apart() => Assert.Matches(
        @"0\.00001 .*
.*0\.00002 ", $"{Sweep.Over("loss", [1e-5, 2e-5]).Measure((_, _) => 1, seeds: 1).ToTable()}");

    [Fact]
    public void All_panels_get_a_logarithmic_axis()
    {
        var chart = Sweep.Over("x", [1, 2]).Measure((x, _) => (A: x, B: 100 * x), seeds: 1).WithLogY();

        var layout = JsonNode.Parse(Workbook.Draw.ForeignChart.Of(chart)!.Plotly!)!["layout"]!;
        Assert.Equal(("log", "log"), ($"{layout["yaxis"]!["type"]}", $"{layout["yaxis2"]!["type"]}"));
        Assert.Equal("B", $"{layout["yaxis2"]!["title"]!["text"]}");
    }

    [Fact]
    public void A_function_that_always_throws_gives_no_chart()
    {
        var error = Assert.Throws<InvalidOperationException>(
            () => Sweep.Over("x", [0]).Measure((x, _) => 1 / x));

        Assert.IsType<DivideByZeroException>(error.InnerException);
    }

    [Fact]
    public void Runs_that_share_a_counter_a_generator_or_a_cluster_are_refused()
    {
        AssertRefused(nameof(Counter.Total), (_, _) => ++Counter.Total);
        AssertRefused(nameof(Generator.Own), (_, _) => Generator.Own.Next(100));
        AssertRefused(nameof(Seeded.Dice), (_, _) => Seeded.Dice.Next(100));
        AssertRefused(nameof(Unseeded.Coin), (_, _) => Unseeded.Coin.Next(100));
        AssertRefused(nameof(Shared.Raft), (_, _) => (int)Shared.Raft.RunFor(1.Seconds()).Run.Events);
        var local = 0;
        AssertRefused(nameof(local), (_, _) => ++local);
        var undone = 0;
        AssertRefused(nameof(undone), (_, _) =>
        {
            undone++;
            new RaftCluster().RunFor(1.Seconds());
            return undone--;
        });

        static void AssertRefused(string name, Func<int, ulong, int> measure) => Assert.Contains(
            $"“{name}”",
            Assert.Throws<InvalidOperationException>(() => Sweep.Over("x", [1]).Measure(measure)).Message);
    }

    [Fact]
    public void A_run_that_does_not_repeat_says_so()
    {
        var sweep = Sweep.Over("x", [1]).Measure((_, _) => Random.Shared.NextDouble(), seeds: 1);

        Assert.Contains("seed", Assert.Throws<InvalidOperationException>(sweep.At(1).Lowest.Repeat).Message);
    }

    [Fact]
    public void Each_name_of_a_tuple_gets_a_panel_with_its_unit()
    {
        var sweep = Sweep.Over("timeout", [30.Milliseconds(), 50.Milliseconds()])
            .Measure((timeout, _) => (Terms: 3, OutageTime: 2 * timeout), seeds: 2);

        var layout = Figure(sweep)["layout"]!;
        Assert.Equal(
            ["terms", "outage time (ms)", "timeout (ms)"],
            new[] { "yaxis", "yaxis2", "xaxis2" }.Select(axis => $"{layout[axis]!["title"]!["text"]}"));
        Assert.Equal(60, sweep.At(30.Milliseconds(), "OutageTime").Median);
    }

    [Theory, InlineData("s", 0.03), InlineData("seconds", 0.03), InlineData("microseconds", 30_000)]
    public void A_title_may_spell_out_its_unit(string unit, double median)
    {
        var sweep = Sweep.Over("x", [1]).Measure($"wait ({unit})", (_, _) => 30.Milliseconds(), seeds: 1);

        Assert.Equal($"wait ({unit})", $"{Figure(sweep)["layout"]!["yaxis"]!["title"]!["text"]}");
        Assert.Equal(median, sweep.Rows[0].Median);
    }

    [Fact]
    public void The_numbers_of_one_quantity_share_its_axis_and_its_unit()
    {
        var sweep = Sweep.Over("x", [1, 2])
            .Measure("latency", (x, _) => new { Median = x.Milliseconds(), Slowest = x.Seconds() }, seeds: 1);

        Assert.Equal([0.001, 0.002, 1, 2], sweep.Rows.Select(row => row.Median));
        Assert.Null(Figure(sweep)["layout"]!["yaxis2"]);
    }

    [Fact]
    public void Each_series_has_one_legend_entry_and_a_band_in_its_color()
    {
        var sweep = Sweep.Over("x", [100, 1, 10]).And("loss (%)", [5, 30])
            .Measure("y", (x, loss, seed) => x + loss * (int)seed, seeds: 11);

        var figure = Figure(sweep);
        var traces = figure["data"]!.AsArray().ToLookup(trace => (bool)trace!["showlegend"]!, trace => trace!);
        Assert.Equal(["loss = 5 %", "loss = 30 %"], traces[true].Select(line => $"{line["name"]}"));
        Assert.Equal(
            traces[true].Select(line => $"{line["line"]!["color"]}"),
            traces[false].Select(band => $"{band["fillcolor"]}"));
        Assert.Equal("[46,55,145,105,15,6]", traces[false].First()["y"]!.ToJsonString());
        Assert.Equal("log", $"{figure["layout"]!["xaxis"]!["type"]}");
    }

    [Fact]
    public void A_saved_table_keeps_numbers_as_numbers_and_text_as_text()
    {
        var path = Path.GetTempFileName();

        Sweep.Over("x", [-1]).And("mode", ["=1+1", "a,b"]).Measure("y", (x, _, _) => x / 3.0, seeds: 1).SaveCsv(path);

        var lines = File.ReadAllLines(path);
        File.Delete(path);
        Assert.Equal(3, lines.Length);
        Assert.StartsWith("-1,'=1+1,-0.3333333333333333,", lines[1]);
        Assert.StartsWith("-1,\"a,b\",", lines[2]);
    }

    [Fact]
    public void Bad_input_is_refused_before_any_run()
    {
        Action[] mistakes =
        [
            () => Sweep.Over("x", Array.Empty<int>()),
            () => Sweep.Over("x", [1, 1]),
            () => Sweep.Over("x", [new RaftCluster()]),
            () => Sweep.Over("x", Enumerable.InfiniteSequence(0, 1)),
            () => Sweep.Over("x", [1]).Measure((_, _) => "fast"),
            () => Sweep.Over("x", [1]).Measure((_, _) => true),
            () => Sweep.Over("x", [1]).Measure((_, _) => (1, "fast")),
            () => Sweep.Over("x", [1]).Measure((_, _) => Task.FromResult(1)),
            () => Sweep.Over("x", [1]).Measure((_, _) => new RaftCluster().Measure()),
            () => Sweep.Over("x", [1]).Measure((_, _) => 1, seeds: 0),
            () => Sweep.Over("x", [1, 2]).Measure((_, _) => 1, seeds: int.MaxValue),
        ];

        Assert.All(mistakes, mistake => Assert.Throws<ArgumentException>(mistake));
    }

    [Fact]
    public void Quantiles_interpolate_as_NumPy_does()
    {
        int[] values = [7, 1, 3, 10];

        Assert.Equal((1, 2.5, 5, 10), (values.Quantile(0), values.Quantile(0.25), values.Median(), values.Quantile(1)));
        Assert.Equal(5.Seconds(), values.Select(value => value.Seconds()).Median());
        Assert.Throws<ArgumentException>(() => values.Quantile(99));
        Assert.Throws<ArgumentException>(() => new[] { 1, double.NaN, 2 }.Median());
        Assert.Throws<ArgumentException>(() => values.Take(0).Median());
    }

    private static class Counter
    {
        public static int Total { get; set; }
    }

    private static class Generator
    {
        public static readonly Rng Own = new(1);
    }

    private static class Seeded
    {
        public static readonly Random Dice = new(1);
    }

    private static class Unseeded
    {
        public static readonly Random Coin = new();
    }

    private static class Shared
    {
        public static readonly RaftCluster Raft = new();
    }
}
