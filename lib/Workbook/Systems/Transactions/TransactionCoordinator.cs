using System.Globalization;
using Workbook.Draw;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// An entry in the coordinator's log. Aborts are not logged: a transaction without an entry has
/// aborted (<em>presumed abort</em>).
/// </summary>
internal abstract record CoordinatorEntry;

/// <summary>The commit point of a transaction.</summary>
internal sealed record Committed(string Transaction, IReadOnlyList<string> Servers) : CoordinatorEntry;

/// <summary>All servers have acknowledged the commit, so the coordinator may forget it.</summary>
internal sealed record Finished(string Transaction) : CoordinatorEntry;

/// <summary>
/// The coordinator makes all servers commit a transaction, or none (two-phase commit, §9.6.3). The
/// book calls the servers <em>workers</em>. The base class only provides the log.
/// </summary>
/// <param name="groups">The machines of each server.</param>
internal sealed class TransactionCoordinator(Groups groups, TransactionRules rules, TransactionOptions options)
    : GroupMember<CoordinatorEntry>(groups)
{
    /// <summary>The name under which clients and servers reach the coordinator.</summary>
    public const string Group = "tc";

    private const int MaxAttempts = 4;

    /// <summary>The commits in the log that are not finished. They survive a crash.</summary>
    private readonly SortedDictionary<string, Committed> _commitsByTransaction = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Task<bool>> _decisionsByTransaction = [];
    private int _transactionCount;

    protected override void Serve(Message message, Sender from)
    {
        switch (message)
        {
            case Begin:
                from.Reply(new Begun(TakeNextName()));
                break;
            case TryToCommit request:
                var outcome = DecideOnce(request);
                if (outcome is not null) Spawn(async () => from.Reply(new Ended(await outcome, request.Transaction)));
                break;
            case Inquire inquire:
                OnInquire(inquire.Transaction, from);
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

    private async Task<bool> RunTwoPhaseCommit(TryToCommit request)
    {
        var name = request.Transaction;
        IReadOnlyList<string> servers = [.. request.Shares.Select(share => share.Server)];

        // Phase 1: every server must prepare, and vote yes. An abort needs no log entry.
        var votes = await Task.WhenAll(request.Shares.Select(share => AskForVote(name, share)));
        if (votes.Contains(false))
        {
            AssertInvariant(!_commitsByTransaction.ContainsKey(name));
            foreach (var server in servers) Spawn(() => Ask(server, new Decide(name, IsCommitted: false)));
            return false;
        }

        // The commit point: once this entry is in the log, the transaction has committed.
        var committed = new Committed(name, servers);
        await LogCommit(committed);

        // Phase 2: tell the servers. The client need not wait for that.
        Spawn(() => AnnounceCommit(committed));
        return true;
    }

    /// <summary>A server that stays silent for several attempts counts as a no.</summary>
    private async Task<bool> AskForVote(string name, Share share)
    {
        var attempts = 0;
        var vote = await Ask(share.Server, new Prepare(name, share), ShouldRetry);
        return vote is { IsYes: true };

        bool ShouldRetry()
        {
            attempts++;
            return attempts < MaxAttempts;
        }
    }

    private Task LogCommit(Committed committed)
    {
        var name = committed.Transaction;
        if (Obeys(rules.ForceDecision, new DecisionKeptInMemory(name))) return ForceToLog(committed, LifeOf(name));
        Apply(committed);
        return Task.CompletedTask;
    }

    /// <summary>
    /// Sends the commit to all servers until each has acknowledged it. Only then may the
    /// coordinator forget it, because a server that asks after that is told to abort.
    /// </summary>
    private async Task AnnounceCommit(Committed committed)
    {
        var life = LifeStartIndex;
        var commit = new Decide(committed.Transaction, IsCommitted: true);
        var acks = await Task.WhenAll(committed.Servers.Select(server => Ask(server, commit, ShouldRetry)));
        if (life != LifeStartIndex) return;

        if (acks.Contains(null)) Note($"forgets {committed.Transaction} before all have acknowledged");
        AssertInvariant(!acks.Contains(null));
        await ForceToLog(new Finished(committed.Transaction), life);

        bool ShouldRetry() => life == LifeStartIndex && rules.ForgetAfterAllAcks;
    }

    /// <summary>A prepared server asks for the outcome. No record means abort.</summary>
    private void OnInquire(string name, Sender from)
    {
        if (_commitsByTransaction.ContainsKey(name))
        {
            from.Reply(new Decide(name, IsCommitted: true));
        }
        else if (_decisionsByTransaction.TryGetValue(name, out var decision))
        {
            // While votes still come in there is no answer yet.
            if (decision.IsCompleted) from.Reply(new Decide(name, decision.Result));
        }
        else if (LifeOf(name) <= LifeStartIndex)
        {
            Note($"has no record of {name}, so {from.Node} must abort");
            from.Reply(new Decide(name, IsCommitted: false));
        }
    }

    private Task<TReply?> Ask<TReply>(string server, IRequest<TReply> request, Func<bool>? shouldRetry = null)
        where TReply : Message => Ask<TReply>(server, (Message)request, options.RetryAfter, shouldRetry);

    // Recovery. The coordinator is one machine or a Raft group, and its memory lasts for one life:
    // from one boot or election to the next. LifeStartIndex is the number of the current life.

    protected override CoordinatorEntry LifeStartEntry { get; } = new CoordinatorBegins();

    /// <summary>Resends the logged commits, because some servers may have missed them.</summary>
    protected override void BeginLife()
    {
        _decisionsByTransaction.Clear();
        _transactionCount = 0;
        foreach (var committed in _commitsByTransaction.Values) Spawn(() => AnnounceCommit(committed));
    }

    protected override void Apply(CoordinatorEntry entry)
    {
        if (entry is Committed committed) _commitsByTransaction[committed.Transaction] = committed;
        if (entry is Finished finished) _commitsByTransaction.Remove(finished.Transaction);
    }

    /// <summary><c>T3.7</c> is a transaction of life 7, and <c>T3</c> one of life 1.</summary>
    private string TakeNextName()
    {
        _transactionCount++;
        return LifeStartIndex == 1 ? $"T{_transactionCount}" : $"T{_transactionCount}.{LifeStartIndex}";
    }

    /// <summary>A later life than the current one belongs to a newer leader.</summary>
    private static long LifeOf(string transaction)
    {
        var dot = transaction.IndexOf('.', StringComparison.Ordinal);
        return dot < 0 ? 1 : long.Parse(transaction.AsSpan(dot + 1), CultureInfo.InvariantCulture);
    }

    // For checks and pictures.

    protected override bool AreAllRulesOn { get; } = rules == TransactionRules.All;

    /// <summary>The committed transactions that some server has not acknowledged yet.</summary>
    public IEnumerable<string> UnacknowledgedCommits => _commitsByTransaction.Keys;

    /// <summary><c>tc, 1 decision not yet known to all</c></summary>
    public override string ToString() =>
        $"{Self}, {Words.Count(_commitsByTransaction.Count, "decision")} not yet known to all";
}

/// <summary>The coordinator has restarted, or its group has a new leader.</summary>
internal sealed record CoordinatorBegins : CoordinatorEntry;
