using Workbook.ChainReplication;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.ChainReplication.ChainStagePicture;

namespace Workbook.Craq;

/// <summary>CRAQ's stage: every server answers, and asks the tail when unsure (§2.3).</summary>
public sealed class CraqStage() : SystemStage<CraqCluster, CraqRules>(CraqRules.Table)
{
    private readonly ChainCaptions _captions = new();

    /// <summary>The values of the key x that clients have written and read.</summary>
    private readonly RisingValue _x = new();
    private long _lastExplainedCommit;

    protected internal override string Title => "Can every copy answer?";

    protected internal override string FreePlayPrompt =>
        "Put x, and click a message to hold it, or a server to crash it. Then get x at different servers. "
        + "Do they ever disagree?";

    protected internal override string Introduction =>
        "Updates pass down a chain from s1 to s2 to s3, the tail. But c2 may read x at any of the three.";

    protected internal override IEnumerable<StageScenario> Scenarios => CraqStageScenarios.All;

    protected internal override Scoreboard Score => ChainPicture.DrawScoreboard(Violation);

    protected internal override StageView Picture =>
        ChainPicture.Draw(_captions.Chain, server => DrawVersions((CraqServer)server), Violation is not null);

    protected internal override string VisibleMachines => "c1 master c2 s1 s2 s3";

    protected internal override string PeopleAtMachines => "c1 Alice, c2 Bob";

    protected internal override string LinkedGroups => "master s1 s2, master s2 s3, master c1 s1, master c2 s3";

