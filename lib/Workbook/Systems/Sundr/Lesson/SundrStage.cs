using Workbook.Draw;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Sundr;

/// <summary>Lecture 18's stage: users sign one log (§3.1), and its server lies to them.</summary>
public sealed class SundrStage() : SystemStage<SundrCluster, SundrRules>(SundrRules.Table)
{
    private const string LoginPath = "Alice/login";
    private const string NetPath = "Bob/net";

    // For each path, the newest version whose write has started, and the newest that has finished.
    private readonly Dictionary<string, int> _startedVersions = new() { [LoginPath] = 1 };
    private readonly Dictionary<string, int> _finishedVersions = new() { [LoginPath] = 1 };
    private readonly HashSet<Acquire> _waitingRequests = [];
    private SundrStagePicture _picture = null!;
    private bool _hasCarolReadStale;
    private bool _isUserBlocked;

    protected internal override string Title => "Can the server lie?";

    protected internal override string FreePlayPrompt =>
        "You have broken into the server. Use its buttons to lie to Carol. Which lies does Carol notice?";

    protected internal override string Introduction =>
        "Alice, Bob and Carol share two files, login and net, on an untrusted server. It logs what they do.";

    protected internal override IEnumerable<StageScenario> Scenarios => SundrStageScenarios.All;

    protected internal override Scoreboard Score
    {
        get
        {
            if (Violation is not null && !AreHistoriesMixed) return new(Violation.Property.Definition, Holds: false);

            var logCount = _picture.IsForked ? ("2", "logs") : ("1", "log");
            var mixCount = AreHistoriesMixed ? ("1", "mix") : ("0", "mixes");
            return new("Nobody accepts a mix of two histories.", Holds: !AreHistoriesMixed, logCount, mixCount);
        }
    }

    protected internal override StageView Picture => _picture.Draw(AreHistoriesMixed);

    protected internal override string VisibleMachines => "Alice Bob Carol server";

    protected internal override string LinkedGroups => "Alice server, Bob server, Carol server";

