using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// The controller of the driven design (2025): a program that moves shards and has no state of its
/// own. Several movers may run at once, and each may die at any moment. The next mover finds the
/// unfinished change in the store.
/// </summary>
/// <param name="store">The configuration store.</param>
public sealed class ShardMover(NodeId store, DrivenRules? rules = null) : ScriptedProcess<ShardMover>
{
    /// <summary>Nobody keeps a duplicate table here, so requests need no numbers.</summary>
    private const long NoSequence = 0;

    private static readonly TimeSpan RetryAfter = 100.Milliseconds();

    /// <summary>The mover asks this often whether an unanswered order is still needed.</summary>
    private static readonly TimeSpan CheckInterval = 1.Seconds();

    private readonly DrivenRules _rules = rules ?? DrivenRules.All;
    private bool _isChanging;

    /// <summary>The groups that it may add; null for any.</summary>
    internal IReadOnlyList<Group>? ExistingGroups { get; init; }

    /// <inheritdoc/>
    protected override bool AreAllRulesOn => _rules == DrivenRules.All;

    /// <summary>A mover that boots again finishes what it may have begun.</summary>
    protected override void Start()
    {
        if (Incarnation > 1) Spawn(FinishPendingChange);
    }

    /// <summary>Adds these groups, and gives them their share of the shards.</summary>
    /// <returns>
    /// Whether the change was made. It fails if another mover came first or took over, if this
    /// mover is busy with another change, or if a shard would have no owner.
    /// </returns>
    public Task<bool> Join(params IReadOnlyList<Group> groups)
    {
        Group.CheckExist(groups, ExistingGroups);
        return ChangeConfigTo(new Join(Self.Name, NoSequence, groups));
    }

    /// <summary>Removes these groups, and gives their shards to the others.</summary>
    /// <inheritdoc cref="Join"/>
    public Task<bool> Leave(params IReadOnlyList<GroupId> groups) =>
        ChangeConfigTo(new Leave(Self.Name, NoSequence, groups));

    /// <summary>Moves a shard to the given group.</summary>
    /// <inheritdoc cref="Join"/>
    public Task<bool> Move(int shard, GroupId group) =>
        ChangeConfigTo(new Move(Self.Name, NoSequence, Configuration.CheckShard(shard), group));

    /// <summary>Finishes a change begun by a mover that may have died.</summary>
    /// <returns>
    /// The configuration that is current afterwards; null if another mover has taken over.
    /// </returns>
    public async Task<Configuration?> FinishPendingChange()
    {
        while (true)
        {
            // Read “next” first. Otherwise other movers could advance it by two between our reads.
            var next = await ReadConfiguration(ConfigurationStore.NextKey);
            var current = await ReadConfiguration(ConfigurationStore.CurrentKey);
            if (next.Num <= current.Num) return current;
            AssertInvariant(next.Num == current.Num + 1);
            if (!await TryMoveShards(current, next)) return null;
        }
    }

    /// <summary>
    /// Refuses a change while another is running. Each change begins by finishing the pending one,
    /// so concurrent changes would repeat its orders, and could fill a group's log faster than it
    /// commits.
    /// </summary>
    private async Task<bool> ChangeConfigTo(Change change)
    {
        if (_isChanging) return RecordOutcome(isMade: false);
        _isChanging = true;
        var isMade = await TryMakeChange(change);
        _isChanging = false;
        return isMade;
    }

    private bool RecordOutcome(bool isMade)
    {
        if (isMade) RecordAnswer();
        else RecordFailure(FailureKind.Aborted, "has not made its change, because another one came first");
        return isMade;
    }

    private async Task<bool> TryMakeChange(Change change)
    {
        if (await FinishPendingChange() is not { } current) return RecordOutcome(isMade: false);
        var next = ShardController.ApplyChange(current, change);
        var hasUnownedShard = next.Shards.Any(owner => next.ServersOf(owner).Count == 0);
        if (hasUnownedShard)
        {
            RecordFailure(FailureKind.Refused, "has refused the change: leave each shard with a group that has joined");
            return false;
        }

        if (_rules.StoreNextFirst && !await TryPost(ConfigurationStore.NextKey, current, next))
            return RecordOutcome(isMade: false);
        return RecordOutcome(await TryMoveShards(current, next));
    }

    /// <summary>Sends the orders for each shard, unless another mover takes over.</summary>
    private async Task<bool> TryMoveShards(Configuration current, Configuration next)
    {
        for (var shard = 0; shard < Configuration.ShardCount; shard++)
        {
            if (current.Shards[shard] == next.Shards[shard]) continue;
            var oldServers = current.ServersOf(current.Shards[shard]);
            var newServers = next.ServersOf(next.Shards[shard]);

            var freezeReply = await SendOrder(oldServers, new FreezeShard(shard, next.Num), next.Num);
            if (freezeReply is not ShardContents contents) return false;

            var installReply = await SendOrder(newServers, new InstallShard(shard, next.Num, contents), next.Num);
            if (installReply is null or Stale) return false;

            var deleteReply = await SendOrder(oldServers, new DeleteShard(shard, next.Num), next.Num);
            if (deleteReply is null or Stale) return false;
        }

        // If this fails, another mover has already posted it.
        await TryPost(ConfigurationStore.CurrentKey, current, next);
        return true;
    }

    /// <summary>
    /// Repeats an order until it is answered. Returns null if another mover has finished the change
    /// meanwhile: a group that has left may then be switched off, and would never answer.
    /// </summary>
    private async Task<Message?> SendOrder(IReadOnlyList<NodeId> servers, ShardEntry order, long num)
    {
        // A KeyValueReply says that the server is not the leader.
        var call = new AttemptGroup(answer => answer is not KeyValueReply);
        var nextCheck = Now + CheckInterval;
        for (var attempt = 0; ; attempt++)
        {
            var reply = await Call<Message>(servers[attempt % servers.Count], order, RetryAfter, call);
            if (reply is KeyValueReply) await Sleep(RetryAfter / 10);
            else if (reply is not null) return reply;

            if (Now < nextCheck) continue;
            if (await IsFinished(num)) return null;
            nextCheck = Now + CheckInterval;
        }
    }

    /// <summary>Asks only once, so that a store that is down does not hold up the orders.</summary>
    private async Task<bool> IsFinished(long num) =>
        await Call(store, new Query(), RetryAfter) is { } current && current.Num >= num;

    private async Task<Configuration> ReadConfiguration(string key)
    {
        var reply = await CallWithRetry<KeyValueReply>(store, new Get(Self.Name, NoSequence, key), RetryAfter);
        return RecordText.Parse<Configuration>(reply.Value!);
    }

    /// <summary>
    /// Replaces the configuration that was read, unless another mover has changed it since.
    /// </summary>
    private async Task<bool> TryPost(string key, Configuration expected, Configuration replacement)
    {
        var text = RecordText.Of(replacement);
        KeyValueRequest put = _rules.PostByVersionedPut
            ? new CompareAndSet(Self.Name, NoSequence, key, RecordText.Of(expected), text)
            : new Put(Self.Name, NoSequence, key, text);
        var reply = await CallWithRetry<KeyValueReply>(store, put, RetryAfter);
        var isStored = reply.Value != "false"; // Only a failed compare-and-set answers “false”.

        // An earlier attempt may have done it, and its answer got lost.
        return isStored || RecordText.Of(await ReadConfiguration(key)) == text;
    }
}