    protected internal override TimeSpan VirtualTimePerSecond => ChainCaptions.Pace;

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(CraqRules.HideDirtyVersions),
        nameof(CraqRules.AskTailWhenDirty),
        nameof(CraqRules.LeaseForEveryServer));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("c1", "put x", ChainPicture.Put),
        .. Cluster.Servers.Select(server =>
            new ClientOperation("c2", $"get at {server}", client => GetAt(server, client)) { IsRead = true }),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("read a new value before its writer hears “done”", () => _x.HighestRead > _x.HighestWritten)
        {
            Hint = "In CRAQ, the head says “done”. A value counts earlier than that. What happens in between?",
            Lesson = "A put takes effect when it reaches the tail, and the acks only spread the news. "
                + "So a dirty version may already count. Only the tail knows.",
            SolutionScript = """
                seed 1
                1ms c1 put x — Start a put.
                4.5ms hold message 2 from s3 to s2 — The tail has the new value. Keep that news from the others.
                8ms c2 get at s1 — At s1, the new value is still dirty.
                """,
            WhyTooLate = () => _x.IsLatestPutDone ? "c1 has already heard “done”." : null,
        },
        // A server's Sent list holds the updates that the tail has not acknowledged yet.
        new("give one server two dirty versions", () => Cluster.RunningServers.Any(server => server.Sent.Count > 1))
        {
            Hint = "A client starts no put while it waits for another one. What would make it forget?",
            Lesson = "Each unfinished put leaves a dirty version, and with many writers they pile up. "
                + "So the tail can't answer just yes or no. It names the version that counts.",
            SolutionScript = """
                seed 1
                1ms c1 put x — Start a put.
                3.5ms hold message 2 from s2 to s3 — Keep it from finishing.
                5ms crash c1 — The writer crashes, but its update stays in the chain.
                6ms restart c1 — The computer has forgotten its put.
                8ms c1 put x — So it can start another one.
                """,
            WhyTooLate = () => _x.IsLatestPutDone ? "The put is done, so its version is clean on every server." : null,
        },
        new("read a new x, and then the old x at the head", () => BreaksWithout(nameof(CraqRules.AskTailWhenDirty)))
        {
            Hint = "Now a server returns its clean version without asking. When is the tail ahead of that?",
            Lesson = "A server can't just return its last clean version, "
                + "because the tail may have shown a newer one already. It has to ask.",
            SolutionScript = """
                seed 1; without AskTailWhenDirty
                1ms c1 put x — Start a put.
                4.5ms hold message 2 from s3 to s2 — The tail has the new value. Keep that news from the others.
                8ms c2 get at s3 — Read the new value at the tail.
                14ms c2 get at s1 — At s1, the clean version is still the old one.
                """,
            WhyTooLate = () => _x.IsLatestPutDone ? "The ack has reached the head, which has dropped the old x." : null,
            HowRulePrevents = ExplainWhyTailWasAsked,
        },
        new("read an old x at a server that was thrown out", () => BreaksWithout(nameof(CraqRules.LeaseForEveryServer)))
        {
            Hint = "A server outside the chain gets no updates. Who tells it, and c2, that it is outside?",
            Lesson = "No update reaches a server outside the chain, so its old value looks clean forever. "
                + "In a plain chain only the tail needs a lease from the master. In CRAQ, every server does.",
            SolutionScript = """
                seed 1; without LeaseForEveryServer
                1ms cut master c2 — Keep the master's news from c2.
                2ms cut master s1 — Make the master believe that s1 is dead.
                100ms c1 put x — The new chain goes on without s1.
                110ms c2 get at s1 — s1 has no dirty version, so it sees no reason to ask the tail.
                """,
            HowRulePrevents = ExplainSilenceWithoutLease,
        },
    ];

    private ChainStagePicture ChainPicture => field ??= new(Run, _x);

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(CraqRules.HideDirtyVersions) => "Return a dirty version only if the tail has it",
        nameof(CraqRules.AskTailWhenDirty) => "Ask the tail before returning an old version",
        _ => "Every server answers only with a lease",
    };

    protected override CraqCluster Boot(Schedule schedule, CraqRules rules) =>
        new CraqCluster(servers: 3, clients: 2, schedule, rules, ChainCaptions.Options, ChainCaptions.Network)
            .Do("c1", client => client.Put("x", "0"))
            .RunFor(10.Milliseconds());

    protected internal override MachineAppearance AppearanceOf(Process process) =>
        process is CraqServer { IsMember: true } server
            ? ChainCaptions.AppearanceWithLeaseOf(server)
            : ChainCaptions.AppearanceOf(process);

    /// <summary>
    /// The tail's reply is labeled without its number. Version 1 holds x = 0, so a reader would
    /// mistake version numbers for values.
    /// </summary>
    protected internal override string? LabelOf(Message message) => message switch
    {
        VersionQuery => "which version?",
        VersionReply => "version number",
        _ => ChainCaptions.LabelOf(message),
    };

    protected internal override Violation? Judge() => _x.RewordStaleRead(base.Judge());

    protected internal override string? Explain(TraceRecord record)
    {
        ChainPicture.Observe(record);
        var process = record.Node.Name is null ? null : Run[record.Node].Process;
        return (record.Kind, record.Message, process) switch
        {
            (TraceKind.Sent, Get, CraqClient client)
                when client.Nearest != record.Peer && _captions.TryRecordRequest(record) =>
                $"c2 has heard that {client.Nearest} is out of the chain, and asks {record.Peer}.",
            (TraceKind.Delivered, Get, CraqServer server) when _captions.TryRecordRequest(record) =>
                ExplainQuery(server),
            (TraceKind.Delivered, Put put, CraqServer head)
                when HasJustSent(head, put) && _captions.TryRecordRequest(record) =>
                $"{record.Node} keeps the old value, too. x = {put.Value} is “dirty” until the tail acknowledges it.",
            (TraceKind.Delivered, StateChange change, CraqServer { IsTail: true } tail) => ExplainCommit(tail, change),
            (TraceKind.Sent, VersionReply, CraqServer tail) =>
                $"The tail has x = {tail.Objects["x"]}, so that version counts. It sends just the version's number.",
            _ => _captions.Explain(record, process),
        };
    }

    private static bool HasJustSent(CraqServer server, Put put) =>
        server.Sent is [.., var lastChange] && lastChange.Value == put.Value;

    /// <summary>
    /// Draws the version that a server has dropped last, if there is room, and then those that it
    /// still has.
    /// </summary>
    private static IEnumerable<TileView> DrawVersions(CraqServer server)
    {
        var versions = server.PeekVersions("x");
        List<TileView> tiles = [.. versions.Select(DrawVersion)];
        if (tiles.Count > MaxTiles)
        {
            var ellipsis = new TileView($"{tiles.Count - 2} more", Finality.Tentative) { Hue = Hue.Gray };
            return [tiles[0], ellipsis, tiles[^1]];
        }

        var lastDropped = server.Hist.LastOrDefault(change => change.Sequence < versions[0].Number);
        if (lastDropped is null || tiles.Count == MaxTiles) return tiles;
        return [DrawValue(lastDropped.Value, Finality.Lost), .. tiles];

        TileView DrawVersion(ObjectVersion version) => server.IsClean(version)
            ? DrawValue(version.Value, Finality.Final, "clean")
            : DrawValue(version.Value, Finality.Tentative, "dirty");
    }

    private static int OldestValueAt(CraqServer server) => RisingValue.ParseValue(server.PeekVersions("x")[0].Value);

    private Task<string> GetAt(NodeId server, Process client)
    {
        ((CraqClient)client).Nearest = server;
        return ChainPicture.Get(client);
    }

    private string? ExplainWhyTailWasAsked(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: VersionReply }) return null;
        if (Cluster[record.Node] is not { IsMember: true } server) return null;
        if (OldestValueAt(server) >= _x.HighestRead) return null;
        return $"{server.Self} did not trust its clean version. It asked the tail, which has a newer one.";
    }

    private string? ExplainSilenceWithoutLease(TraceRecord record)
    {
        if (record is not { Kind: TraceKind.Delivered, Message: Get }) return null;
        if (Cluster[record.Node] is not { HasLease: false } server) return null;

        var isStale = _captions.IsDeposed(server) && OldestValueAt(server) < _x.HighestWritten;
        if (!isStale || DisabledRule != "") return null;
        return $"{server.Self} has an old value, but stays silent. Its lease ran out before it was thrown out.";
    }

    private string? ExplainCommit(CraqServer tail, StateChange change)
    {
        if (tail.Objects["x"] != change.Value || change.Sequence <= _lastExplainedCommit) return null;
        _lastExplainedCommit = change.Sequence;
        return $"x = {change.Value} has reached the tail, so it counts. Acks travel back and make it clean.";
    }

    private string ExplainQuery(CraqServer server)
    {
        var name = server.Self;
        if (!server.IsMember) return $"{name} is not in the chain, so it does not answer.";
        if (!server.HasLease && DisabledRule != nameof(CraqRules.LeaseForEveryServer))
            return $"{name} does not answer. It needs the master's permission, a lease, and it has none right now.";
        if (server.PeekVersions("x").All(server.IsClean))
            return $"{name} knows of no unfinished update: its copy is “clean”. So it answers without asking anybody.";
        return DisabledRule switch
        {
            nameof(CraqRules.HideDirtyVersions) => $"{name} returns its dirty version, which the tail may still lack.",
            nameof(CraqRules.AskTailWhenDirty) => $"{name} returns its old version, which the tail may have replaced.",
            _ => $"{name} can't tell whether its dirty version has reached the tail yet, so it asks the tail.",
        };
    }
}
