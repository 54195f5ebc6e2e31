using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>A proposal number that a proposer has used. It is all that is on its disk.</summary>
internal sealed record UsedNumber(long Number);

/// <summary>
/// A proposer of single-decree Paxos (§2.2). It tries higher and higher numbers until it learns the
/// chosen value, which need not be its own.
/// </summary>
/// <remarks>
/// An attempt has two phases (Lamport, "Paxos Made Simple"). First the proposer collects promises
/// from a majority, which also reports what it has accepted. Then it proposes the value of the
/// highest report, or its own if there is none. Any two majorities share an acceptor, so a chosen
/// value is always reported.
/// </remarks>
public sealed class PaxosProposer : Process
{
    private readonly IReadOnlyList<NodeId> _acceptors;
    private readonly ProposalNumbers _numbers;
    private readonly PaxosRules _rules;
    private readonly PaxosOptions _options;
    private readonly PaxosLearner _learner;
    private readonly List<(NodeId Acceptor, Proposal? Accepted)> _promises = [];
    private readonly TaskCompletionSource<string> _outcome = new();
    private Journal<UsedNumber> _journal = null!;
    private TimerHandle? _timer;
    private TimeSpan _backOffRange;

    /// <summary>The highest number that it has used, or has seen in a refusal.</summary>
    private long _highestSeen;

    internal PaxosProposer(
        IReadOnlyList<NodeId> acceptors, ProposalNumbers numbers, PaxosRules rules, PaxosOptions options)
    {
        _acceptors = acceptors;
        _numbers = numbers;
        _rules = rules;
        _options = options;
        _learner = new(rules, Majority);
        _backOffRange = options.BackOff;
    }

    /// <summary>The value that it would like; null until somebody asks it to propose.</summary>
    public string? OwnValue { get; private set; }

    /// <summary>
    /// The number of its current attempt; 0 before the first attempt since its boot.
    /// </summary>
    public long ProposalNumber { get; private set; }

    /// <summary>The proposal of its current attempt; null while it waits for promises.</summary>
    public Proposal? Proposal { get; private set; }

    /// <summary>
    /// Whether its current attempt seems to have failed, so that it waits to start again.
    /// </summary>
    public bool IsBackingOff { get; private set; }

    /// <summary>The chosen value; null until this proposer knows it.</summary>
    public string? LearnedValue { get; private set; }

    private int Majority => (_acceptors.Count / 2) + 1;

    /// <summary>Starts a new attempt at once, unless the proposer knows the chosen value.</summary>
    /// <param name="value">The value to propose if the choice is still free.</param>
    /// <returns>The chosen value.</returns>
    public Task<string> Propose(string value)
    {
        OwnValue = value;
        if (LearnedValue is null) SendPrepare();
        return _outcome.Task;
    }

    /// <summary><c>p1: knows that Alice is chosen</c></summary>
    public override string ToString()
    {
        if (LearnedValue is not null) return $"{Self}: knows that {LearnedValue} is chosen";
        if (Proposal is not null) return $"{Self}: proposes {Proposal}";
        if (ProposalNumber > 0) return $"{Self}: prepares {ProposalNumber}";
        return $"{Self}: idle";
    }

    /// <inheritdoc/>
    protected override void Start()
    {
        _journal = new(Disk);
        if (_journal.Read() is [.., var lastUsed]) _highestSeen = lastUsed.Number;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (ProposalNumber == 0 || LearnedValue is not null) return;
        if (message is Promise promise) OnPromise(promise, from);
        if (message is Accepted accepted) OnAccepted(accepted.Proposal, from);
        if (message is Refused refused) OnRefused(refused);
    }

    /// <summary>
    /// Phase 1a: takes a fresh number, and asks all acceptors for their promises.
    /// </summary>
    private void SendPrepare()
    {
        _highestSeen = _numbers.NextAbove(_highestSeen);
        ProposalNumber = _highestSeen;
        if (_rules.NeverReuseNumber) _journal.Append([new UsedNumber(ProposalNumber)]);

        Proposal = null;
        IsBackingOff = false;
        _promises.Clear();
        foreach (var acceptor in _acceptors) Send(acceptor, new Prepare(ProposalNumber));
        SetTimer(_options.Timeout, BackOff);
    }

    /// <summary>Phase 2a: a majority of promises decides the value of this number, once.</summary>
    private void OnPromise(Promise promise, NodeId acceptor)
    {
        if (Proposal is not null) return;
        if (_rules.MatchReplies && promise.Number != ProposalNumber) return;
        if (_rules.CountAcceptorsOnce && _promises.Exists(entry => entry.Acceptor == acceptor)) return;
        _promises.Add((acceptor, promise.Accepted));
        if (_promises.Count < Majority) return;
        Proposal = new Proposal(ProposalNumber, PickSafeValue());
        foreach (var receiver in _acceptors) Send(receiver, new Accept(Proposal));
    }

    /// <summary>
    /// If a lower number has chosen a value, or ever will, then the highest reported proposal has
    /// that value (P2c in §2.2). If nobody reports a proposal, no lower number can choose anything.
    /// </summary>
    private string PickSafeValue()
    {
        if (!_rules.AdoptAcceptedValue) return OwnValue!;
        var reports = _promises
            .Select(promise => promise.Accepted)
            .OfType<Proposal>()
            .OrderBy(proposal => proposal.Number);
        var adoptedReport = _rules.AdoptHighest ? reports.LastOrDefault() : reports.FirstOrDefault();
        return adoptedReport?.Value ?? OwnValue!;
    }

    private void OnAccepted(Proposal proposal, NodeId acceptor)
    {
        _learner.RecordAcceptance(acceptor, proposal);
        if (!_learner.IsChosen(proposal)) return;

        LearnedValue = proposal.Value;
        IsBackingOff = false;
        _timer!.Cancel();
        RecordEvent(new ValueLearned(LearnedValue));
        _outcome.SetResult(LearnedValue);
    }

    /// <summary>
    /// Backs off if the acceptor has promised a higher number. An acceptor also refuses a duplicate
    /// of the current Prepare, but that is no reason to give up.
    /// </summary>
    private void OnRefused(Refused refused)
    {
        _highestSeen = Math.Max(_highestSeen, refused.Promised);
        if (refused.Promised > ProposalNumber && !IsBackingOff) BackOff();
    }

    /// <summary>
    /// Waits for a random time, so that a rival can finish (§2.4). Late replies to the current
    /// attempt still count meanwhile, so the growing wait also copes with a slow network.
    /// </summary>
    private void BackOff()
    {
        IsBackingOff = true;
        var delay = _rules.BackOff ? Random.Next(TimeSpan.Zero, _backOffRange) : TimeSpan.Zero;
        SetTimer(delay, SendPrepare);

        var doubledRange = 2 * _backOffRange;
        _backOffRange = doubledRange < _options.MaxBackoff ? doubledRange : _options.MaxBackoff;
    }

    private void SetTimer(TimeSpan delay, Action action)
    {
        _timer?.Cancel();
        _timer = After(delay, action);
    }
}
