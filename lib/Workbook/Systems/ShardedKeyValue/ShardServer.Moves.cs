using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.ShardedKeyValue;

/// <summary>
/// This part moves shards. The leader asks the controller for the next configuration. Once that is
/// applied, it asks the old owners for the group's new shards. An old owner keeps its copy until
/// the new owner has committed the shard.
/// </summary>
public sealed partial class ShardServer
{
    private readonly Groups _controller;
    private readonly HashSet<Message> _underWay = [];
    private readonly List<(FetchShard Fetch, Sender From)> _early = [];
    private Tries? _queries;
    private Configuration _previous = Configuration.First;
    private List<KeptShard> _kept = [];
    private List<ArrivedShard> _toRelease = [];

    private bool IsWaiting => _shards.Any(shard => shard.State == ShardState.Awaited);

    /// <inheritdoc/>
    protected override void Start() => Spawn(async () =>
    {
        await Sleep(Random.Next(TimeSpan.Zero, _options.LookForConfigurationEvery));
        while (true)
        {
            if (Raft.GetState().IsLeader || !Rules.ConfigureThroughLog) await LookForNext();
            MoveShards();
            await Sleep(_options.LookForConfigurationEvery);
        }
    });

    /// <summary>
    /// Asks for the next configuration. If that number does not exist yet, the controller answers
    /// with its latest.
    /// </summary>
    private async Task LookForNext()
    {
        if (IsWaiting && Rules.FinishBeforeNext) return;
        var wanted = Rules.OneConfigurationAtATime ? Current.Num + 1 : -1;
        _queries ??= new(answer => answer is Configuration);
        var found = await _controller.Ask<Configuration>(
            ShardController.Name, server => Call<Message>(server, new Query(wanted), _options.RetryAfter, _queries));
        if (found is not null) _queries = null;
        if (found is null || !IsNext(found)) return;
        if (Rules.ConfigureThroughLog) Propose(new Configure(found));
        else Follow(found);
    }

    private bool IsNext(Configuration found) =>
        Rules.OneConfigurationAtATime ? found.Num == Current.Num + 1 : found.Num > Current.Num;

    /// <summary>
    /// Switches to this configuration, unless it is not the next one, or a shard of the current one
    /// has not arrived yet.
    /// </summary>
    private void Follow(Configuration next)
    {
        if (!IsNext(next) || (IsWaiting && Rules.FinishBeforeNext)) return;
        if (ChecksBeliefs) Believe(next.Num == Current.Num + 1);

        // If all groups have left, the shards stay with their last owners until a group joins.
        (_previous, Current) = (Current, next.Groups.Count > 0 ? next : Current with { Num = next.Num });
        var changed = Enumerable.Range(0, _shards.Length)
            .Where(shard => _previous.Shards[shard] != Current.Shards[shard])
            .ToList();
        var (lost, won) = (changed.FindAll(shard => _previous.Shards[shard] == Group),
            changed.FindAll(shard => next.Shards[shard] == Group));
        foreach (var shard in lost)
        {
            // A group can only give away a shard that has arrived.
            if (ChecksBeliefs) Believe(_shards[shard].State == ShardState.Served);
            _kept.Add(new KeptShard(shard, next.Num, _shards[shard].Contents));
            _shards[shard] = new Shard(ShardState.Elsewhere);
        }

        // A shard without a previous owner is empty, so it can be served at once.
        var first = won.FindAll(shard => _previous.Shards[shard] == GroupId.Nobody);
        foreach (var shard in won)
            _shards[shard] = new Shard(first.Contains(shard) ? ShardState.Served : ShardState.Awaited);
        NoteShards("gives away", lost);
        NoteShards("awaits", [.. won.Except(first)]);
        NoteShards("has", first);

        var due = _early.FindAll(early => early.Fetch.Num <= next.Num);
        _early.RemoveAll(due.Contains);
        foreach (var (fetch, from) in due) Receive(fetch, from);
        MoveShards();
    }

