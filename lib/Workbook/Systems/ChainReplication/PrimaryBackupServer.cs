using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// A server of plain primary/backup (§4, lecture 10). The primary numbers an update, sends it to
/// all backups at once, and replies when all of them have it. It answers queries alone. No server
/// joins later: it would need a copy from the primary, which is the busiest server.
/// </summary>
/// <param name="first">
/// The configuration that the service begins with. Null for a rebooted server, which is empty and
/// stays out.
/// </param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class PrimaryBackupServer(
    NodeId master, Configuration? first, PrimaryBackupRules rules, ChainOptions options)
    : ConfiguredServer(master, first, options)
{
    private readonly SortedDictionary<string, string> _objects = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, StateChange> _requests = new(StringComparer.Ordinal);
    private readonly List<StateChange> _hist = [];
    private readonly SortedDictionary<string, long> _backupHas = new(StringComparer.Ordinal);
    private readonly List<(Get Query, Caller Client)> _held = [];
    private long _stopped;
    private Instant _reminded;

    /// <summary>The number of the last update it has applied.</summary>
    public long LastSequence => _hist.Count;

    /// <summary>The last update that every backup has, as far as the primary knows.</summary>
    public long Committed { get; private set; }

    /// <summary>Whether it leads, as far as it knows.</summary>
    public bool IsPrimary => IsMember && Configuration?.Head == Self;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case KeyValueRequest request:
                Receive(request, from.Caller, isPassedOn: false);
                break;
            case Forwarded passed:
                Receive(passed.Request, passed.Client, isPassedOn: true);
                break;
            case StateChange change:
                Receive(change, from);
                break;
            case Ack ack when IsPrimary:
                _backupHas[from.Node.Name] = Math.Max(ack.Sequence, _backupHas.GetValueOrDefault(from.Node.Name));
                Commit();
                break;
            case Stop stop:
                // A late copy of an earlier order must not undo a later one.
                _stopped = Math.Max(_stopped, stop.Configuration);
                from.Reply(new LastReceived(LastSequence));
                break;
            case NewConfiguration news:
                AdoptConfiguration(news.Configuration);
                break;
        }
    }

    private void Receive(KeyValueRequest request, Caller client, bool isPassedOn)
    {
        if (!IsPrimary)
        {
            if (!isPassedOn && Configuration is { } servers) Send(servers.Head, new Forwarded(request, client));
        }
        else if (request is Get query)
        {
            _held.Add((query, client));
            Trust();
        }
        else if (_requests.TryGetValue(request.ClientId, out var known) && known.Number >= request.Sequence)
        {
            if (known.Number == request.Sequence && known.Sequence <= Committed) Reply(client, known.Reply);
        }
        else
        {
            var (value, reply) = request.On(_objects.GetValueOrDefault(request.Key));
            var change = new StateChange(
                Configuration!.Number, LastSequence + 1, request.Key, value, reply, request.ClientId, request.Sequence,
                client);
            Apply(change);
            foreach (var backup in Configuration.Servers.Skip(1)) Send(backup, change);
            if (!rules.WaitForAllBackups) Reply(client, reply);
            Commit();
        }
    }

    private void Receive(StateChange change, NodeId from)
    {
        if (rules.IgnoreOldPrimary && (from != Configuration?.Head
            || change.Configuration < Configuration.Number
            || _stopped > Configuration.Number))
        {
            return;
        }

        if (change.Sequence == LastSequence + 1) Apply(change);
        Send(from, new Ack(change.Configuration, LastSequence));
    }

    private void Apply(StateChange change)
    {
        Assert(change.Sequence == LastSequence + 1);
        if (change.Value is { } value) _objects[change.Key] = value;
        _requests[change.ClientId] = change;
        _hist.Add(change);
    }

    /// <summary>Commits the updates that every backup has, and replies to their clients.</summary>
    private void Commit()
    {
        Assert(IsPrimary);
        var committed = Configuration!.Servers.Skip(1)
            .Select(backup => _backupHas.GetValueOrDefault(backup.Name))
            .Append(LastSequence)
            .Min();
        if (committed <= Committed) return;
        foreach (var change in _requests.Values)
        {
            if (change.Sequence > Committed && change.Sequence <= committed) Reply(change.Client, change.Reply);
        }

        Committed = committed;
        Trust();
    }

    /// <summary>
    /// Answers waiting queries, but only while the primary has a lease, and only with committed
    /// values.
    /// </summary>
    protected override void Trust()
    {
        if (!IsPrimary || (rules.PrimaryLease && !HasLease)) return;
        foreach (var (query, client) in _held)
        {
            if (IsSettled(query.Key)) Reply(client, query.On(_objects.GetValueOrDefault(query.Key)).Reply);
        }

        _held.RemoveAll(held => IsSettled(held.Query.Key));
    }

    /// <summary>
    /// Whether every backup has the key's current value. Its value when the query arrived is not
    /// enough.
    /// </summary>
    private bool IsSettled(string key) =>
        !rules.HideUncommitted || _hist.FindLastIndex(change => change.Key == key) < Committed;

    /// <summary>
    /// A new primary first brings the backups up to date. An old primary stops waiting for backups
    /// that are gone.
    /// </summary>
    protected override void Moved(Configuration? before)
    {
        if (!IsPrimary) return;
        if (before?.Head != Self)
        {
            foreach (var backup in Configuration!.Servers.Skip(1))
                _backupHas[backup.Name] = rules.BringBackupsLevel ? 0 : LastSequence;
            SendMissing();
        }

        Commit();
    }

    /// <inheritdoc/>
    protected override void OnHeartbeat()
    {
        if (IsPrimary && Now - _reminded >= Options.RetryAfter) SendMissing();
    }

    private void SendMissing()
    {
        _reminded = Now;
        foreach (var backup in Configuration!.Servers.Skip(1))
        {
            for (var has = _backupHas.GetValueOrDefault(backup.Name); has < LastSequence; has++)
                Send(backup, _hist[(int)has] with { Configuration = Configuration.Number });
        }
    }

    /// <inheritdoc/>
    protected override void Forget()
    {
        _objects.Clear();
        _requests.Clear();
        _hist.Clear();
        _held.Clear();
    }

    /// <summary><c>s2, 3 updates, 2 of them on all: x=1 y=2</c></summary>
    public override string ToString() =>
        $"{Self}{(IsPrimary ? ", primary" : "")}, {LastSequence} updates: {string.Join(' ', _objects.Select(pair => $"{pair.Key}={pair.Value}"))}";
}

/// <summary>The master of a primary with backups.</summary>
public sealed class PrimaryBackupMaster(
    Configuration first, IReadOnlyList<NodeId> clients, PrimaryBackupRules rules, ChainOptions options)
    : ConfigurationMaster(first, clients, options)
{
    /// <inheritdoc/>
    protected override bool Grows => false;

    /// <summary>When the primary is gone, the backup with the most updates takes over.</summary>
    protected override async Task<Configuration?> Arrange(Configuration next)
    {
        if (next.Head == Configuration.Head || !rules.MostUpToDateLeads) return next;
        var has = await Task.WhenAll(
            next.Servers.Select(backup => Call<LastReceived>(backup, new Stop(next.Number), Options.FailureTimeout)));
        return has.Contains(null) ? null : next with
        {
            Servers = [.. next.Servers.Zip(has)
                .OrderByDescending(backup => backup.Second!.Sequence)
                .Select(backup => backup.First)],
        };
    }
}

/// <summary>A client that sends all requests to the primary.</summary>
public sealed class PrimaryBackupClient(NodeId master, Configuration first, ChainOptions options)
    : ConfiguredClient(master, first, options)
{
    /// <inheritdoc/>
    protected override NodeId Server(KeyValueRequest request) => Configuration.Head;
}
