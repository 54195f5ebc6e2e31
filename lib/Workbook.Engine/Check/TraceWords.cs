using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>Says what the records of one run mean, in the words of its view.</summary>
internal sealed class TraceWords
{
    private readonly TraceView _view;
    private readonly Dictionary<long, string> _partitionLabelByRecord = [];

    /// <summary>The index in <see cref="Partitions"/> of each one that has not healed.</summary>
    private readonly Dictionary<string, int> _openPartitionByName = [];

    public TraceWords(Simulation run)
    {
        _view = run.View;
        foreach (var record in run.Trace.Records)
        {
            if (record.Event is NetworkHealed healing) EndPartitions(record, healing.Name);
            else if (record.Event is NetworkPartitioned partition) StartPartition(record, partition, run);
        }
    }

    /// <summary>The times during which machines were cut off from the largest group.</summary>
    public List<StateSpan> Partitions { get; } = [];

    /// <summary>
    /// The label of a remark, a state or a fault; null when pictures leave it out.
    /// </summary>
    public string? LabelOf(TraceRecord record)
    {
        if (_partitionLabelByRecord.TryGetValue(record.Index, out var label)) return label;
        return record.Kind switch
        {
            TraceKind.Note or TraceKind.State => _view.Mark(record),
            TraceKind.Fault => LabelOfFault(record),
            _ => null,
        };
    }

    /// <summary>
    /// The record as a sentence without its full stop; null when it has no words.
    /// </summary>
    public string? ClauseOf(TraceRecord record)
    {
        if (_view.Describes(ToSendRecord(record)) is { } viewClause)
            return record.Kind == TraceKind.Dropped ? $"{viewClause}, but the message is lost" : viewClause;

        return record switch
        {
            { Kind: TraceKind.Sent } => $"{record.Node} sends {QuoteMessage(record)} to {record.Peer}",
            { Kind: TraceKind.Delivered } => $"{record.Node} gets {QuoteMessage(record)} from {record.Peer}",
            { Kind: TraceKind.Dropped } => $"{record.Peer}'s {QuoteMessage(record)} never reaches {record.Node}",
            { Event: NodeCrashed } => $"{record.Node} crashes",
            { Event: NodeRestarted } => $"{record.Node} restarts",
            { Event: NodePaused } => $"{record.Node} is paused",
            { Event: NodeResumed } => $"{record.Node} resumes",
            _ => DescribeMark(record),
        };
    }

    /// <summary>Whether the record ends a fault.</summary>
    public static bool IsRepair(TraceRecord record) => record.Event is FaultEvent { IsRepair: true };

    private void StartPartition(TraceRecord record, NetworkPartitioned partition, Simulation run)
    {
        // A partition replaces an earlier one of the same name.
        EndPartitions(record, partition.Name);

        var sides = ListSmallerSides(partition, run);
        string[] cutOffNodes = [.. sides.SelectMany(side => side)];
        _openPartitionByName[partition.Name] = Partitions.Count;
        Partitions.Add(new(cutOffNodes, record.Time.SinceStart, To: null, StateSpanKind.Partitioned));

        var clauses = sides.Select(side => DescribeNodes(side, "cut off"));
        _partitionLabelByRecord[record.Index] = sides.Count == 0 ? "nobody is cut off" : string.Join("; ", clauses);
    }

    /// <summary>Ends the partition of this name, or all partitions if the name is null.</summary>
    private void EndPartitions(TraceRecord record, string? name)
    {
        var label = "the network is whole again";
        foreach (var (openName, index) in _openPartitionByName.ToList())
        {
            if (name is not null && name != openName) continue;
            _openPartitionByName.Remove(openName);
            Partitions[index] = Partitions[index] with { To = record.Time.SinceStart };
            if (name is not null) label = DescribeNodes(Partitions[index].Nodes, "reconnected");
        }

        _partitionLabelByRecord[record.Index] = label;
    }

    private string? DescribeMark(TraceRecord record)
    {
        if (LabelOf(record) is not { } label) return null;
        if (record.Kind == TraceKind.Fault && DescribeLinkFault(record) is { } linkFault) return linkFault;
        if (record.Node.Name is null) return label;
        if (record.Kind == TraceKind.State) return $"{record.Node} is now “{label}”";
        return $"on {record.Node}: {label.TrimEnd('.')}";
    }

    /// <summary>
    /// The view's own label for a fault, if it has one. Otherwise it is the trace's text, with
    /// plainer words for the faults of links.
    /// </summary>
    private string? LabelOfFault(TraceRecord record)
    {
        var viewLabel = _view.Mark(record);
        if (viewLabel != record.Text) return viewLabel;
        return record.Event switch
        {
            LinkCut link => $"no link to {link.To}",
            LinkHealed => "link is back",
            LinkSlowed { IsRepair: true } link => $"link to {link.To} is fast again",
            LinkSlowed link => $"slow link to {link.To}",
            _ => record.Text,
        };
    }

    private static string? DescribeLinkFault(TraceRecord record) => record.Event switch
    {
        LinkCut link => $"the link from {record.Node} to {link.To} is cut",
        LinkHealed link => $"the link from {record.Node} to {link.To} works again",
        LinkSlowed { IsRepair: true } link => $"the link from {record.Node} to {link.To} works again",
        LinkSlowed link => $"the link from {record.Node} to {link.To} becomes slow",
        _ => null,
    };

    private string QuoteMessage(TraceRecord record)
    {
        var labelWithoutQuotes = _view.Label(record.Message!).Replace("“", "").Replace("”", "");
        return $"“{labelWithoutQuotes}”";
    }

    private static TraceRecord ToSendRecord(TraceRecord record)
    {
        if (record.Kind is not (TraceKind.Delivered or TraceKind.Dropped)) return record;
        return record with { Kind = TraceKind.Sent, Node = record.Peer, Peer = record.Node };
    }

    /// <summary>The node names on each side of a partition, without the largest side.</summary>
    public static List<string[]> ListSmallerSides(NetworkPartitioned partition, Simulation run)
    {
        var nodes = run.Nodes.Select(node => node.Id).ToList();
        List<string[]> sides = [];
        foreach (var group in partition.Groups) sides.Add([.. nodes.Where(group.Contains).Select(node => node.Name)]);

        var groupedNames = sides.SelectMany(side => side);
        string[] otherNames = [.. nodes.Select(node => node.Name).Except(groupedNames)];
        sides.Add(otherNames);
        sides.RemoveAll(side => side.Length == 0);
        return [.. sides.OrderBy(side => side.Length).SkipLast(1)];
    }

    public static string DescribeNodes(IReadOnlyList<string> nodes, string state)
    {
        var verb = nodes.Count == 1 ? "is" : "are";
        return $"{Words.List(nodes)} {verb} {state}";
    }
}
