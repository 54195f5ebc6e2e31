using Workbook.Check;
using Workbook.Draw;
using Workbook.Stages;

namespace Workbook.Limits;

/// <summary>
/// The ladder of consistency models. The reader picks or types a history, and each rung shows what
/// its checker says. The history climbs as far as the models allow it.
/// </summary>
public sealed class LadderToy : Toy
{
    private const int MaxErrorLength = 200;
    private const int OperationsLadder = 0;
    private const int TransactionsLadder = 1;

    private const string InputName = "history";
    private const string EffectWithoutCause = "c1: Wx1\nc2: Rx1 Wy1\nc3: . Ry1 Rx-";
    private const string EachMissesTheOther = "c1: Wx1 Ry-\nc2: Wy1 Rx-";
    private const string StaleRead = "c1: Wx1\nc2: . Rx-";
    private const string WriteSkew = "T1: r x 0, w y 1\nT2: r y 0, w x 1";

    private readonly Dictionary<Rung, RungVerdict> _verdictByRung = [];
    private string _text = "";
    private LadderHistory? _history;

    /// <inheritdoc/>
    protected internal override string Title => "How high does this history climb?";

    /// <inheritdoc/>
    protected internal override string FreePlayPrompt =>
        "Write steps such as Wx1 Rx1 Ry-, where a dot skips a turn. Or write transactions: T1 0-5: r x 0, w y 1.";

    /// <inheritdoc/>
    protected internal override string Introduction
    {
        get
        {
            // If the text can't be parsed or judged, the reason holds the error message.
            var verdict = _verdictByRung[Rung.Strongest];
            if (verdict.Holds is null) return Words.Cut(verdict.Reason, MaxErrorLength);

            var outcome = HighestRung is null ? "stays **on the ground**" : $"climbs to **{HighestRung.Name}**";
            return $"This history {outcome}. Press a rung for its reason.";
        }
    }

    /// <inheritdoc/>
    protected internal override Scoreboard? Score => _verdictByRung[Rung.Strongest].Holds is { } holds
        ? new("The store looks like one machine.", holds,
            ($"{RungsClimbed} of {RungsFromGround.Count}", "rungs climbed"))
        : null;

    /// <inheritdoc/>
    protected internal override StageView Picture
    {
        get
        {
            var picture = _history is null ? null : new LadderPicture(_history);
            var ladder = _history?.Sessions is null ? TransactionsLadder : OperationsLadder;
            return new LadderView(
                DrawRung(Rung.Strongest),
                ("Single operations", [.. Rung.ForOperations.Select(DrawRung)]),
                ("Transactions", [.. Rung.ForTransactions.Select(DrawRung)]))
            {
                Climbed = _history is null ? null : ladder,
            };

            RungView DrawRung(Rung rung)
            {
                var verdict = _verdictByRung[rung];
                var asTransactions = ladder == TransactionsLadder || !Rung.ForOperations.Contains(rung);
                return new(rung.Name, rung.Example, verdict.Holds, DrawReason(rung))
                {
                    IsBesideNext = rung.IsBesideNext,
                    Picture = picture?.Draw(verdict, asTransactions),
                };
            }
        }
    }

    /// <inheritdoc/>
    protected internal override StageView Controls => new TextInputView(InputName, "Your history", _text);

