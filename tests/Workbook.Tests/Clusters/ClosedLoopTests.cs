using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Tests.Clusters;

public sealed class ClosedLoopTests
{
    private static readonly Route Read = new Route("read").To("s1", 5.Milliseconds());
    private static readonly NodeId[] Three = ["a", "b", "c"];

    [Fact]
    public void A_request_takes_its_travels_and_what_it_costs()
    {
        var chain = new Route("write")
            .To("s1", 50.Milliseconds())
            .To("s2", 20.Milliseconds())
            .To("s2", 3.Milliseconds())
            .Wait(4.Milliseconds());

        var alone = Alone(chain);

        Assert.Equal(80.Milliseconds(), alone["write"].Median);
        Assert.Equal((0.625, 0.2875), (alone.UtilizationOf("s1"), alone.UtilizationOf("s2")));
    }

    /// <summary>
    /// 1 ms there, 10, 30 or 90 ms of work, 1 ms back; 1 ms to the first server and 1 ms home.
    /// </summary>
    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 14)]
    [InlineData(2, 34)]
    [InlineData(3, 94)]
    [InlineData(null, 94)]
    public void Questions_to_several_take_as_long_as_the_last_answer_that_is_waited_for(int? answers, int milliseconds)
    {
        Route[] questions = [.. Three.Zip([90, 10, 30])
            .Select(pair => new Route("").To(pair.First, pair.Second.Milliseconds()))];

        Assert.Equal(
            milliseconds.Milliseconds(),
            Alone(new Route("write").To("s1", TimeSpan.Zero).Ask(questions, answers))["write"].P99);
    }

    /// <summary>
    /// Of two questions to all three the first goes on after two answers; its third must not be
    /// taken for one of the second.
    /// </summary>
    [Fact]
    public void An_answer_after_the_quorum_is_ignored_but_costs_server_time()
    {
        Route[] first = [.. Three.Zip([1, 1, 20])
            .Select(pair => new Route("").To(pair.First, pair.Second.Milliseconds()))];
        var report = Alone(
            new Route("write").Ask(first, answers: 2).AskAll(["d", "e"], 50.Milliseconds()).Wait(45.Milliseconds()));

        Assert.Equal(100.Milliseconds(), report["write"].Median);
        Assert.Equal(0.2, report.UtilizationOf("c"), 0.01);
    }

    [Fact]
    public void A_server_does_one_thing_at_a_time()
    {
        var report = new ClosedLoop(20, _ => Read).Run(10.Seconds());

        Assert.Equal(200, report.Rate, 0.5);
        Assert.Equal(100.Milliseconds(), report["read"].Median);
        Assert.Equal(1, report.UtilizationOf("s1"), 0.001);
    }

    /// <summary>
    /// Known from queueing theory: clients who think, and one server, both for exponential times
    /// (the machine repairman).
    /// </summary>
    [Theory]
    [InlineData(3)]
    [InlineData(10)]
    [InlineData(20)]
    public void Rates_are_those_of_the_theory(int clients)
    {
        const double Service = 0.010, Think = 0.100;
        var loop = new ClosedLoop(
            clients, client => new Route("job").To("s1", client.Random.NextExponential(Service).Seconds()))
        {
            Latency = Delay.Constant(TimeSpan.Zero),
            ThinkTime = Delay.Exponential(TimeSpan.Zero, Think.Seconds()),
        };
        var (weight, all) = (1.0, 1.0);
        for (var waiting = 1; waiting <= clients; waiting++) all += weight *= (clients - waiting + 1) * Service / Think;

        var report = loop.Run(2000.Seconds());

        Assert.InRange(report.Rate * Service / (1 - (1 / all)), 0.98, 1.02);
        Assert.InRange(report.UtilizationOf("s1") / (1 - (1 / all)), 0.98, 1.02);
    }

    [Fact]
    public void The_same_seed_gives_the_same_run()
    {
        var other = new Route("other").To("s2", 7.Milliseconds());
        var loop = new ClosedLoop(5, client => client.Random.Chance(0.3) ? Read : other)
        {
            Latency = Delay.Uniform(1.Milliseconds(), 2.Milliseconds()),
        };

        Assert.Equal(loop.Run(5.Seconds(), seed: 3).ToString(), loop.Run(5.Seconds(), seed: 3).ToString());
        Assert.NotEqual(loop.Run(5.Seconds(), seed: 3).ToString(), loop.Run(5.Seconds(), seed: 4).ToString());
    }

    [Fact]
    public void A_part_of_a_run_is_measured_for_itself()
    {
        var slow = new Route("read").To("s2", 18.Milliseconds());
        var run = new ClosedLoop(1, client => client.Now < 2.Seconds() ? Read : slow).Run(4.Seconds());

        Assert.Equal(50, run.Between(2.Seconds(), 4.Seconds()).Rate);
        Assert.Equal(5 / 7.0, run.Between(0.Seconds(), 1.Seconds()).UtilizationOf("s1"), 0.01);
    }

    [Fact]
    public void Bad_arguments_are_refused_with_advice()
    {
        var run = Alone(Read);

        Assert.Contains(
            "takes no time", Assert.Throws<InvalidOperationException>(() => Alone(new Route("nothing"))).Message);
        Assert.Contains(
            "0 to 3",
            Assert.Throws<ArgumentOutOfRangeException>(() => Read.AskAll(Three, 1.Seconds(), answers: 4)).Message);
        Assert.Contains("“read”", Assert.Throws<ArgumentException>(() => run["write"]).Message);
        Assert.Contains("s1", Assert.Throws<ArgumentException>(() => run.UtilizationOf("s9")).Message);
        Assert.Throws<ArgumentException>(() => run.Between(1.Seconds(), 2.Hours()));
        Assert.Throws<ArgumentOutOfRangeException>(() => Read.To("s1", -1.Seconds()));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ClosedLoop(0, _ => Read));
        Assert.Throws<ArgumentOutOfRangeException>(() => new ClosedLoop(1, _ => Read).Run(TimeSpan.Zero));
    }

    private static LoadReport Alone(Route request) => new ClosedLoop(1, _ => request).Run(8.Seconds());

    /// <summary>
    /// The first client finds an empty cache; while it is at the database the second finds it
    /// empty, too; the third has luck.
    /// </summary>
    [Fact]
    public void A_request_decides_on_the_way_where_to_go_next()
    {
        var (isThere, asked) = (false, 0);
        var get = new Route("get")
            .To("cache", 1.Milliseconds())
            .Then(_ => isThere ? null : Database())
            .Wait(1.Milliseconds());
        var load = new ClosedLoop(3, client => client.Number < 3 || client.Now > TimeSpan.Zero ? get
            : new Route("late").Wait(50.Milliseconds())).Run(1.Seconds());
        Assert.Equal(2, asked);
        Assert.Equal(4.Milliseconds(), load["get"].Median);

        Route Database()
        {
            asked++;
            return new Route("").To("database", 10.Milliseconds()).Then(_ =>
            {
                isThere = true;
                return null;
            });
        }
    }
}
