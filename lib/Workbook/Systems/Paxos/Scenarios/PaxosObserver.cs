using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Watches single-decree Paxos from outside, by the messages that its machines send. It knows more
/// than any of them: it remembers every acceptance, also one that was overwritten later.
/// </summary>
internal sealed class PaxosObserver
{
    private readonly Dictionary<Proposal, List<NodeId>> _acceptorsByProposal = [];
    private readonly List<(NodeId Proposer, Proposal Proposal)> _sentProposals = [];
    private readonly HashSet<(NodeId Acceptor, long Number)> _promises = [];
    private readonly Dictionary<NodeId, Proposal> _lastAcceptedByAcceptor = [];
    private readonly List<Proposal> _chosenProposals = [];
    private readonly HashSet<string> _ownValues = [];
    private readonly List<(NodeId Learner, string Value)> _learnedValues = [];

    /// <summary>Begins to watch a run.</summary>
    public PaxosObserver(Simulation run, IReadOnlyList<NodeId> acceptors)
    {
        Acceptors = acceptors;
        run.Network.Sending += delivery => OnSent(delivery.From.Id, delivery.Message);
    }

    public IReadOnlyList<NodeId> Acceptors { get; }

    /// <summary>The proposals that a majority has accepted, in the order in which it did.</summary>
    public IReadOnlyList<Proposal> ChosenProposals => _chosenProposals;

    /// <summary>The proposals that have been sent, each once.</summary>
    public IEnumerable<Proposal> SentProposals => _sentProposals.Select(sent => sent.Proposal);

    /// <summary>The highest number that anybody has prepared or proposed.</summary>
    public long HighestNumber { get; private set; }

    /// <summary>The first broken safety property; null while all hold.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>
    /// Set when a learner learns a value before any is chosen. The run goes on, to show the harm.
    /// </summary>
    public Violation? EarlyLearningViolation { get; private set; }

    /// <summary>The acceptors that have ever accepted a proposal.</summary>
    public IReadOnlyList<NodeId> AcceptorsOf(Proposal proposal) =>
        _acceptorsByProposal.GetValueOrDefault(proposal) ?? [];

    /// <summary>The proposal that an acceptor accepted last; null for none.</summary>
    public Proposal? LastAcceptedBy(NodeId acceptor) => _lastAcceptedByAcceptor.GetValueOrDefault(acceptor);

    public bool HasPromised(NodeId acceptor, long number) => _promises.Contains((acceptor, number));

    public void RecordOwnValue(string value) => _ownValues.Add(value);

    public void RecordLearnedValue(NodeId learner, string value)
    {
        if (_learnedValues.Contains((learner, value))) return;
        _learnedValues.Add((learner, value));
        if (_chosenProposals.Count == 0)
        {
            EarlyLearningViolation ??= new(
                PaxosProperties.Learning,
                $"{learner} believed in {value} before a majority had accepted any proposal.");
        }

        Violation ??= FindWrongLearner();
    }

    /// <summary>
    /// Checks invariant P2b (§2.2): every proposal above a chosen one has the same value. It breaks
    /// before agreement does. So it is checked only at the end, which lets a run show the harm.
    /// </summary>
    public Violation? FindContradiction()
    {
        foreach (var choice in _chosenProposals)
        {
            foreach (var (proposer, proposal) in _sentProposals)
            {
                if (proposal.Number <= choice.Number || proposal.Value == choice.Value) continue;
                return new Violation(
                    PaxosProperties.LaterProposals,
                    $"{choice.Value} is chosen under number {choice.Number}, but {proposer} proposes "
                        + $"{proposal.Value} under number {proposal.Number}.");
            }
        }

        return null;
    }

    private void OnSent(NodeId from, Message message)
    {
        switch (message)
        {
            case Prepare prepare:
                HighestNumber = Math.Max(HighestNumber, prepare.Number);
                break;
            case Promise promise:
                _promises.Add((from, promise.Number));
                break;
            case Accept { Proposal: { } proposal } when !_acceptorsByProposal.ContainsKey(proposal):
                _acceptorsByProposal[proposal] = [];
                _sentProposals.Add((from, proposal));
                HighestNumber = Math.Max(HighestNumber, proposal.Number);
                break;
            case Accepted { Proposal: { } proposal }:
                _lastAcceptedByAcceptor[from] = proposal;
                RecordAcceptance(from, proposal);
                break;
        }
    }

    private void RecordAcceptance(NodeId acceptor, Proposal proposal)
    {
        if (!_acceptorsByProposal.TryGetValue(proposal, out var acceptors))
        {
            acceptors = [];
            _acceptorsByProposal[proposal] = acceptors;
        }

        if (acceptors.Contains(acceptor)) return;
        acceptors.Add(acceptor);
        var majority = (Acceptors.Count / 2) + 1;
        if (acceptors.Count == majority) RecordChoice(proposal);
    }

    private void RecordChoice(Proposal proposal)
    {
        _chosenProposals.Add(proposal);
        var firstChoice = _chosenProposals[0];
        if (firstChoice.Value != proposal.Value)
        {
            Violation ??= new(
                PaxosProperties.Agreement, $"{DescribeChoice(firstChoice)}, and {DescribeChoice(proposal)}.");
        }

        if (!_ownValues.Contains(proposal.Value))
            Violation ??= new(PaxosProperties.Validity, $"{DescribeChoice(proposal)}.");
        Violation ??= FindWrongLearner();
    }

    private string DescribeChoice(Proposal proposal)
    {
        var names = Acceptors.Intersect(AcceptorsOf(proposal)).Select(acceptor => acceptor.Name);
        return $"{Words.List(names)} chose {proposal.Value} under number {proposal.Number}";
    }

    private Violation? FindWrongLearner()
    {
        if (_chosenProposals.Count == 0) return null;

        var choice = _chosenProposals[0];
        var (learner, wrongValue) = _learnedValues.Find(entry => entry.Value != choice.Value);
        if (wrongValue is null) return null;
        return new(PaxosProperties.Learning, $"{learner} believes in {wrongValue}, but {DescribeChoice(choice)}.");
    }
}
