using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server of plain primary/backup (§4, lecture 10). The primary numbers an update, sends it to
/// all backups at once, and replies when all of them have it. It answers queries alone. No server
/// joins later: it would need a copy from the primary, which is the busiest server.
/// </summary>
/// <param name="initial">
/// The configuration that the service begins with. Null for a rebooted server, which is empty and
/// stays out.
/// </param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class PrimaryBackupServer(
    NodeId master, Configuration? initial, PrimaryBackupRules rules, ChainOptions options)
    : ConfiguredServer(master, initial, options)
{
    private readonly SortedDictionary<string, string> _objects = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, StateChange> _lastUpdateByClient = new(StringComparer.Ordinal);
    private readonly List<StateChange> _history = [];
    private readonly SortedDictionary<string, long> _lastAckByBackup = new(StringComparer.Ordinal);
    private readonly List<(Get Query, Caller Client)> _waitingQueries = [];

    /// <summary>A stopped backup accepts no updates until it has this configuration.</summary>
    private long _stoppedUntilConfiguration;
    private Instant _lastResendAt;

    /// <summary>The number of the last update it has applied.</summary>
    public long LastSequence => _history.Count;

    /// <summary>The last update that every backup has, as far as the primary knows.</summary>
    public long Committed { get; private set; }

    /// <summary>Whether it leads, as far as it knows.</summary>
    public bool IsPrimary => IsMember && Configuration?.Head == Self;

    private IEnumerable<NodeId> Backups => Configuration!.Servers.Skip(1);

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case KeyValueRequest request:
                Receive(request, from.Caller, isForwarded: false);
                break;
            case Forwarded forwarded:
                Receive(forwarded.Request, forwarded.Client, isForwarded: true);
                break;
            case StateChange change:
                Receive(change, from);
                break;
            case Ack ack when IsPrimary:
                var backup = from.Node.Name;
                _lastAckByBackup[backup] = Math.Max(ack.Sequence, _lastAckByBackup.GetValueOrDefault(backup));
                CommitUpdates();
                break;
            case Stop stop:
                // A delayed Stop for an earlier configuration must not undo a later Stop.
                _stoppedUntilConfiguration = Math.Max(_stoppedUntilConfiguration, stop.Configuration);
                from.Reply(new LastReceived(LastSequence));
                break;
            case NewConfiguration news:
                AdoptConfiguration(news.Configuration);
                break;
        }
    }

    private void Receive(KeyValueRequest request, Caller client, bool isForwarded)
    {
        if (!IsPrimary)
        {
            if (!isForwarded && Configuration is { } current) Send(current.Head, new Forwarded(request, client));
        }
        else if (request is Get query)
        {
            _waitingQueries.Add((query, client));
            AnswerWaitingQueries();
        }
        else if (_lastUpdateByClient.TryGetValue(request.ClientId, out var lastUpdate)
            && lastUpdate.Number >= request.Sequence)
        {
            // A duplicate. (An update's Number is the client's Sequence for that request.) If the
            // update is not committed yet, the client gets its reply later.
            if (lastUpdate.Number == request.Sequence && lastUpdate.Sequence <= Committed)
                Reply(client, lastUpdate.Reply);
        }
        else
        {
            var (value, reply) = request.Apply(_objects.GetValueOrDefault(request.Key));
            var change = new StateChange(
                Configuration!.Number, LastSequence + 1, request.Key, value, reply, request.ClientId, request.Sequence,
                client);
            Apply(change);
            foreach (var backup in Backups) Send(backup, change);
            if (!rules.WaitForAllBackups) Reply(client, reply);
            CommitUpdates();
        }
    }

    private void Receive(StateChange change, NodeId from)
    {
        var isFromOldPrimary = from != Configuration?.Head
            || change.Configuration < Configuration.Number
            || _stoppedUntilConfiguration > Configuration.Number;
        if (rules.IgnoreOldPrimary && isFromOldPrimary) return;

        if (change.Sequence == LastSequence + 1) Apply(change);
        Send(from, new Ack(change.Configuration, LastSequence));
    }

    private void Apply(StateChange change)
    {
        Assert(change.Sequence == LastSequence + 1);
        if (change.Value is { } value) _objects[change.Key] = value;
        _lastUpdateByClient[change.ClientId] = change;
        _history.Add(change);
    }

    /// <summary>Commits the updates that every backup has, and replies to their clients.</summary>
    private void CommitUpdates()
    {
        Assert(IsPrimary);
        var committed = Backups
            .Select(backup => _lastAckByBackup.GetValueOrDefault(backup.Name))
            .Append(LastSequence)
            .Min();
        if (committed <= Committed) return;
        foreach (var change in _lastUpdateByClient.Values)
        {
            if (change.Sequence > Committed && change.Sequence <= committed) Reply(change.Client, change.Reply);
        }

        Committed = committed;
        AnswerWaitingQueries();
    }

    /// <summary>
    /// Answers waiting queries, but only while the primary has a lease, and only with committed
    /// values.
    /// </summary>
    protected override void AnswerWaitingQueries()
    {
        if (!IsPrimary) return;
        if (rules.PrimaryLease && !HasLease) return;
        foreach (var (query, client) in _waitingQueries)
        {
            if (IsCommitted(query.Key)) Reply(client, query.Apply(_objects.GetValueOrDefault(query.Key)).Reply);
        }

        _waitingQueries.RemoveAll(waiting => IsCommitted(waiting.Query.Key));
    }

    /// <summary>
    /// Whether every backup has the key's latest update. A waiting query will get the current
    /// value, so this includes updates that came after the query. Update n is at index n - 1.
    /// </summary>
    private bool IsCommitted(string key)
    {
        if (!rules.HideUncommitted) return true;
        var uncommittedUpdates = _history.Skip((int)Committed);
        return uncommittedUpdates.All(change => change.Key != key);
    }

    /// <summary>
    /// A new primary assumes that its backups have nothing, and resends all updates. A primary that
    /// stays in office stops waiting for backups that are gone.
    /// </summary>
    protected override void OnConfigurationChanged(Configuration? before)
    {
        if (!IsPrimary) return;
        if (before?.Head != Self)
        {
            foreach (var backup in Backups)
                _lastAckByBackup[backup.Name] = rules.BringBackupsLevel ? 0 : LastSequence;
            SendMissingUpdates();
        }

        CommitUpdates();
    }

    /// <inheritdoc/>
    protected override void OnHeartbeat()
    {
        if (IsPrimary && Now - _lastResendAt >= Options.RetryAfter) SendMissingUpdates();
    }

    private void SendMissingUpdates()
    {
        _lastResendAt = Now;
        foreach (var backup in Backups)
        {
            for (var index = _lastAckByBackup.GetValueOrDefault(backup.Name); index < LastSequence; index++)
                Send(backup, _history[(int)index] with { Configuration = Configuration!.Number });
        }
    }

    /// <inheritdoc/>
    protected override void DropData()
    {
        _objects.Clear();
        _lastUpdateByClient.Clear();
        _history.Clear();
        _waitingQueries.Clear();
    }

    /// <summary><c>s2, primary, 3 updates: x=1 y=2</c></summary>
    public override string ToString()
    {
        var role = IsPrimary ? ", primary" : "";
        var objects = string.Join(' ', _objects.Select(pair => $"{pair.Key}={pair.Value}"));
        return $"{Self}{role}, {LastSequence} updates: {objects}";
    }
}

