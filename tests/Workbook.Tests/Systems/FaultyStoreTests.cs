using Workbook.Check;
using Workbook.Clusters;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>
/// The hard scenario and the random visitor must find what they promise to find. Here they meet a
/// store of one server that has one mistake.
/// </summary>
[Slow]
public sealed class FaultyStoreTests
{
    public enum Mistake
    {
        None,
        ForgetsRequests,
        HidesItsDeath,
        ClaimsToBeDead,
    }

    [Theory]
    [InlineData(Mistake.None, null)]
    [InlineData(Mistake.ForgetsRequests, "Exactly once")]
    [InlineData(Mistake.HidesItsDeath, "Liveness")]
    public void The_hard_scenario_finds_the_mistake(Mistake mistake, string? property)
    {
        var swarm = new Swarm(2.Milliseconds(), 100.Milliseconds());

        var explored = Explore.Seeds(40, seed => HardScenario.Play(new Store(seed, mistake), swarm));

        if (property is not null) Assert.Contains(explored.Violations, found => found.Property == property);
        else Assert.Empty(explored.Violations);
        Assert.Equal(
            mistake != Mistake.HidesItsDeath, explored.SometimesReached.ContainsKey(HardScenario.Unrecoverable));
    }

    [Fact]
    public void A_visit_blames_only_a_stage_that_is_wrong()
    {
        Assert.Empty(Broken<RightStage>());
        Assert.Equal(["Liveness"], Broken<SilentStage>());
        Assert.Equal(["a dead system stays dead"], Broken<GloomyStage>());
        Assert.Equal(["the stage does not throw"], Broken<CrowdedStage>());

        static IEnumerable<string?> Broken<TStage>() where TStage : SystemStage, new() =>
            Explore.Seeds(40, new TStage().Visit).Violations.Select(found => found.Property).Distinct();
    }

    [Fact]
    public void A_failing_visit_ends_with_a_short_script_that_repeats_it()
    {
        var counterexample = Explore.Seeds(40, new SilentStage().Visit).Counterexample!;

        var repeated = new SilentStage { Script = counterexample.Message!.Split('“', '”')[^2] }.Visit();

        Assert.InRange(counterexample.Faults.Count, 1, 2);
        Assert.Equal(counterexample.Message, repeated.Message);
    }

    /// <summary>It keeps its data in memory, and answers nothing after a reboot.</summary>
    private sealed class Server(Mistake mistake) : Process
    {
        private readonly Dictionary<string, string?> _data = [];
        private readonly Dictionary<(string Client, long Number), KeyValueReply> _replies = [];

        public bool IsFirst => Incarnation == 1;

        protected override void Receive(Message message, Sender from)
        {
            if (message is not KeyValueRequest request || !IsFirst) return;
            var name = (request.ClientId, request.Sequence);
            if (mistake == Mistake.ForgetsRequests || !_replies.ContainsKey(name))
                (_data[request.Key], _replies[name]) = request.Apply(_data.GetValueOrDefault(request.Key));
            from.Reply(_replies[name]);
        }
    }

    private sealed class Client : StoreClient
    {
        protected override Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost) =>
            Ask("s1", request, atMost);
    }

    private sealed class Store : StoreCluster<Store>
    {
        private readonly Mistake _mistake;

        public Store(Schedule schedule, Mistake mistake) : base(new Simulation(schedule))
        {
            _mistake = mistake;
            Run.Add("s1", () => new Server(mistake));
            AddClients(2, () => new Client());
        }

        public override IReadOnlyList<NodeId> Servers => ["s1"];

        public override string? UnrecoverableReason => _mistake switch
        {
            Mistake.HidesItsDeath => null,
            Mistake.ClaimsToBeDead when !Run["c1"].IsUp => "c1 is down.",
            _ => Run["s1"].Process is Server { IsFirst: true } ? null : "s1 has lost its data.",
        };
    }

    private sealed record NoRules;

    private abstract class StoreStage(Mistake mistake) : SystemStage<Store, NoRules>(new("A store"))
    {
        protected internal override string FreePlayPrompt => "Click.";

        protected internal override string Introduction => "One server has the data.";

        protected internal override string VisibleMachines => "c1 s1 c2";

        protected internal override TimeSpan VirtualTimePerSecond => 50.Milliseconds();

        protected internal override MachineAppearance AppearanceOf(Process process) => new("");

        protected override Store Boot(Schedule schedule, NoRules rules) => new(schedule, mistake);
    }

    private sealed class RightStage() : StoreStage(Mistake.None);

    private sealed class SilentStage() : StoreStage(Mistake.HidesItsDeath);

    private sealed class GloomyStage() : StoreStage(Mistake.ClaimsToBeDead);

    /// <summary>Its names run out after a hundred requests.</summary>
    private sealed class CrowdedStage() : StoreStage(Mistake.None)
    {
        protected internal override MachineAppearance AppearanceOf(Process process) =>
            new($"{(new int[100])[Run.Requests.Count]}");
    }
}