    protected internal override TimeSpan VirtualTimePerSecond => 200.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        PickRules(nameof(SundrRules.SignWholeHistory), nameof(SundrRules.SignFetches));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        CreateWriteButton("Alice", LoginPath),
        CreateReadButton("Alice", NetPath),
        CreateWriteButton("Bob", NetPath),
        CreateReadButton("Bob", LoginPath),
        CreateReadButton("Carol", LoginPath),
        CreateReadButton("Carol", NetPath),
        CreateLieButton("drop Alice's write", DropAlicesWrite),
        CreateLieButton("fork Carol", ForkCarol),
        CreateLieButton("merge logs", MergeLogs),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make Carol read an old file without noticing", () => _hasCarolReadStale && AreSignaturesChained)
        {
            Hint = "A log with a gap gives you away. Does a log that just ends early?",
            Lesson = "This is a fork attack, and no signature prevents it. But the server must now keep Carol apart "
                + "forever, and one phone call from Alice exposes it. That property is called fork consistency.",
            SolutionScript = """
                seed 1
                1ms server fork Carol — Give Carol her own copy of the log.
                100ms Alice write login — This write goes into the other copy.
                300ms Carol read login — Does anything look wrong to Carol?
                """,
        },
        new("make one user block another", () => _isUserBlocked)
        {
            Hint = "Watch the lock during an operation. Who gives it back?",
            Lesson = "Each line is signed together with all earlier lines, so users must take turns. The full SUNDR "
                + "design lets users announce their operations first, and then work side by side.",
            SolutionScript = """
                seed 1 until 0.6s
                1ms Alice write login — The server will lock the log for Alice.
                30ms crash Alice — Alice has the lock, and has not signed yet.
                150ms Carol read net — Carol wants a different file.
                """,
            WhyTooLate = ExplainHarmlessCrash,
        },
        new("get caught by Alice, before Carol notices anything", () => HasCaughtLie("Alice") && !HasCaughtLie("Carol"))
        {
            Hint = "Alice checks everybody's signatures. How could a line that does not fit get into Alice's log?",
            Lesson = "Carol's line was signed on top of another past, so it fits nowhere in Alice's log. Once both "
                + "sides of a fork have signed something, the server can't show either side the other's lines.",
            SolutionScript = """
                seed 1 until 0.6s
                1ms server fork Carol — Give Carol her own copy of the log.
                100ms Alice write login — Alice signs a line on one side.
                200ms Carol read net — Carol signs a line on the other side.
                300ms server merge logs — Put Carol's line behind Alice's.
                400ms Alice read net — Does Carol's signature fit there?
                """,
        },
        new("show Carol an old file, and then the new one, unnoticed",
            () => AreHistoriesMixed && DisabledRule == nameof(SundrRules.SignFetches))
        {
            Hint = "Carol is forked, and has missed a write. What trace does a read leave in Carol's log?",
            Lesson = "The server showed Carol old data and left no evidence. So in SUNDR readers sign the log, too. "
                + "After that the two logs can never be merged.",
            SolutionScript = """
                seed 1; without SignFetches; 1ms server fork Carol; 100ms Alice write login
                300ms Carol read login — Carol reads from her own, old log.
                500ms server merge logs — Now cover your tracks.
                600ms Carol read login — Does Carol accept the merged log?
                """,
            HowRulePrevents = record => record.Event is LieCaught { Signer: "Carol" }
                ? "Carol signed the log that she read. That signature fits no other log, so the lie shows."
                : null,
        },
    ];

    private bool AreSignaturesChained => DisabledRule != nameof(SundrRules.SignWholeHistory);

    private bool AreHistoriesMixed => Violation?.Property == SundrProperties.ForkConsistent;

    /// <summary>
    /// Boots the paper's first design, because its log is easier to read than version vectors.
    /// </summary>
    protected override SundrCluster Boot(Schedule schedule, SundrRules rules)
    {
        var network = new NetworkOptions { Delay = Delay.Constant(20.Milliseconds()) };
        var files = new SundrCluster(
            SundrDesign.StrawMan, "Alice Bob Carol", seed: schedule, rules: rules, network: network);
        files.Write("Alice", LoginPath, "v1");
        _picture = new SundrStagePicture(files, AreSignaturesChained);
        return files;
    }

    protected internal override string NameOfRule(string rule) => rule == nameof(SundrRules.SignFetches)
        ? "Readers sign the log, too"
        : "A signature covers all earlier lines";

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "server" ? Shape.Server : Shape.Person;

    protected internal override MachineAppearance AppearanceOf(Process process) => process switch
    {
        SundrClient { DetectedLie: not null } => new("caught a lie", Emphasis.Alarm),
        SundrClient { IsBusy: true } => new("waits", Emphasis.Active, SundrStagePicture.HueOf(process.Self.Name)),
        SundrClient => new("sees no lie"),
        _ => _picture.IsForked ? new("keeps two logs", Emphasis.Alarm) : new("keeps one log"),
    };

    protected internal override string? LabelOf(Message message) => message switch
    {
        Acquire => "the log, please",
        SignedLog log => $"log: {Words.Count(log.Entries.Count, "line")}",
        AppendToLog append => $"signed: {DescribeLine(append.Entry)}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        _picture.Observe(record);
        if (record is { Kind: TraceKind.Delivered, Message: Acquire acquire }) return ExplainLockWait(acquire);
        if (record.Event is not LieCaught detection) return null;
        var evidence = detection.Signer is { } signer
            ? $"{signer}'s signature does not fit the lines before it"
            : $"{record.Node}'s own last line is missing";
        return $"{record.Node} checks the log: {evidence}. So the server has lied, and {record.Node} stops using it.";
    }

    protected internal override Violation? Judge()
    {
        var violation = base.Judge();
        if (violation?.Property != SundrProperties.ForkConsistent) return violation;

        var conflict = string.Join(", then ", _picture.FindConflictingReads());
        var reads = conflict == "" ? "" : $"Carol has read {conflict}. ";
        return new(violation.Property, $"{reads}The server has mixed two histories, and no signature gave it away.");
    }

    internal static string FileNameOf(string path) => path.Split('/')[1];

    /// <summary>A log line in two words. A line without contents is a read.</summary>
    private static string DescribeLine(LogEntry line) =>
        line.Contents is null ? $"{line.User} read" : $"{FileNameOf(line.Path)} {line.Contents}";

    private ClientOperation CreateLieButton(string name, Func<string> lie) =>
        CreateButton<Process>(SundrConfig.Server, name, _ =>
        {
            var sentence = lie();
            _picture.CopyServerState();
            return sentence;
        });

    private string? ExplainHarmlessCrash()
    {
        if (_isUserBlocked || !Run[SundrConfig.Server].IsUp) return null;
        if (Cluster.Server.LockHolderFor("Alice") is not null) return null;

        var crashedUser = Cluster.Users.FirstOrDefault(user => !Run[user].IsUp);
        if (crashedUser is null || Run.ListInFlight().Any()) return null;
        return $"{crashedUser} crashed without the lock, so the others can go on.";
    }

    private bool HasCaughtLie(string user) => Run[user].Process is SundrClient { DetectedLie: not null };

    private ClientOperation CreateWriteButton(string user, string path) =>
        new(user, $"write {FileNameOf(path)}", process => WriteNextVersion((SundrClient)process, path));

    private ClientOperation CreateReadButton(string user, string path) =>
        new(user, $"read {FileNameOf(path)}", process => ReadFile((SundrClient)process, path));

    private async Task<string> WriteNextVersion(SundrClient client, string path)
    {
        var user = client.Self.Name;
        var version = _startedVersions.GetValueOrDefault(path) + 1;
        _startedVersions[path] = version;
        await client.Write(path, $"v{version}");
        if (client.DetectedLie is not null) return "refused";

        _finishedVersions[path] = version;
        var coverage = AreSignaturesChained ? "this line and all the lines before it" : "only this line";
        Say($"{user} has added “{FileNameOf(path)} v{version}” to the log. The signature covers {coverage}.");
        return "done";
    }

    private async Task<string> ReadFile(SundrClient client, string path)
    {
        var user = client.Self.Name;
        var newestVersion = _finishedVersions.GetValueOrDefault(path);
        var text = await client.Read(path) ?? "empty";
        if (client.DetectedLie is not null) return "refused";

        var isStale = ParseVersion(text) < newestVersion;
        var result = new SundrStagePicture.ReadResult(FileNameOf(path), text, isStale);
        if (user == "Carol")
        {
            _hasCarolReadStale |= isStale;
            _picture.AddCarolsRead(result);
        }

        var owner = path.Split('/')[0];
        var staleNote = isStale ? $", although {owner} has already written v{newestVersion}" : "";
        var signatureNote = DisabledRule == nameof(SundrRules.SignFetches) ? "not signed" : "signed, too";
        Say($"All signatures fit, so {user} accepts {result}{staleNote}. The read is {signatureNote}.");
        return text;
    }

    /// <summary>The number in a text such as <c>v2</c>; 0 for an empty file.</summary>
    private static int ParseVersion(string text) => int.TryParse(text[1..], out var version) ? version : 0;

    private string DropAlicesWrite()
    {
        if (!Cluster.Server.StateFor("Carol").Log.Exists(line => line is { User: "Alice", Contents: not null }))
            return "The log that Carol sees has no write of Alice's to drop.";
        Cluster.LeaveOut("Alice", from: "Carol");
        return "The server keeps a separate log for Carol, and leaves Alice's last write out of it.";
    }

    private string ForkCarol()
    {
        if (_picture.IsForked) return "Carol already has a log of her own.";

        // A copy, so that the stage can tell the two logs apart while they are still equal.
        Cluster.Show(Cluster.Server.StateFor("Carol") with { }, "Carol");
        return "The server copies the log. Carol will see one copy, and Alice and Bob the other. This is a fork.";
    }

    private string MergeLogs()
    {
        if (!_picture.IsForked) return "There is only one log, so there is nothing to merge.";
        Cluster.Join();
        return "The server puts the lines of both logs into one, and will show that log to everybody.";
    }

    private string? ExplainLockWait(Acquire acquire)
    {
        if (Cluster.Server.LockHolderFor(acquire.User) is not { } holder || holder == acquire.User) return null;

        // The user counts as blocked if it has had to retry, or if the holder has crashed.
        var isNew = _waitingRequests.Add(acquire);
        _isUserBlocked |= !isNew || !Run[holder].IsUp;
        return isNew ? $"{acquire.User} must wait, because the log is locked until {holder} has finished." : null;
    }
}
