using Workbook.ChainReplication;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>CRAQ's stage: every server answers, and asks the tail when unsure (§2.3).</summary>
public sealed class CraqStage() : SystemStage<CraqCluster, CraqRules>(CraqRules.Table)
{
    private readonly ChainExplanation _explanation = new();
    private readonly RisingValue _x = new();

    /// <summary>The newest update that any server had when it was asked for x.</summary>
    private long _newestAsked;
    private long _committed;

    protected internal override string Title => "Can every copy answer?";

    protected internal override string Invitation =>
        "Put x, and click the update to hold it halfway. Then get x at s1 and at s3. Do they ever disagree?";

    protected internal override string Introduction =>
        "Updates pass down a chain from s1 to s2 to s3, the tail. But c2 may read x at any of the three.";

    protected internal override string Opening => """
        seed 1 until 0.04s
        0ms c2 get at s2
        4ms c1 put x
        6.5ms hold message 2 from s2 to s3 — Stop the update before it reaches the tail.
        10ms c2 get at s1 — s1 has both 0 and 1. Which will it return?
        18ms release message 2 from s2 to s3 — Now let the put finish.
        """;

    protected internal override string Layout => "c1 master c2 / s1 s2 s3";

    protected internal override string Cables => "master s1 s2, master s2 s3, master c1 s1, master c2 s3";

