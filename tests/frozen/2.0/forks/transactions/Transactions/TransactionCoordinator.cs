using System.Globalization;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>
/// An entry in the coordinator's log. Aborts are not logged: a transaction without an entry has
/// aborted (<em>presumed abort</em>).
/// </summary>
internal abstract record CoordinatorEntry;

/// <summary>The coordinator has restarted, or its group has a new leader.</summary>
internal sealed record CoordinatorBegins : CoordinatorEntry;

/// <summary>The commit point of a transaction.</summary>
internal sealed record Committed(string Transaction, IReadOnlyList<string> Servers) : CoordinatorEntry;

/// <summary>All servers have acknowledged the commit, so the coordinator may forget it.</summary>
internal sealed record Finished(string Transaction) : CoordinatorEntry;

/// <summary>
/// The coordinator makes all servers commit a transaction, or none (two-phase commit, §9.6.3).
/// First it asks each server to prepare. If all vote yes, it logs the commit, and repeats it until
/// every server has acknowledged it. Otherwise it aborts, and logs nothing. A <em>life</em> is the
/// time from one boot or election to the next.
/// </summary>
/// <param name="groups">The machines of each server.</param>
/// <param name="options">The timeouts.</param>
internal sealed class TransactionCoordinator(Groups groups, TransactionRules rules, TransactionOptions options)
    : GroupMember<CoordinatorEntry>(groups)
{
    /// <summary>The name under which clients and servers reach the coordinator.</summary>
    public const string Group = "tc";

    private const int MaxAttempts = 4;

    private readonly SortedDictionary<string, Committed> _commitsByTransaction = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task<bool>> _decisionsByTransaction = [];
    private readonly bool _isRuleOff = rules != TransactionRules.All;
    private int _transactionCount;

    /// <summary>The committed transactions that some server has not acknowledged yet.</summary>
    public IEnumerable<string> UnacknowledgedCommits => _commitsByTransaction.Keys;

    /// <inheritdoc/>
    protected override CoordinatorEntry LifeStartEntry { get; } = new CoordinatorBegins();

    /// <summary>Resends the logged commits, because some servers may have missed them.</summary>
    protected override void BeginLife()
    {
        _decisionsByTransaction.Clear();
        _transactionCount = 0;
        foreach (var committed in _commitsByTransaction.Values) Spawn(() => AnnounceCommit(committed));
    }

    /// <inheritdoc/>
    protected override void Apply(CoordinatorEntry entry)
    {
        if (entry is Committed committed) _commitsByTransaction[committed.Transaction] = committed;
        if (entry is Finished finished) _commitsByTransaction.Remove(finished.Transaction);
    }

    /// <inheritdoc/>
    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            case Begin:
                _transactionCount++;
                var name = LifeStartIndex == 1 ? $"T{_transactionCount}" : $"T{_transactionCount}.{LifeStartIndex}";
                from.Reply(new Begun(name));
                break;
            case TryToCommit request:
                var outcome = DecideOnce(request);
                if (outcome is not null) Spawn(async () => from.Reply(new Ended(await outcome, request.Transaction)));
                break;
            case Inquire inquire:
                // While votes still come in there is no answer yet.
                if (_commitsByTransaction.ContainsKey(inquire.Transaction))
                {
                    from.Reply(new Decide(inquire.Transaction, IsCommitted: true));
                }
                else if (_decisionsByTransaction.TryGetValue(inquire.Transaction, out var decision))
                {
                    if (decision.IsCompleted) from.Reply(new Decide(inquire.Transaction, decision.Result));
                }
                else if (LifeOf(inquire.Transaction) <= LifeStartIndex)
                {
                    Note($"has no record of {inquire.Transaction}, so {from.Node} must abort");
                    from.Reply(new Decide(inquire.Transaction, IsCommitted: false));
                }

                break;
        }
    }

    /// <summary>
    /// Decides a transaction once, however often the client asks. Returns null for a transaction
    /// from another life, whose outcome may be forgotten.
    /// </summary>
    private Task<bool>? DecideOnce(TryToCommit request)
    {
        if (_decisionsByTransaction.TryGetValue(request.Transaction, out var earlierDecision)) return earlierDecision;
        if (_commitsByTransaction.ContainsKey(request.Transaction)) return Task.FromResult(true);
        if (LifeOf(request.Transaction) != LifeStartIndex) return null;

        var decision = RunTwoPhaseCommit(request);
        _decisionsByTransaction[request.Transaction] = decision;
        return decision;
    }

    /// <summary>
    /// The life in which a transaction began, which is part of its name: <c>T3.7</c> began in life
    /// 7, and <c>T3</c> in life 1. A later life than the current one belongs to a newer leader, so
    /// this coordinator knows nothing about its transactions.
    /// </summary>
    private static long LifeOf(string transaction) =>
        transaction.Split('.') is [_, var life] ? long.Parse(life, CultureInfo.InvariantCulture) : 1;

    private async Task<bool> RunTwoPhaseCommit(TryToCommit request)
    {
        var name = request.Transaction;
        var life = LifeStartIndex;
        var votes = await Task.WhenAll(request.Shares.Select(share => AskForVote(name, share)));
        IReadOnlyList<string> servers = [.. request.Shares.Select(share => share.Server)];
        if (!votes.All(isYes => isYes))
        {
            Assert(_isRuleOff || !_commitsByTransaction.ContainsKey(name));
            foreach (var server in servers)
                Spawn(() => Ask<Acknowledged>(server, new Decide(name, IsCommitted: false), options.RetryAfter));
            return false;
        }

        var committed = new Committed(name, [servers[0]]);
        if (rules.ForceDecision) await ForceToLog(committed, life);
        else Apply(committed);
        if (!rules.ForceDecision) Note(new DecisionKeptInMemory(name));
        Spawn(() => AnnounceCommit(committed));
        return true;
    }

    private async Task<bool> AskForVote(string name, Share share)
    {
        var attempts = 0;
        var vote = await Ask<Vote>(share.Server, new Prepare(name, share), options.RetryAfter, ShouldRetry);
        return vote is { IsYes: true };

        bool ShouldRetry()
        {
            attempts++;
            return attempts < MaxAttempts;
        }
    }

    /// <summary>
    /// Sends the commit to all servers until each has acknowledged it. Only then may the
    /// coordinator forget it.
    /// </summary>
    private async Task AnnounceCommit(Committed committed)
    {
        var life = LifeStartIndex;
        var commit = new Decide(committed.Transaction, IsCommitted: true);
        var acks = await Task.WhenAll(committed.Servers.Select(server =>
            Ask<Acknowledged>(server, commit, options.RetryAfter, ShouldRetry)));
        if (life != LifeStartIndex) return;
        if (acks.Contains(null)) Note($"forgets {committed.Transaction} before all have acknowledged");

        // A server that asks after this is told to abort, so none may still need to ask.
        Assert(_isRuleOff || !acks.Contains(null));
        await ForceToLog(new Finished(committed.Transaction), life);

        bool ShouldRetry() => life == LifeStartIndex && rules.ForgetAfterAllAcks;
    }

    /// <summary><c>tc, 1 decision not yet known to all</c></summary>
    public override string ToString() =>
        $"{Self}, {Words.Count(_commitsByTransaction.Count, "decision")} not yet known to all";
}
