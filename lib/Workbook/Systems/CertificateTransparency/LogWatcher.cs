using Workbook.Clusters;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// A party that repeats each request once a minute, until it gets a reply. Silence proves nothing,
/// because a message may have been lost.
/// </summary>
public abstract class Party : Process
{
    private protected Task<T> CallUntilAnswered<T>(NodeId node, IRequest<T> request)
        where T : Message => CallWithRetry(node, request, 1.Minutes());
}

/// <summary>
/// Watches a log: it fetches the tree head regularly, and reports contradictions. It persists the
/// heads that it has seen, because otherwise the log could lie to it after each crash.
/// </summary>
/// <param name="peer">The watcher with which it compares tree heads.</param>
/// <param name="checkInterval">The time between two checks.</param>
/// <param name="rules">The rules in force.</param>
public abstract class LogWatcher(NodeId peer, TimeSpan checkInterval, TransparencyRules rules) : Party
{
    internal static readonly NodeId Log = "log";

    private readonly List<TreeHead> _heads = [];
    private Task _lastCheck = Task.CompletedTask;

    /// <summary>The first problem that the watcher found, or null if there is none.</summary>
    public Complaint? Complaint { get; private set; }

    /// <summary>The last tree head that the log showed to this watcher.</summary>
    protected TreeHead? Head => _heads.LastOrDefault();

    /// <summary>
    /// The records that must survive a crash. A tree head is stored as a <see cref="Gossip"/>
    /// message.
    /// </summary>
    private protected Journal<Message> Journal => new(Disk);

    /// <summary>Checks the log now. The watcher also does this regularly by itself.</summary>
    /// <returns>The result, in a few words.</returns>
    public async Task<string> CheckLog()
    {
        // Checks run one at a time, because each compares its tree head with the previous one.
        var previousCheck = _lastCheck;
        var completion = new TaskCompletionSource();
        _lastCheck = completion.Task;

        await previousCheck;
        await CheckLatestHead();
        completion.SetResult();
        return Complaint?.What ?? $"{Head!.Count} in the log, and nothing is wrong";
    }

    protected override bool AreAllRulesOn { get; } = rules == TransparencyRules.All;

    /// <inheritdoc/>
    protected override void Start()
    {
        var records = Journal.Read();
        Complaint = records.OfType<Complaint>().FirstOrDefault();
        _heads.AddRange(records.OfType<Gossip>().Select(gossip => gossip.Head));

        Spawn(async () =>
        {
            await Sleep(Random.Next(TimeSpan.Zero, checkInterval));
            while (true)
            {
                await CheckLog();
                await Sleep(checkInterval);
            }
        });
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not Gossip gossip || !rules.Gossip || Head is not { } ownHead) return;
        Spawn(() => CompareHeads(gossip.Head, ownHead));

        // A cheating log may give an old tree a date up to a day ago, before our latest head. Only
        // one of our earlier heads then proves that the tree was already larger.
        foreach (var earlierHead in _heads) CompareDates(gossip.Head, earlierHead);
    }

    /// <summary>Examines a tree head that the watcher has just fetched.</summary>
    protected abstract Task ExamineHead(TreeHead head);

    /// <summary>Records a problem, unless the watcher has already found one.</summary>
    private protected void RaiseAlarm(AlarmRaised alarm)
    {
        if (Complaint is not null) return;
        Note(alarm);
        Complaint = alarm.Complaint;
        Journal.Append([Complaint]);
    }

    /// <summary>Raises the alarm about a signed tree, and says what is wrong with it.</summary>
    private protected void RefuteTree(string reason) => RaiseAlarm(new TreeRefuted(reason));

    private async Task CheckLatestHead()
    {
        // Measure the head's age at our request, because a slow reply is not the log's fault.
        var requestTime = Now.SinceStart;
        var reply = await CallUntilAnswered(Log, new GetTreeHead());
        var head = reply.Head;
        var isOld = requestTime - head.Signed > TransparencyLog.MaxMergeDelay;
        if (isOld && rules.RefuseStaleTreeHeads) RefuteTree("The log shows a tree that is older than a day.");
        if (head.Signed > Now.SinceStart) RefuteTree("The log shows a tree with a date in the future.");
        if (rules.CheckConsistency && Head is not null) await CompareHeads(Head, head);
        _heads.Add(head);
        Journal.Append([new Gossip(head)]);
        await ExamineHead(head);
        Send(peer, new Gossip(head));
    }

    /// <summary>
    /// Checks that the later of two signed trees extends the earlier one. If it does not, the two
    /// signatures prove to anybody that the log cheats.
    /// </summary>
    private async Task CompareHeads(TreeHead first, TreeHead second)
    {
        var (small, large) = first.Count <= second.Count ? (first, second) : (second, first);
        CompareDates(small, large);
        if (small.Count < 0) RefuteTree("The log has signed a tree with a negative size.");
        if (small.Count <= 0) return;

        var request = new GetConsistency(small.Count, large.Count);
        var proof = small.Count == large.Count ? [] : (await CallUntilAnswered(Log, request)).Proof;
        var proofError = proof is null
            ? "it gives no proof"
            : HashTree.CheckConsistency((ulong)small.Count, (ulong)large.Count, small.Root, large.Root, proof);
        if (proofError is null) return;

        RefuteTree(small.Count == large.Count
            ? "The log has signed two different trees of the same size."
            : "The log fails to prove that one of its signed trees extends the other.");
    }

    private void CompareDates(TreeHead small, TreeHead large)
    {
        if (rules.RefuseSmallerTrees && small.Count < large.Count && small.Signed > large.Signed)
            RefuteTree($"The log had {large.Count} entries, but later signed a tree with only {small.Count}.");
    }
}
