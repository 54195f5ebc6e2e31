using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>
/// The network faults that readers cause: losing one message, or slowing all of them.
/// </summary>
public sealed class NetworkFaultTests
{
    private sealed record Number(int Value) : Message;

    [Theory, InlineData(0), InlineData(25)]
    public void One_message_is_lost_before_it_is_sent_or_under_way(int milliseconds)
    {
        var run = Run();
        run.Plan([new LostMessageFault(milliseconds.Milliseconds(), "a", "b", 3)]);
        run.RunFor(1.Seconds());
        Assert.Equal([1, 2, 4, 5], run.Process<Counter>("b").Heard.Select(heard => heard.Value));
    }

    [Fact]
    public void A_message_that_has_arrived_is_not_taken_back()
    {
        var run = Run();
        run.Plan([new LostMessageFault(900.Milliseconds(), "a", "b", 3)]);
        run.RunFor(1.Seconds());
        Assert.Equal(5, run.Process<Counter>("b").Heard.Count);
    }

    [Fact]
    public void Messages_take_longer_on_a_slow_network_and_then_as_long_as_before()
    {
        var run = Run();
        run.Plan([new SlowNetworkFault(15.Milliseconds(), 20.Milliseconds(), 10)]);
        run.RunFor(1.Seconds());
        Assert.Equal([(1, 20), (4, 50), (5, 60), (2, 120), (3, 130)], run.Process<Counter>("b").Heard);
        Assert.DoesNotContain(run.Trace.Lines, line => line.Contains(" 1 times", StringComparison.Ordinal));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_held_message_is_overtaken_unless_the_network_keeps_order(bool inOrder)
    {
        var run = Run();
        run.Network.Options = run.Network.Options with { InOrder = inOrder };
        var hold = new HeldMessageFault(34.Milliseconds(), "a", "b", 3);
        run.Plan([hold, hold with { At = 100.Milliseconds(), IsHeld = false }]).RunFor(1.Seconds());
        (int, int)[] rest = inOrder ? [(3, 106), (4, 110), (5, 110)] : [(4, 50), (5, 60), (3, 106)];
        Assert.Equal([(1, 20), (2, 30), .. rest], run.Process<Counter>("b").Heard);
    }

    [Fact]
    public void A_cut_link_carries_nothing_until_it_is_healed_from_either_end()
    {
        var run = Run();
        run.Plan([FaultText.Read("15ms isolate b"), FaultText.Read("35ms heal b a")]).RunFor(1.Seconds());
        Assert.Equal([1, 4, 5], run.Process<Counter>("b").Heard.Select(heard => heard.Value));
    }

    /// <summary>Five messages, one every 10 ms, each 10 ms under way.</summary>
    private static Simulation Run()
    {
        var run = new Simulation(1, new NetworkOptions { Delay = Delay.Constant(10.Milliseconds()) });
        run.Add("b", () => new Counter(null));
        run.Add("a", () => new Counter("b"));
        return run;
    }

    private sealed class Counter(NodeId? to) : Process
    {
        public List<(int Value, int At)> Heard { get; } = [];

        protected override void Start() => Spawn(async () =>
        {
            for (var number = 1; to is { } other && number <= 5; number++)
            {
                await Sleep(10.Milliseconds());
                Send(other, new Number(number));
            }
        });

        protected override void Receive(Message message, Sender from) =>
            Heard.Add((((Number)message).Value, (int)Now.SinceStart.TotalMilliseconds));
    }
}
