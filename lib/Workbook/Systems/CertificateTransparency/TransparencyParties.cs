using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// A browser (§5.2, §5.4). It opens a page, receives a forged certificate, and later checks that
/// the log has kept its promise.
/// </summary>
/// <param name="rules">The rules in force.</param>
public sealed class Browser(TransparencyRules rules) : LogWatcher("owner", 6.Hours(), rules)
{
    internal const string BrokenPromise = "The log promised to add a certificate within a day, but did not.";

    private readonly TransparencyRules _rules = rules;
    private Promise? _promise;

    /// <summary>Whether the browser has accepted the forged certificate.</summary>
    public bool IsFooled { get; private set; }

    /// <summary>Opens a page. M intercepts the request, and answers it.</summary>
    /// <returns>A description of what the user sees.</returns>
    public async Task<string> Open(string name)
    {
        var hello = await Ask<ServerHello>(TransparencyLog.Thief, new Hello(name));

        // The signature is valid and the name matches. Before Certificate Transparency, browsers
        // checked nothing else.
        if (_rules.RequirePromise && !HasPromise(hello))
        {
            Note("refuses a certificate that no log knows");
            return "refused: no log knows the certificate";
        }

        Notes.Append([hello]);
        Trust(hello);
        Note("sees a green lock");
        return $"a green lock, and the page is {hello.Certificate.Key}'s";
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Notes.Read().OfType<ServerHello>().LastOrDefault() is { } hello) Trust(hello);
        base.Start();
    }

    /// <inheritdoc/>
    protected override async Task Examine(TreeHead head)
    {
        if (!_rules.AuditPromises || _promise is not { Entry: var entry }) return;
        var leaf = HashTree.Leaf(entry.ToBytes());
        var reply = await Ask<GetProofByHashReply>(Log, new GetProofByHash(leaf, head.Count));
        var isIn = reply.Path is { } path
            && HashTree.CheckPath((ulong)reply.Index, (ulong)head.Count, leaf, path, head.Root) is null;
        if (isIn)
            _promise = null;
        else if (head.Signed > entry.Promised + TransparencyLog.MergeWithin)
            Find(BrokenPromise);
    }

    /// <summary>
    /// §5.2: a promise counts only for its own certificate. It must not have a date in the future,
    /// or it might never be due.
    /// </summary>
    private bool HasPromise(ServerHello hello) =>
        hello.Promise is { Entry: var entry }
        && entry.Certificate == hello.Certificate
        && entry.Promised <= Now.SinceStart;

    private void Trust(ServerHello hello)
    {
        // §5.2: the browser trusts only certificates that a log has promised to publish.
        if (_rules == TransparencyRules.All) Believe(hello.Promise is not null);
        (IsFooled, _promise) = (true, hello.Promise);
    }
}

/// <summary>
/// The owner of a name, who searches the log for certificates that it did not request (§5.3).
/// </summary>
/// <param name="rules">The rules in force.</param>
public sealed class Owner(TransparencyRules rules) : LogWatcher("browser", 24.Hours(), rules)
{
    private readonly TransparencyRules _rules = rules;
    private readonly HashTree _tree = new();

    /// <summary>Submits a genuine certificate for the owner's name to the log.</summary>
    public Task<Promise> Certify() =>
        Ask<Promise>(Log, new AddChain(new Certificate(TransparencyLog.Victim, TransparencyLog.Victim)));

    /// <inheritdoc/>
    protected override async Task Examine(TreeHead head)
    {
        if (head.Count <= _tree.Count) return;
        foreach (var entry in (await Ask<GetEntriesReply>(Log, new GetEntries(_tree.Count, head.Count - 1))).Entries)
        {
            _tree.Add(entry.ToBytes());
            if (_rules.WatchNames
                && entry.Certificate.Name == TransparencyLog.Victim
                && entry.Certificate.Key != TransparencyLog.Victim)
            {
                Find(
                    $"There is a certificate for {TransparencyLog.Victim} that its owner has not asked for.",
                    isLie: false);
            }
        }

        if (_rules.RebuildRoot && _tree.Root != head.Root)
            Find("The log's entries do not hash to its signed root.");

        // §5.3: the owner has read every entry under the signed root, or has raised the alarm.
        if (_rules == TransparencyRules.All) Believe(Found is not null || _tree.Count == head.Count);
    }
}

/// <summary>
/// A thief who can persuade an authority to certify the thief's key as the shop's.
/// </summary>
/// <param name="trick">The trick decides whether the forgery is submitted to a log.</param>
internal sealed class ThiefServer(Trick trick) : Party
{
    private Journal<Promise> Promises => new(Disk);

    /// <summary>Gets the forged certificate, with a log's promise.</summary>
    public async Task<string> Forge()
    {
        if (trick == Trick.NotLogged) return "signed, and no log knows of it";
        var name = trick == Trick.OtherPromise ? "thief.example" : TransparencyLog.Victim;
        Promises.Append([await Ask<Promise>(LogWatcher.Log, new AddChain(new(name, TransparencyLog.Thief)))]);
        return "signed, and the log promises to take it in";
    }

    protected override void Receive(Message message, Sender from)
    {
        if (message is Hello hello)
            from.Reply(
                new ServerHello(new Certificate(hello.Name, TransparencyLog.Thief), Promises.Read().LastOrDefault()));
    }
}

/// <summary>Other sites that submit certificates, so that the tree keeps growing.</summary>
internal sealed class OtherSites : Party
{
    protected override void Start() => Spawn(async () =>
    {
        await Sleep(10.Minutes());
        for (var count = 1; ; count++)
        {
            var name = $"site{count}.example";
            await Ask<Promise>(LogWatcher.Log, new AddChain(new Certificate(name, name)));
            await Sleep(5.Hours());
        }
    });

    protected override void Receive(Message message, Sender from)
    {
    }
}
