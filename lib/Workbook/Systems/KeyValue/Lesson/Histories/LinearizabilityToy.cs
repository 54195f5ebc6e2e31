using Workbook.Check;
using Workbook.Draw;
using Workbook.Stages;

namespace Workbook.KeyValue;

/// <summary>
/// A history to drag. After each change, <see cref="History.IsLinearizable"/> judges it again, and
/// the picture shows the order or the contradiction.
/// </summary>
public sealed class LinearizabilityToy : Toy
{
    private const string InputName = "history";

    // In a history, “Alice write 1 8-64” is a write of 1 that begins at time 8 and ends at 64.
    private const string AllIsWell = "Alice write 1 8-64, Bob write 2 76-176, Carol read 1 44-108, Dave read 2 128-192";
    private const string BackInTime =
        "Alice write 1 4-60, Bob write 2 28-188, Carol read 2 72-128, Dave read 1 140-196";

    private Linearizability _verdict = null!;
    private VerdictPicture _picture = null!;
    private TimeNote[] _notes = [];

    /// <inheritdoc/>
    protected internal override string Title => "Could a single server do this?";

    /// <inheritdoc/>
    protected internal override string FreePlayPrompt => "Drag a bar or one of its ends, or press a number.";

    /// <inheritdoc/>
    protected internal override string Introduction => _picture.Sentence;

    /// <inheritdoc/>
    protected internal override Scoreboard Score => new(
        "Linearizable: many servers look like one.", IsLegal,
        ("", IsLegal ? "A legal order exists" : "No legal order exists"));

    /// <inheritdoc/>
    protected internal override StageView Picture =>
        new TimelineView(SharedX.EndTime, _picture.Lanes) { Input = InputName, Marks = [.. _picture.Marks, .. _notes] };

    /// <inheritdoc/>
    protected internal override StageView Controls => new TextView(FreePlayPrompt);

    /// <inheritdoc/>
    protected internal override IEnumerable<StageScenario> Scenarios =>
    [
        new("All is well",
            CreateStep("", AllIsWell, "Four clients share x, which starts at 0.",
                "Each bar is a request, from call to answer. It takes effect at **one instant ◆** in between. "
                + "The answers are right if the ◆ can be placed so that every read gets the latest write."),
            CreateStep("Let Carol read 2", AllIsWell.Replace("Carol read 1", "Carol read 2"),
                "That answer is right, too.",
                "Carol’s read overlaps Bob’s write, so either may go first. Many servers may keep x, but **a single "
                + "one could have given all these answers.** Such a history of requests is **linearizable**.") with
            {
                Guess = new("Suppose that Carol gets 2, although Bob’s write has not ended. Could one server do that?",
                    ["Yes", "No"], "Yes"),
            }),
        new("A stale read",
            CreateStep("", "Alice write 1 4-60, Bob write 2 72-128, Carol read 1 12-68, Dave read 1 140-196",
                "Dave gets an old value.",
                "Bob’s write of 2 ends before Dave even asks, but Dave reads 1. Perhaps Dave’s server has missed the "
                + "write. **A single server would never do that.**"),
            CreateStep("Let Dave ask sooner",
                "Alice write 1 4-60, Bob write 2 72-128, Carol read 1 12-68, Dave read 1 100-196",
                "Now the same answer is right.",
                "Dave’s read overlaps Bob’s write, so it may take effect first. Its answer was just slow. "
                + "Drag the start of Dave’s read, and find where the verdict flips.")),
        new("Back in time",
            CreateStep("", BackInTime, "Carol sees 2, and later Dave sees 1.",
                "Each read alone is fine, because Bob’s write is still under way. But **once anybody has seen the "
                + "new value, no later read may return the old one.**")),
        new("From the future",
            CreateStep("", "Alice write 1 4-60, Bob write 2 124-180, Carol read 2 48-104, Dave read 2 140-196",
                "Carol reads 2 before Bob writes it.",
                "Carol’s read ends before Bob’s write begins. **Nobody can read a value before it is written.** "
                + "Drag either bar until they overlap.")),
        new("Two opinions",
            CreateStep("",
                "Alice write 1 4-150, Bob write 2 24-190, Carol read 2 30-86, Carol read 1 116-172, "
                + "Dave read 1 50-106, Dave read 2 136-192",
                "Carol and Dave disagree.",
                "The writes overlap, so either may go first. But Carol sees 2 and then 1, and Dave sees 1 and then 2. "
                + "**All clients must see the same order.** No dragging can repair this.")),
        new("The same value twice",
            CreateStep("", "Alice write 1 4-60, Bob write 2 72-128, Carol write 1 116-172, Dave read 1 140-196",
                "This read only looks stale.",
                "Dave reads 1 after Bob has written 2. That is fine, because **Carol writes 1 again.** "
                + "Change what Carol writes, and Dave’s answer becomes impossible.")),
    ];

