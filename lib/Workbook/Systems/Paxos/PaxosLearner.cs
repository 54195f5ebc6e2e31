using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// The learner's role (§2.3): it counts acceptances until it knows that a value is chosen. Each
/// proposer has a learner, which hears about that proposer's own proposals.
/// </summary>
internal sealed class PaxosLearner(PaxosRules rules, int majority)
{
    private readonly HashSet<(NodeId Acceptor, Proposal Proposal)> _acceptances = [];

    public void RecordAcceptance(NodeId acceptor, Proposal proposal) => _acceptances.Add((acceptor, proposal));

    /// <summary>Whether the acceptances so far show that a proposal is chosen.</summary>
    public bool IsChosen(Proposal proposal)
    {
        var votes = _acceptances.Where(acceptance => IsSameProposal(acceptance.Proposal, proposal));
        return votes.DistinctBy(vote => vote.Acceptor).Count() >= majority;
    }

    /// <summary>
    /// The numbers must match, too. A majority that holds one value under different numbers can
    /// still be overruled.
    /// </summary>
    private bool IsSameProposal(Proposal first, Proposal second) =>
        rules.CountOneNumber ? first == second : first.Value == second.Value;
}