    /// <inheritdoc/>
    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("An effect without its cause",
            CreateFirstStep(EffectWithoutCause, "c3 sees y, but not the x that led to it.",
                "**Wx1** writes 1 to x, **Rx1** reads it, and **Rx-** finds nothing. The two ladders make "
                + "different demands. Press any rung.")),
        new("Two winners",
            CreateFirstStep("c1: Wx1 Rx2\nc2: Wx2 Rx1", "The clients disagree on which write won.",
                "Neither write caused the other, so causal consistency lets each client order them as it likes. "
                + "**Causal+ demands one winner**, so that the replicas end up equal.")),
        new("Each misses the other",
            CreateFirstStep(EachMissesTheOther, "Both write, and neither sees the other’s write.",
                "Two data centers that don’t wait for each other can do this. But **in any single order, one write "
                + "is first**, and the other client must then see it.")),
        new("A stale read",
            CreateFirstStep(StaleRead, "c2 misses a write that has finished.",
                "One order explains this: the read goes first. That order contradicts real time, and **real "
                + "time is what linearizability adds.**"),
            CreateStep("Let c2 read 1", "c1: Wx1\nc2: . Rx1", "The history reaches the top.",
                "A single machine could have given these answers. Each operation is also a tiny transaction, so "
                + "**the top rung belongs to both ladders.**")),
        new("A lost update",
            CreateFirstStep("T1: r x 0, w x 1\nT2: r x 0, w x 2", "Two updates start from the same value.",
                "Transactions have their own ladder. Here **r x 0** reads 0 from x, and **w x 1** writes 1. "
                + "T1 and T2 overlap and write the same record, so even snapshot isolation would abort one.")),
        new("Write skew",
            CreateFirstStep(WriteSkew, "Each transaction misses the other’s write.",
                "Both read the same snapshot, and they write different records, so **snapshot isolation commits "
                + "both.** If they had run one at a time, the second would have read a 1.")),
        new("An old snapshot",
            CreateFirstStep("T1 0-1: w x 1, w y 1\nT2 2-3: r x 0, r y 0", "T2 misses a transaction that has finished.",
                "T2 sees none of T1, as if it had run first. **Serializability accepts any order**, even one that "
                + "contradicts real time."),
            CreateStep("Let T2 see T1", "T1 0-1: w x 1, w y 1\nT2 2-3: r x 1, r y 1", "The history reaches the top.",
                "Now the order agrees with real time. **Spanner’s commit wait pays for this last rung.** "
                + "In free play, write your own history.")),
    ];

    /// <inheritdoc/>
    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("lift “A stale read” to the top with the same values",
            () => HighestRung == Rung.Strongest && CountChangesFrom(StaleRead) == 0)
        {
            StartingScript = ScriptOf(StaleRead),
            Hint = "The dot makes c2 wait until the write has finished.",
            Lesson = "A read that overlaps a write may take effect first. Only a finished write must be seen.",
            SolutionScript = ScriptOf("c1: Wx1\nc2: Rx-"),
        },
        new("lift “Each misses the other” by changing one read", IsLiftedByOneRead)
        {
            StartingScript = ScriptOf(EachMissesTheOther),
            Hint = "Suppose that c1’s steps both go first. What must c2 read?",
            Lesson =
                "One client may miss the other’s write, but not both. The order then puts that client first.",
            SolutionScript = ScriptOf("c1: Wx1 Ry-\nc2: Wy1 Rx1"),
        },
        new("push “Write skew” off the ladder with one more write", IsPushedOffByOneWrite)
        {
            StartingScript = ScriptOf(WriteSkew),
            Hint = "Snapshot isolation ignores what overlapping transactions read. What does it compare?",
            Lesson = "Two overlapping writers of one record can’t both commit. So a program can prevent write skew "
                + "by writing a record that it has only read.",
            SolutionScript = ScriptOf("T1: r x 0, w y 1, w x 2\nT2: r y 0, w x 1"),
        },
        new("let two transactions see two writes in opposite orders", IsLongFork)
        {
            StartingScript = ScriptOf("T1: w x 1 / T2: w y 1\nT3: r x 1, r y 1\nT4: r x 1, r y 1"),
            Hint = "T3 should see only the write of T1, and T4 only that of T2.",
            Lesson = "This is a long fork. All snapshots come from one order of commits, so snapshot isolation "
                + "forbids it.",
            SolutionScript = ScriptOf("T1: w x 1 / T2: w y 1\nT3: r x 1, r y 0\nT4: r x 0, r y 1"),
        },
    ];

    /// <summary>The rungs of this history's own ladder, from the ground up.</summary>
    private List<Rung> RungsFromGround
    {
        get
        {
            var rungsFromTop = _history?.Sessions is null ? Rung.ForTransactions : Rung.ForOperations;
            return [.. rungsFromTop.Reverse(), Rung.Strongest];
        }
    }

    private int RungsClimbed => RungsFromGround.TakeWhile(rung => _verdictByRung[rung].Holds == true).Count();

    private Rung? HighestRung => RungsFromGround.Take(RungsClimbed).LastOrDefault();

    private List<string> Steps => StepsOf(_history);

    /// <inheritdoc/>
    protected override void Compute()
    {
        _text = ReadInput(InputName, EffectWithoutCause);
        var parseError = "";
        try
        {
            _history = LadderHistory.Parse(_text);
        }
        catch (FormatException exception)
        {
            // Half-typed text rarely parses, so the toy shows the error instead of failing.
            parseError = exception.Message;
        }

        Rung[] allRungs = [Rung.Strongest, .. Rung.ForOperations, .. Rung.ForTransactions];
        foreach (var rung in allRungs)
            _verdictByRung[rung] = _history is null ? new(Holds: null, parseError) : rung.Judge(_history);
    }

    private static string ScriptOf(string history)
    {
        var escapedHistory = history.Replace("\n", "%0A");
        return $"seed 1; set {InputName} {escapedHistory}";
    }

    private static GuidedStep CreateFirstStep(string history, string headline, string text) =>
        CreateStep(button: "", history, headline, text);

    private static GuidedStep CreateStep(string button, string history, string headline, string text) =>
        new(headline, text) { ButtonLabel = button, Script = ScriptOf(history) };

    /// <summary>Each step with its client, but without its time: <c>r x 0 c1</c>.</summary>
    private static List<string> StepsOf(LadderHistory? history) =>
    [
        .. from transaction in history?.Transactions.Transactions ?? []
           from step in transaction.Operations
           select $"{step} {transaction.Client}",
    ];

    private PanelView DrawReason(Rung rung)
    {
        var (holds, reason) = _verdictByRung[rung];
        var title = rung.Name + holds switch { true => ": yes", false => ": no", null => "" };
        var definition = new TextView(rung.Definition, TextStyle.Note);

        // Non-breaking spaces keep “x = 1” on one line.
        var explanation = new TextView(reason.Replace(" = ", "\u00a0=\u00a0", StringComparison.Ordinal));
        return new(title, StackView.Column(definition, explanation) with { Wraps = true })
        {
            Finality = Finality.Final,
            Hue = holds switch { true => Hue.Good, false => Hue.Bad, null => Hue.Gray },
        };
    }

    private RungVerdict VerdictOf(string rungName)
    {
        var rung = _verdictByRung.Keys.Single(candidate => candidate.Name == rungName);
        return _verdictByRung[rung];
    }

    /// <summary>Counts the steps that differ from a history's; null for another length.</summary>
    private int? CountChangesFrom(string original)
    {
        var originalSteps = StepsOf(LadderHistory.Parse(original));
        if (originalSteps.Count != Steps.Count) return null;
        return originalSteps.Zip(Steps).Count(pair => pair.First != pair.Second);
    }

    private bool IsLiftedByOneRead()
    {
        if (VerdictOf(Rung.SequentialName).Holds != true) return false;

        var readCount = Steps.Count(step => step.StartsWith("r "));
        return CountChangesFrom(EachMissesTheOther) == 1 && readCount == 2;
    }

    private bool IsPushedOffByOneWrite()
    {
        if (VerdictOf(Rung.SnapshotIsolationName).Holds != false) return false;

        var originalSteps = StepsOf(LadderHistory.Parse(WriteSkew));
        if (Steps.Count != originalSteps.Count + 1 || !originalSteps.All(Steps.Contains)) return false;

        var addedSteps = Steps.Except(originalSteps).ToList();
        var isOneWriteAdded = addedSteps.Count == 1 && addedSteps[0].StartsWith('w');

        // The violation must be a cycle of dependencies between the transactions.
        return isOneWriteAdded && _history!.Transactions.IsSnapshotIsolated(SearchLimits.ForOneRun).Cycle.Count > 0;
    }

    private bool IsLongFork() => VerdictOf(Rung.SnapshotIsolationName).Holds == false
        && _history!.Transactions.IsSnapshotIsolated(SearchLimits.ForOneRun).Anomaly
            == $"{Anomalies.GNonadjacent} {Anomalies.LongFork}";
}
