using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// A party that retries each request, with exponential backoff, until it gets a reply. Silence
/// proves nothing, because a message may have been lost.
/// </summary>
public abstract class Party : Process
{
    private protected async Task<T> Ask<T>(NodeId node, Message request) where T : Message
    {
        var tries = new Tries(answer => answer is T);
        for (var patience = 1.Minutes(); ; patience *= 2)
        {
            if (await Call<T>(node, request, patience, tries) is { } reply) return reply;
        }
    }
}

/// <summary>
/// Watches a log: it fetches the tree head regularly, and reports contradictions. It persists the
/// heads that it has seen, because otherwise the log could lie to it after each crash.
/// </summary>
/// <param name="friend">The watcher with which it compares tree heads.</param>
/// <param name="every">The time between two checks.</param>
/// <param name="rules">The rules in force.</param>
public abstract class LogWatcher(NodeId friend, TimeSpan every, TransparencyRules rules) : Party
{
    internal static readonly NodeId Log = "log";

    private Task _looking = Task.CompletedTask;

    /// <summary>The first problem that the watcher found, or null if there is none.</summary>
    public Complaint? Found { get; private set; }

    /// <summary>The last tree head that the log showed to this watcher.</summary>
    protected TreeHead? Head { get; private set; }

    /// <summary>The records that must survive a crash.</summary>
    private protected Journal<Message> Notes => new(Disk);

    /// <summary>Checks the log now. The watcher also does this regularly by itself.</summary>
    /// <returns>The result, in a few words.</returns>
    public async Task<string> Look()
    {
        // Checks run one at a time, because each compares its tree head with the previous one.
        var (before, isOver) = (_looking, new TaskCompletionSource());
        _looking = isOver.Task;
        await before;
        await LookNow();
        isOver.SetResult();
        return Found?.What ?? $"{Head!.Count} in the log, and nothing is wrong";
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        var notes = Notes.Read();
        (Found, Head) = (notes.OfType<Complaint>().FirstOrDefault(), notes.OfType<Gossip>().LastOrDefault()?.Head);
        Spawn(async () =>
        {
            await Sleep(Random.Next(TimeSpan.Zero, every));
            while (true)
            {
                await Look();
                await Sleep(every);
            }
        });
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not Gossip gossip || !rules.Gossip || Head is not { } own) return;
        Spawn(() => Compare(gossip.Head, own));
    }

    /// <summary>Examines a tree head that the watcher has just fetched.</summary>
    protected abstract Task Examine(TreeHead head);

    /// <summary>Records a problem, unless the watcher has already found one.</summary>
    /// <param name="what">The problem, in one sentence.</param>
    /// <param name="isLie">Whether the log cheated.</param>
    protected void Find(string what, bool isLie = true)
    {
        if (Found is not null) return;
        Note(what);
        Notes.Append([Found = new Complaint(what, isLie)]);
    }

    private async Task LookNow()
    {
        var head = (await Ask<GetTreeHeadReply>(Log, new GetTreeHead())).Head;
        var isOld = Now.SinceStart - head.Signed > TransparencyLog.MergeWithin;
        if (isOld && rules.RefuseStaleTreeHeads) Find("The log shows a tree that is older than a day.");
        if (rules.CheckConsistency && Head is not null) await Compare(Head, head);
        Head = head;
        Notes.Append([new Gossip(head)]);
        await Examine(head);
        Send(friend, new Gossip(head));
    }

    /// <summary>
    /// Checks that the later of two signed trees extends the earlier one. If it does not, the two
    /// signatures prove to anybody that the log cheats.
    /// </summary>
    private async Task Compare(TreeHead first, TreeHead second)
    {
        var (small, large) = first.Count <= second.Count ? (first, second) : (second, first);
        if (rules.RefuseSmallerTrees && small.Count < large.Count && small.Signed > large.Signed)
            Find($"The log had {large.Count} entries, but later signed a tree with only {small.Count}.");
        if (small.Count == 0) return;
        var proof = small.Count == large.Count
            ? []
            : (await Ask<GetConsistencyReply>(Log, new GetConsistency(small.Count, large.Count))).Proof;
        var wrong = proof is null
            ? "it gives no proof"
            : HashTree.CheckProof((ulong)small.Count, (ulong)large.Count, small.Root, large.Root, proof);
        if (wrong is null) return;
        Find(small.Count == large.Count
            ? "The log has signed two different trees of the same size."
            : "The log fails to prove that one of its signed trees extends the other.");
    }
}

/// <summary>
/// A browser (§5.2, §5.4). It opens a page, receives a forged certificate, and later checks that
/// the log has kept its promise.
/// </summary>
/// <param name="rules">The rules in force.</param>
public sealed class Browser(TransparencyRules rules) : LogWatcher("owner", 6.Hours(), rules)
{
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
        if (_rules.RequirePromise && hello.Promise is null)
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
            Find("The log promised to add a certificate within a day, but did not.");
    }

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
        var forged = new Certificate(TransparencyLog.Victim, TransparencyLog.Thief);
        Promises.Append([await Ask<Promise>(LogWatcher.Log, new AddChain(forged))]);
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
