using Workbook.Clusters;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// The ways in which a log cheats to hide a forged certificate from the owner of its name.
/// </summary>
public enum LogAttack
{
    /// <summary>The log is honest, and shows the forgery to everybody.</summary>
    None,

    /// <summary>The authority does not submit the forgery to any log.</summary>
    NotLogged,

    /// <summary>The log promises to add the forgery, but never does.</summary>
    NeverMerged,

    /// <summary>The log adds the forgery, and deletes it ten hours later.</summary>
    TakenOut,

    /// <summary>The log sends the owner a harmless entry in place of the forgery.</summary>
    OtherEntries,

    /// <summary>The log shows one tree to the victim, and another one to everybody else.</summary>
    TwoTrees,

    /// <summary>The log keeps showing the owner its tree from before the forgery.</summary>
    Yesterday,

    /// <summary>
    /// Like <see cref="Yesterday"/>, but the log signs the old tree with a new date each time.
    /// </summary>
    SignedAnew,

    /// <summary>Like <see cref="SignedAnew"/>, but each new date is almost a day old.</summary>
    Backdated,

    /// <summary>Like <see cref="SignedAnew"/>, but other trees are dated a year ahead.</summary>
    Postdated,

    /// <summary>The log dates its promise a year ahead, and never adds the forgery.</summary>
    LatePromise,

    /// <summary>The thief shows the forgery with the promise for a harmless certificate.</summary>
    OtherPromise,
}

/// <summary>
/// A public log of certificates (§3), which need not be honest. It persists its promises and its
/// tree, because otherwise it would look like a liar after a crash.
/// </summary>
/// <param name="attack">The way in which the log cheats.</param>
public sealed class TransparencyLog(LogAttack attack) : Process
{
    /// <summary>
    /// The maximum merge delay (MMD): the log must add a certificate to its tree within this time
    /// after its promise.
    /// </summary>
    public static readonly TimeSpan MaxMergeDelay = 24.Hours();

    /// <summary>The time between two merges of promised entries into the tree.</summary>
    public static readonly TimeSpan MergeInterval = 1.Hours();

    /// <summary>The name under attack.</summary>
    internal const string Victim = "shop.example";

    internal const string Thief = "M";

    /// <summary>The time after which <see cref="LogAttack.TakenOut"/> deletes a forgery.</summary>
    private static readonly TimeSpan ForgeryLifetime = 10.Hours();
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    private static readonly Certificate Decoy = new("decoy.example", "decoy.example");

    private readonly Dictionary<Certificate, LogEntry> _promiseByCertificate = [];
    private readonly List<LogEntry> _pendingEntries = [];
    private readonly List<LogEntry> _entries = [];
    private readonly List<LogEntry> _browserEntries = [];
    private readonly Dictionary<List<LogEntry>, HashTree> _treeByEntries = [];
    private TreeHead? _headBeforeForgery;
    private bool _hasTwoTrees;
    private bool _isHonest;

    /// <summary>
    /// The entries in the tree. A log with two trees shows other entries to the victim.
    /// </summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    /// <summary>The entries that it has promised, and not merged yet.</summary>
    internal IReadOnlyList<LogEntry> PendingEntries => _pendingEntries;

    /// <summary>Whether it has ever promised to add the forgery.</summary>
    internal bool KnowsForgery => _promiseByCertificate.Values.Any(IsForged);

    /// <summary>
    /// Merges all promised entries into the tree. The log also does this by itself every hour.
    /// </summary>
    public void Merge() => PersistAndApply(new Merged(Now.SinceStart));

    /// <summary>Merges, and hides the forgery from the owner or from everybody.</summary>
    internal void HideForgery(bool fromEverybody)
    {
        Merge();
        PersistAndApply(new ForgeryHidden(fromEverybody));
    }

    /// <summary>The tree over some entries.</summary>
    internal static HashTree TreeOf(IEnumerable<LogEntry> entries)
    {
        var tree = new HashTree();
        foreach (var entry in entries) tree.Add(entry.ToBytes());
        return tree;
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        _hasTwoTrees = attack == LogAttack.TwoTrees;
        _isHonest = attack is LogAttack.None or LogAttack.NotLogged;
        foreach (var message in new Journal<Message>(Disk).Read()) Apply(message);

        // A log that was down must catch up before it signs a tree, or it breaks its promises.
        if (_pendingEntries.Exists(entry => Now.SinceStart - entry.Promised > MergeInterval)) Merge();
        After(MergeInterval, MergePeriodically);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        var entries = EntriesFor(from);
        switch (message)
        {
            case AddChain add:
                // A client that retries after a lost reply gets the same promise.
                var date = attack == LogAttack.LatePromise ? Now.SinceStart + Year : Now.SinceStart;
                if (!_promiseByCertificate.ContainsKey(add.Certificate))
                    PersistAndApply(new Promise(new LogEntry(date, add.Certificate)));
                from.Reply(new Promise(_promiseByCertificate[add.Certificate]));
                break;
            case GetTreeHead:
                from.Reply(new GetTreeHeadReply(SignTreeHead(from, entries)));
                break;
            case GetConsistency request when request.First >= 1 && request.First <= request.Second:
                var proof = request.Second <= entries.Count
                    ? UpdateTree(entries).ProveConsistency(request.First, request.Second)
                    : null;
                from.Reply(new GetConsistencyReply(proof));
                break;
            case GetProofByHash request:
                var index = entries.FindIndex(entry => HashTree.HashLeaf(entry.ToBytes()) == request.Leaf);
                var isIncluded = index >= 0 && index < request.Count && request.Count <= entries.Count;
                var path = isIncluded ? UpdateTree(entries).ProveInclusion(index, request.Count) : null;
                from.Reply(new GetProofByHashReply(index, path));
                break;
            case GetEntries request:
                var requestedEntries = entries.Skip((int)request.Start).Take((int)(request.End - request.Start + 1));
                from.Reply(new GetEntriesReply([.. requestedEntries.Select(DisguiseForgery)]));
                break;
        }
    }

