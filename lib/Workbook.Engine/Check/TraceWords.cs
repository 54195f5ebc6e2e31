using System.Text.RegularExpressions;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Says what the records of one run mean, in the words of its view.</summary>
internal sealed partial class TraceWords
{
    private readonly TraceView _view;
    private readonly Dictionary<long, string> _partitionLabels = [];

    public TraceWords(Simulation run)
    {
        _view = run.View;
        var open = new Dictionary<string, int>();
        foreach (var record in run.Trace.Records.Where(record => record is { Kind: TraceKind.Fault, Node.Name: null }))
        {
            var match = Partition().Match(record.Text!);
            if (!match.Success) continue;
            var name = match.Groups["name"];
            _partitionLabels[record.Index] = "the network is whole again";
            foreach (var ended in open.Keys.Where(key => !name.Success || key == name.Value).ToList())
            {
                open.Remove(ended, out var index);
                Partitions[index] = Partitions[index] with { To = record.Time.SinceStart };
                if (name.Success) _partitionLabels[record.Index] = $"{Are(Partitions[index].Nodes)} reconnected";
            }

            if (match.Groups["sides"] is not { Success: true, Value: var text }) continue;
            var sides = SmallerSides(text, run);
            open[name.Value] = Partitions.Count;
            Partitions.Add(
                new([.. sides.SelectMany(side => side)], record.Time.SinceStart, null, StretchKind.Partitioned));
            _partitionLabels[record.Index] =
                string.Join("; ", sides.Select(side => $"{Are(side)} cut off").DefaultIfEmpty("nobody is cut off"));
        }
    }

    /// <summary>The times during which machines were cut off from the largest group.</summary>
    public List<Stretch> Partitions { get; } = [];

    /// <summary>
    /// The label of a remark, a state or a fault; null when pictures leave it out.
    /// </summary>
    public string? Label(TraceRecord record) => _partitionLabels.TryGetValue(record.Index, out var label) ? label
        : record.Kind is TraceKind.Note or TraceKind.State ? _view.Mark(record.Text ?? "")
        : record.Kind == TraceKind.Fault ? FaultLabel(_view.Mark(record.Text ?? ""))
        : null;

    /// <summary>
    /// The record as a sentence without its full stop; null when it has no words.
    /// </summary>
    public string? Clause(TraceRecord record) => record switch
    {
        _ when _view.Narrates(AsSent(record)) is { } told =>
            record.Kind == TraceKind.Dropped ? $"{told}, but the message is lost" : told,
        { Kind: TraceKind.Sent } => $"{record.Node} sends {Quoted(record)} to {record.Peer}",
        { Kind: TraceKind.Delivered } => $"{record.Node} gets {Quoted(record)} from {record.Peer}",
        { Kind: TraceKind.Dropped } => $"{record.Peer}'s {Quoted(record)} never reaches {record.Node}",
        { Kind: TraceKind.Fault, Text: "crash" } => $"{record.Node} crashes",
        { Kind: TraceKind.Fault, Text: "restart" } => $"{record.Node} restarts",
        _ when Label(record) is null => null,
        { Kind: TraceKind.Fault } when LinkFault(record) is { } fault => fault,
        { Node.Name: null } => Label(record),
        { Kind: TraceKind.State } => $"{record.Node} is now “{Label(record)}”",
        _ => $"on {record.Node}: {Label(record)!.TrimEnd('.')}",
    };

    /// <summary>Whether the record ends a fault.</summary>
    public static bool IsRepair(TraceRecord record) => record.Kind == TraceKind.Fault && Repair().IsMatch(record.Text!);

    /// <summary>A trace is terse about links. Their faults hold for one direction only.</summary>
    private static string? FaultLabel(string? text) => text?.Split(' ') switch
    {
        ["cut", "to", var peer] => $"no link to {peer}",
        ["mended", "to", _] => "link is back",
        ["slow", "to", var peer, ..] => $"slow link to {peer}",
        ["no", "longer", "slow", "to", var peer] => $"link to {peer} is fast again",
        _ => text,
    };

    private static string? LinkFault(TraceRecord record) => record.Text!.Split(' ') switch
    {
        ["cut", "to", var peer] => $"the link from {record.Node} to {peer} is cut",
        ["slow", "to", var peer, ..] => $"the link from {record.Node} to {peer} becomes slow",
        ["mended", "to", _] or ["no", "longer", "slow", "to", _] =>
            $"the link from {record.Node} to {record.Text.Split(' ')[^1]} works again",
        _ => null,
    };

    private string Quoted(TraceRecord record) => $"“{_view.Label(record.Message!).Replace("“", "").Replace("”", "")}”";

    private static TraceRecord AsSent(TraceRecord record) => record.Kind is TraceKind.Delivered or TraceKind.Dropped
        ? record with { Kind = TraceKind.Sent, Node = record.Peer, Peer = record.Node }
        : record;

    private static List<string[]> SmallerSides(string text, Simulation run)
    {
        var named = text.Split(" | ").Select(side => run.Nodes.Select(node => node.Id.Name)
            .Where(node => $" {side} ".Contains($" {node} ", StringComparison.Ordinal)).ToArray()).ToList();
        string[] rest = [.. run.Nodes.Select(node => node.Id.Name).Except(named.SelectMany(side => side))];
        return [.. named.Append(rest).Where(side => side.Length > 0).OrderBy(side => side.Length).SkipLast(1)];
    }

    private static string Are(IReadOnlyList<string> nodes) =>
        $"{Words.List(nodes)} {(nodes.Count == 1 ? "is" : "are")}";

    [GeneratedRegex(@"^(partition “(?<name>.*)”: (?<sides>.*) \| the rest|healed “(?<name>.*)”|all cuts .* healed)$")]
    private static partial Regex Partition();

    [GeneratedRegex("^(mended|healed|no longer|restart$|0 %)| (healed|again|released)$")]
    private static partial Regex Repair();
}
