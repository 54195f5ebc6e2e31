using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

// The learner's role, and the state machine that it feeds (§3). All of this is only in memory. A
// server that restarts learns the log again, from the leader or by leading.
public sealed partial class MultiPaxosServer
{
    private readonly SortedDictionary<long, SlotProposal> _chosenBySlot = [];
    private readonly SortedDictionary<string, string> _data = new(StringComparer.Ordinal);

    /// <summary>By client: its latest request that was applied, and the reply.</summary>
    private readonly Dictionary<string, (long Sequence, KeyValueReply Reply)> _duplicateTable = [];

    private readonly Dictionary<(string Client, long Sequence), Caller> _callerByRequest = [];
    private long _highestChosenSlot;

    /// <summary>The proposals that it knows to be chosen, by slot. There may be gaps.</summary>
    public IReadOnlyDictionary<long, SlotProposal> ChosenBySlot => _chosenBySlot;

    /// <summary>It knows and has applied every slot up to this one; 0 at first.</summary>
    public long LastAppliedSlot { get; private set; }

    /// <summary>Its copy of the store.</summary>
    public IReadOnlyDictionary<string, string> Data => _data;

    private void OnHeartbeat(Heartbeat heartbeat, NodeId from)
    {
        if (!TryPromise(heartbeat.Number, from)) return;
        Send(from, new Present());
        if (heartbeat.HighestChosen > LastAppliedSlot) Send(from, new CatchUp(LastAppliedSlot + 1));
    }

    private void OnCatchUp(CatchUp catchUp, NodeId from)
    {
        List<SlotProposal> missedProposals = [];
        for (var slot = catchUp.From; slot <= _highestChosenSlot; slot++)
        {
            if (_chosenBySlot.TryGetValue(slot, out var chosen)) missedProposals.Add(chosen);
        }

        Send(from, new SlotsChosen([.. missedProposals]));
    }

    /// <summary>
    /// Slots may be chosen in any order, but they are applied in the order of the log.
    /// </summary>
    private void Learn(IEnumerable<SlotProposal> proposals)
    {
        foreach (var proposal in proposals)
        {
            var isNew = _chosenBySlot.TryAdd(proposal.Slot, proposal);
            if (isNew && !_rules.ApplyInOrder) Apply(proposal.Command);
            Assert(_chosenBySlot[proposal.Slot].Command == proposal.Command);
            _highestChosenSlot = Math.Max(_highestChosenSlot, proposal.Slot);
        }

        while (_chosenBySlot.TryGetValue(LastAppliedSlot + 1, out var next))
        {
            LastAppliedSlot++;
            if (_rules.ApplyInOrder) Apply(next.Command);
        }
    }

    /// <summary>
    /// A request that was sent again may be in two slots. Only the first one counts.
    /// </summary>
    private void Apply(KeyValueRequest? command)
    {
        if (command is null) return;

        var lastApplied = _duplicateTable.GetValueOrDefault(command.ClientId);
        if (command.Sequence > lastApplied.Sequence || !_rules.FilterDuplicates)
        {
            var (value, reply) = command.Apply(_data.GetValueOrDefault(command.Key));
            if (value is not null) _data[command.Key] = value;
            lastApplied = (command.Sequence, reply);
            _duplicateTable[command.ClientId] = lastApplied;
        }

        var requestId = (command.ClientId, command.Sequence);
        if (!_callerByRequest.Remove(requestId, out var client)) return;
        if (lastApplied.Sequence == command.Sequence) Reply(client, lastApplied.Reply);
    }
}
