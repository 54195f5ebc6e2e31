using System.Text.Json.Nodes;
using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Notebooks;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Systems;

/// <summary>A load at a rate accounts for every request, however the cluster fares.</summary>
public sealed class OpenLoadTests
{
    private static readonly TimeSpan RoundTrip = 20.Milliseconds();

    [Theory, InlineData(0.3), InlineData(0.5), InlineData(0.8)]
    public void A_single_server_has_the_waiting_times_of_an_M_D_1_queue(double utilization)
    {
        var service = 2.Milliseconds();
        var rate = utilization / service.TotalSeconds;

        var report = new Echoes(clients: 100).Measure<Pinger>(Ping, rate, (60_000 / rate).Seconds(), service);

        // The first is the Pollaczek-Khinchine formula. The second is the chance of an idle server.
        var meanWait = report.Latencies.Average(latency => (latency - RoundTrip - service) / service);
        Assert.InRange(meanWait / (utilization / (2 * (1 - utilization))), 0.92, 1.08);
        Assert.Equal(1 - utilization, report.ShareWithin(RoundTrip + service), tolerance: 0.015);
        Assert.Equal(utilization, report.UtilizationOf("echo"), tolerance: 0.015);
    }

    [Fact]
    public void A_pause_between_two_requests_is_no_silence()
    {
        var report = new Echoes(clients: 5).Measure<Pinger>(Ping, rate: 1, during: 20.Seconds());

        Assert.Equal(RoundTrip, report.LongestSilence);
    }

    [Fact]
    public void A_load_that_is_cut_off_has_the_rate_of_its_own_time()
    {
        var raft = new RaftCluster(seed: Schedule.FromSeed(1) with { Until = 4.Seconds() });

        Assert.InRange(raft.Measure(rate: 50, during: 20.Seconds()).Rate, 40, 60);
    }

    [Fact]
    public void A_planned_move_that_waits_is_refused()
    {
        var (once, often) = (new RaftCluster(), new RaftCluster());
        once.At(1.Seconds(), () => once.RunFor(5.Seconds()));
        often.Every(1.Seconds(), () => often.Crash("s1").RunFor(1.Seconds()));

        Assert.Contains("can't wait", Assert.ThrowsAny<Exception>(() => once.RunFor(2.Seconds())).Message);
        Assert.Contains("can't wait", Assert.ThrowsAny<Exception>(() => often.RunFor(3.Seconds())).Message);
    }

    [Fact]
    public void The_clock_does_not_go_back_after_a_planned_action_has_waited()
    {
        var run = new Simulation(1);
        run.At(1.Seconds(), () => run.RunFor(5.Seconds()));

        Assert.Equal(6.Seconds(), run.RunFor(2.Seconds()).Now.SinceStart);
    }

    [Fact]
    public void The_chart_shows_the_waits_of_requests_that_are_still_open()
    {
        var store = new KeyValueCluster(servers: 3, clients: 20).RunFor(1.Seconds());
        store.At(3.Seconds(), () => store.Crash("s1").Crash("s2"));

        var report = store.Measure(rate: 50, during: 4.Seconds());

        var figure = JsonNode.Parse(LoadTimeline.Draw(LoadReport.Compare(("measured", report))).Plotly!)!;
        var (median, done) = (figure["data"]![0]!, figure["data"]![2]!);
        Assert.Equal(done["x"]!.ToJsonString(), median["x"]!.ToJsonString());
        Assert.InRange(report.StillOpen, 50, 150);
    }

    [Fact]
    public void The_clients_of_a_load_on_GFS_do_not_make_each_other_fail()
    {
        var gfs = new Workbook.Gfs.GfsCluster();
        gfs.Append("/log", "first");

        Assert.Equal(0, gfs.Measure(rate: 50, during: 10.Seconds()).Failures);
    }

    [Fact]
    public void A_rate_without_its_name_gets_a_hint() =>
        Assert.Contains(
            "rate:", Assert.ThrowsAny<Exception>(() => new RaftCluster().Measure(50, 20.Seconds())).Message);

    [Fact]
    public void A_customer_of_a_load_has_asked_for_the_seat()
    {
        var shop = new Workbook.Seats.SeatCluster();
        shop.Measure(rate: 20, during: 1.Seconds());

        Assert.Null(shop.Play(cluster => cluster.Quiesce()).Violation);
    }

    [Fact]
    public void The_wait_for_a_busy_client_counts_as_latency()
    {
        var report = new Echoes(clients: 1).Measure<Pinger>(Ping, rate: 25, during: 1000.Seconds());

        Assert.Equal(1.5, report.Latencies.Average(latency => latency / RoundTrip), tolerance: 0.04);
    }

    [Fact]
    public void Overload_shows_as_a_growing_queue()
    {
        var report = new Echoes(clients: 1).Measure<Pinger>(Ping, rate: 200, during: 10.Seconds());

        Assert.Equal(50, report.Rate, tolerance: 0.5);
        Assert.InRange(report.StillOpen, 850, 1150);
        Assert.Equal(report.Offered, report.Count + report.StillOpen);
        Assert.InRange(report.Median, 10.Seconds(), 20.Seconds());
        Assert.InRange(report.Between(0.Seconds(), 1.Seconds()).Median, 1.Seconds(), 2.Seconds());
        Assert.InRange(report.ShareWithin(100.Milliseconds()), 0, 0.01);
        Assert.Contains("at least", $"{report}", StringComparison.Ordinal);
        Assert.Contains("never done", report.ToMimeBundle().Html, StringComparison.Ordinal);
        Assert.Contains("wb-figure", LoadReport.Compare(("a", report), ("b", report)).ToMimeBundle().Html!);
    }

