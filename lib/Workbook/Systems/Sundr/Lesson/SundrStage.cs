using Workbook.Draw;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>Lecture 18's stage: users sign one log (§3.1), and its server lies to them.</summary>
public sealed class SundrStage() : SystemStage<SundrCluster, SundrRules>(SundrRules.Table)
{
    private const string Login = "A/login", Net = "B/net";

    private readonly Dictionary<string, int> _begun = [], _written = [];
    private readonly Dictionary<(string User, string Path), string> _seen = [];
    private readonly Dictionary<string, IReadOnlyList<LogEntry>> _shown = [];
    private readonly HashSet<Acquire> _waiting = [];
    private readonly List<string> _readByC = [];
    private bool _isStale, _isBlocked;

    protected internal override string Title => "Can the server lie?";

    protected internal override string Invitation =>
        "You have broken into the server. Use its buttons to lie to C. Which lies does C notice?";

    protected internal override string Introduction =>
        "A, B and C share two files, login and net, on a server that they don't trust. It keeps a log of what they do.";

    protected internal override string Opening => """
        seed 1 until 1.2s
        1ms A write login
        200ms B write net
        450ms server drop A's write — Suppose that A has fixed a security hole. The server wants C to miss the fix.
        600ms C read login — The server has forged nothing. Will C notice?
        """;

    protected internal override string Layout => "A B C / server";

    protected internal override string Cables => "A server, B server, C server";

    protected internal override TimeSpan Pace => 200.Milliseconds();

    protected internal override IEnumerable<(string Name, string Prevents)> Rules =>
        Only(nameof(SundrRules.SignWholeHistory), nameof(SundrRules.SignFetches));

