using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>The calls that never give up: to one node, and to a quorum.</summary>
public sealed class CallTests
{
    private static readonly NodeId[] Servers = ["s1", "s2", "s3"];

    private readonly Simulation _run = new(1);
    private IReadOnlyList<Pong> _replies = [];

    public CallTests()
    {
        foreach (var name in Servers) _run.Add(name, () => new PongServer());
    }

    [Fact]
    public void A_call_without_a_timeout_sends_once_and_waits_for_a_day()
    {
        _run.Pause("s1");
        RunClient(async me => [await me.Call<Pong>("s1", new Ping(7))]);

        _run.SetClockDrift("client", -0.5).RunFor(TimeSpan.FromDays(1)).Resume("s1").RunFor(1.Seconds());

        Assert.Equal([new Pong(7)], _replies);
        Assert.Equal(2, _run.Network.Sent);
    }

    [Fact]
    public void A_reply_of_another_type_ends_the_run()
    {
        _run.Add("client", () => new Script(me => me.Call<Forwarded>("s1", new Ping(1))));

        Assert.Contains(nameof(Pong), Assert.Throws<SimulationException>(() => _run.RunFor(1.Seconds())).Message);
    }

    [Fact]
    public void A_quorum_counts_each_node_once_and_resends_only_until_it_is_complete()
    {
        _run.Crash("s2").Crash("s3").Network.Options = new() { Duplication = 1 };
        RunClient(me => me.PingQuorum(["s1", .. Servers], 2, every: 10.Milliseconds()));
        Assert.Empty(_replies);

        _run.Restart("s2").RunFor(1.Seconds());

        Assert.Equal(2, _replies.Count);
        Assert.False(_run.Step());
    }

    [Fact]
    public void A_quorum_accepts_replies_to_earlier_attempts_and_ignores_those_after_it()
    {
        RunClient(me => me.PingQuorum(Servers, 2, every: 0.3.Milliseconds()));

        Assert.Equal(2, _replies.Count);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4)]
    public void An_impossible_quorum_is_refused(int quorum) => Assert.IsType<ArgumentException>(
        Assert.Throws<SimulationException>(() => RunClient(me => me.PingQuorum(Servers, quorum))).InnerException);

    private void RunClient(Func<Script, Task<IReadOnlyList<Pong>>> call)
    {
        _run.Add("client", () => new Script(async me => _replies = await call(me)));
        _run.RunFor(1.Seconds());
    }
}
