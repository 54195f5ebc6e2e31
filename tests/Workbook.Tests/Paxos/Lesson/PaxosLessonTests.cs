using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Paxos;
using Workbook.Sim;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Paxos;

/// <summary>The stage, the check of a reader's own Paxos, and the exercises.</summary>
public sealed class PaxosLessonTests
{
    private const string Lamport = "keeps its promise low, and its highest proposal";

    private static readonly Attempt[] Rivals = [new("Alice", "a1 a2", "a1 a2"), new("Bob", "a2 a3", "a2 a3")];

    private static readonly Attempt[] MissedPrepare =
        [new("Alice", "a1 a2", "a1"), new("Bob", "a2 a3", "a1 a3"), new("Carol", "a1 a2", "a1 a2")];

    [Fact]
    public void The_seat_is_sold_twice_unless_the_second_proposer_adopts_the_first_value() => Assert.Equal(
        [
            "holds: | |",
            "holds: Alice | Alice |",
            "broken: Alice! | Alice! Bob! | Bob!",
            "holds: Alice | Alice Alice | Alice",
        ],
        TileSketch.OfSteps<PaxosStage>(0).Select(WithoutClosedCells));

    [Fact]
    public void An_acceptor_that_keeps_its_last_proposal_goes_back_to_an_older_one() => Assert.Equal(
        [
            "holds: ✓ Bob | ✓ | Bob",
            "holds: Alice? Bob | ✓ | Bob",
            "broken: Alice? Bob! Alice! | Alice! | Bob!",
            "holds: Bob Bob | Bob | Bob",
        ],
        TileSketch.OfSteps<PaxosStage>(1).Skip(2).Select(WithoutClosedCells));

    [Fact]
    public void A_storys_grid_shows_refusals_and_dashes_only_what_is_accepted_but_not_chosen()
    {
        var script = new PaxosScript()
            .Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p2", "a1", "a2", "a3").Accept(2, "a2", "a3").Accept(1, "a2");

        var rows = ((StripDiagram)script.Story().Frames[^1].Picture).Strips.Select(strip => string.Join(
            ", ", strip.Cells.Select(cell => cell.Accent == Accent.Pale ? $"({cell.Label})" : cell.Label)));

        Assert.Equal(["(Alice), promised", "✗ refused, Alice", "Alice", "Alice"], rows);
    }

    [Fact]
    public void A_correct_Paxos_passes_all_orders_and_hears_the_bounds() => Assert.StartsWith(
        "✓ Nothing goes wrong in the 40 possible orders.\nBounds: 3 acceptors, 2 proposers",
        $"{Edited("").TryEveryOrder(Rivals)}");

    [Theory]
    [InlineData("takes its wish", "Two values are chosen")]
    [InlineData("accepts any number", "Two values are chosen")]
    [InlineData("accepts only higher numbers", "Nothing is ever decided")]
    [InlineData("learns from one vote", "A learner believes in a value that is not chosen")]
    [InlineData("invents a value", "Nobody has asked for the chosen value")]
    [InlineData("throws", "p1 stops with an error")]
    public void A_readers_mistake_is_found_and_told(string edit, string headline)
    {
        var verdict = Edited(edit).TryEveryOrder(Rivals);

        Assert.StartsWith("✗", $"{verdict}");
        Assert.Contains($"\n{headline}\n", $"{verdict}");
    }

    [Fact, Slow]
    public void The_misreading_needs_a_third_proposer()
    {
        var misread = Edited("keeps its promise low");

        Assert.Equal(Verdict.Yes, misread.TryEveryOrder(Rivals).Exploration.Verdict);
        Assert.Equal("Agreement", misread.TryEveryOrder(MissedPrepare).Exploration.Counterexample!.Property);
    }

    [Theory, Slow]
    [InlineData("")]
    [InlineData(Lamport)]
    public void Either_fix_passes_the_run_that_the_misreading_fails(string edit) =>
        Assert.StartsWith("✓", $"{Edited(edit).TryEveryOrder(MissedPrepare)}");

    [Fact]
    public void A_Paxos_that_never_stops_talking_gets_no_yes() =>
        Assert.DoesNotContain("✓", $"{Edited("prepares forever").TryEveryOrder(new Attempt("Alice", "a1", "a1"))}");

    [Fact]
    public void An_attempt_at_a_stranger_is_refused() => Assert.Contains(
        "name some of a1, a2 and a3",
        Assert.Throws<ArgumentException>(() => Edited("").TryEveryOrder(new Attempt("Alice", "a1 b", "a1"))).Message);

    [Theory, Slow]
    [InlineData("", "✓")]
    [InlineData(nameof(PaxosRules.KeepPromise), "Even without a crash")]
    [InlineData(nameof(PaxosRules.PersistPromise), "when the acceptors restart")]
    [InlineData(nameof(PaxosRules.PersistAccepted), "when the acceptors restart")]
    [InlineData(nameof(PaxosRules.RaisePromiseOnAccept), "reports “1: Alice”. It must report its highest")]
    public void Only_a_complete_acceptor_solves_the_exercise(string without, string words) => Assert.Contains(
        words,
        PaxosExercises.CheckAcceptor(() => new PaxosAcceptor(RuleTable<PaxosRules>.SwitchOffRule(without) ?? new()))
            .ToString());

    [Theory]
    [InlineData(Lamport, "✓")]
    [InlineData("accepts only promised numbers", "✓")]
    [InlineData("saves a promise without its vote", "its promise for number 4 reports nothing")]
    [InlineData("remembers only its first vote", "its promise for number 3 reports “1: Alice”")]
    [InlineData("never changes its value", "It must be able to vote again")]
    public void The_exercise_finds_mistakes_that_need_a_third_number(string edit, string words) =>
        Assert.Contains(words, $"{PaxosExercises.CheckAcceptor(() => new DurableAcceptor(edit))}");