    /// <summary>
    /// Sends a shard to its new owner. Any server that has the copy may answer, because a copy
    /// never changes. A server that has not reached that configuration yet answers later.
    /// </summary>
    private void Receive(FetchShard fetch, Sender from)
    {
        if (_kept.Find(kept => (kept.Shard, kept.Num) == (fetch.Shard, fetch.Num)) is { } found)
        {
            from.Reply(Rules.MoveDuplicateTable
                ? found.Contents
                : found.Contents with { Sessions = Shard.Empty.Sessions });
            if (!Rules.KeepUntilInstalled) Propose(new ReleaseShard(fetch.Shard, fetch.Num));
        }
        else if (fetch.Num > Current.Num)
        {
            _early.Add((fetch, from));
        }
    }

    /// <summary>
    /// Installs a shard that has arrived. The same contents may arrive again if another leader has
    /// asked for them too. By then they are out of date.
    /// </summary>
    private void Install(InstallShard install)
    {
        var state = _shards[install.Shard].State;
        if (install.Num != Current.Num
            || state == ShardState.Elsewhere
            || (state == ShardState.Served && Rules.InstallOnce))
        {
            return;
        }

        if (ChecksBeliefs) Believe(state == ShardState.Awaited && Current.Shards[install.Shard] == Group);
        _shards[install.Shard] = new Shard(ShardState.Served, install.Contents);
        _toRelease.Add(
            new ArrivedShard(install.Shard, install.Num, _previous.ServersOf(_previous.Shards[install.Shard])));
        NoteShards(state == ShardState.Served ? "reinstalls" : "installs", [install.Shard]);
        MoveShards();
    }

    /// <summary>
    /// The leader fetches the awaited shards, and tells the old owners to delete those that have
    /// arrived.
    /// </summary>
    private void MoveShards()
    {
        if (!Raft.GetState().IsLeader) return;
        for (var shard = 0; shard < _shards.Length; shard++)
        {
            if (IsAwaited(shard))
                Begin(new FetchShard(shard, Current.Num), _previous.ServersOf(_previous.Shards[shard]));
        }

        if (!Rules.ReleaseMovedShards) return;
        foreach (var arrived in _toRelease) Begin(new ReleaseShard(arrived.Shard, arrived.Num), arrived.From);
    }

    private void Begin(Message request, IReadOnlyList<NodeId> servers)
    {
        if (servers.Count > 0 && _underWay.Add(request)) Spawn(() => Ask(request, servers));
    }

    /// <summary>
    /// Asks the old owner's servers in turn until one answers, and puts the answer into the log.
    /// </summary>
    private async Task Ask(Message request, IReadOnlyList<NodeId> servers)
    {
        var tries = new Tries(answer => answer is not KeyValueReply);
        for (var at = 0; Raft.GetState().IsLeader && IsOpen(request); at++)
        {
            var reply = await Call<Message>(servers[at % servers.Count], request, _options.RetryAfter, tries);
            if (reply is ShardContents contents && request is FetchShard fetch)
                Propose(new InstallShard(fetch.Shard, fetch.Num, contents));
            if (reply is Released released) Propose(released);

            // After this pause the entry should be applied. If it was lost in a change of leader,
            // the next leader asks again.
            if (reply is not KeyValueReply) await Sleep(_options.Rest);
            else if (at % servers.Count == servers.Count - 1) await Sleep(_options.Rest);
        }

        _underWay.Remove(request);
    }

    private bool IsOpen(Message request) => request switch
    {
        FetchShard fetch => fetch.Num == Current.Num && IsAwaited(fetch.Shard),
        ReleaseShard release =>
            _toRelease.Exists(arrived => (arrived.Shard, arrived.Num) == (release.Shard, release.Num)),
        _ => false,
    };

    private bool IsAwaited(int shard) => _shards[shard].State == ShardState.Awaited;

    private void NoteShards(string verb, List<int> shards)
    {
        if (shards.Count > 0)
            Note($"{verb} shard{(shards.Count > 1 ? "s" : "")} {string.Join(' ', shards)} (#{Current.Num})");
    }
}
