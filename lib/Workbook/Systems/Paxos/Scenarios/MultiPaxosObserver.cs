using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Watches every slot of the store from outside, by the messages that the servers send. It
/// remembers every acceptance, also one that was overwritten later.
/// </summary>
internal sealed class MultiPaxosObserver
{
    private readonly Dictionary<SlotProposal, HashSet<NodeId>> _acceptorsByProposal = [];
    private readonly Dictionary<long, SlotProposal> _chosenBySlot = [];
    private readonly int _majority;

    /// <summary>Begins to watch a run. A broken property ends the run.</summary>
    public MultiPaxosObserver(Simulation run, int servers)
    {
        _majority = (servers / 2) + 1;
        run.Network.Sending += delivery => OnSent(delivery.From.Id, delivery.Message);
        run.Always(() => Violation);
    }

    /// <summary>The first proposal that a majority has accepted, by slot.</summary>
    public IReadOnlyDictionary<long, SlotProposal> ChosenBySlot => _chosenBySlot;

    /// <summary>The highest slot that is chosen; 0 at first.</summary>
    public long HighestChosen { get; private set; }

    /// <summary>Whether some slot has been chosen under two numbers.</summary>
    public bool HasChosenAgain { get; private set; }

    private Violation? Violation { get; set; }

    private void OnSent(NodeId from, Message message)
    {
        if (message is AcceptedSlot accepted) RecordAcceptance(from, accepted.Proposal);
        if (message is SlotsChosen announcement) CheckAnnouncement(from, announcement);
    }

    private void CheckAnnouncement(NodeId from, SlotsChosen announcement)
    {
        foreach (var (slot, _, command) in announcement.Proposals)
        {
            if (_chosenBySlot.TryGetValue(slot, out var chosen) && chosen.Command == command) continue;
            Violation ??= new(
                PaxosProperties.Learning,
                $"{from} announces “{PaxosDiagrams.FormatCommand(command)}” for slot {slot}, "
                    + "but no majority has accepted it.");
        }
    }

    private void RecordAcceptance(NodeId acceptor, SlotProposal proposal)
    {
        if (!_acceptorsByProposal.TryGetValue(proposal, out var acceptors))
        {
            acceptors = [];
            _acceptorsByProposal[proposal] = acceptors;
        }

        var isNewAcceptor = acceptors.Add(acceptor);
        if (isNewAcceptor && acceptors.Count == _majority) RecordChoice(proposal);
    }

    private void RecordChoice(SlotProposal proposal)
    {
        HighestChosen = Math.Max(HighestChosen, proposal.Slot);
        var isFirstChoice = _chosenBySlot.TryAdd(proposal.Slot, proposal);
        if (isFirstChoice) return;

        HasChosenAgain = true;
        var firstChoice = _chosenBySlot[proposal.Slot];
        if (firstChoice.Command == proposal.Command) return;
        Violation ??= new(
            PaxosProperties.SlotAgreement,
            $"Slot {proposal.Slot} has {Describe(firstChoice)}, and {Describe(proposal)}.");

        static string Describe(SlotProposal choice) =>
            $"“{PaxosDiagrams.FormatCommand(choice.Command)}” under number {choice.Number}";
    }
}