    [Fact]
    public void A_majority_that_holds_Alice_can_still_lose()
    {
        var script = new PaxosScript().Prepare("p1", "a1", "a2").Accept(1, "a1")
            .Prepare("p2", "a2", "a3").Accept(2, "a2");

        Assert.Contains("No two acceptors", $"{PaxosExercises.CheckMajorityLoses(script)}");
        script.Prepare("p1", "a1", "a3").Accept(3, "a3");
        Assert.Contains("Now let", $"{PaxosExercises.CheckMajorityLoses(script)}");
        Assert.True(PaxosExercises.CheckMajorityLoses(script.Prepare("p2", "a1", "a2").Accept(4, "a1", "a2")).IsRight);
    }

    [Theory]
    [InlineData("141 d, 140: C, 135 A, 136 noop, 137 no-op", "✓")]
    [InlineData("135 A, 136 D, 137 no-op, 140 C", "✓")]
    [InlineData("135 A, 136 no-op, 137 D, 140 C, 141 D", "Slot 141 needs no proposal")]
    [InlineData("135 B, 136 D", "Slot 135")]
    [InlineData("135 A, 140 C, 136 no-op, 137 no-op, 138 no-op, 141 D", "Slot 138 needs no proposal")]
    [InlineData("135 A, 135 B", "name each slot once")]
    [InlineData("A", "a slot and a command")]
    public void A_new_leaders_proposals_are_judged(string answer, string words) =>
        Assert.Contains(words, $"{PaxosExercises.CheckNewLeader(answer)}");

    [Fact]
    public void A_put_takes_as_long_as_with_Raft_but_any_server_may_take_over()
    {
        var (paxos, raft) = (PaxosFigures.MeasurePaxos(), PaxosFigures.MeasureRaft());

        Assert.Equal((4, 4), (paxos.PutMilliseconds, raft.PutMilliseconds));
        Assert.Equal((8, 6), (Math.Round(paxos.MessagesPerPut), Math.Round(raft.MessagesPerPut)));
        Assert.True(paxos.StaleLeaderCount > 5 && raft.StaleLeaderCount == 0, $"{paxos} {raft}");
        Assert.True(paxos.OutageMilliseconds < raft.OutageMilliseconds, $"{paxos} {raft}");
    }

    private static string WithoutClosedCells(string sketch) =>
        string.Join(' ', sketch.Split(' ', StringSplitOptions.RemoveEmptyEntries));

    private static CustomPaxos Edited(string edit) =>
        new(() => new Acceptor(edit), (number, wish, learn) => new Proposer(edit, number, wish, learn));

    /// <summary>The notebook's acceptor, with a reader's edit.</summary>
    private sealed class Acceptor(string edit) : Process
    {
        private long _promised;
        private Proposal? _accepted;

        protected override void Receive(Message message, Sender from)
        {
            if (message is Prepare(var number) && number > _promised)
                Send(from, new Promise(_promised = number, _accepted));
            if (message is not Accept(var proposal)) return;
            if (proposal.Number < _promised && edit != "accepts any number") return;
            if (proposal.Number == _promised && edit == "accepts only higher numbers") return;
            if (edit is not ("keeps its promise low" or Lamport)) _promised = proposal.Number;
            _accepted = edit == Lamport && _accepted?.Number > proposal.Number ? _accepted : proposal;
            Send(from, new Accepted(proposal));
        }
    }

    /// <summary>The exercise's acceptor, with a reader's edit.</summary>
    private sealed class DurableAcceptor(string edit) : Process
    {
        protected override void Receive(Message message, Sender from)
        {
            var journal = new Journal<AcceptorState>(Disk);
            var (promised, accepted) = journal.Read() is [.., var last] ? last : new AcceptorState(0, null);
            if (message is Prepare(var number) && number > promised)
            {
                journal.Append([new(number, edit == "saves a promise without its vote" ? null : accepted)]);
                Send(from, new Promise(number, accepted));
            }

            if (message is not Accept(var proposal) || proposal.Number < promised) return;
            if (edit == "accepts only promised numbers" && proposal.Number != promised) return;
            if (edit == "never changes its value" && accepted is not null && accepted.Value != proposal.Value) return;
            var vote = edit == "remembers only its first vote" ? accepted ?? proposal : proposal;
            if (accepted?.Number > proposal.Number) vote = accepted;
            journal.Append([new(edit == Lamport ? promised : proposal.Number, vote)]);
            Send(from, new Accepted(proposal));
        }
    }

    /// <summary>The notebook's proposer, with a reader's edit.</summary>
    private sealed class Proposer(string edit, long number, string wish, Action<string> learn) : Process
    {
        private readonly List<Proposal?> _reports = [];
        private int _votes;

        protected override void Start() => Send(CustomPaxos.Acceptors, new Prepare(number));

        protected override void Receive(Message message, Sender from)
        {
            if (message is Accepted(var proposal) && ++_votes == (edit == "learns from one vote" ? 1 : 2))
                learn(proposal.Value);
            if (message is not Promise promise) return;
            if (edit == "prepares forever") Send(from, new Prepare(promise.Number + 1));
            _reports.Add(promise.Accepted);
            if (_reports.Count != 2) return;
            Send(CustomPaxos.Acceptors, new Accept(new(number, edit switch
            {
                "takes its wish" => wish,
                "invents a value" => "Zoe",
                "throws" when number == 1 => throw new InvalidOperationException("No value."),
                _ => _reports.MaxBy(old => old?.Number)?.Value ?? wish,
            })));
        }
    }
}