    /// <inheritdoc/>
    protected internal override IEnumerable<Challenge> Challenges =>
    [
        new("legally read 0 after both writes begin", IsZeroReadLate)
        {
            StartingScript = ScriptOf(AllIsWell),
            Hint = "A write need not take effect when it begins. How late can it be? (Writing 0 doesn’t count.)",
            Lesson =
                "A write may take effect at any instant until its answer. Until then, a client can’t count on it.",
            SolutionScript =
                ScriptOf("Alice write 1 8-120, Bob write 2 76-176, Carol read 0 84-140, Dave read 2 128-192"),
        },
        new("let the later write take effect first", IsLaterWriteOverwritten)
        {
            StartingScript = ScriptOf(AllIsWell),
            Hint = "One write begins later and ends later. Yet a read after both must return the other’s value.",
            Lesson =
                "Writes that overlap may take effect in either order. Only a gap between two bars fixes theirs.",
            SolutionScript =
                ScriptOf("Alice write 1 8-100, Bob write 2 60-128, Carol read 2 44-108, Dave read 1 140-196"),
        },
        new("repair “Back in time” by moving writes", IsBackInTimeRepaired)
        {
            StartingScript = ScriptOf(BackInTime),
            Hint = "Leave the reads and all numbers alone. In which order must the writes take effect?",
            Lesson =
                "Alice’s write now takes effect between the two reads. So 2 is the old value, and 1 the new one.",
            SolutionScript = ScriptOf(BackInTime.Replace("4-60", "4-150")),
        },
        new("break it while both reads overlap both writes", IsIllegalDespiteOverlaps)
        {
            StartingScript =
                ScriptOf("Alice write 1 8-180, Bob write 2 20-192, Carol read 1 40-120, Dave read 2 90-170"),
            Hint = "Read only values that x can have. Must the two reads overlap each other?",
            Lesson = "Each read alone is fine. But the first shows that x has left 0, and the second says that it "
                + "hasn’t. Two replicas, one of them behind, can do that.",
            SolutionScript =
                ScriptOf("Alice write 1 8-180, Bob write 2 20-192, Carol read 1 40-96, Dave read 0 114-170"),
        },
    ];

    private bool IsLegal => _verdict.Verdict == Verdict.Yes;

    private List<Operation> Writes => [.. _verdict.History.Operations.Where(operation => operation.IsWrite)];

    private List<Operation> Reads => [.. _verdict.History.Operations.Where(operation => !operation.IsWrite)];

    /// <inheritdoc/>
    protected override void Compute()
    {
        var text = ReadInput(InputName, AllIsWell);

        // The opening history gets two tips, each at a time on a client's lane.
        if (text == AllIsWell) _notes = [new("Alice", 64, "drag an end"), new("Bob", 134, "press to change")];
        _verdict = SharedX.Parse(text).IsLinearizable(SharedX.Register, SearchLimits.ForOneRun);
        _picture = new(_verdict);
    }

    private static string ScriptOf(string history) => $"seed 1; set {InputName} {history}";

    private static GuidedStep CreateStep(string button, string history, string headline, string text) =>
        new(headline, text) { ButtonLabel = button, Script = ScriptOf(history) };

    private bool IsZeroReadLate()
    {
        if (!IsLegal || Writes.Count != 2) return false;
        if (Writes.Exists(write => write.Value == SharedX.InitialValue)) return false;
        var lastWriteStart = Writes.Max(write => write.Invoked);
        return Reads.Exists(read => read.Value == SharedX.InitialValue && read.Invoked > lastWriteStart);
    }

    private bool IsLaterWriteOverwritten()
    {
        var writes = Writes.OrderBy(write => write.Invoked).ToList();
        if (!IsLegal || writes is not [var first, var second]) return false;
        var isSecondLater = first.Invoked < second.Invoked && first.Returned < second.Returned;
        if (!isSecondLater || first.Value == second.Value) return false;
        return Reads.Exists(read => second.Precedes(read) && read.Value == first.Value);
    }

    private bool IsBackInTimeRepaired()
    {
        if (!IsLegal) return false;
        if (Writes is not [{ Client: "Alice", Argument: "1" }, { Client: "Bob", Argument: "2" }]) return false;
        var originalReads = SharedX.Parse(BackInTime).Operations.Where(operation => !operation.IsWrite);
        return Reads.SequenceEqual(originalReads);
    }

    private bool IsIllegalDespiteOverlaps()
    {
        if (IsLegal || Reads.Count != 2 || Writes.Count != 2) return false;
        return Reads.TrueForAll(read => IsConcurrentWithAllWrites(read) && HasPossibleValue(read));
    }

    private bool IsConcurrentWithAllWrites(Operation read) =>
        Writes.TrueForAll(write => !write.Precedes(read) && !read.Precedes(write));

    private bool HasPossibleValue(Operation read) =>
        read.Value == SharedX.InitialValue || Writes.Exists(write => write.Value == read.Value);
}
