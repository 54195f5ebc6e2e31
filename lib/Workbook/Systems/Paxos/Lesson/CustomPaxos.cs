using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Paxos;

/// <summary>
/// One proposer's only attempt in a small run, with the acceptors that it can reach.
/// </summary>
/// <param name="OwnValue">The value that the proposer wants.</param>
/// <param name="Prepare">The acceptors that get its Prepare: <c>a1 a2</c>.</param>
/// <param name="Accept">The acceptors that get its Accept. All its other messages are lost.</param>
public sealed record Attempt(string OwnValue, string Prepare, string Accept)
{
    internal string[] PrepareReceivers => SplitNames(Prepare);

    internal string[] AcceptReceivers => SplitNames(Accept);

    internal bool CanReach(NodeId acceptor, Message message)
    {
        var receivers = message is Prepare ? Prepare : Accept;
        return receivers.Contains(acceptor.Name, StringComparison.Ordinal);
    }

    private static string[] SplitNames(string names) => names.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>
/// A reader's own Paxos, to be tried in every order of a small run. It is judged from outside, by
/// its messages: an acceptor has accepted a proposal when it sends <see cref="Accepted"/>.
/// </summary>
/// <param name="acceptor">Builds an acceptor. The run has three: a1, a2 and a3.</param>
/// <param name="proposer">
/// Builds a proposer from its number, its own value, and an action to call with the value that it
/// learns.
/// </param>
public sealed class CustomPaxos(Func<Process> acceptor, Func<long, string, Action<string>, Process> proposer)
{
    private const int MaxAttempts = 4;
    private const int MaxOrders = 2_500;
    private const int MaxEvents = 200;
    private const int Majority = 2;

    /// <summary>The names of the acceptors.</summary>
    public static IReadOnlyList<NodeId> Acceptors { get; } = ["a1", "a2", "a3"];

    /// <summary>Makes every acceptor crash and restart after each message that it gets.</summary>
    internal bool RestartsAcceptors { get; init; }

    /// <summary>
    /// Runs every order in which the messages can arrive, up to 2,500 orders. It checks agreement,
    /// validity and learning, and that the highest number succeeds if it reaches majorities.
    /// </summary>
    /// <param name="attempts">
    /// The attempts of p1, p2 and so on, which have the numbers 1, 2 and so on.
    /// </param>
    /// <exception cref="ArgumentException">
    /// There are not 1 to 4 attempts, or one names an unknown acceptor.
    /// </exception>
    public CustomPaxosVerdict TryEveryOrder(params IReadOnlyList<Attempt> attempts)
    {
        ValidateAttempts(attempts);

        NodeId[] proposers = [.. Enumerable.Range(1, attempts.Count).Select(number => (NodeId)$"p{number}")];

        // A proposer has one attempt, so an early timeout would rightly leave it without a value.
        var bounds = new Bounds
        {
            Independent = [.. Acceptors, .. proposers],
            Steps = MaxEvents,
            EarlyTimers = 0,
            Seeds = 1,
        };
        var exploration = Explore.Everything(
            schedule => Play(schedule, proposers, attempts), bounds, MaxOrders, countFailures: true);
        return new(exploration, attempts.Count);
    }

    private static void ValidateAttempts(IReadOnlyList<Attempt> attempts)
    {
        if (attempts.Count is < 1 or > MaxAttempts)
            throw new ArgumentException($"Give 1 to {MaxAttempts} attempts, because more have too many orders.");
        if (attempts.Any(attempt => attempt is not { OwnValue: not null, Prepare: not null, Accept: not null }))
            throw new ArgumentException("Give each attempt a wish and two lists of acceptors; \"\" names none.");

        foreach (var name in attempts.SelectMany(attempt => attempt.PrepareReceivers.Concat(attempt.AcceptReceivers)))
        {
            if (!Acceptors.Contains(name))
                throw new ArgumentException($"There is no acceptor “{name}”: name some of a1, a2 and a3.");
        }
    }

