using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

// The proposer's role (§3). A server runs phase 1 once, for all slots, and then it is the leader:
// each command needs only phase 2. Two leaders can stop progress, but they can't break safety.
public sealed partial class MultiPaxosServer
{
    private readonly Dictionary<NodeId, PromiseSlots> _promiseByServer = [];
    private readonly SortedDictionary<long, OpenSlot> _openSlots = [];
    private NodeId? _leader;
    private long _lastSlot;

    /// <summary>The number with which it leads or tries to lead; 0 while it follows.</summary>
    public long ProposalNumber { get; private set; }

    /// <summary>
    /// Whether a majority has promised its number, and it has seen no higher one.
    /// </summary>
    public bool IsLeader => _leader == Self;

    private int Majority => (_servers.Count / 2) + 1;

    private IEnumerable<NodeId> OtherServers => _servers.Where(server => server != Self);

    /// <summary>
    /// Phase 1a: tries to become the leader. Any server may, however little it knows.
    /// </summary>
    public void Campaign()
    {
        // The server saves the number as its own promise before it sends anything. So it picks a
        // higher one next time, even after a crash.
        RaisePromise(_numbers.NextAbove(PromisedNumber));
        ProposalNumber = PromisedNumber;
        foreach (var server in _servers) Send(server, new PrepareSlots(ProposalNumber, LastAppliedSlot + 1));
    }

    private void OnPromise(PromiseSlots promise, NodeId from)
    {
        if (promise.Number != ProposalNumber || IsLeader) return;
        _promiseByServer[from] = promise;
        if (_promiseByServer.Count >= Majority) BecomeLeader();
    }

    /// <summary>Finishes every slot that an earlier leader may have begun.</summary>
    private void BecomeLeader()
    {
        _leader = Self;
        _wantsToLead = false;
        foreach (var server in _promiseByServer.Keys) _heardAtByServer[server] = Now;
        RecordEvent(new BecameLeader(ProposalNumber));

        var reports = _promiseByServer.Values.SelectMany(promise => promise.Accepted);
        var reportsBySlot = reports.ToLookup(proposal => proposal.Slot);
        var reportedSlots = reportsBySlot.Select(group => group.Key);
        _lastSlot = reportedSlots.Append(_highestChosenSlot).Max();
        SendHeartbeats();

        for (var slot = LastAppliedSlot + 1; slot <= _lastSlot; slot++)
        {
            if (_chosenBySlot.ContainsKey(slot)) continue;
            var highestReport = reportsBySlot[slot].MaxBy(proposal => proposal.Number);
            if (highestReport is not null) Propose(slot, highestReport.Command);
            else if (_rules.FillGaps) Propose(slot, command: null);
        }
    }

    private void OnRequest(KeyValueRequest request, Sender from)
    {
        if (!IsLeader)
        {
            from.Reply(new KeyValueReply(Err.WrongLeader, Leader: _leader));
        }
        else if (request is Get && !_rules.ReadThroughLog)
        {
            var localValue = _data.GetValueOrDefault(request.Key);
            from.Reply(request.Apply(localValue).Reply);
        }
        else
        {
            _callerByRequest[(request.ClientId, request.Sequence)] = from.Caller;
            _lastSlot++;
            Propose(_lastSlot, request);
        }
    }

    /// <summary>Phase 2a. The leader does not wait for earlier slots.</summary>
    private void Propose(long slot, KeyValueRequest? command)
    {
        Assert(IsLeader && ProposalNumber == PromisedNumber && !_openSlots.ContainsKey(slot));
        var proposal = new SlotProposal(slot, ProposalNumber, command);
        _openSlots[slot] = new(proposal, Now);
        foreach (var server in _servers) Send(server, new AcceptSlot(proposal));
    }

    private void OnAccepted(SlotProposal proposal, NodeId from)
    {
        if (proposal.Number != ProposalNumber || !_openSlots.TryGetValue(proposal.Slot, out var openSlot)) return;
        openSlot.Acceptors.Add(from);
        if (openSlot.Acceptors.Count < Majority) return;

        _openSlots.Remove(proposal.Slot);
        foreach (var server in OtherServers) Send(server, new SlotsChosen([proposal]));
        Learn([proposal]);
    }

    /// <summary>
    /// Keeps the others from campaigning, and repeats the Accepts that seem lost.
    /// </summary>
    private void SendHeartbeats()
    {
        if (!HearsMajority(within: 2 * _options.LeaderTimeout))
        {
            StepDown();
            return;
        }

        foreach (var server in OtherServers) Send(server, new Heartbeat(ProposalNumber, _highestChosenSlot));

        var overdueSlots = _openSlots.Values.Where(slot => Now - slot.ProposedAt >= _options.HeartbeatInterval);
        foreach (var openSlot in overdueSlots)
        {
            foreach (var server in OtherServers.Except(openSlot.Acceptors))
                Send(server, new AcceptSlot(openSlot.Proposal));
        }

        SetTimer(_options.HeartbeatInterval, SendHeartbeats);
    }

    /// <summary>Gives up its number. The next leader finishes the open slots.</summary>
    private void StepDown()
    {
        if (IsLeader) RecordEvent(new SteppedDown());
        ProposalNumber = 0;
        _leader = null;
        _promiseByServer.Clear();
        _openSlots.Clear();
        AwaitLeader();
    }

    /// <summary>A slot in phase 2, with the servers that have accepted its proposal.</summary>
    private sealed record OpenSlot(SlotProposal Proposal, Instant ProposedAt)
    {
        public HashSet<NodeId> Acceptors { get; } = [];
    }
}