/// <summary>The master of a primary with backups.</summary>
public sealed class PrimaryBackupMaster(
    Configuration initial, IReadOnlyList<NodeId> clients, PrimaryBackupRules rules, ChainOptions options)
    : ConfigurationMaster(initial, clients, options)
{
    /// <inheritdoc/>
    protected override bool CanAddServers => false;

    /// <summary>When the primary is gone, the backup with the most updates takes over.</summary>
    protected override async Task<Configuration?> PrepareServers(Configuration next)
    {
        if (next.Head == Configuration.Head || !rules.MostUpToDateLeads) return next;

        var replies = await Task.WhenAll(
            next.Servers.Select(backup => Call(backup, new Stop(next.Number), Options.FailureTimeout)));
        if (replies.Contains(null)) return null;

        var backups = next.Servers.Zip(replies, (name, reply) => (Name: name, LastSequence: reply!.Sequence));
        var newestFirst = backups.OrderByDescending(backup => backup.LastSequence).Select(backup => backup.Name);
        return next with { Servers = [.. newestFirst] };
    }
}

/// <summary>A client that sends all requests to the primary.</summary>
public sealed class PrimaryBackupClient(NodeId master, Configuration initial, ChainOptions options)
    : ConfiguredClient(master, initial, options)
{
    /// <inheritdoc/>
    protected override NodeId PickServer(KeyValueRequest request) => Configuration.Head;
}
