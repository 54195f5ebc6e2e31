using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

public sealed class FieldReplayTests
{
    [Fact]
    public void Any_check_replays_with_its_fields_and_without_constant_parameters() => Assert.All(
        [
            Explore.Runs(2, Count).Replay(),
            Explore.Histories(2, (run, _) => Count(run)).Replay(),
            Explore.Seeds(2, schedule => ScenarioRun.Play(schedule, null, Count)).Replay(),
            Explore.Everything(schedule => ScenarioRun.Play(schedule, null, Count)).Replay(),
            ScenarioRun.Play(0, Count).Replay(),
        ],
        replay => Assert.Equal(
            ["count 0", "count 1"],
            replay.Steps.SelectMany(step => step.Changes).Where(change => change.Node == "s1")
                .Select(change => $"{change.Field} {change.View}")));

    [Fact]
    public void A_replay_shows_where_a_property_throws()
    {
        var found = Explore.Runs(2, run => Count(run.Always("it parses", () => throw new FormatException())));

        var verdicts = found.Counterexample!.Replay().Steps.SelectMany(step => step.Verdicts);

        Assert.Equal([true, false], verdicts.Select(verdict => verdict.Holds));
    }

    private static void Count(Simulation run)
    {
        run.Add("s1", () => new Counter("s1", 0));
        run.RunFor(1.Seconds());
    }

    private sealed record Increment : Message;

    private sealed class Counter(NodeId peer, int count) : Process
    {
        protected override void Start() => Send(peer, new Increment());

        protected override void Receive(Message message, Sender from) => count++;
    }
}
