using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// A log and its users, in virtual time: a browser, the owner of shop.example, the thief M, who
/// intercepts the browser's traffic, and other sites.
/// </summary>
/// <example><code>
/// var net = new TransparencyCluster(seed: 7);
/// net.Ask("M", "forge a certificate").RunFor(1.Minutes());
/// net.Ask("browser", "open shop.example").RunFor(25.Hours());         // fooled, but not for long
/// net
/// </code></example>
[TypeFormatterSource]
public sealed class TransparencyCluster : Cluster<TransparencyCluster>
{
    /// <summary>
    /// The merge may take a day, the log may show a day-old tree head, and the owner checks once a
    /// day. Five days leave a margin.
    /// </summary>
    private static readonly TimeSpan DetectionDeadline = 5 * TransparencyLog.MaxMergeDelay;

    private readonly List<LogEntry> _promisedEntries = [];
    private bool _isHonest;

    /// <summary>Boots everybody at virtual time 0.</summary>
    /// <param name="seed">The seed or schedule of the run. The default is seed 1.</param>
    /// <param name="attack">The way in which the log cheats. By default it is honest.</param>
    /// <param name="rules">The rules in force. The default is all of them.</param>
    /// <param name="network">By default, a message takes 20 to 200 ms and is never lost.</param>
    public TransparencyCluster(
        Schedule? seed = null,
        LogAttack attack = LogAttack.None,
        TransparencyRules? rules = null,
        NetworkOptions? network = null)
        : base(new Simulation(
            seed ?? 1UL,
            new NetworkOptions { Delay = Delay.Uniform(20.Milliseconds(), 200.Milliseconds()) }.OverrideWith(network)))
    {
        rules ??= TransparencyRules.All;
        _isHonest = attack is LogAttack.None or LogAttack.NotLogged or LogAttack.OtherPromise;
        Run.View = new TraceView
        {
            Title = "A forged certificate",
            Label = LabelOf,
            CanShowViolation = record => record is { Kind: TraceKind.Delivered, Message: ServerHello },
        };

        // A crash of the browser does not undo what its user has seen.
        var isFooled = false;
        Run.Observe<PageShown>((_, _) => isFooled = true);
        Run.Add("log", () => new TransparencyLog(attack));
        Run.Add("browser", () => new Browser(rules) { IsFooled = isFooled });
        Run.Add("owner", () => new Owner(rules));
        Run.Add(TransparencyLog.Thief, () => new ThiefServer(attack));
        Run.Add("others", () => new OtherSites());

        Run.Operations =
        [
            new(TransparencyLog.Thief, "forge a certificate", process => ((ThiefServer)process).ForgeCertificate()),
            new("owner", "log a certificate", SubmitOwnCertificate),
            new("owner", "read the log", process => ((Owner)process).CheckLog()) { IsRead = true },
            new("browser", $"open {TransparencyLog.Victim}",
                process => ((Browser)process).Open(TransparencyLog.Victim)),
            new("browser", "look at the log", process => ((Browser)process).CheckLog()) { IsRead = true },
            new("log", "take entries in", process => MergeEntries((TransparencyLog)process)),
        ];
    }

    /// <summary>The log.</summary>
    public TransparencyLog Log => Run.Process<TransparencyLog>("log");

    /// <summary>The browser.</summary>
    public Browser Browser => Run.Process<Browser>("browser");

    /// <summary>The owner of shop.example.</summary>
    public Owner Owner => Run.Process<Owner>("owner");

    /// <summary>
    /// Whether <see cref="TransparencyLiar"/> has altered a reply. The log then no longer counts as
    /// honest.
    /// </summary>
    internal bool HasAlteredReply { get; set; }

    /// <summary>
    /// Ends the faults, waits for the log's hourly merge, and checks that an honest log has kept
    /// its promises. If the browser was fooled, somebody must raise the alarm within five days.
    /// </summary>
    /// <inheritdoc/>
    public override TransparencyCluster Quiesce()
    {
        base.Quiesce();
        if (Run.IsTruncated) return this;
        RunFor(TransparencyLog.MergeInterval + 1.Minutes());
        if (!Run.IsTruncated) Run.Judge(FindBrokenPromise(Log.Entries));

        // The design promises an alarm by a deadline, so a later one is a failure of safety.
        if (Browser.IsFooled)
        {
            var isDetected = Run.RunUntil(IsAlarmRaised, DetectionDeadline);
            if (!isDetected && !Run.IsTruncated)
                Run.Judge(
                    TransparencyProperties.ForgeryDetection,
                    "Five days after the faults, nobody has raised the alarm");
        }

        return base.Quiesce();

        bool IsAlarmRaised() => Watchers.Any(watcher => watcher.Complaint is not null);
    }

    /// <summary>The log's size, and any problem that the browser or the owner has found.</summary>
    public override string ToString()
    {
        List<string> lines = [Run[LogWatcher.Log].IsUp ? $"log: {Log.Entries.Count} entries" : "log: down"];
        foreach (var watcher in Watchers)
        {
            var status = watcher.Complaint?.What ?? "nothing is wrong";
            lines.Add($"{watcher.Self}: {status}");
        }

        return string.Join("\n", lines);
    }

