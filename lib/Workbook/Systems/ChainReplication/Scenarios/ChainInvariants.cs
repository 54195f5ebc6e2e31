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

    internal static readonly Property Repaired = new(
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
    internal static Violation? Look(Simulation run)
    {
        if (run.LastRan is not { Process: ChainServer { Configuration: { } configuration } server }) return null;
        var next = configuration.After(server.Self) is { } behind ? Up(run, behind) : null;
        return Look(run, configuration.Before(server.Self), server) ?? Look(run, server.Self, next);
    }

    /// <summary>Returns a violation if two servers would both answer a query now.</summary>
    internal static Violation? TwoTails(Simulation run)
    {
        if (run.LastRan?.Process is not ChainServer { AnswersQueries: true }) return null;
        var servers = run.Nodes.Select(node => node.Process).OfType<ChainServer>();
        ChainServer[] tails = [.. servers.Where(server => server.AnswersQueries)];
        return tails.Length < 2 ? null : new(OneTail, $"{tails[0].Self} and {tails[1].Self} both answer queries.");
    }

    /// <summary>Returns a violation if two primaries both have a lease now.</summary>
    internal static Violation? TwoPrimaries(PrimaryBackupCluster group)
    {
        if (group.Run.LastRan?.Process is not PrimaryBackupServer { IsPrimary: true }) return null;
        PrimaryBackupServer[] leased = [.. group.Up.Where(server => server is { IsPrimary: true, HasLease: true })];
        if (leased is not [var first, var other, ..]) return null;
        return new(OnePrimary, $"{first.Self} and {other.Self} both answer queries.");
    }

    private static Violation? Look(Simulation run, NodeId? before, ChainServer? server)
    {
        if (server is not { Hist: [.., var last] }) return null;
        var previous = server.Hist.Count > 1 ? server.Hist[^2].Sequence : server.CopiedUpTo;
        if (last.Sequence != previous + 1)
        {
            return new(UpdatePropagation, $"{server.Self} applies {Said(last)} when {previous + 1} should be next.")
            {
                Headline = last.Sequence > previous ? "An update is skipped" : "An update is applied again",
                Explains = record => record.Kind == TraceKind.Sent
                    && (record.Message as StateChange)?.Sequence == previous + 1
                        ? $"{record.Node} sends update {previous + 1} towards {record.Peer}."
                        : null,
            };
        }

        // While the chain changes, the two servers may not know of each other yet.
        if (before is not { } name || Up(run, name) is not { } other) return null;
        if (other.Configuration?.After(name) != server.Self || server.Configuration?.Before(server.Self) != name)
            return null;
        if (server.Configuration.Number < other.SuccessorSince) return null;
        if (other.Hist.Count > 0 && last.Sequence >= other.Hist[0].Sequence)
        {
            var place = (int)(last.Sequence - other.Hist[0].Sequence);
            var its = place < other.Hist.Count ? other.Hist[place] : null;
            if (its is null)
                return new(UpdatePropagation, $"{server.Self} has {Said(last)}, which its predecessor {name} lacks.");
            if ((its.Key, its.Value) != (last.Key, last.Value))
                return new(
                    UpdatePropagation, $"{server.Self} has {Said(last)}, but its predecessor {name} has {Said(its)}.");
        }

        return other.LastSequence <= server.LastSequence
            || (other.Sent is [var first, ..] && first.Sequence <= server.LastSequence + 1)
            ? null
            : new(InprocessRequests,
                $"{server.Self} lacks update {server.LastSequence + 1}, and {name} does not have it in Sent any more.");
    }

    private static ChainServer? Up(Simulation run, NodeId server) => run[server].Process as ChainServer;

    private static string Said(StateChange change) =>
        $"update {change.Sequence} ({ChainDiagrams.Assignment(change)})";
}
