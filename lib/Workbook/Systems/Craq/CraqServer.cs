using Workbook.ChainReplication;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>
/// A server of a chain that answers queries itself (§2.3). A version that is on all servers is
/// <em>clean</em>, and the server may return it. If the server has a newer, <em>dirty</em> version,
/// it asks the tail which version is committed.
/// </summary>
/// <param name="initialChain">
/// The chain that the service begins with. Null for a server that joins later or reboots.
/// </param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class CraqServer(NodeId master, Configuration? initialChain, CraqRules rules, ChainOptions options)
    : ChainServer(master, initialChain, ChainRules.All, options)
{
    private readonly SortedDictionary<string, List<ObjectVersion>> _versionsByKey = new(StringComparer.Ordinal);

    /// <summary>
    /// A sentence about a version that this server needed and did not have. Null until that
    /// happens.
    /// </summary>
    public string? MissingVersion { get; private set; }

    protected override bool AreAllRulesOn { get; } = rules == CraqRules.All;

    /// <summary>
    /// The head answers updates, when their acknowledgment has come back to it (§2.2).
    /// </summary>
    protected override bool AnswersUpdates => IsMember && Predecessor is null;

    /// <summary>
    /// The versions of an object, oldest first: at most one clean version, and then the dirty ones.
    /// </summary>
    public IReadOnlyList<ObjectVersion> VersionsOf(string key)
    {
        if (!_versionsByKey.TryGetValue(key, out var versions))
            return [new ObjectVersion(0, Objects.GetValueOrDefault(key))];
        versions.RemoveRange(0, CountObsolete(versions));
        return versions;
    }

    /// <summary>Whether a version is on all servers, as far as this one knows.</summary>
    public bool IsClean(ObjectVersion version) => version.Number <= LastAcknowledged;

    /// <summary>Like <see cref="VersionsOf"/>, for an observer: it deletes nothing.</summary>
    internal IReadOnlyList<ObjectVersion> PeekVersions(string key)
    {
        if (!_versionsByKey.TryGetValue(key, out var versions)) return VersionsOf(key);
        return versions[CountObsolete(versions)..];
    }

    /// <summary>Counts the versions before the newest clean one. No query needs them.</summary>
    private int CountObsolete(List<ObjectVersion> versions) => Math.Max(0, versions.FindLastIndex(IsClean));

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case WeakGet query:
                Spawn(() => AnswerQuery(query.Key, query.Consistency, from.Caller));
                break;
            case VersionQuery:
                if (IsTail && HasLease) from.Reply(new VersionReply(LastAcknowledged));
                break;
            default:
                base.Receive(message, from);
                break;
        }
    }

    /// <inheritdoc/>
    protected override void Receive(Get query, Caller client, bool isPassedOn) =>
        Spawn(() => AnswerQuery(query.Key, Consistency.Strong, client));

    /// <summary>
    /// Answers a query if it may. A client without an answer retries, perhaps at another server.
    /// </summary>
    private async Task AnswerQuery(string key, Consistency consistency, Caller client)
    {
        if (!MayAnswer()) return;
        var versions = VersionsOf(key);
        var newest = versions[^1];

        // The tail commits each update at once, so it has no dirty version.
        AssertInvariant(!IsTail || IsClean(newest));
        var dirtyCount = versions.Count(version => !IsClean(version));

        // A consistency says how many dirty versions an answer may be ahead: none, if it is strong.
        if (!rules.HideDirtyVersions || dirtyCount <= consistency.Versions)
        {
            Reply(client, ToReply(newest));
        }
        else if (!rules.AskTailWhenDirty)
        {
            Reply(client, ToReply(versions[0]));
        }
        else
        {
            // The lease must also outlast the question to the tail. A head that was replaced
            // meanwhile may have a lost update under the number that the tail names.
            var committed = await AskTail(key);
            if (committed is null || !MayAnswer()) return;
            if (FindCommittedVersion(key, committed.Value) is { } version) Reply(client, ToReply(version));
        }

        // Now - LeaseUntil is negative while the lease lasts. A strong read has an Age of zero, so
        // it needs the lease. A weaker read accepts a lease that ended less than Age ago.
        bool MayAnswer() => IsMember && (!rules.LeaseForEveryServer || Now - LeaseUntil < consistency.Age);
    }

    /// <summary>Gets the number of the last committed update; null if the tail is silent.</summary>
    private async Task<long?> AskTail(string key)
    {
        if (IsTail) return LastAcknowledged;
        var reply = await Call(Configuration!.Tail, new VersionQuery(key), Options.RetryAfter);
        return reply?.Committed;
    }

    /// <summary>
    /// Finds the version that the tail names. While the tail's answer was in flight, a newer
    /// version may have become clean and replaced it. The server then returns the newer one, which
    /// was committed before the read ends. (The paper says that the old version is always there.)
    /// </summary>
    private ObjectVersion? FindCommittedVersion(string key, long committed)
    {
        var versions = VersionsOf(key);
        var namedVersion = versions.LastOrDefault(version => version.Number <= committed);
        if (namedVersion is not null) return namedVersion;

        // Older versions are dropped only in favor of a committed one, so the oldest that is left
        // is committed. IsClean may deny that, if this server committed it as the tail and has
        // since handed that role to a new server.
        var isOldestCommitted = rules.KeepOldVersions || IsClean(versions[0]);
        if (rules.TakeNewerIfGone && isOldestCommitted) return versions[0];

        MissingVersion =
            $"{Self} needs {key} as of update {committed}, but its oldest version is {versions[0].Number}.";
        return null;
    }

    /// <inheritdoc/>
    protected override void Store(StateChange change)
    {
        if (change.Value is { } value)
        {
            AssertInvariant(VersionsOf(change.Key)[^1].Number < change.Sequence);
            ObjectVersion version = new(change.Sequence, value);
            _versionsByKey[change.Key] = rules.KeepOldVersions ? [.. VersionsOf(change.Key), version] : [version];
        }

        base.Store(change);
    }

    /// <summary>
    /// The head refuses a test-and-set while its object is dirty (§4.1.1), and the client retries.
    /// All other updates use the head's newest version, clean or not.
    /// </summary>
    protected override (string? Value, KeyValueReply Reply)? ComputeOutcome(KeyValueRequest update)
    {
        if (update is not CompareAndSet) return base.ComputeOutcome(update);
        var versions = VersionsOf(update.Key);

        // A clean version replaces all older ones (§2.3).
        AssertInvariant(!IsClean(versions[^1]) || versions.Count == 1);
        var mustWait = rules.TestAndSetOnlyWhenClean && !IsClean(versions[^1]);
        return mustWait ? null : update.Apply(versions[0].Value);
    }

    /// <summary>
    /// Commits all versions. Every server has them now, and clients may have read them at the old
    /// tail (§2.5).
    /// </summary>
    protected override void BecomeTail()
    {
        if (rules.CommitOnTakeover) base.BecomeTail();
    }

    /// <inheritdoc/>
    protected override void DropData()
    {
        if (rules.CatchUpBeforeServing) _versionsByKey.Clear();
        base.DropData();
    }

    private static KeyValueReply ToReply(ObjectVersion version) =>
        version.Value is { } value ? new(Err.Ok, value) : new(Err.NoKey);
}
