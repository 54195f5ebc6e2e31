using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// Asks until there is an answer, ever less often: silence proves nothing, because a message may
/// have been lost.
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
/// Keeps an eye on a log: asks for its tree again and again, and notes what cannot be. What it has
/// seen is on its disk, or a log could lie to it after each crash.
/// </summary>
/// <param name="friend">With whom it compares what it was told.</param>
/// <param name="every">How often it looks.</param>
/// <param name="rules">The precautions.</param>
public abstract class LogWatcher(NodeId friend, TimeSpan every, TransparencyRules rules) : Party
{
    internal static readonly NodeId Log = "log";

    private Task _looking = Task.CompletedTask;

    /// <summary>What it has found out; null as long as it is nothing.</summary>
    public Complaint? Found { get; private set; }

    /// <summary>The last tree that it was shown.</summary>
    protected TreeHead? Head { get; private set; }

    /// <summary>What it must not forget in a crash.</summary>
    private protected Journal<Message> Notes => new(Disk);

    /// <summary>Looks at the log now; it does so again and again by itself.</summary>
    /// <returns>What it has found, in a few words.</returns>
    public async Task<string> Look()
    {
        // One look after the other: each is compared with the one before.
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

    /// <summary>It has a new tree.</summary>
    protected abstract Task Examine(TreeHead head);

    /// <summary>Notes that something is wrong.</summary>
    /// <param name="what">What, in a sentence.</param>
    /// <param name="isLie">Whether the log has broken its word.</param>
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
    /// Two signed trees, of which the later one does not go on from the earlier: that convicts the
    /// log before everybody.
    /// </summary>
    private async Task Compare(TreeHead one, TreeHead other)
    {
        var (small, large) = one.Count <= other.Count ? (one, other) : (other, one);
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
/// A browser (§5.2, §5.4). It opens a page, is shown a forged certificate, and later asks whether
/// the log has kept its promise.
/// </summary>
/// <param name="rules">The precautions.</param>
public sealed class Browser(TransparencyRules rules) : LogWatcher("owner", 6.Hours(), rules)
{
    private readonly TransparencyRules _rules = rules;
    private Promise? _promise;

    /// <summary>Whether it has taken the forged certificate for good.</summary>
    public bool IsFooled { get; private set; }

    /// <summary>Opens a page; M sits in between, and answers.</summary>
    /// <returns>What its user sees.</returns>
    public async Task<string> Open(string name)
    {
        var hello = await Ask<ServerHello>(TransparencyLog.Thief, new Hello(name));

        // The signature is good and the name is right: that alone has always been checked.
        if (_rules.RequirePromise && hello.Promise is null)
        {
            Note("refuses a certificate that no log knows");
            return "refused: no log knows the certificate";
        }

        Notes.Append([hello]);
        Believe(hello);
        Note("sees a green lock");
        return $"a green lock, and the page is {hello.Certificate.Key}'s";
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        if (Notes.Read().OfType<ServerHello>().LastOrDefault() is { } hello) Believe(hello);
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

    private void Believe(ServerHello hello) => (IsFooled, _promise) = (true, hello.Promise);
}

/// <summary>
/// The owner of a name, who searches the log for certificates that it did not request (§5.3).
/// </summary>
/// <param name="rules">The precautions.</param>
public sealed class Owner(TransparencyRules rules) : LogWatcher("browser", 24.Hours(), rules)
{
    private readonly TransparencyRules _rules = rules;
    private readonly HashTree _tree = new();

    /// <summary>Has a certificate for its name taken in.</summary>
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
    }
}

/// <summary>Can talk an authority into signing that its key is the shop's.</summary>
/// <param name="trick">Whether it tells a log.</param>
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

/// <summary>Other sites have certificates, too: without them a tree never changes.</summary>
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