    [Fact]
    public void A_server_that_never_returns_spoils_the_median_and_blocks_nothing()
    {
        var echoes = new Echoes(clients: 5);
        echoes.At(2.Seconds(), () => echoes.Crash("echo"));

        var report = echoes.Measure<Pinger>(Ping, rate: 100, during: 10.Seconds());
        var count = report.Count;
        echoes.Quiesce();

        Assert.Equal(0.2, report.ShareWithin(1.Seconds()), tolerance: 0.04);
        Assert.True(report.Median > 10.Seconds() && report["request"].Median == report.Median);
        Assert.Equal(count, report.Count);
    }

    [Fact]
    public void Requests_that_are_due_at_the_very_end_get_their_answers()
    {
        var report = new Echoes(clients: 100).Measure<Pinger>(Ping, rate: 1000, during: 15.Milliseconds());

        Assert.Equal(1, report.ShareWithin(RoundTrip));
    }

    [Fact]
    public void A_crashed_client_fails_its_open_request_and_later_ones_wait_for_it()
    {
        var echoes = new Echoes(clients: 1);
        echoes.At(1.Seconds(), () => echoes.Crash("c1", downFor: 2.Seconds()));

        var report = echoes.Measure<Pinger>(Ping, rate: 100, during: 4.Seconds());

        var healthy = new Echoes(clients: 9).Measure<Pinger>(Ping, rate: 100, during: 4.Seconds());
        Assert.Equal((healthy.Offered, 1, 0), (report.Offered, report.Failures!.Value, report.StillOpen));
    }

    [Fact]
    public void Requests_follow_the_leader_and_each_election_costs_its_share()
    {
        var raft = new RaftCluster(trace: TraceLimit.Off);
        raft.Every(5.Seconds(), () => raft.Crash(raft.Leader, downFor: 2.Seconds()));

        var report = raft.Measure(rate: 200, during: 18.Seconds());

        Assert.InRange(report.ShareWithin(20.Milliseconds()), 0.94, 0.98);
        Assert.InRange(report.ShareWithin(1.Seconds()), 0.995, 1);
        Assert.Equal(1, report.Between(6.Seconds(), 9.Seconds()).ShareWithin(20.Milliseconds()));
        Assert.Contains("is down", report.ToMimeBundle().Html, StringComparison.Ordinal);
        raft.RunUntilDone().Quiesce();
    }

    [Theory]
    [InlineData("crash")]
    [InlineData("isolate")]
    [InlineData("pause")]
    public void A_closed_load_follows_the_leader_too(string fault)
    {
        // With these rules, a leader without a majority never steps down.
        var raft = new RaftCluster(rules: RaftRules.Paper).RunUntilLeader();
        var first = raft.Leader!.Self;
        raft.At(1.Seconds(), () => _ = fault switch
        {
            "crash" => raft.Crash(first),
            "isolate" => raft.Isolate(first),
            _ => raft.Pause(first),
        });

        var report = raft.Measure(requests: 1000);

        Assert.Equal((999, 1), (report.Count, report.Failures));
        Assert.InRange(report.LongestSilence, 100.Milliseconds(), 1.Seconds());
    }

    [Fact]
    public void A_command_that_a_leader_without_a_majority_has_taken_is_not_done()
    {
        var raft = new RaftCluster(servers: 3).RunUntilLeader();
        foreach (var server in raft.Servers) raft.Isolate(server);

        var report = raft.Measure(rate: 100, during: 2.Seconds());

        Assert.Equal(0, report.Count);
        Assert.InRange(report.StillOpen, 1, report.Offered - 1);
    }

    [Fact]
    public void Two_numbers_without_names_still_ask_for_a_closed_load()
    {
        Assert.Equal(15, new KeyValueCluster().Measure(15, 0.5.Milliseconds(), "get x").Offered);
        Assert.Equal(15, new KeyValueCluster().Measure(15, 0.5.Milliseconds()).Offered);
        var open = new KeyValueCluster().Measure(rate: 15, during: 1.Seconds(), only: "get x");
        Assert.Equal("get x", Assert.Single(open.Kinds).Kind);
    }

    [Theory]
    [InlineData(0, 1), InlineData(-1, 1), InlineData(double.NaN, 1), InlineData(double.PositiveInfinity, 1)]
    [InlineData(1, 0), InlineData(1, -1), InlineData(10_001, 10), InlineData(1e-9, 1e9)]
    public void A_rate_or_a_length_out_of_range_is_refused_before_any_time_passes(double rate, double seconds)
    {
        var raft = new RaftCluster();

        Assert.Throws<ArgumentException>(() => raft.Measure(rate, TimeSpan.FromSeconds(seconds)));
        Assert.Equal(Instant.Start, raft.Run.Now);
    }

    [Fact]
    public void A_load_in_which_no_request_is_due_has_no_share()
    {
        var report = new Echoes(clients: 1).Measure<Pinger>(Ping, rate: 1e-300, during: 1.Seconds());

        Assert.Equal(double.NaN, report.ShareWithin(RoundTrip));
        Assert.Contains("0 of 0", report.ToMimeBundle().Html, StringComparison.Ordinal);
    }

    private static Task Ping(Pinger client) => client.Ping(1.Seconds());
}
