using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>Tells a check's run: the faults, the reader's moves, notes and answers.</summary>
internal sealed class CheckNarration(Playback playback, StageScript script)
{
    public const string Invitation = "Click a machine to crash it, a link to cut it, or a message to catch it.";

    private const int MaxSimilar = 4;
    private const int MaxAtOnce = 4;
    private const int MaxLines = 200;
    private const int LongestClause = 120;

    private readonly List<(TimeSpan At, string Text)> _answers = [];
    private readonly Dictionary<PlannedFault, string> _moves = [];

    /// <summary>The time of the last line, once <see cref="ListLines"/> has made them.</summary>
    public TimeSpan LastNews { get; private set; }

    private Simulation Run => playback.Run;

    /// <summary>Names all of these moves, because any of them may have done the harm.</summary>
    public static string DescribeExcess(IEnumerable<PlannedFault> moves)
    {
        var faults = moves.Select(move => move switch
        {
            CrashFault crash => $"this crash of {crash.Node}",
            RestartFault restart => $"a restart of {restart.Node}",
            LinkFault => "this cut",
            LostMessageFault => "this lost message",
            _ => "this delay",
        }).Distinct().ToList();
        var verb = faults.Count == 1 ? "goes" : "go";
        return $"{Words.Capital(Words.List(faults))} {verb} beyond the faults that the protocol is built for.";
    }

    public void AddAnswer(Operation call) => _answers.Add((Run.Now.SinceStart, call.Function switch
    {
        "read" => $"{call.Client} reads {Words.Cut(call.Result is [_, ..] ? call.Result : "nothing", LongestClause)}.",
        "write" => $"{call.Client} has written {Words.Cut($"{call.Argument}", LongestClause)}.",
        _ => $"{call.Client} gets an answer to “{call.Function}”.",
    }));

    /// <summary>A move on links leaves many records, or none, so it is told by itself.</summary>
    public void FollowMoves()
    {
        foreach (var (move, _) in script.Moves)
        {
            if (move is LinkFault link && move.At == Run.Now.SinceStart && playback.Error is null)
                _moves[move] = DescribeMove(link);
        }
    }

    public List<(TimeSpan At, string Text)> ListLines(bool isCounterexample, TimeSpan? flood)
    {
        List<(TimeSpan At, string Text)> sentences =
        [
            .. _moves.Select(move => (move.Key.At, move.Value)),
            .. DescribeEvents().Take(MaxLines),
            .. playback.ExcessMoves.Select(move => (move.At, DescribeExcess([move]))),
            .. _answers.Take(MaxLines),
        ];
        if (flood is { } since) sentences.Add((since, "There are too many messages to draw them all."));
        LastNews = sentences.Select(line => line.At).Concat(script.Moves.Select(move => move.Fault.At))
            .DefaultIfEmpty().Max();
        return
        [
            (TimeSpan.Zero, isCounterexample ? "This is the smallest failing run that the check found." : Invitation),
            .. from sentence in sentences
               group sentence.Text by sentence.At into moment
               orderby moment.Key
               select (moment.Key, string.Join(' ', moment.Distinct().Take(MaxAtOnce))),
        ];
    }

    private IEnumerable<(TimeSpan At, string Text)> DescribeEvents()
    {
        Dictionary<string, int> similar = [];
        foreach (var moment in playback.DescribeEvents().GroupBy(told => told.Record.Time.SinceStart))
        {
            if (script.Moves.Any(move => move.Fault.At == moment.Key)) similar.Clear();
            var isTold = _moves.Keys.Any(move => move.At == moment.Key);
            List<TraceRecord> records = [.. moment.Select(told => told.Record)];
            foreach (var (record, clause) in moment)
            {
                if (isTold && record.Event is LinkCut or LinkHealed) continue;
                var topic = string.Concat(clause.Where(char.IsLetter)) + record.Node.Name;
                similar[topic] = similar.GetValueOrDefault(topic) + 1;
                if (record.Kind != TraceKind.Fault && similar[topic] > MaxSimilar) continue;
                yield return (moment.Key, WriteSentence(RewordEvent(record, records) ?? clause));
            }
        }
    }

    private static string? RewordEvent(TraceRecord record, List<TraceRecord> atOnce)
    {
        return record.Event switch
        {
            NodeCrashed when ListCrashed() is { Count: > 1 } all => $"{Words.List(all)} crash",
            NodeRestarted => $"{record.Node} restarts, and knows only what is on the disk",
            NodePaused => $"{record.Node} is paused, so messages and timers wait",
            LinkCut link when Has(link.To, new LinkCut(record.Node)) => $"{NameLink(link.To)} is cut",
            LinkHealed link when Has(link.To, new LinkHealed(record.Node)) => $"{NameLink(link.To)} works again",
            FaultEvent and not NodeHalted when record.Text?.Split(' ', 2) is ["a" or "the", var rest]
                && record.Node.Name is not null => $"{record.Node}'s {rest}",
            _ when record.Node.Name is not null && StartsWithVerb(record) => $"{record.Node} {record.Text}",
            _ => null,
        };

        List<string> ListCrashed() =>
            [.. atOnce.Where(other => other.Event is NodeCrashed).Select(other => other.Node.Name)];

        bool Has(NodeId node, FaultEvent fault) => atOnce.Exists(other => other.Node == node && other.Event == fault);

        string NameLink(NodeId other) =>
            $"the link between {Words.List(new[] { record.Node.Name, other.Name }.Order(StringComparer.Ordinal))}";
    }

    /// <summary>Most notes continue their node's name: <c>wins term 2</c>.</summary>
    private static bool StartsWithVerb(TraceRecord record) =>
        record.Message is null && record.Text?.Split(' ', ':', ',')[0] is [>= 'a' and <= 'z', .., 's'];

    /// <summary>A machine's name keeps its small letter.</summary>
    private string WriteSentence(string clause)
    {
        var subject = clause.Split(' ', '\'', ',')[0];
        var sentence = Words.Cut(clause.TrimEnd('.') + ".", LongestClause);
        return Run.Nodes.Any(node => node.Id.Name == subject) ? sentence : Words.Capital(sentence);
    }

    private string DescribeMove(LinkFault link) => link switch
    {
        { IsCut: true, Other: null } => $"{link.Node} is cut off. No new message gets in or out.",
        { IsCut: true } => $"The link between {link.Node} and {link.Other} is cut.",
        _ when Run.Nodes.Any(end => (link.Other ?? end.Id) == end.Id && !Run.Network.Connects(link.Node, end.Id)) =>
            "The check has split the network, and only the check can end that partition.",
        { Other: null } => $"{link.Node} is connected again.",
        _ => $"The link between {link.Node} and {link.Other} works again.",
    };
}