    /// <summary>
    /// The first entries and the size of the log, as each watcher would get them.
    /// </summary>
    internal StripDiagram DrawViews() => new("What each would see if it asked now", Watchers.Select(DrawView))
    {
        Note = Browser.IsFooled ? "The browser trusts the forged certificate." : "",
    };

    /// <summary>Makes the log hide the forgery from the owner, or from everybody.</summary>
    internal void HideForgery(bool fromEverybody)
    {
        _isHonest = false;
        Log.HideForgery(fromEverybody);
    }

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        "Only the log can promise an entry or prove it, so every check needs its answer.";

    /// <inheritdoc/>
    protected override TimeSpan LivenessTimeout => 30.Minutes();

    /// <summary>Reports an accusation against an honest log before any other violation.</summary>
    protected override ScenarioRun WithFinalChecks(ScenarioRun result)
    {
        // Clearing IsSafety keeps the shrinker from dropping messages. It would drop the gossip,
        // without which even a correct system can miss a forgery.
        if (result.Violation?.Property == TransparencyProperties.ForgeryDetection)
            result = result with { IsSafety = false };
        if (HasAlteredReply) return result;

        if (Run[LogWatcher.Log].IsUp)
        {
            if (!result.HasFinding)
                result = result.WithViolation(FindBrokenPromise(Log.Entries.Concat(Log.PendingEntries)));

            var isForgeryReported = Run["owner"].Process is Owner { Complaint.IsLie: false };
            if (isForgeryReported && !Log.KnowsForgery)
                return result.WithViolation(
                    new(TransparencyProperties.NoFalseReport, "The log has never seen a forgery."));
        }

        var accuser = Watchers.FirstOrDefault(watcher => watcher.Complaint is { IsLie: true });
        if (!_isHonest || accuser is null) return result;
        return result.WithViolation(
            new(TransparencyProperties.NoFalseAlarm, $"The {accuser.Self} says: {accuser.Complaint!.What}"));
    }

    /// <summary>The browser and the owner, as far as they are up.</summary>
    internal IEnumerable<LogWatcher> Watchers => Run.Nodes.Select(node => node.Process).OfType<LogWatcher>();

    /// <summary>Submits another site's certificate, which the log must then keep.</summary>
    internal async Task<string> Submit(OtherSites sites, Certificate certificate)
    {
        var promise = await sites.Submit(certificate);
        _promisedEntries.Add(promise.Entry with { Certificate = certificate });
        return "the log promises to take it in";
    }

    private Strip DrawView(LogWatcher watcher)
    {
        const int MaxCells = 3;
        var entries = Log.PreviewDownload(watcher.Self);
        var cells = entries.Take(MaxCells).Select(DrawEntry).ToList();

        var endLabel = entries.Count > MaxCells ? $"{entries.Count - MaxCells} more" : "end of log";
        var endCell = new StripCell(cells.Count, MaxCells + 1, endLabel, Accent: Accent.Pale);
        return new Strip(watcher.Self.Name, [.. cells, endCell]);
    }

    private static StripCell DrawEntry(LogEntry entry, int index) => TransparencyLog.IsForged(entry)
        ? new(index, index + 1, "forged shop", Accent: Accent.Culprit)
        : new(index, index + 1, entry.Certificate.Name.Split('.')[0]);

    private Violation? FindBrokenPromise(IEnumerable<LogEntry> storedEntries)
    {
        if (!_isHonest || HasAlteredReply) return null;

        var lostEntry = _promisedEntries.Except(storedEntries).FirstOrDefault();
        if (lostEntry is null) return null;
        return new(
            TransparencyProperties.TimelyMerge, $"The entry for {lostEntry.Certificate.Name} is not in the log.");
    }

    private async Task<string> SubmitOwnCertificate(Process owner)
    {
        var promise = await ((Owner)owner).SubmitCertificate();
        _promisedEntries.Add(promise.Entry);
        return "the log promises to take it in";
    }

    private static Task<string> MergeEntries(TransparencyLog log)
    {
        log.Merge();
        return Task.FromResult($"{log.Entries.Count} in the log");
    }

    private static string LabelOf(Message message) => message switch
    {
        AddChain add => $"add {add.Certificate.Name}",
        Promise => "I promise",
        GetTreeHead => "your tree?",
        GetTreeHeadReply reply => $"{reply.Head.Count} entries, {reply.Head.Root}",
        GetConsistency request => $"from {request.First} to {request.Second}?",
        GetConsistencyReply reply => reply.Proof is null ? "no proof" : "proof",
        GetProofByHash => "is it in?",
        GetProofByHashReply reply => reply.Path is null ? "no" : "yes",
        GetEntries request => $"entries {request.Start} to {request.End}?",
        GetEntriesReply reply => $"{reply.Entries.Count} entries",
        Gossip gossip => $"{gossip.Head.Root}?",
        Hello hello => $"{hello.Name}?",
        ServerHello => "certificate",
        _ => message.GetType().Name,
    };
}
