using System.Globalization;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// What the coordinator writes down. Nothing of those that are aborted: what is not there was
/// aborted (<em>presumed abort</em>).
/// </summary>
internal abstract record CoordinatorEntry;

/// <summary>A new life begins.</summary>
internal sealed record CoordinatorBegins : CoordinatorEntry;

/// <summary>The transaction is committed from here on.</summary>
internal sealed record Committed(string Transaction, IReadOnlyList<string> Servers) : CoordinatorEntry;

/// <summary>All servers know, and nobody will ask.</summary>
internal sealed record Finished(string Transaction) : CoordinatorEntry;

/// <summary>
/// Sees to it that all servers do their share of a transaction, or none (two-phase commit, §9.6.3).
/// </summary>
/// <param name="groups">Who makes up the servers.</param>
/// <param name="rules">The precautions.</param>
/// <param name="options">How long things take.</param>
internal sealed class TransactionCoordinator(Groups groups, TransactionRules rules, TransactionOptions options)
    : GroupMember<CoordinatorEntry>(groups)
{
    private const int MostTries = 4;

    private readonly SortedDictionary<string, Committed> _committed = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task<bool>> _deciding = [];
    private int _count;

    /// <summary>Whether it waits for the votes on some transaction.</summary>
    public bool IsCollecting => _deciding.Values.Any(decision => !decision.IsCompleted);

    /// <summary>The committed transactions that some server has not acknowledged yet.</summary>
    public IEnumerable<string> Unfinished => _committed.Keys;

    /// <inheritdoc/>
    protected override CoordinatorEntry Beginning { get; } = new CoordinatorBegins();

    /// <summary>Some servers may not have heard of what was decided.</summary>
    protected override void BeginLife()
    {
        _deciding.Clear();
        _count = 0;
        foreach (var committed in _committed.Values) Spawn(() => Tell(committed));
    }

    /// <inheritdoc/>
    protected override void Apply(CoordinatorEntry entry)
    {
        if (entry is Committed committed) _committed[committed.Transaction] = committed;
        if (entry is Finished finished) _committed.Remove(finished.Transaction);
    }

    /// <inheritdoc/>
    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            case Begin:
                from.Reply(new Begun(Life == 1 ? $"T{++_count}" : $"T{++_count}.{Life}"));
                break;
            case TryToCommit request when Decide(request) is { } deciding:
                Spawn(async () => from.Reply(new Ended(await deciding, request.Transaction)));
                break;
            case Inquire inquire:
                // While votes still come in there is no answer yet.
                if (_committed.ContainsKey(inquire.Transaction))
                {
                    from.Reply(new Decide(inquire.Transaction, true));
                }
                else if (_deciding.TryGetValue(inquire.Transaction, out var deciding))
                {
                    if (deciding.IsCompleted) from.Reply(new Decide(inquire.Transaction, deciding.Result));
                }
                else if (LifeOf(inquire.Transaction) <= Life)
                {
                    Note($"has no record of {inquire.Transaction}, so {from.Node} must abort");
                    from.Reply(new Decide(inquire.Transaction, false));
                }

                break;
        }
    }

    /// <summary>
    /// Decides once, however often it is asked. Of what began in an earlier life it may not know
    /// any more what came of it: null.
    /// </summary>
    private Task<bool>? Decide(TryToCommit request)
    {
        if (_deciding.TryGetValue(request.Transaction, out var known)) return known;
        if (_committed.ContainsKey(request.Transaction)) return Task.FromResult(true);
        return LifeOf(request.Transaction) == Life ? _deciding[request.Transaction] = Collect(request) : null;
    }

    /// <summary>
    /// In which life a transaction was begun. One of a later life than its own is another
    /// coordinator's, which leads by now: this one knows nothing of it.
    /// </summary>
    private static long LifeOf(string transaction) =>
        transaction.Split('.') is [_, var life] ? long.Parse(life, CultureInfo.InvariantCulture) : 1;

    private async Task<bool> Collect(TryToCommit request)
    {
        var name = request.Transaction;
        var votes = await Task.WhenAll(request.Shares.Select(share => AskForVote(name, share)));
        IReadOnlyList<string> servers = [.. request.Shares.Select(share => share.Server)];
        if (!votes.All(isYes => isYes))
        {
            foreach (var server in servers)
                Spawn(() => Ask<Acknowledged>(server, new Decide(name, false), options.RetryAfter));
            return false;
        }

        var committed = new Committed(name, servers);
        if (rules.ForceDecision) await Force(committed);
        else Apply(committed);
        if (!rules.ForceDecision) Note($"keeps its decision on {name} in memory only");
        Spawn(() => Tell(committed));
        return true;
    }

    private async Task<bool> AskForVote(string name, Share share)
    {
        var (tries, prepare) = (1, new Prepare(name, share));
        var vote = await Ask<Vote>(share.Server, prepare, options.RetryAfter, () => tries++ < MostTries);
        return vote is { IsYes: true };
    }

    /// <summary>
    /// Tells all servers until each has said that it knows; only then it may forget.
    /// </summary>
    private async Task Tell(Committed committed)
    {
        var life = Life;
        var commit = new Decide(committed.Transaction, true);
        var acks = await Task.WhenAll(committed.Servers.Select(server =>
            Ask<Acknowledged>(server, commit, options.RetryAfter, () => life == Life && rules.ForgetAfterAllAcks)));
        if (life != Life) return;
        if (acks.Contains(null)) Note($"forgets {committed.Transaction} before all have acknowledged");
        await Force(new Finished(committed.Transaction));
    }

    /// <summary><c>tc, 1 decision not yet known to all</c></summary>
    public override string ToString() => $"{Self}, {_committed.Count} decisions not yet known to all";
}