    protected internal override IEnumerable<ClientOperation> Buttons =>
    [
        Write("A", Login), Read("A", Net), Write("B", Net), Read("B", Login), Read("C", Login), Read("C", Net),
        Lie("drop A's write", Drop), Lie("fork C", Fork), Lie("merge logs", Merge),
    ];

    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("make C read an old file without noticing", () => _isStale)
        {
            Hint = "C can't miss what it has never heard of. Give C a log of its own before A writes.",
            Lesson = "This is a fork attack, and no signature prevents it. But the server must now keep C apart "
                + "forever, and one phone call between A and C exposes it. That property is called fork consistency.",
            Solution = """
                seed 1
                1ms server fork C — Give C its own copy of the log.
                100ms A write login — This write goes into the other copy.
                300ms C read login — Does anything look wrong to C?
                """,
        },
        new("make one user block another", () => _isBlocked)
        {
            Hint = "Let A write, and crash A before it has signed. Then let C read.",
            Lesson = "Each line is signed together with all earlier lines, so users must take turns. The full SUNDR "
                + "design lets users announce their operations first, and then work side by side.",
            Solution = """
                seed 1 until 0.6s
                1ms A write login — The server will lock the log for A.
                30ms crash A — A has the lock, and has not signed yet.
                150ms C read net — C wants a different file.
                """,
        },
        new("make C accept B's write without A's", () => IsFooled(nameof(SundrRules.SignWholeHistory)))
        {
            Hint = "B has read A's write, and relies on it. Drop A's write, then let C read both files.",
            Lesson = "Every line was properly signed, yet C got a mix of files that never existed. "
                + "So in SUNDR each signature also covers all the lines before it.",
            Solution = """
                seed 1; without SignWholeHistory; 1ms A write login; 100ms B read login; 200ms B write net
                400ms server drop A's write — B's change is safe only together with A's.
                500ms C read net — C gets B's change.
                700ms C read login — Does it get A's, too?
                """,
            Stopped = record => record.Event is LieCaught { Signer: { } signer } && signer != record.Node.Name
                ? $"{signer} signed the whole log up to its own line. The server can't change that part unnoticed."
                : null,
        },
        new("fork C, and then undo the fork unnoticed", () => IsFooled(nameof(SundrRules.SignFetches)))
        {
            Hint = "C is forked and has missed a write. Let C read login, merge the logs, and let C read it again.",
            Lesson = "The server showed C old data and left no evidence. So in SUNDR readers sign the log, too. "
                + "After that the two logs can never be merged.",
            Solution = """
                seed 1; without SignFetches; 1ms server fork C; 100ms A write login
                300ms C read login — C reads from its own, old log.
                500ms server merge logs — Now cover your tracks.
                600ms C read login — Does C accept the merged log?
                """,
            Stopped = record => record.Event is LieCaught { Signer: "C" }
                ? "C signed the log that it saw when it read. That signature fits no other log, so the lie shows."
                : null,
        },
    ];

    private bool IsForked => !ReferenceEquals(Cluster.Server.ShownTo("A"), Cluster.Server.ShownTo("C"));

    /// <summary>The straw man, because a log is easier to read than version vectors.</summary>
    protected override SundrCluster Boot(Schedule schedule, SundrRules rules) => new(
        SundrDesign.StrawMan,
        seed: schedule,
        rules: rules,
        network: new NetworkOptions { Delay = Delay.Constant(20.Milliseconds()) });

    protected internal override Shape ShapeOf(NodeId machine) =>
        machine.Name == "server" ? Shape.Server : Shape.Person;

    protected internal override MachineLook Look(Process process)
    {
        var name = process.Self.Name;
        if (process is SundrClient client)
        {
            var look = client.Found is not null ? new MachineLook("caught a lie", Emphasis.Alarm)
                : client.IsBusy ? new("busy", Emphasis.Active, Hue(name)) : new("sees no lie");
            return look.With("login", Seen(Login)).With("net", Seen(Net));
        }

        if (IsForked)
            return new MachineLook("keeps two logs", Emphasis.Alarm).With("A, B", Log("A")).With("C", Log("C"));
        var holder = Cluster.Server.LockHolder("A");
        return new MachineLook(holder is null ? "keeps one log" : $"locked for {holder}").With("log", Log("A"));

        Chip[] Seen(string path) => _seen.TryGetValue((name, path), out var text) ? [new(text, Hue(path))] : [];

        IEnumerable<Chip> Log(string user) =>
            Cluster.Server.ShownTo(user).Log.Select(line => new Chip(Text(line), Hue(line.User)));
    }

    protected internal override string? Label(Message message) => message switch
    {
        Acquire => "the log, please",
        SignedLog log => $"log: {Words.Count(log.Entries.Count, "line")}",
        AppendToLog append => $"signed: {Text(append.Entry)}",
        _ => "",
    };

    protected internal override string? Explain(TraceRecord record)
    {
        if (record is { Kind: TraceKind.Delivered, Message: SignedLog log }) _shown[record.Node.Name] = log.Entries;
        if (record is { Kind: TraceKind.Delivered, Message: Acquire acquire }) return Waits(acquire);
        if (record.Event is not LieCaught caught) return null;
        var evidence = caught.Signer is { } signer
            ? $"{signer}'s signature does not fit the lines before it"
            : "its own last line is missing";
        return $"{record.Node} checks the log: {evidence}. So the server has lied, and {record.Node} stops using it.";
    }

    protected internal override Violation? Judge()
    {
        var broken = base.Judge();
        if (broken?.Property != SundrProperties.ForkConsistent) return broken;
        var reads = _readByC.Count > 0 ? $"C has read {string.Join(", then ", _readByC.TakeLast(3))}. " : "";
        return new(broken.Property, $"{reads}The server has mixed two histories, and no signature gave it away.");
    }

    private static int Hue(string owner) => owner[0] - 'A';

    private static string NameOf(string path) => path.Split('/')[1];

    private static string Text(LogEntry line) =>
        line.Contents is null ? $"{line.User} read" : $"{NameOf(line.Path)}={line.Contents}";

    private ClientOperation Lie(string name, Func<string> lie) => Button<Process>(SundrWorld.Server, name, _ => lie());

    private bool IsFooled(string rule) => Without == rule && Broken?.Property == SundrProperties.ForkConsistent;

    private ClientOperation Write(string user, string path) => new(user, $"write {NameOf(path)}", async process =>
    {
        var (client, version) = ((SundrClient)process, _begun[path] = _begun.GetValueOrDefault(path) + 1);
        await client.Write(path, $"{version}");
        if (client.Found is not null) return "refused";
        (_written[path], _seen[(user, path)]) = (version, $"{version}");
        Say($"{user} has added “{NameOf(path)}={version}” to the log. " + (_shown[user].Count == 0
            ? "The line is signed, so the server can't forge or change it."
            : Without == nameof(SundrRules.SignWholeHistory) ? "Its signature covers only this line."
            : "Its signature covers this line and all the lines before it."));
        return "done";
    });

    private ClientOperation Read(string user, string path) => new(user, $"read {NameOf(path)}", async process =>
    {
        var (client, newest) = ((SundrClient)process, _written.GetValueOrDefault(path));
        var text = await client.Read(path) ?? "empty";
        if (client.Found is not null) return "refused";
        var isStale = (int.TryParse(text, out var version) ? version : 0) < newest;
        var found = version == 0 ? $"an empty {NameOf(path)} file" : $"{NameOf(path)}={text}";
        _isStale |= isStale && user == "C";
        if (user == "C") _readByC.Add(found);
        Say($"All signatures fit, so {user} accepts {found}"
            + (isStale ? $", although {path[0]} has already written version {newest}. " : ". ")
            + (Without == nameof(SundrRules.SignFetches) ? "It signs nothing." : "It has signed its read, too."));
        return _seen[(user, path)] = text;
    });

    private string Drop()
    {
        if (!Cluster.Server.ShownTo("C").Log.Exists(line => line is { User: "A", Contents: not null }))
            return "The log that C sees has no write of A's to drop.";
        Cluster.LeaveOut("A", from: "C");
        return "The server keeps a separate log for C, and leaves A's last write out of it.";
    }

    private string Fork()
    {
        if (IsForked) return "C already has a log of its own.";

        // A copy, so that the stage can tell the two logs apart while they are still equal.
        Cluster.Show(Cluster.Server.ShownTo("C") with { }, "C");
        return "The server copies the log. From now on C sees one copy, and A and B see the other. This is a fork.";
    }

    private string Merge()
    {
        if (!IsForked) return "There is only one log, so there is nothing to merge.";
        Cluster.Join();
        return "The server puts the lines of both logs into one, and will show that log to everybody.";
    }

    private string? Waits(Acquire acquire)
    {
        if (Cluster.Server.LockHolder(acquire.User) is not { } holder || holder == acquire.User) return null;
        var isNew = _waiting.Add(acquire);
        _isBlocked |= !isNew || !Run[holder].IsUp;
        return isNew ? $"{acquire.User} must wait, because the log is locked until {holder} has finished." : null;
    }
}
