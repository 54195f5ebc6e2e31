using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// The invariants of the proof in §3, checked from outside after every event. <em>Update
/// Propagation</em>: a server's updates are a prefix of its predecessor's. <em>Inprocess
/// Requests</em>: the predecessor keeps the rest in <c>Sent</c>. We add a third: at most one server
/// answers queries.
/// </summary>
internal static class ChainInvariants
{
    internal static readonly Property UpdatePropagation = new(
        "Update Propagation",
        "A server's updates are a prefix of its predecessor's: the same order, and no gaps.",
        "Two servers disagree about the updates");

    internal static readonly Property Repair = new(
        "Repair", "Once the faults are over, every server is in the chain again.", "The chain stays short",
        PropertyKind.Liveness);

    private static readonly Property InprocessRequests = new(
        "Inprocess Requests",
        "A server keeps every update that its successor still lacks.",
        "Nobody can resend a missing update");

    private static readonly Property OneTail =
        new("No split brain", "At most one server answers queries.", "The chain has two tails");

    private static readonly Property OnePrimary =
        new("No split brain", "At most one server answers queries.", "The group has two primaries");

    /// <summary>
    /// Returns the violation after the last event, or null. An event changes one server, so this
    /// checks only that server and its neighbors.
    /// </summary>
    internal static Violation? Check(Simulation run)
    {
        if (run.LastActiveNode is not { Process: ChainServer { Configuration: { } configuration } server }) return null;
        var predecessor = FindRunningServer(run, configuration.PredecessorOf(server.Self));
        var successor = FindRunningServer(run, configuration.SuccessorOf(server.Self));
        return CheckLink(predecessor, server) ?? CheckLink(server, successor);
    }

    /// <summary>Returns a violation if two servers would both answer a query now.</summary>
    internal static Violation? CheckOneTail(Simulation run)
    {
        if (run.LastActiveNode?.Process is not ChainServer { AnswersQueries: true }) return null;
        var servers = run.Nodes.Select(node => node.Process).OfType<ChainServer>();
        ChainServer[] tails = [.. servers.Where(server => server.AnswersQueries)];
        return tails.Length < 2 ? null : new(OneTail, $"{tails[0].Self} and {tails[1].Self} both answer queries.");
    }

    /// <summary>Returns a violation if two primaries both have a lease now.</summary>
    internal static Violation? CheckOnePrimary(PrimaryBackupCluster group)
    {
        if (group.Run.LastActiveNode?.Process is not PrimaryBackupServer { IsPrimary: true }) return null;
        PrimaryBackupServer[] primaries =
            [.. group.RunningServers.Where(server => server is { IsPrimary: true, HasLease: true })];
        if (primaries is not [var first, var second, ..]) return null;
        return new(OnePrimary, $"{first.Self} and {second.Self} both answer queries.");
    }

    private static Violation? CheckLink(ChainServer? predecessor, ChainServer? server)
    {
        if (server is null || server.Hist.Count == 0) return null;
        if (CheckOrder(server) is { } violation) return violation;
        if (predecessor is null || !AreNeighbors(predecessor, server)) return null;
        return CheckPrefix(predecessor, server) ?? CheckInprocessRequests(predecessor, server);
    }

    /// <summary>
    /// Whether both servers know that they are neighbors. While the chain changes, one may not know
    /// yet, or may know it only from an earlier chain in which they were neighbors, too.
    /// </summary>
    private static bool AreNeighbors(ChainServer predecessor, ChainServer server) =>
        predecessor.Configuration?.SuccessorOf(predecessor.Self) == server.Self
        && server.Configuration?.PredecessorOf(server.Self) == predecessor.Self
        && server.Configuration.Number >= predecessor.SuccessorSince;

    private static Violation? CheckOrder(ChainServer server)
    {
        var update = server.Hist[^1];
        var previous = server.Hist.Count > 1 ? server.Hist[^2].Sequence : server.CopiedUpTo;
        var expected = previous + 1;
        if (update.Sequence == expected) return null;

        return new(UpdatePropagation, $"{server.Self} applies {Describe(update)} when {expected} should be next.")
        {
            Headline = update.Sequence > previous ? "An update is skipped" : "An update is applied again",
            Explains = record => IsSendOfUpdate(record, expected)
                ? $"{record.Node} sends update {expected} towards {record.Peer}."
                : null,
        };
    }

    private static bool IsSendOfUpdate(TraceRecord record, long sequence) =>
        record is { Kind: TraceKind.Sent, Message: StateChange change } && change.Sequence == sequence;

    private static Violation? CheckPrefix(ChainServer predecessor, ChainServer server)
    {
        var update = server.Hist[^1];

        // The predecessor's history lacks the updates that it got in a copy when it joined.
        if (predecessor.Hist.Count == 0 || update.Sequence < predecessor.Hist[0].Sequence) return null;

        var index = (int)(update.Sequence - predecessor.Hist[0].Sequence);
        if (index >= predecessor.Hist.Count)
            return new(UpdatePropagation,
                $"{server.Self} has {Describe(update)}, which its predecessor {predecessor.Self} lacks.");

        var original = predecessor.Hist[index];
        if (original.Key == update.Key && original.Value == update.Value) return null;
        return new(UpdatePropagation,
            $"{server.Self} has {Describe(update)}, but its predecessor {predecessor.Self} has {Describe(original)}.");
    }

    private static Violation? CheckInprocessRequests(ChainServer predecessor, ChainServer server)
    {
        if (predecessor.LastSequence <= server.LastSequence) return null;

        var firstMissing = server.LastSequence + 1;
        var canResend = predecessor.Sent.Count > 0 && predecessor.Sent[0].Sequence <= firstMissing;
        if (canResend) return null;
        return new(InprocessRequests,
            $"{server.Self} lacks update {firstMissing}, and {predecessor.Self} does not have it in Sent any more.");
    }

    private static ChainServer? FindRunningServer(Simulation run, NodeId? name) =>
        name is null ? null : run[name.Value].Process as ChainServer;

    private static string Describe(StateChange change) =>
        $"update {change.Sequence} ({ChainDiagrams.FormatAssignment(change)})";
}
