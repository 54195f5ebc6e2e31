using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>The labels and colors of messages, and the picture of the store's logs.</summary>
internal static class PaxosDiagrams
{
    private const int MinSlots = 3;
    private const int MaxSlots = 8;

    /// <summary>The view of single-decree Paxos.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "Paxos",
        Label = LabelOf,
        Describes = record => DescribeMessage(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("phase 1", message => message is Prepare or Promise or PrepareSlots or PromiseSlots),
            ("phase 2", message => message is Accept or Accepted or AcceptSlot or AcceptedSlot),
        ],
    };

    /// <summary>The view of the store.</summary>
    public static TraceView StoreView { get; } = View with
    {
        Title = "A store on Multi-Paxos",
        Shows = message => message is not (Heartbeat or RollCall or Present),
        HidesOwnMessages = true,
        Describes = record => DescribeMessage(record.Message, record.Node, record.Peer) ?? StoreWords.Describe(record),
    };

    /// <summary>A command in a few letters: <c>x=1</c>, <c>x+a</c>, <c>no-op</c>.</summary>
    public static string FormatCommand(KeyValueRequest? command) => command switch
    {
        null => "no-op",
        Put put => $"{put.Key}={StoreWords.Shorten(put.Value)}",
        Append append => $"{append.Key}+{StoreWords.Shorten(append.Value)}",
        _ => StoreWords.Of(command),
    };

    /// <summary>The last slots of each server's log.</summary>
    public static StripDiagram DrawLogs(MultiPaxosCluster store)
    {
        var runningServers = store.Servers.Select(name => store.Run[name].Process).OfType<MultiPaxosServer>();
        var acceptedSlots = runningServers.SelectMany(server => server.AcceptedBySlot.Keys);
        var lastUsedSlot = acceptedSlots.Append(store.Observer.HighestChosen).Max();
        var lastSlot = Math.Max(lastUsedSlot, MinSlots);
        var firstSlot = Math.Max(1, lastSlot - MaxSlots + 1);
        var slots = new List<long>();
        for (var slot = firstSlot; slot <= lastSlot; slot++) slots.Add(slot);

        var strips = store.Servers.Select(name => DrawLog(store, name, slots));

        // Each label is centered on its slot. Two blank ticks mark the ends of the axis.
        var slotLabels = slots.Select(slot => (slot + 0.5, $"{slot}"));
        return new("Logs, by slot", strips) { Ticks = [(firstSlot, ""), .. slotLabels, (lastSlot + 1, "")] };
    }

    /// <summary>A cell that fills one column, except for a small gap on each side.</summary>
    public static StripCell DrawCell(long column, string label, int? hue = null, Accent accent = Accent.Normal) =>
        new(From: column + 0.03, To: column + 0.97, label, hue, accent);

    private static Strip DrawLog(MultiPaxosCluster store, NodeId name, List<long> slots)
    {
        if (store.Run[name].Process is not MultiPaxosServer server) return new($"{name} is down", []);

        var title = server.IsLeader ? $"{name} leads" : name.Name;
        var cells = slots.Select(slot => DrawSlot(server, slot)).OfType<StripCell>();
        return new(title, [.. cells]);
    }

    private static StripCell? DrawSlot(MultiPaxosServer server, long slot)
    {
        var chosenProposal = server.ChosenBySlot.GetValueOrDefault(slot);
        var proposal = chosenProposal ?? server.AcceptedBySlot.GetValueOrDefault(slot);
        if (proposal is null) return null;

        var isNoOp = proposal.Command is null;
        int? hue = isNoOp ? null : 0;
        var accent = chosenProposal is null ? Accent.Pale : Accent.Normal;
        return DrawCell(slot, FormatCommand(proposal.Command), hue, accent);
    }

    private static string LabelOf(Message message) => message switch
    {
        Prepare prepare => $"prepare {prepare.Number}",
        Promise { Accepted: { } report } promise => $"promise {promise.Number}, has {report}",
        Promise promise => $"promise {promise.Number}",
        Accept accept => $"accept {accept.Proposal}",
        Accepted accepted => $"accepted {accepted.Proposal?.Number}",
        Refused refused => $"no, promised {refused.Promised}",
        PrepareSlots prepare => $"prepare {prepare.Number}",
        PromiseSlots promise => $"promise {promise.Number}",
        AcceptSlot { Proposal: var proposal } => $"accept slot {proposal.Slot}: {FormatCommand(proposal.Command)}",
        AcceptedSlot accepted => $"accepted slot {accepted.Proposal.Slot}",
        SlotsChosen { Proposals: [var proposal] } => $"slot {proposal.Slot} is chosen",
        SlotsChosen chosen => $"{chosen.Proposals.Count} slots are chosen",
        Heartbeat => "heartbeat",
        RollCall => "do you hear me?",
        Present => "I hear you",
        CatchUp catchUp => $"slots from {catchUp.From}?",
        _ => StoreWords.Of(message),
    };

    private static string? DescribeMessage(Message? message, NodeId from, NodeId to) => message switch
    {
        Prepare prepare => $"{from} asks {to} to promise number {prepare.Number}",
        Promise { Accepted: { } report } promise =>
            $"{from} promises number {promise.Number} to {to}, and reports {report.Value} from number {report.Number}",
        Promise promise => $"{from} promises number {promise.Number} to {to}, and reports nothing",
        Accept { Proposal: var (number, value) } => $"{from} asks {to} to accept {value} under number {number}",
        Accepted { Proposal: var (number, value) } => $"{from} accepts {value} under number {number}, and tells {to}",
        Refused refused => $"{from} refuses {to}'s number {refused.Number}, because it has promised {refused.Promised}",
        PrepareSlots prepare => $"{from} asks {to} to promise number {prepare.Number} for all slots",
        PromiseSlots promise =>
            $"{from} promises number {promise.Number} to {to}, "
            + $"and reports {Words.Count(promise.Accepted.Count, "slot")}",
        AcceptSlot { Proposal: var (slot, _, command) } =>
            $"{from} asks {to} to accept “{FormatCommand(command)}” in slot {slot}",
        AcceptedSlot { Proposal: var (slot, _, command) } =>
            $"{from} accepts “{FormatCommand(command)}” in slot {slot}",
        SlotsChosen => $"{from} tells {to} that {LabelOf(message)}",
        _ => null,
    };
}
