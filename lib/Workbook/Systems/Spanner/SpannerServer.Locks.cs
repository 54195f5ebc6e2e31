using Workbook.Sim;

namespace Workbook.Spanner;

// A leader's locks, and wound-wait (§4.2.1). They are only in memory, so a new leader lacks them.
internal sealed partial class SpannerServer
{
    private readonly Dictionary<string, LockSession> _sessionsByTransaction = [];

    // The prepared or decided transactions, which this leader may not wound by itself. The value is
    // the coordinator to ask for an abort. It is null if this group has already asked, or if it is
    // the coordinator and has decided to commit.
    private readonly Dictionary<string, string?> _protectedTransactions = [];
    private LockTable _locks = new(tryWound: _ => false);
    private int _sessionCount;

    /// <summary>A transaction that holds locks here, in memory.</summary>
    private sealed class LockSession
    {
        public required string Id { get; init; }

        public bool IsCommitting { get; set; }

        public Instant LastHeard { get; set; }
    }

    private Task<bool> AcquireLock(string key, Ticket ticket, bool isExclusive)
    {
        var grant = _locks.Acquire(key, ticket, isExclusive);
        var holders = HeldLocks.Where(held => held.Key == key).Select(held => held.Holder).Except([ticket.Name]);
        if (!grant.IsCompleted && IsTraced) Note(new LockAwaited(ticket.Name, holders.FirstOrDefault(), key));
        return grant;
    }

    /// <summary>Returns false if the transaction has lost one of its locks on the way.</summary>
    private async Task<bool> AcquireWriteLocks(CommitRequest request, LockSession session)
    {
        // The read locks are intact if the transaction has read nothing here, or in this session.
        var hasAllLocks = request.Session is null || request.Session == session.Id;
        foreach (var key in request.Writes.Keys)
            hasAllLocks &= await AcquireLock(key, request.Ticket, isExclusive: true);

        // An older transaction may have wounded this one while it waited.
        return hasAllLocks && _sessionsByTransaction.GetValueOrDefault(request.Ticket.Name) == session;
    }

    /// <summary>Protects a transaction, unless it was wounded during the vote.</summary>
    private bool TryKeepLocks(CommitRequest request)
    {
        var name = request.Ticket.Name;
        if (rules.RefuseLostLocks && !_sessionsByTransaction.ContainsKey(name)) return false;

        AssertInvariant(request.Writes.Keys.All(_locks.KeysLockedBy(name).Contains));
        _protectedTransactions[name] = null;
        return true;
    }

    /// <summary>
    /// Aborts a transaction whose lock an older one needs. If it is prepared, only its coordinator
    /// can abort it, so this group asks it to. Otherwise two transactions could deadlock across two
    /// groups, and neither group would see it.
    /// </summary>
    private bool TryWound(Ticket victim)
    {
        if (!rules.WoundWait) return false;
        if (!_protectedTransactions.TryGetValue(victim.Name, out var coordinator))
        {
            CloseSession(victim.Name);
            return true;
        }

        if (coordinator is null) return false;
        var life = LifeStartIndex;
        var refusal = new Prepared(victim.Name, group, At: null);
        _protectedTransactions[victim.Name] = null;
        Spawn(() => Ask(coordinator, refusal, IsUndecided));
        return false;

        bool IsUndecided() => life == LifeStartIndex && !_outcomes.ContainsKey(victim.Name);
    }

    /// <summary>Each read serves as the paper's keepalive message.</summary>
    private LockSession KeepSessionAlive(string name)
    {
        if (!_sessionsByTransaction.TryGetValue(name, out var session))
        {
            session = OpenSession(name);
            Spawn(() => GiveUpWhenIdle(name, session));
        }

        session.LastHeard = Now;
        return session;
    }

    private LockSession OpenSession(string name)
    {
        _sessionCount++;
        var session = new LockSession { Id = $"{LifeStartIndex}/{_sessionCount}" };
        _sessionsByTransaction[name] = session;
        return session;
    }

    private async Task GiveUpWhenIdle(string name, LockSession session)
    {
        while (IsStillReading())
        {
            await Sleep(options.IdleTimeout);
            if (IsStillReading() && Now - session.LastHeard >= options.IdleTimeout) CloseSession(name);
        }

        bool IsStillReading() => _sessionsByTransaction.GetValueOrDefault(name) == session && !session.IsCommitting;
    }

    private void CloseSession(string name)
    {
        _sessionsByTransaction.Remove(name);
        _locks.ReleaseAll(name);
    }
}
