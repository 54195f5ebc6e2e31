using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;
using static Workbook.CertificateTransparency.MerkleTreePicture;

namespace Workbook.CertificateTransparency;

/// <summary>The lecture's stage: the reader plays a thief, and a log that cheats (§5).</summary>
public sealed class TransparencyStage() : SystemStage<TransparencyCluster, TransparencyRules>(TransparencyRules.Table)
{
    private bool _hasExplainedConsistency;
    private TransparencyJudge _judge = null!;
    private TransparencyStagePicture _picture = null!;

    protected internal override string Title => "Can a fake certificate hide?";

    protected internal override string FreePlayPrompt =>
        "Play the thief M, and a log that helps M. Can you fool the browser so that the shop's owner never finds out?";

    protected internal override string Introduction =>
        "The thief M has a fake certificate for a shop, signed by a real authority. A public log lists certificates.";

    protected internal override IEnumerable<StageScenario> Scenarios => TransparencyStageScenarios.All;

    protected internal override Scoreboard Score
    {
        get
        {
            if (Violation is not null) return new(Violation.Property.Definition, Holds: false);

            var victims = (_judge.IsFooled ? "1" : "0", "fooled");
            var alarms = _judge.IsFakeFound || _judge.IsLogCaught ? ("1", "alarm") : ("0", "alarms");
            return new("A fake can't stay hidden.", Holds: !_judge.IsFakeHidden, victims, alarms);
        }
    }

    protected internal override StageView Picture => _picture.Draw();

    protected internal override string VisibleMachines => "browser owner M log";

    protected internal override string PeopleAtMachines => "M Mallory";

    protected internal override string LinkedGroups => "browser owner log, browser M, M log";