    protected internal override TimeSpan Pace => ChainExplanation.Pace;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(CraqRules.HideDirtyVersions),
        nameof(CraqRules.AskTailWhenDirty),
        nameof(CraqRules.LeaseForEveryServer));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "put x", _x.Put),
        .. Cluster.Servers.Select(server =>
            new ClientOperation("c2", $"get at {server}", client => GetAt(server, client)) { IsRead = true }),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read a new value before its writer hears “done”", () => _x.Read > _x.Written)
        {
            Hint = "Press “put x”. Catch an “ack” on its way back up the chain, and hold it. Then get at s1.",
            Lesson = "A put takes effect when it reaches the tail, and the acks only spread the news. "
                + "So a dirty version may already count. Only the tail knows.",
            Solution = """
                seed 1
                1ms c1 put x — Start a put.
                4.5ms hold message 2 from s3 to s2 — The tail has the new value. Keep that news from the others.
                8ms c2 get at s1 — At s1, the new value is still dirty.
                """,
        },
        new("read a new x, and then the old x at the tail", () => BreaksWithout(nameof(CraqRules.HideDirtyVersions)))
        {
            Hint = "Press “put x”, and hold the update on its way to s3. Get at s1, wait for the answer, get at s3.",
            Lesson = "x went back in time, which a single copy never does: this is not linearizable. "
                + "That is why a CRAQ server returns a dirty version only if the tail confirms it.",
            Solution = """
                seed 1; without HideDirtyVersions
                1ms c1 put x — Start a put.
                3.5ms hold message 2 from s2 to s3 — Keep the new value from the tail.
                6ms c2 get at s1 — Ask a server that has the new value.
                14ms c2 get at s3 — Now ask one that does not.
                """,
            Stopped = record => Asked(record) is { IsMember: true, HasLease: true } server
                && server.LastSequence < _newestAsked && Without == ""
                    ? "c2 has not seen the new value. The server that had it asked the tail first, and kept it hidden."
                    : null,
        },
        new("read a new x, and then the old x at the head", () => BreaksWithout(nameof(CraqRules.AskTailWhenDirty)))
        {
            Hint = "Press “put x”, and hold an “ack” on its way back. Get at s3, wait for the answer, get at s1.",
            Lesson = "This is the lecture's question. A server can't just return its last clean version, "
                + "because the tail may have shown a newer one already. It has to ask.",
            Solution = """
                seed 1; without AskTailWhenDirty
                1ms c1 put x — Start a put.
                4.5ms hold message 2 from s3 to s2 — The tail has the new value. Keep that news from the others.
                8ms c2 get at s3 — Read the new value at the tail.
                14ms c2 get at s1 — At s1, the clean version is still the old one.
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: VersionReply }
                && Cluster[record.Node] is { IsMember: true } server && Oldest(server) < _x.Read
                    ? $"{server.Self} did not trust its clean version. It asked the tail, which has a newer one."
                    : null,
        },
        new("read an old x at a server that was thrown out", () => BreaksWithout(nameof(CraqRules.LeaseForEveryServer)))
        {
            Hint = "Cut the master's cables to c2 and s1. When s2 is the head, put x. When that is done, get at s1.",
            Lesson = "No update reaches a server outside the chain, so its old value looks clean forever. "
                + "In a plain chain only the tail needs a lease from the master. In CRAQ, every server does.",
            Solution = """
                seed 1; without LeaseForEveryServer
                1ms cut master c2 — Keep the master's news from c2.
                2ms cut master s1 — Make the master believe that s1 is dead.
                100ms c1 put x — The new chain goes on without s1.
                110ms c2 get at s1 — s1 has no dirty version, so it sees no reason to ask the tail.
                """,
            Stopped = record => Asked(record) is { HasLease: false } server
                && _explanation.IsDeposed(server) && Oldest(server) < _x.Written && Without == ""
                    ? $"{server.Self} has an old value, but stays silent. Its lease ran out before it was thrown out."
                    : null,
        },
    ];

    protected override CraqCluster Boot(Schedule schedule, CraqRules rules) =>
        new CraqCluster(3, 2, schedule, rules, ChainExplanation.Options, ChainExplanation.Network)
            .Do("c1", client => client.Put("x", "0"))
            .RunFor(10.Milliseconds());

    protected internal override MachineLook Look(Process process)
    {
        if (process is not CraqServer { IsMember: true } server) return ChainExplanation.Look(process);
        var versions = server.Peek("x").ToLookup(server.IsClean, version => version.Value);
        return ChainExplanation.LookWithLease(server)
            .With("clean", versions[true].Select(value => RisingValue.ChipOf(value)))
            .With("dirty", versions[false].Select(value => RisingValue.ChipOf(value, isTentative: true)));
    }

    /// <summary>Update 1 has put 0, so a version's number would be mistaken for a value.</summary>
    protected internal override string? Label(Message message) => message switch
    {
        VersionQuery => "which version?",
        VersionReply => "version number",
        _ => ChainExplanation.Label(message),
    };

    protected internal override Violation? Judge() => _x.Reword(base.Judge());

    protected internal override string? Explain(TraceRecord record) =>
        (record.Kind, record.Message, record.Node.Name is null ? null : Run[record.Node].Process) switch
        {
            (TraceKind.Sent, Get, CraqClient client) when client.Nearest != record.Peer && _explanation.IsNew(record) =>
                $"c2 has heard that {client.Nearest} is out of the chain, so it asks {record.Peer}.",
            (TraceKind.Delivered, Get, CraqServer server) when _explanation.IsNew(record) => Query(server),
            (TraceKind.Delivered, Put put, CraqServer { Sent: [.., var last] })
                when last.Value == put.Value && _explanation.IsNew(record) =>
                $"{record.Node} keeps the old value, too. x = {put.Value} is “dirty” until the tail acknowledges it.",
            (TraceKind.Delivered, StateChange change, CraqServer { IsTail: true } tail) => Commit(tail, change),
            (TraceKind.Sent, VersionReply, CraqServer tail) =>
                $"The tail has x = {tail.Objects["x"]}, so that version counts. It sends just the version's number.",
            var (_, _, process) => _explanation.Explain(record, process),
        };

    private static int Oldest(CraqServer server) => RisingValue.Number(server.Peek("x")[0].Value);

    private Task<string> GetAt(NodeId server, Process client)
    {
        ((CraqClient)client).Nearest = server;
        return _x.Get(client);
    }

    private CraqServer? Asked(TraceRecord record) =>
        record is { Kind: TraceKind.Delivered, Message: Get } ? Cluster[record.Node] : null;

    private string? Commit(CraqServer tail, StateChange change)
    {
        if (tail.Objects["x"] != change.Value || change.Sequence <= _committed) return null;
        _committed = change.Sequence;
        return $"x = {change.Value} has reached the tail, so it counts. Acks travel back and make it clean.";
    }

    private string Query(CraqServer server)
    {
        var name = server.Self;
        if (!server.IsMember) return $"{name} is not in the chain, so it does not answer.";
        if (!server.HasLease && Without != nameof(CraqRules.LeaseForEveryServer))
            return $"{name} does not answer. It needs the master's permission, a lease, and it has none right now.";
        _newestAsked = Math.Max(_newestAsked, server.LastSequence);
        if (server.Peek("x").All(server.IsClean))
            return $"{name} knows of no unfinished update: its copy is “clean”. So it answers without asking anybody.";
        return Without switch
        {
            nameof(CraqRules.HideDirtyVersions) => $"{name} returns its dirty version, which the tail may still lack.",
            nameof(CraqRules.AskTailWhenDirty) => $"{name} returns its old version, which the tail may have replaced.",
            _ => $"{name} can't tell whether its dirty version has reached the tail yet, so it asks the tail.",
        };
    }
}
