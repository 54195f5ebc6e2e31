using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>A change of a server's state as an acceptor: its promise, and perhaps a slot.</summary>
internal sealed record SlotState(long Promised, SlotProposal? Accepted);

/// <summary>
/// A server of a key/value store on Multi-Paxos (§3). Each slot of its log is one instance of
/// Paxos, and the server plays all three roles. This file holds the acceptor, whose state is all
/// that the server keeps on its disk.
/// </summary>
public sealed partial class MultiPaxosServer : Process
{
    private readonly IReadOnlyList<NodeId> _servers;
    private readonly ProposalNumbers _numbers;
    private readonly MultiPaxosRules _rules;
    private readonly MultiPaxosOptions _options;
    private readonly SortedDictionary<long, SlotProposal> _acceptedBySlot = [];
    private Journal<SlotState> _journal = null!;

    internal MultiPaxosServer(
        IReadOnlyList<NodeId> servers, ProposalNumbers numbers, MultiPaxosRules rules, MultiPaxosOptions options)
    {
        _servers = servers;
        _numbers = numbers;
        _rules = rules;
        _options = options;
    }

    /// <summary>It accepts no lower number. One promise covers all slots.</summary>
    public long PromisedNumber { get; private set; }

    /// <summary>The proposal that it accepted last in each slot. There may be gaps.</summary>
    public IReadOnlyDictionary<long, SlotProposal> AcceptedBySlot => _acceptedBySlot;

    /// <inheritdoc/>
    protected override void Start()
    {
        _journal = new(Disk);
        foreach (var state in _journal.Read()) ApplyState(state);
        AwaitLeader();
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case PrepareSlots prepare: OnPrepare(prepare, from); break;
            case PromiseSlots promise: OnPromise(promise, from); break;
            case AcceptSlot accept: OnAccept(accept.Proposal, from); break;
            case AcceptedSlot accepted: OnAccepted(accepted.Proposal, from); break;
            case Refused refused: RaisePromise(refused.Promised); break;
            case SlotsChosen chosen: Learn(chosen.Proposals); break;
            case Heartbeat heartbeat: OnHeartbeat(heartbeat, from); break;
            case RollCall: Send(from, new Present()); break;
            case Present: OnPresent(from); break;
            case CatchUp catchUp: OnCatchUp(catchUp, from); break;
            case KeyValueRequest request: OnRequest(request, from); break;
        }
    }

    /// <summary>
    /// Phase 1b. One short reply covers infinitely many slots, since most are empty.
    /// </summary>
    private void OnPrepare(PrepareSlots prepare, NodeId from)
    {
        if (!TryPromise(prepare.Number, from)) return;
        var reports = _acceptedBySlot.Values.Where(proposal => proposal.Slot >= prepare.From);
        Send(from, new PromiseSlots(prepare.Number, [.. reports]));
    }

    /// <summary>Phase 2b. Unlike a Raft follower, it does not look at the slots before.</summary>
    private void OnAccept(SlotProposal proposal, NodeId from)
    {
        if (!TryPromise(proposal.Number, from)) return;
        var previous = _acceptedBySlot.GetValueOrDefault(proposal.Slot);
        Assert(previous is null || previous.Number < proposal.Number || previous == proposal);
        if (previous != proposal) Persist(new(PromisedNumber, proposal));
        Send(from, new AcceptedSlot(proposal));
    }

    /// <summary>
    /// Promises a number, and follows its sender. If it has promised a higher number, it sends a
    /// refusal instead, and returns false.
    /// </summary>
    private bool TryPromise(long number, NodeId from)
    {
        if (number < PromisedNumber)
        {
            Send(from, new Refused(number, PromisedNumber));
            return false;
        }

        RaisePromise(number);
        if (from != Self) Follow(from);
        return true;
    }

    /// <summary>
    /// A higher promise is always safe, because it only makes the acceptor refuse more.
    /// </summary>
    private void RaisePromise(long number)
    {
        if (number <= PromisedNumber) return;
        Persist(new(number, Accepted: null));
        StepDown();
    }

    private void Persist(SlotState state)
    {
        Assert(state.Promised >= PromisedNumber);
        _journal.Append([state]);
        ApplyState(state);
    }

    private void ApplyState(SlotState state)
    {
        PromisedNumber = state.Promised;
        if (state.Accepted is { } proposal) _acceptedBySlot[proposal.Slot] = proposal;
    }
}