    /// <summary>
    /// At this pace, only the reader's buttons cause events, because the parties' own timers take
    /// hours.
    /// </summary>
    protected internal override TimeSpan VirtualTimePerSecond => 10.Seconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules => PickRules(
        nameof(TransparencyRules.RequirePromise),
        nameof(TransparencyRules.CheckConsistency),
        nameof(TransparencyRules.Gossip),
        nameof(TransparencyRules.WatchNames));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        new("browser", "visit shop", _ => DiscardAnswer(Cluster.Browser.Open(TransparencyLog.Victim))),
        new("browser", "check log", _ => DiscardAnswer(Cluster.Browser.CheckLog())),
        new("owner", "check log", _ => DiscardAnswer(Cluster.Owner.CheckLog())),
        new("M", "submit fake", thief => DiscardAnswer(((ThiefServer)thief).ForgeCertificate())),
        CreateLogButton("publish", PublishEntries),
        CreateLogButton("erase fake", log => HideFake(log, fromEverybody: true)),
        CreateLogButton("fork", log => HideFake(log, fromEverybody: false)),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("fool the browser while the log is down", () => _judge.IsFooledWithoutLog && DisabledRule == "")
        {
            Hint = "What does the browser demand during a visit, and who hands it over?",
            Lesson = "The log's promise travels with the certificate, so a visit never waits for a log. The web "
                + "works while logs are down. The price is that a browser trusts first, and checks later.",
            SolutionScript = """
                seed 1 until 10s
                1000ms M submit fake — M needs the log just once.
                4000ms crash log — M has its promise.
                7000ms browser visit shop — Does the browser ask the log?
                """,
        },
        new("catch the log in a lie", () => _judge.IsLogCaught)
        {
            Hint = "The log has got the fake. Let it sign two roots that can't both be true.",
            Lesson = "Nobody has to trust the log. It signs the root of every tree that it shows, and must prove that "
                + "the larger of any two trees extends the smaller. Browsers stop accepting a log that can't.",
            SolutionScript = """
                seed 1; 0ms M submit fake
                5000ms log fork — The log helps M: it will hide the fake from the owner.
                10000ms browser check log — After each check, the browser tells the owner which root it got.
                """,
        },
        new("erase the fake after the browser saw it, unnoticed", () => _judge.IsErasureUnnoticed)
        {
            Hint = "The browser remembers the last root that it got. What does it do with the next one?",
            Lesson = "A log could show the fake to its victim, and erase it before the owner looks. The browser keeps "
                + "the last root, and demands proof that the log has only grown since: a consistency proof.",
            SolutionScript = """
                seed 1; without CheckConsistency; 0ms M submit fake
                5000ms log publish — The log keeps its promise.
                10000ms browser check log — The browser gets the root of a tree with the fake.
                20000ms log erase fake — Remove the evidence before the owner looks.
                25000ms browser check log — Does the browser notice?
                """,
            HowRulePrevents = record => record is { Event: TreeRefuted, Node.Name: "browser" } && !_judge.IsForked
                ? "The browser has kept the log's earlier signed root, and the new tree does not extend that one."
                : null,
        },
        new("keep two trees, and get away with it", () => _judge.IsForkUnnoticed)
        {
            Hint = "Each of them sees a tree that only grows. How could they find out that there are two?",
            Lesson = "Each sees a tree that only grows, so every proof works. But the log must keep the two apart "
                + "forever: this is fork consistency. Heal the link and check again, and gossip exposes it.",
            SolutionScript = """
                seed 1; 0ms M submit fake
                5000ms cut browser owner — Stop the gossip.
                10000ms log fork — From now on, the log keeps two trees.
                15000ms browser check log — The browser's tree has the fake, as promised.
                25000ms owner check log — The owner's tree does not.
                """,
        },
    ];

    /// <summary>The log starts with three honest entries, which both watchers know.</summary>
    protected override TransparencyCluster Boot(Schedule schedule, TransparencyRules rules)
    {
        var cluster = new TransparencyCluster(schedule, rules: rules);
        cluster.Run.Network.Options = new() { Delay = Delay.Constant(100.Milliseconds()) };

        // The owner submits one certificate. Wait until the other sites have submitted two more,
        // which takes five hours and ten minutes.
        cluster.Ask("owner", "log a certificate").RunFor(5.Hours() + 11.Minutes()).Ask("log", "take entries in");
        cluster.Ask("owner", "read the log").Ask("browser", "look at the log").RunFor(1.Seconds());

        _judge = new(cluster, DisabledRule);
        _picture = new(cluster, _judge);
        return cluster;
    }

    protected internal override string NameOfRule(string rule) => rule switch
    {
        nameof(TransparencyRules.RequirePromise) => "Browsers demand a log's promise",
        nameof(TransparencyRules.CheckConsistency) => "The log must prove that it has only grown",
        nameof(TransparencyRules.Gossip) => "Browser and owner compare their roots",
        _ => "The owner looks for the shop's name",
    };

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "log" ? Shape.Server : Shape.Person;

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        TransparencyLog => _judge.IsForked ? new("keeps two trees", Emphasis.Alarm) : new("is public"),
        LogWatcher watcher => DescribeWatcher(watcher),
        _ => new(_judge.HasThiefPromise ? "has a promise" : "is a thief", Emphasis.Alarm),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        AddChain => "list this",
        Promise => "I promise",
        Hello => "are you the shop?",
        ServerHello hello => hello.Promise is null ? "certificate" : "certificate + promise",
        GetTreeHead => "your root?",
        GetTreeHeadReply reply => $"{reply.Head.Count} entries, {FormatHash(reply.Head.Root)}",
        GetConsistency request => $"does {request.Second} extend {request.First}?",
        GetConsistencyReply reply => reply.Proof is null ? "no proof" : "proof",
        GetProofByHash => "is it listed?",
        GetProofByHashReply reply => reply.Path is null ? "no" : "proof",
        GetEntries => "what is new?",
        GetEntriesReply reply => reply.Entries.Any(TransparencyLog.IsForged) ? "the fake" : "entries",
        Gossip gossip => $"I saw {FormatHash(gossip.Head.Root)}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _judge.ObserveEvent(record);
        _picture.ObserveEvent(record);

        if (record is { Kind: TraceKind.Sent, Message: GetConsistency } && !_hasExplainedConsistency)
        {
            _hasExplainedConsistency = true;
            return $"The root stands for the whole log. The {record.Node} now has two roots, "
                + "and wants proof that the larger tree extends the smaller.";
        }

        var watcher = Cluster.Watchers.FirstOrDefault(candidate => candidate.Self == record.Node);
        return (record.Kind, record.Message) switch
        {
            (TraceKind.Note, _) when record.Node == "log" => record.Text,
            (TraceKind.Note, _) when record.Event is AlarmRaised alarm => DescribeAlarm(record.Node, alarm),
            (TraceKind.Delivered, Promise) when record.Node == "M" =>
                "The log can't tell a fake from a real certificate. It signs a promise to publish it within a day.",
            (TraceKind.Delivered, ServerHello { Promise: not null }) =>
                "The signature is good, and a log has promised to publish the certificate. So the browser trusts M.",
            (TraceKind.Delivered, ServerHello) => DisabledRule == nameof(TransparencyRules.RequirePromise)
                ? "The signature is good, so the browser trusts M. It does not demand a promise from a log."
                : "The certificate comes without a log's promise, so the browser refuses it.",
            (TraceKind.Sent, GetProofByHashReply reply) => reply.Path is null
                ? "The browser's certificate is not in that tree. The log has a day to keep its promise."
                : "The log proves with a few hashes that the browser's certificate is listed: an inclusion proof.",
            (TraceKind.Sent, Gossip) when watcher is { Complaint: null } =>
                $"The {record.Node} notices nothing wrong. It tells the {record.Peer} its root: this is gossip.",
            _ => null,
        };
    }

    private static string DescribeAlarm(NodeId watcher, AlarmRaised alarm) => alarm switch
    {
        ForgeryFound => "The owner finds a certificate that it never asked for, and can have it revoked. "
            + "The log did not prevent the attack, but exposed it.",
        PromiseBroken => $"The browser has caught the log. {alarm.Text}",
        _ => $"The {watcher} has caught the log: it has signed two trees, "
            + "and can't prove that the later one only adds to the earlier.",
    };

    private static MachineAppearance DescribeWatcher(LogWatcher watcher) => watcher switch
    {
        { Complaint: { } complaint } => new(complaint.IsLie ? "caught a lie" : "found it", Emphasis.Active, Hue: 3),
        Browser { IsFooled: true } => new("trusts M", Emphasis.Alarm),
        _ => new(watcher is Browser ? "of Alice" : "of the shop"),
    };

    /// <summary>The stage explains the outcome, so the button shows no answer.</summary>
    private static async Task<string> DiscardAnswer(Task work)
    {
        await work;
        return "";
    }

    private static string PublishEntries(TransparencyLog log)
    {
        if (log.PendingEntries.Count == 0) return "The log has nothing new to publish.";
        log.Merge();
        return "The log appends what it has promised. Anybody can read it.";
    }

    private string HideFake(TransparencyLog log, bool fromEverybody)
    {
        var hasFake = log.EntriesFor("browser").Concat(log.PendingEntries).Any(TransparencyLog.IsForged);
        if (!hasFake) return "The log has no fake to hide.";

        Cluster.HideForgery(fromEverybody);
        return fromEverybody
            ? "The log cheats: it erases the fake, and tells nobody."
            : "The log cheats: the browser will get a tree with the fake, and the owner one without. This is a fork.";
    }

    private ClientOperation CreateLogButton(string name, Func<TransparencyLog, string> act) => new("log", name, log =>
    {
        var caption = act((TransparencyLog)log);
        Run.Record(TraceKind.Note, log.Self, caption);
        return Task.FromResult("");
    });
}
