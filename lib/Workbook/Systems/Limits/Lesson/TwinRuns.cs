using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>One of the two runs of <see cref="TwinRuns"/>.</summary>
/// <param name="Heading">What sets this run apart.</param>
/// <param name="Run">The run, with its whole trace.</param>
/// <param name="Outcome">A short sentence that says how it ends.</param>
/// <param name="IsRight">Whether the witness has done the right thing in it.</param>
internal sealed record Twin(string Heading, Simulation Run, string Outcome, bool IsRight);

/// <summary>
/// Two runs side by side, through the eyes of one node. All that it can't see lies in fog. The
/// title comes from comparing its two views.
/// </summary>
[TypeFormatterSource]
public sealed class TwinRuns : IDisplay
{
    private TwinRuns(NodeId witness, NodeId[] lanes, Twin first, Twin second)
    {
        (Witness, Lanes, Twins) = (witness, lanes, [first, second]);
        LookAlike = !new LocalView(first.Run, witness).DiffersFrom(new LocalView(second.Run, witness));
    }

    /// <summary>The node through whose eyes the runs are seen.</summary>
    public NodeId Witness { get; }

    /// <summary>Whether that node sees exactly the same in both runs.</summary>
    public bool LookAlike { get; }

    internal IReadOnlyList<NodeId> Lanes { get; }

    internal IReadOnlyList<Twin> Twins { get; }

    internal string Title => $"{Witness} {(LookAlike ? "can’t" : "can")} tell these runs apart";

    /// <summary>
    /// The generals' last messenger arrives in one run, and is lost in the other.
    /// </summary>
    /// <param name="messengers">The length of the exchange, from 1 to 100.</param>
    /// <exception cref="ArgumentException">The number of messengers is out of range.</exception>
    public static TwinRuns OfGenerals(int messengers = 3)
    {
        return new(TwoGenerals.Sender(messengers), ["A", "B"], Night("arrives", 0), Night("is lost", messengers));

        Twin Night(string fate, int lost)
        {
            var night = TwoGenerals.Losing(lost, messengers);
            var isRight = night.Violation is null;
            var outcome = isRight ? "Both attack." : $"{night.Headline}.";
            return new($"The last messenger {fate}", night.Run, outcome, isRight);
        }
    }

    /// <summary>
    /// A watched server crashes in one run, and its answer is delayed in the other.
    /// </summary>
    public static TwinRuns OfDetector()
    {
        var watcher = LimitsScenarios.Watcher;
        var server = LimitsScenarios.Server;
        return new(
            watcher, [watcher, server],
            Watch("The server crashes", run => run.At(45.Milliseconds(), () => run.Crash(server))),
            Watch("The answer is slow", run => run.At(55.Milliseconds(), () => run.Network.Park(server, watcher, 2))));

        Twin Watch(string heading, Action<Simulation> trouble)
        {
            var run = LimitsScenarios.Watching(
                1, Delay.Constant(10.Milliseconds()), 40.Milliseconds(), 30.Milliseconds(), null);
            trouble(run);
            run.RunFor(75.Milliseconds());
            var isUp = run[server].IsUp;
            var isRight = run.Process<FailureDetector>(watcher).Suspects != isUp;
            return new(heading, run, $"{server} is {(isUp ? "alive" : "dead")}.", isRight);
        }
    }

    /// <summary>
    /// A Raft candidate crashes in one run, and its votes are delayed in the other.
    /// </summary>
    public static TwinRuns OfElection()
    {
        // With this seed, s3 is the first to time out.
        const ulong seed = 1;
        return new(
            "s3", ["s3", "s1"], Election("The candidate crashes", true), Election("The votes are slow", false));

        static Twin Election(string heading, bool crashes)
        {
            var network = new NetworkOptions { Delay = Delay.Constant(5.Milliseconds()) };
            var raft = new RaftCluster(3, seed, network: network).StartElection("s1");
            raft.Run.View = new TraceView
            {
                Shows = message => message is RaftMessage { Term: 1 },
                Label = message => message is RequestVote ? "vote?" : "yes",
                Mark = record => record.Event is CandidateOfTerm begun ? $"starts term {begun.Term}" : null,
            };
            if (crashes) raft.RunFor(2.Milliseconds()).Crash("s1");
            else new Adversary(raft.Run).Play(Strategies.AgainstRaft(raft));
            raft.Run.RunUntil(() => raft["s3"].CurrentTerm > 1, 1.Seconds());
            raft.RunFor(1.Milliseconds());
            return new(heading, raft.Run, crashes ? "A new term is needed." : "s1 was about to win.", crashes);
        }
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() =>
        Fitting.Bundle(Title, width => new TwinRunsSvg(this, width).ToString(), ToString(), "");

    /// <summary>The title, and each run in words.</summary>
    public override string ToString() => string.Join('\n', Twins.Select(twin =>
        $"{twin.Heading}. {Witness} {Words.List(Seen(twin.Run))}. {twin.Outcome}").Prepend($"{Title}."));

    private IEnumerable<string> Seen(Simulation run) =>
        from record in run.Trace.Records
        where LocalView.Sees(Witness, record)
        let words = record.Message is not { } message ? run.View.Mark(record)
            : !run.View.Shows(message) ? null
            : $"{(record.Kind == TraceKind.Sent ? "sends" : "gets")} “{run.View.Label(message)}”"
        where words is not null
        select words;
}