    internal static bool IsForged(LogEntry entry) => entry.Certificate is { Name: Victim, Key: Thief };

    /// <summary>The entries that it shows to a machine.</summary>
    internal List<LogEntry> EntriesFor(NodeId client) =>
        _hasTwoTrees && client == "browser" ? _browserEntries : _entries;

    /// <summary>
    /// The entries that a machine gets if it downloads the tree that it is shown.
    /// </summary>
    internal List<LogEntry> PreviewDownload(NodeId client)
    {
        var entries = EntriesFor(client);
        var signedEntries = entries.Take((int)SignTreeHead(client, entries).Count);
        return client == "owner" ? [.. signedEntries.Select(DisguiseForgery)] : [.. signedEntries];
    }

    private LogEntry DisguiseForgery(LogEntry entry) =>
        attack == LogAttack.OtherEntries && IsForged(entry) ? entry with { Certificate = Decoy } : entry;

    private TreeHead SignTreeHead(NodeId client, List<LogEntry> entries)
    {
        var head = new TreeHead(entries.Count, UpdateTree(entries).Root, Now.SinceStart);
        if (_headBeforeForgery is null) return head;

        var isForOwner = client == "owner";
        var now = Now.SinceStart;
        return attack switch
        {
            LogAttack.Yesterday when isForOwner => _headBeforeForgery,
            LogAttack.SignedAnew or LogAttack.Postdated when isForOwner => _headBeforeForgery with { Signed = now },
            LogAttack.Backdated when isForOwner =>
                _headBeforeForgery with { Signed = now - (MaxMergeDelay - MergeInterval) },
            LogAttack.Postdated => head with { Signed = now + Year },
            _ => head,
        };
    }

    /// <summary>Adds a list's new entries to its tree, and returns that tree.</summary>
    private HashTree UpdateTree(List<LogEntry> entries)
    {
        var tree = _treeByEntries.GetValueOrDefault(entries) ?? new HashTree();
        _treeByEntries[entries] = tree;
        foreach (var entry in entries.Skip((int)tree.Count)) tree.Add(entry.ToBytes());
        return tree;
    }

    /// <summary>A tree can only grow, so a log that removes an entry needs a new one.</summary>
    private void RemoveEntries(List<LogEntry> entries, Predicate<LogEntry> matches)
    {
        var removedCount = entries.RemoveAll(matches);
        if (removedCount > 0) _treeByEntries.Remove(entries);
    }

    private void MergePeriodically()
    {
        Merge();
        After(MergeInterval, MergePeriodically);
    }

    private void PersistAndApply(Message message)
    {
        new Journal<Message>(Disk).Append([message]);
        Apply(message);
    }

    private void Apply(Message message)
    {
        switch (message)
        {
            case Merged merged:
                AppendPendingEntries(merged.At);
                break;
            case ForgeryHidden hidden:
                RemoveForgery(hidden.IsFromEverybody);
                break;
            case Promise { Entry: var entry }:
                _promiseByCertificate[entry.Certificate] = entry;
                _pendingEntries.Add(entry);
                break;
        }
    }

    private void RemoveForgery(bool forEverybody)
    {
        RemoveEntries(_entries, IsForged);
        if (forEverybody) RemoveEntries(_browserEntries, IsForged);
        _hasTwoTrees = !forEverybody;
        _isHonest = false;
    }

    private void AppendPendingEntries(TimeSpan now)
    {
        if (attack == LogAttack.TakenOut)
            RemoveEntries(_entries, entry => IsForged(entry) && now - entry.Promised > ForgeryLifetime);
        if (_pendingEntries.Exists(IsForged))
            _headBeforeForgery = new TreeHead(_entries.Count, TreeOf(_entries).Root, now);

        var omitsForgery = attack is LogAttack.NeverMerged or LogAttack.LatePromise;
        foreach (var entry in _pendingEntries)
        {
            if (omitsForgery && IsForged(entry)) continue;
            _browserEntries.Add(entry);
            if (!_hasTwoTrees || !IsForged(entry)) _entries.Add(entry);
        }

        _pendingEntries.Clear();

        // §3: after a merge, an honest log's tree has one entry for each promise ever made.
        if (_isHonest) Assert(_entries.Count == _promiseByCertificate.Count);
    }
}
