using Workbook.ChainReplication;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>
/// A server of a chain that answers queries itself (§2.3). What is on all servers is
/// <em>clean</em>, and it may show that. Of what is newer it does not know whether the tail has
/// shown it already, so it asks the tail which version counts.
/// </summary>
/// <param name="master">Whom it listens to.</param>
/// <param name="first">The chain that the service begins with; null for a server that comes later,
/// or again.</param>
/// <param name="rules">The precautions.</param>
/// <param name="options">How long things take.</param>
public sealed class CraqServer(NodeId master, Configuration? first, CraqRules rules, ChainOptions options)
    : ChainServer(master, first, ChainRules.All, options)
{
    private readonly SortedDictionary<string, List<ObjectVersion>> _versions = new(StringComparer.Ordinal);

    /// <summary>
    /// The version that it was to show and does not have, in a sentence; null as long as that has
    /// not happened.
    /// </summary>
    public string? Missing { get; private set; }

    /// <summary>
    /// The head answers updates, when their acknowledgement has come back to it (§2.2).
    /// </summary>
    protected override bool AnswersUpdates => IsMember && Predecessor is null;

    /// <summary>
    /// The versions of an object, the oldest first: at most one that is clean, and those that are
    /// not.
    /// </summary>
    public IReadOnlyList<ObjectVersion> Versions(string key)
    {
        if (!_versions.TryGetValue(key, out var versions))
            return [new ObjectVersion(0, Objects.GetValueOrDefault(key))];
        versions.RemoveRange(0, Math.Max(0, versions.FindLastIndex(IsClean)));
        return versions;
    }

    /// <summary>Whether a version is on all servers, as far as this one knows.</summary>
    public bool IsClean(ObjectVersion version) => version.Number <= Acknowledged;

    /// <summary>The same as <see cref="Versions"/>, for an observer: it deletes nothing.</summary>
    internal IReadOnlyList<ObjectVersion> Peek(string key) => _versions.TryGetValue(key, out var versions)
        ? versions[Math.Max(0, versions.FindLastIndex(IsClean))..]
        : Versions(key);

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is WeakGet query) Spawn(() => Answer(query.Key, query.Consistency, from.Caller));
        else if (message is not VersionQuery) base.Receive(message, from);
        else if (IsTail && HasLease) from.Reply(new VersionReply(Acknowledged));
    }

    /// <inheritdoc/>
    protected override void Receive(Get query, Caller client, bool isPassedOn) =>
        Spawn(() => Answer(query.Key, Consistency.Strong, client));

    /// <summary>Whoever is not answered asks again, and maybe another server.</summary>
    private async Task Answer(string key, Consistency consistency, Caller client)
    {
        if (!IsMember || (rules.LeaseForEveryServer && Now - LeaseUntil >= consistency.Age)) return;
        var versions = Versions(key);
        var newest = versions[^1];
        if (!rules.HideDirtyVersions || versions.Count(version => !IsClean(version)) <= consistency.Versions)
            Reply(client, Found(newest));
        else if (!rules.AskTailWhenDirty)
            Reply(client, Found(versions[0]));
        else if (await Committed(key) is { } committed && IsMember && Shown(key, committed) is { } shown)
            Reply(client, Found(shown));
    }

    private async Task<long?> Committed(string key) =>
        IsTail ? Acknowledged
            : (await Call<VersionReply>(Configuration!.Tail, new VersionQuery(key), Options.RetryAfter))?.Committed;

    /// <summary>
    /// The version that the tail means. While its answer was under way a newer one may have become
    /// clean, and the old one was deleted: that one counts then, for it did so before the client
    /// has its answer. (The paper says that the old one is always there.)
    /// </summary>
    private ObjectVersion? Shown(string key, long committed)
    {
        var versions = Versions(key);
        var shown = versions.LastOrDefault(version => version.Number <= committed)
            ?? (rules.TakeNewerIfGone ? versions.FirstOrDefault(IsClean) : null);
        if (shown is null)
            Missing = $"{Self} needs {key} as of update {committed}, but its oldest version is {versions[0].Number}.";
        return shown;
    }

    /// <inheritdoc/>
    protected override void Store(StateChange change)
    {
        if (change.Value is { } value)
        {
            ObjectVersion version = new(change.Sequence, value);
            _versions[change.Key] = rules.KeepOldVersions ? [.. Versions(change.Key), version] : [version];
        }

        base.Store(change);
    }

    /// <summary>
    /// A test-and-set is refused while its object is written to (§4.1.1), and the client comes
    /// again. All other updates the head works out from its newest version, clean or not.
    /// </summary>
    protected override (string? Value, KeyValueReply Reply)? Outcome(KeyValueRequest update)
    {
        if (update is not CompareAndSet) return base.Outcome(update);
        var versions = Versions(update.Key);
        return rules.TestAndSetOnlyWhenClean && !IsClean(versions[^1]) ? null : update.On(versions[0].Value);
    }

    /// <summary>
    /// All that it has is on every server now. Clients may have read it at the old tail, so it
    /// counts (§2.5).
    /// </summary>
    protected override void BecomeTail()
    {
        if (rules.CommitOnTakeover) base.BecomeTail();
    }

    /// <inheritdoc/>
    protected override void Forget()
    {
        if (rules.CatchUpBeforeServing) _versions.Clear();
        base.Forget();
    }

    private static KeyValueReply Found(ObjectVersion version) =>
        version.Value is { } value ? new(Err.Ok, value) : new(Err.NoKey);
}
