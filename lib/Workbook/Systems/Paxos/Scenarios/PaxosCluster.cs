using Workbook.Check;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// Single-decree Paxos in virtual time: acceptors a1, a2… and proposers p1, p2…, which choose one
/// value. A run ends as soon as a second value is chosen.
/// </summary>
/// <example><code>
/// var paxos = new PaxosCluster(acceptors: 3, proposers: 2, seed: 7);
/// paxos.Propose("p1", "Alice").Propose("p2", "Bob").RunFor(1.Seconds()).Chosen
/// </code></example>
[TypeFormatterSource]
public sealed class PaxosCluster : Cluster<PaxosCluster>
{
    /// <summary>The default values of p1, p2 and so on: people who want the last seat.</summary>
    internal static readonly string[] DefaultValues =
        ["Alice", "Bob", "Carol", "Dave", "Erin", "Fay", "Gus", "Hana", "Ivo"];

    /// <summary>
    /// Whether the final checks are skipped until <see cref="Quiesce"/>. They find mistakes that
    /// have done no harm yet, but a run with a rule off should show the harm itself.
    /// </summary>
    private bool _defersFinalChecks;

    /// <summary>
    /// Boots the acceptors and the proposers at virtual time 0. Nobody proposes yet.
    /// </summary>
    /// <param name="acceptors">The number of acceptors, 1 to 9; 3 survive one crash.</param>
    /// <param name="proposers">The number of proposers, 1 to 9.</param>
    /// <param name="seed">Decides every random choice; 1 by default.</param>
    /// <param name="options">The proposers' waits.</param>
    /// <param name="network">By default, a message takes about 1 ms and is never lost.</param>
    /// <exception cref="ArgumentException">A number or a wait is out of range.</exception>
    public PaxosCluster(
        int acceptors = 3,
        int proposers = 2,
        Schedule? seed = null,
        PaxosRules? rules = null,
        PaxosOptions? options = null,
        NetworkOptions? network = null)
        : base(new Simulation(seed ?? 1UL, network))
    {
        if (acceptors is < 1 or > 9 || proposers is < 1 or > 9)
            throw new ArgumentException("Give 1 to 9 acceptors, and 1 to 9 proposers.");
        rules ??= PaxosRules.All;
        options ??= new PaxosOptions();
        CheckWaits(options.Timeout, options.BackOff);
        if (options.MaxBackoff < options.BackOff)
            throw new ArgumentException("The back-off only grows, so give a MaxBackoff of at least BackOff.");
        CheckWaits(options.MaxBackoff);
        AllowFor(options.Timeout, options.MaxBackoff);

        Acceptors = [.. Enumerable.Range(1, acceptors).Select(number => (NodeId)$"a{number}")];
        Proposers = [.. Enumerable.Range(1, proposers).Select(number => (NodeId)$"p{number}")];
        _defersFinalChecks = rules != PaxosRules.All;
        Observer = new(Run, Acceptors);
        Run.View = PaxosDiagrams.View;

        foreach (var (index, name) in Proposers.Index())
        {
            var numbers = new ProposalNumbers(First: index + 1, proposers);
            Run.Add(name, () => new PaxosProposer(Acceptors, numbers, rules, options));
        }

        foreach (var name in Acceptors) Run.Add(name, () => new PaxosAcceptor(rules));
        Run.Always(CheckSafety);

        // Proposing is also the only way to read the chosen value.
        Run.Operations = [.. Proposers.Select(name => CreateProposeOperation(name) with { IsRead = true })];
    }

    /// <summary>The names of the acceptors.</summary>
    public IReadOnlyList<NodeId> Acceptors { get; }

    /// <summary>The names of the proposers.</summary>
    public IReadOnlyList<NodeId> Proposers { get; }

    /// <summary>
    /// The chosen value, even if no machine knows it yet; null while there is none.
    /// </summary>
    public string? Chosen => Observer.ChosenProposals is [var first, ..] ? first.Value : null;

    internal PaxosObserver Observer { get; }

    /// <inheritdoc/>
    protected override IEnumerable<Tolerance> ListTolerances() =>
        [Tolerance.Minority(Acceptors), Tolerance.AllButOne(Proposers)];

    /// <inheritdoc/>
    protected override string ProgressRequirement =>
        $"A proposer needs a majority: {Acceptors.Count / 2 + 1} of the {Acceptors.Count} acceptors.";

    /// <summary>The acceptor of that name, which must be up.</summary>
    public PaxosAcceptor Acceptor(NodeId name) => Run.Process<PaxosAcceptor>(name);

    /// <summary>The proposer of that name, which must be up.</summary>
    public PaxosProposer Proposer(NodeId name) => Run.Process<PaxosProposer>(name);

    /// <summary>Lets a proposer start an attempt, and does not wait for the outcome.</summary>
    /// <param name="proposer">The proposer. Nothing happens if it is down.</param>
    /// <param name="value">Its value; by default Alice for p1, Bob for p2, and so on.</param>
    /// <exception cref="ArgumentException">There is no such proposer.</exception>
    public PaxosCluster Propose(NodeId proposer, string? value = null)
    {
        Run.Ask(CreateProposeOperation(proposer, value));
        return this;
    }

    /// <summary>Ends the faults. Then every proposer must learn the chosen value.</summary>
    /// <inheritdoc/>
    public override PaxosCluster Quiesce()
    {
        base.Quiesce();
        _defersFinalChecks = false;
        return JudgeRun();
    }

    /// <summary>One line per machine, and the chosen value.</summary>
    public override string ToString()
    {
        var lines = Run.Nodes.Select(node => node.Process?.ToString() ?? $"{node.Id}: down");
        var chosenValue = Chosen ?? "nothing";
        return string.Join('\n', lines.Append($"Chosen: {chosenValue}"));
    }

    /// <inheritdoc/>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played)
    {
        if (played.HasFinding || _defersFinalChecks) return played;
        return played.WithViolation(
            Observer.EarlyLearningViolation ?? Observer.FindContradiction() ?? FindWrongAnswer());
    }

    private Violation? FindWrongAnswer()
    {
        foreach (var request in Run.Requests.Where(request => request.Operation.Name == "propose"))
        {
            if (request.Answer is null || request.Answer == Chosen) continue;
            return new Violation(
                PaxosProperties.Learning,
                $"{request.Operation.Client} answers “{request.Answer}”, which is not chosen.");
        }

        return null;
    }

    private ClientOperation CreateProposeOperation(NodeId proposer, string? value = null)
    {
        var index = Proposers.ToList().IndexOf(proposer);
        if (index < 0)
        {
            var names = Words.List(Proposers.Select(node => node.Name));
            throw new ArgumentException($"{proposer} is not a proposer: choose from {names}.");
        }

        var ownValue = value ?? DefaultValues[index];
        return new(proposer, "propose", process => ((PaxosProposer)process).Propose(ownValue));
    }

    private Violation? CheckSafety()
    {
        foreach (var node in Run.Nodes)
        {
            if (node.Process is not PaxosProposer { OwnValue: { } ownValue } proposer) continue;
            Observer.RecordOwnValue(ownValue);
            if (proposer.LearnedValue is { } value) Observer.RecordLearnedValue(node.Id, value);
        }

        return Observer.Violation;
    }
}
