using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>The lecture's stage: the reader plays a thief, and a log that cheats (§5).</summary>
public sealed class TransparencyStage() : SystemStage<TransparencyCluster, TransparencyRules>(TransparencyRules.Table)
{
    private const int Pink = 4;

    private readonly HashSet<string> _explained = [];
    private TransparencyJudge _judge = null!;

    protected internal override string Title => "Can a fake certificate hide?";

    protected internal override string Invitation =>
        "Play the thief M, and a log that helps M. Can you fool the browser so that the shop's owner never finds out?";

    protected internal override string Introduction =>
        "The thief M has a fake certificate for a shop, signed by a real authority. A public log lists certificates.";

    protected internal override string Opening => """
        seed 1 until 50s
        0ms M submit fake
        10000ms browser visit shop — M intercepts the browser's traffic. Will the browser notice the fake?
        20000ms log publish — M has won, for now. But the log has a promise to keep.
        30000ms owner check log — Only the shop's owner knows which certificates are really the shop's.
        """;

    protected internal override string Layout => "browser owner / . / M log";

    protected internal override string Cables => "browser owner log, browser M, M log";

    /// <summary>The parties act by themselves only after hours, so here the buttons lead.</summary>
    protected internal override TimeSpan Pace => 10.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => Only(
        nameof(TransparencyRules.RequirePromise),
        nameof(TransparencyRules.CheckConsistency),
        nameof(TransparencyRules.Gossip),
        nameof(TransparencyRules.WatchNames));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("browser", "visit shop", _ => Quietly(Cluster.Browser.Open(TransparencyLog.Victim))),
        new("browser", "check log", _ => Quietly(Cluster.Browser.Look())),
        new("owner", "check log", _ => Quietly(Cluster.Owner.Look())),
        new("M", "submit fake", thief => Quietly(((ThiefServer)thief).Forge())),
        LogButton("publish", Publish),
        LogButton("erase fake", log => Hide(log, fromEverybody: true)),
        LogButton("fork", log => Hide(log, fromEverybody: false)),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("fool the browser without telling the log", () => _judge.IsFooledInSecret)
        {
            Hint = "Don't submit the fake. Just let the browser visit the shop.",
            Lesson = "This was the web before Certificate Transparency: a fake worked, and left no trace. "
                + "Now browsers demand a log's signed promise, so a thief must make the fake public to use it.",
            Solution = """
                seed 1; without RequirePromise
                1000ms browser visit shop — The fake has a real authority's signature. Is that enough?
                """,
            Stopped = record => record is { Kind: TraceKind.Delivered, Message: ServerHello { Promise: null } }
                ? "The browser refuses the certificate, because no log has promised to publish it."
                : null,
        },
        new("catch the log in a lie", () => Cluster.Watchers.Any(watcher => watcher.Found is { IsLie: true }))
        {
            Hint = "Press “fork”, so that the log shows the fake only to the browser. Then let the browser check.",
            Lesson = "Nobody has to trust the log. It signs the hash of every list that it shows, and must prove that "
                + "the longer of any two lists extends the shorter. Browsers stop accepting a log that can't.",
            Solution = """
                seed 1; 0ms M submit fake
                5000ms log fork — The log helps M: it will hide the fake from the owner.
                10000ms browser check log — After each check, the browser tells the owner which hash it got.
                """,
        },
        new("erase the fake after the browser saw it, unnoticed", () => _judge.IsErasureUnnoticed)
        {
            Hint = "Publish the fake, and let the browser check the log. Then erase the fake, and let it check again.",
            Lesson = "A log could show the fake to its victim, and erase it before the owner looks. The browser keeps "
                + "the last hash, and demands proof that the log has only grown since: a consistency proof.",
            Solution = """
                seed 1; without CheckConsistency; 0ms M submit fake
                5000ms log publish — The log keeps its promise.
                10000ms browser check log — The browser gets the hash of a list with the fake.
                20000ms log erase fake — Remove the evidence before the owner looks.
                25000ms browser check log — Does the browser notice?
                """,
            Stopped = record => record is { Event: TreeRefuted, Node.Name: "browser" } && !_judge.IsForked
                ? "The browser has kept the log's earlier signed hash, and the new list does not extend that one."
                : null,
        },
        new("keep two lists, and get away with it", () => _judge.IsForkUnnoticed)
        {
            Hint = "They must not compare what they see. Cut the cable between them, fork, and let both check the log.",
            Lesson = "Each sees a list that only grows, so every proof works. But the log must keep the two apart "
                + "forever: this is fork consistency. Mend the cable and check again, and gossip exposes it.",
            Solution = """
                seed 1; 0ms M submit fake
                5000ms cut browser owner — Stop the gossip.
                10000ms log fork — From now on, the log keeps two lists.
                15000ms browser check log — The browser's list has the fake, as promised.
                25000ms owner check log — The owner's list does not.
                """,
        },
    ];

    /// <summary>The log starts with two honest entries, and both watchers have seen them.</summary>
    protected override TransparencyCluster Boot(Schedule schedule, TransparencyRules rules)
    {
        var web = new TransparencyCluster(schedule, rules: rules);
        web.Run.Network.Options = new() { Delay = Delay.Constant(100.Milliseconds()) };
        web.Ask("owner", "log a certificate").RunFor(11.Minutes()).Ask("log", "take entries in");
        web.Ask("owner", "read the log").Ask("browser", "look at the log").RunFor(1.Seconds());
        _judge = new(web, Without);
        return web;
    }

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "log" ? Shape.Server : Shape.Person;

    protected internal override MachineLook Look(Process process) => process switch
    {
        TransparencyLog log => LogStatus
            .With(_judge.IsForked ? "owner" : "list", log.Entries.Select(ChipOf))
            .With("browser", _judge.IsForked ? log.Shown("browser").Select(ChipOf) : [])
            .With("promised", log.Waiting.Select(entry => ChipOf(entry) with { IsTentative = true })),
        LogWatcher watcher => Status(watcher)
            .With("saw", $"{_judge.SeenBy(watcher.Self).Count} entries", Text(_judge.SeenBy(watcher.Self).Root)),
        _ => new MachineLook("thief", Emphasis.Alarm)
            .With("has", _judge.HasThiefPromise ? [new("fake", Pink), "promise"] : [new("fake", Pink)]),
    };

    protected internal override string? Label(Message message) => message switch
    {
        AddChain => "list this",
        Promise => "I promise",
        Hello => "are you the shop?",
        ServerHello hello => hello.Promise is null ? "certificate" : "certificate + promise",
        GetTreeHead => "your hash?",
        GetTreeHeadReply reply => $"{reply.Head.Count} entries, {Text(reply.Head.Root)}",
        GetConsistency get => $"does {get.Second} extend {get.First}?",
        GetConsistencyReply reply => reply.Proof is null ? "no proof" : "proof",
        GetProofByHash => "is it listed?",
        GetProofByHashReply reply => reply.Path is null ? "no" : "proof",
        GetEntries => "what is new?",
        GetEntriesReply reply => reply.Entries.Any(TransparencyLog.IsForged) ? "the fake" : "entries",
        Gossip gossip => $"I saw {Text(gossip.Head.Root)}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _judge.Watch(record);
        var watcher = Cluster.Watchers.FirstOrDefault(candidate => candidate.Self == record.Node);
        return (record.Kind, record.Message) switch
        {
            (TraceKind.Note, _) when record.Node == "log" => record.Text,
            (TraceKind.Note, _) when record.Event is AlarmRaised alarm => Alarm(record.Node, alarm),
            (TraceKind.Delivered, Promise) when record.Node == "M" =>
                "The log can't tell a fake from a real certificate. It signs a promise to publish it within a day.",
            (TraceKind.Delivered, ServerHello { Promise: not null }) =>
                "The signature is good, and a log has promised to publish the certificate. So the browser trusts M.",
            (TraceKind.Delivered, ServerHello) => Without == nameof(TransparencyRules.RequirePromise)
                ? "The signature is good, so the browser trusts M. It does not demand a promise from a log."
                : "The certificate comes without a log's promise, so the browser refuses it.",
            (TraceKind.Sent, GetConsistency) when _explained.Add(nameof(GetConsistency)) =>
                $"One hash stands for the whole list. The {record.Node} now has two hashes, "
                    + "and wants proof that the longer list extends the shorter.",
            (TraceKind.Sent, GetProofByHashReply reply) => reply.Path is null
                ? "The browser's certificate is not in that list. The log has a day to keep its promise."
                : "The log proves with a few hashes that the browser's certificate is listed: an inclusion proof.",
            (TraceKind.Sent, Gossip) when watcher is { Found: null } =>
                $"The {record.Node} notices nothing wrong. It tells the {record.Peer} its hash: this is gossip.",
            _ => null,
        };
    }

    private static string Alarm(NodeId watcher, AlarmRaised alarm) => alarm switch
    {
        ForgeryFound => "The owner finds a certificate that it never asked for, and can have it revoked. "
            + "The log did not prevent the attack, but exposed it.",
        PromiseBroken => $"The browser has caught the log. {alarm.Text}",
        _ => $"The {watcher} has caught the log: it has signed two lists, "
            + "and can't prove that the later one only adds to the earlier.",
    };

    private static string Text(TreeHash hash) => $"#{hash.ToString()[..4]}";

    private static Chip ChipOf(LogEntry entry) =>
        TransparencyLog.IsForged(entry) ? new("fake", Pink) : new(entry.Certificate.Name.Split('.')[0]);

    private static MachineLook Status(LogWatcher watcher) => watcher switch
    {
        { Found: { } found } => new(found.IsLie ? "caught the log lying" : "found the fake", Emphasis.Active, 3),
        Browser { IsFooled: true } => new("thinks M is the shop", Emphasis.Alarm),
        _ => new(watcher is Browser ? "a customer" : "owns the shop"),
    };

    /// <summary>The stage explains the outcome, so the button shows no answer.</summary>
    private static async Task<string> Quietly(Task work)
    {
        await work;
        return "";
    }

    private static string Publish(TransparencyLog log)
    {
        if (log.Waiting.Count == 0) return "The log has nothing new to publish.";
        log.Merge();
        return "The log appends what it has promised. Anybody can read the list.";
    }

    private MachineLook LogStatus =>
        _judge.IsForked ? new("keeps two lists", Emphasis.Alarm) : new("public log");

    private string Hide(TransparencyLog log, bool fromEverybody)
    {
        if (!log.Shown("browser").Concat(log.Waiting).Any(TransparencyLog.IsForged))
            return "The log has no fake to hide.";
        Cluster.Hide(fromEverybody);
        return fromEverybody
            ? "The log cheats: it erases the fake, and tells nobody."
            : "The log cheats: the browser will get a list with the fake, and the owner one without. This is a fork.";
    }

    private ClientOperation LogButton(string name, Func<TransparencyLog, string> act) => new("log", name, log =>
    {
        Run.Record(TraceKind.Note, log.Self, act((TransparencyLog)log));
        return Task.FromResult("");
    });
}
