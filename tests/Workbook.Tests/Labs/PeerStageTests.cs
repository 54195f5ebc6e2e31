using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Stages;
using Workbook.Tests.Labs.Students;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Labs;

/// <summary>A student's own Raft on the stage.</summary>
public sealed class PeerStageTests
{
    /// <summary>Only the leader takes the command, whoever that is.</summary>
    private const string Entry = "1000ms s1 add entry; 1000ms s2 add entry; 1000ms s3 add entry";

    [Fact]
    public void A_correct_raft_applies_an_entry_and_keeps_it_through_a_crash()
    {
        var stage = new Correct { Script = $"seed 1 until 4s; {Entry}; 1500ms crash s1; 2000ms restart s1" };
        var run = stage.Record().Run;

        Assert.Null(run.Stage.Violation);
        Assert.Equal(2, run.Lines.Count(line => line.Text.Contains("refuses the command", StringComparison.Ordinal)));
        Assert.Equal(2, run.Lines.Count(line => line.Text.Contains("s1 applies A", StringComparison.Ordinal)));
        Assert.Contains("term 1", stage.ToMimeBundle().Html);
    }

    [Fact, Slow]
    public void Random_visitors_find_nothing_in_a_correct_raft() => Assert.All(
        Enumerable.Range(0, 4), seed => Assert.Null(new Correct().Visit(Schedule.FromSeed((ulong)seed)).Message));

    [Theory]
    [InlineData("1ms s1 add entry; 2ms s2 add entry", "s2 applied “B” at index 1, where s1 applied “A”")]
    [InlineData("1ms s3 add entry", "s3 has no log")]
    public void A_mistake_ends_the_run_with_a_sentence(string moves, string sentence) =>
        Assert.Contains(sentence, new Wrong { Script = $"seed 1; {moves}" }.Record().Run.Stage.Violation!.Message);

    [Fact]
    public void The_run_on_the_stage_has_a_replay_with_the_students_fields() => Assert.Contains(
        "_vote", LiveStages.DrawReplay($"{StageName.Of(typeof(Correct))}\n{1.Seconds().Ticks}\nseed 1"));

    private sealed class Correct : PeerStage
    {
        protected override RaftPeer NewPeer(IReadOnlyList<NodeId> servers) => new StudentRaft(servers, Mutant.None);
    }

    private sealed class Wrong : PeerStage
    {
        protected override RaftPeer NewPeer(IReadOnlyList<NodeId> servers) => new Loner();
    }

    /// <summary>Applies each command at once, and tells nobody.</summary>
    private sealed class Loner : RaftPeer
    {
        public override (long Term, bool IsLeader) GetState() => (1, false);

        public override (long Index, long Term, bool IsLeader) Start(string command)
        {
            if (Self.Name == "s3") throw new InvalidOperationException("s3 has no log");
            Apply(1, command);
            return (1, 1, true);
        }

        protected override void Receive(Message message, Sender from)
        {
        }
    }
}