    private ScenarioRun Play(Schedule schedule, NodeId[] proposers, IReadOnlyList<Attempt> attempts)
    {
        var run = new Simulation(schedule) { View = PaxosDiagrams.View };
        var observer = new PaxosObserver(run, Acceptors);
        var explanation = new PaxosExplanation(run, observer);
        var informedProposers = new HashSet<NodeId>();
        run.Always(() => observer.Violation);

        // Nothing releases a held message, so holding it loses it.
        run.Network.Hold(IsLost);

        var played = ScenarioRun.Play(run, _ =>
        {
            foreach (var name in Acceptors) run.Add(name, acceptor);
            foreach (var (index, name) in proposers.Index())
                AddProposer(name, number: index + 1, attempts[index].OwnValue);
            if (RestartsAcceptors) RestartAfterEachMessage(run);
            run.RunFor(1.Seconds());
        });
        var hasPassed = played.Verdict == Verdict.Yes;
        if (hasPassed) played = played.WithViolation(observer.EarlyLearningViolation ?? CheckProgress());
        return played with { Frames = explanation.Frames };

        bool IsLost(HeldMessage sent)
        {
            var proposerIndex = Array.IndexOf(proposers, sent.From);
            return proposerIndex >= 0 && !attempts[proposerIndex].CanReach(sent.To, sent.Message);
        }

        void AddProposer(NodeId name, long number, string ownValue)
        {
            observer.RecordOwnValue(ownValue);
            run.Add(name, () => proposer(number, ownValue, OnLearned));

            void OnLearned(string value)
            {
                informedProposers.Add(name);
                observer.RecordLearnedValue(name, value);
            }
        }

        Violation? CheckProgress()
        {
            var lastProposer = proposers[^1];
            if (informedProposers.Contains(lastProposer) || !CanReachMajorities(attempts[^1])) return null;

            var message = $"{lastProposer} has the highest number and reaches a majority, but learns nothing.";
            return new(PaxosProperties.Progress, message) { IsLiveness = true };
        }
    }

    private static bool CanReachMajorities(Attempt attempt) =>
        attempt.PrepareReceivers.Distinct().Count() >= Majority
        && attempt.AcceptReceivers.Distinct().Count() >= Majority;

    private static void RestartAfterEachMessage(Simulation run)
    {
        NodeId receiver = default;
        run.Network.Arriving += delivery => receiver = delivery.To.Id;
        run.AfterEach += () =>
        {
            if (Acceptors.Contains(receiver) && run.Failure is null) run.Crash(receiver).Restart(receiver);
            receiver = default;
        };
    }
}

/// <summary>The outcome of every order of a small run, with the limits of what it proves.</summary>
/// <param name="Exploration">The orders.</param>
/// <param name="Proposers">The number of proposers.</param>
[TypeFormatterSource]
public sealed record CustomPaxosVerdict(Exploration Exploration, int Proposers) : IDisplay
{
    private string Summary => (Exploration.Verdict, Exploration.IsCutOff) switch
    {
        (Verdict.No, _) => $"✗ Something goes wrong in {Words.Number(Exploration.Violations.Count)} of {OrdersText}. "
            + "This is the shortest of them.",
        (Verdict.Yes, false) => $"✓ Nothing goes wrong in {OrdersText}.\n{BoundsText}",
        (Verdict.Yes, true) => $"? Nothing goes wrong in {OrdersText}: there are more, or some never end. "
            + "Let fewer messages arrive.",
        _ => Exploration.ToString(),
    };

    private string OrdersText => Exploration.DescribeRuns();

    private string BoundsText => Exploration.Omissions.Except(FaultEffect.Loss).Qualify(
        $"Bounds: 3 acceptors, {Words.Count(Proposers, "proposer")} with one attempt each, "
        + "and the losses that you gave");

    /// <summary>The verdict, and the story of the shortest order that goes wrong.</summary>
    public MimeBundle ToMimeBundle()
    {
        var story = Exploration.Counterexample?.Story();
        var summary = MimeBundle.Text(Summary);
        if (story is null) return summary;
        return new(summary.Html + story.ToMimeBundle().Html, $"{Summary}\n{story}");
    }

    /// <summary>The same as text.</summary>
    public override string ToString() => ToMimeBundle().Plain;
}
