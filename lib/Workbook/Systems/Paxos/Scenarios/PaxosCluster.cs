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
    /// <summary>The usual wishes of p1, p2 and so on: the people who want the last seat.</summary>
    internal static readonly string[] Wishes = ["Alice", "Bob", "Carol", "Dave", "Erin", "Fay", "Gus", "Hana", "Ivo"];

    /// <summary>With a rule off, early signs count only in the end, so the harm can show.</summary>
    private bool _waitsForHarm;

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
        (rules, options) = (rules ?? PaxosRules.All, options ?? new PaxosOptions());
        CheckWaits(options.Timeout, options.BackOff);
        if (options.MaxBackoff < options.BackOff)
            throw new ArgumentException("The back-off only grows, so give a MaxBackoff of at least BackOff.");
        CheckWaits(options.MaxBackoff);
        Acceptors = [.. Enumerable.Range(1, acceptors).Select(number => (NodeId)$"a{number}")];
        Proposers = [.. Enumerable.Range(1, proposers).Select(number => (NodeId)$"p{number}")];
        _waitsForHarm = rules != PaxosRules.All;
        Observer = new(Run, Acceptors);
        Run.View = PaxosDiagrams.View;
        foreach (var (place, name) in Proposers.Index())
            Run.Add(name, () => new PaxosProposer(Acceptors, new(place + 1, proposers), rules, options));
        foreach (var name in Acceptors) Run.Add(name, () => new PaxosAcceptor(rules));
        Run.Always(Watch);

        // Proposing is also the only way to read the chosen value.
        Run.Operations = [.. Proposers.Select(name =>
            new ClientOperation(name, "propose", process => ((PaxosProposer)process).Propose(WishOf(name)))
            {
                IsRead = true,
            })];
    }

    /// <summary>The names of the acceptors.</summary>
    public IReadOnlyList<NodeId> Acceptors { get; }

    /// <summary>The names of the proposers.</summary>
    public IReadOnlyList<NodeId> Proposers { get; }

    /// <summary>
    /// The chosen value, even if no machine knows it yet; null while there is none.
    /// </summary>
    public string? Chosen => Observer.Chosen is [var first, ..] ? first.Value : null;

    internal PaxosObserver Observer { get; }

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
        var usual = WishOf(proposer);
        Run.Ask(new(proposer, "propose", process => ((PaxosProposer)process).Propose(value ?? usual)));
        return this;
    }

    /// <summary>Ends the faults. Then every proposer must learn the chosen value.</summary>
    public override PaxosCluster Quiesce()
    {
        base.Quiesce();
        _waitsForHarm = false;
        return this;
    }

    /// <summary>One line per machine, and the chosen value.</summary>
    public override string ToString() => string.Join('\n', Run.Nodes
        .Select(node => node.Process?.ToString() ?? $"{node.Id}: down").Append($"Chosen: {Chosen ?? "nothing"}"));

    /// <inheritdoc/>
    protected override ScenarioRun WithFinalChecks(ScenarioRun played) => played.Violation is null && !_waitsForHarm
        ? played.WithViolation(Observer.HastyLearner ?? Observer.Contradiction() ?? FindWrongAnswer())
        : played;

    private Violation? FindWrongAnswer() => (
        from request in Run.Requests
        where request is { Operation.Name: "propose", Answer: not null } && request.Answer != Chosen
        select new Violation(
            PaxosProperties.Learning,
            $"{request.Operation.Client} answers “{request.Answer}”, which is not chosen.")).FirstOrDefault();

    private string WishOf(NodeId proposer) => Proposers.ToList().IndexOf(proposer) is >= 0 and var place
        ? Wishes[place]
        : throw new ArgumentException(
            $"{proposer} is not a proposer: choose from {Words.List(Proposers.Select(known => known.Name))}.");

    private Violation? Watch()
    {
        foreach (var node in Run.Nodes)
        {
            if (node.Process is not PaxosProposer { OwnValue: { } wish } proposer) continue;
            Observer.Wished(wish);
            if (proposer.Learned is { } value) Observer.Learned(node.Id, value);
        }

        return Observer.Violation;
    }
}
