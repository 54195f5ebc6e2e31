using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>All that an acceptor must remember across a crash (§2.5).</summary>
internal sealed record AcceptorState(long Promised, Proposal? Accepted);

/// <summary>
/// An acceptor of single-decree Paxos (§2.2). The acceptors are the protocol's memory. An acceptor
/// only answers: it has no timer, and never finds out which value is chosen.
/// </summary>
public sealed class PaxosAcceptor : Process
{
    private readonly PaxosRules _rules;
    private Journal<AcceptorState> _journal = null!;

    internal PaxosAcceptor(PaxosRules rules) => _rules = rules;

    /// <summary>It accepts no proposal with a lower number. It is 0 at first.</summary>
    public long Promised { get; private set; }

    /// <summary>The proposal that it accepted last; null if it has accepted none.</summary>
    public Proposal? Accepted { get; private set; }

    protected override bool AreAllRulesOn => _rules == PaxosRules.All;

    /// <summary><c>a1: promised 2, accepted 1: Alice</c></summary>
    public override string ToString()
    {
        var promised = Promised == 0 ? "nothing" : $"{Promised}";
        var accepted = Accepted?.ToString() ?? "nothing";
        return $"{Self}: promised {promised}, accepted {accepted}";
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        _journal = new(Disk);
        if (_journal.Read() is [.., var savedState]) (Promised, Accepted) = savedState;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is Prepare prepare) Send(from, OnPrepare(prepare.Number));
        if (message is Accept accept) Send(from, OnAccept(accept.Proposal));
    }

    /// <summary>Phase 1b. After its promise, the acceptor accepts no lower number.</summary>
    private Message OnPrepare(long number)
    {
        if (number <= Promised) return new Refused(number, Promised);
        Promised = number;
        Persist();
        return new Promise(number, Accepted);
    }

    /// <summary>
    /// Phase 2b. A higher proposal replaces the accepted one, whatever its value.
    /// </summary>
    private Message OnAccept(Proposal proposal)
    {
        if (_rules.KeepPromise && proposal.Number < Promised) return new Refused(proposal.Number, Promised);
        AssertInvariant(Accepted is null || Accepted.Number < proposal.Number || Accepted == proposal);

        // The Prepare may have been lost. Promise now, so that no lower proposal replaces this one.
        if (_rules.RaisePromiseOnAccept) Promised = Math.Max(Promised, proposal.Number);
        Accepted = proposal;
        Persist();
        return new Accepted(proposal);
    }

    /// <summary>Writes the state to the disk, before the answer leaves (§2.5).</summary>
    private void Persist()
    {
        var promised = _rules.PersistPromise ? Promised : 0;
        var accepted = _rules.PersistAccepted ? Accepted : null;
        _journal.Append([new AcceptorState(promised, accepted)]);
    }
}
