using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Draw;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A notebook and its run, ready to be laid out: all text is HTML already, and nothing is left to
/// decide.
/// </summary>
/// <param name="Card">Its card.</param>
/// <param name="Blocks">The cells, in order.</param>
/// <param name="Contents">The headings that its contents list.</param>
/// <param name="Elapsed">Real time its cells took; null when they were not run.</param>
/// <param name="Failure">One sentence when the notebook could not be read or run at all; otherwise
/// null.</param>
public sealed partial record LecturePage(
    LectureCard Card,
    IReadOnlyList<PageBlock> Blocks,
    IReadOnlyList<Heading> Contents,
    TimeSpan? Elapsed,
    string? Failure)
{
    /// <summary>The id of the place below the opening. <c>read-on.js</c> leads there.</summary>
    internal const string ReadOnId = "read-on";

    /// <summary>Styles and scripts that several outputs need, each once.</summary>
    public IReadOnlyList<string> HeadElements { get; init; } = [];

    /// <summary>The texts of those scripts, by their files relative to the site's folder.</summary>
    public IReadOnlyDictionary<string, string> Scripts { get; init; } = new Dictionary<string, string>();

    /// <summary>
    /// The symbol table for the names in its code, as JSON; null when it is empty.
    /// </summary>
    public string? Symbols { get; init; }

    /// <summary>Its search records.</summary>
    public IReadOnlyList<SearchRecord> Search { get; init; } = [];

    /// <summary>The places where its text uses the glossary's terms.</summary>
    public IReadOnlyList<Mention> Mentions { get; init; } = [];

    /// <summary>The links and pictures whose targets must be checked.</summary>
    public IReadOnlyList<PageLink> Links { get; init; } = [];

    /// <summary>Whether it needs MathJax.</summary>
    public bool HasFormula { get; init; }

    /// <summary>The cells that the page Practice takes from it.</summary>
    public IReadOnlyList<PracticeCell> Practice { get; init; } = [];

    /// <summary>All that counts as progress in it; null when it could not be read.</summary>
    internal LectureTasks? Tasks { get; init; }

    /// <summary>The way its cells run in a browser; null when it could not be read.</summary>
    internal PagePlan? Plan { get; init; }

    /// <summary>All code cells, also those that are folded.</summary>
    public IEnumerable<CodeCellBlock> Cells => Flatten(Blocks).OfType<CodeCellBlock>();

    /// <summary>
    /// Whether the notebook itself opens with a heading of level 1, so that the page must not add
    /// one.
    /// </summary>
    public bool HasHeading => Contents.Any(heading => heading.Level == 1);

    /// <summary>
    /// The number of blocks above the stage that opens the page; 0 if no stage opens it. They hold
    /// the title, the paper, perhaps the stage's heading, and nothing else that a reader sees.
    /// </summary>
    internal int TitleBlockCount
    {
        get
        {
            var leadingBlocks = Blocks
                .TakeWhile(block =>
                    block is TextBlock { Kind: null } or CodeCellBlock { IsInputRemoved: true, Outputs.Count: 0 })
                .ToList();
            var isStageNext = Blocks.ElementAtOrDefault(leadingBlocks.Count) is CodeCellBlock { HasStage: true };
            if (!HasHeading || !isStageNext) return 0;

            var html = string.Concat(leadingBlocks.OfType<TextBlock>().Select(text => text.Html));
            return TitleAndBylineRegex().IsMatch(html) ? leadingBlocks.Count : 0;
        }
    }

    /// <summary>The blocks of single cells, out of all folds.</summary>
    internal static IEnumerable<PageBlock> Flatten(IEnumerable<PageBlock> blocks) => blocks.SelectMany(FlattenBlock);

    private static IEnumerable<PageBlock> FlattenBlock(PageBlock block) => block switch
    {
        SolutionBlock solution => Flatten(solution.Blocks),
        FoldBlock fold => Flatten(fold.Blocks),
        DeeperBlock section => Flatten(section.Blocks),
        ProtocolBlock pair => [pair.Protocol, pair.Check],
        _ => [block],
    };

    /// <summary>
    /// Text that is short enough for the title row above a stage: only headings, and perhaps a
    /// paragraph in italics.
    /// </summary>
    [GeneratedRegex(
        """
        \A (<h\d.*\n)+                              # the title
        (<p><em> (?s:(?!</p>).)* </em></p>\n)?      # one paragraph in italics
        (<h\d.*\n)* \z                              # the stage's heading
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex TitleAndBylineRegex();
}

/// <summary>One block of a page: a cell, or several cells folded together.</summary>
public abstract record PageBlock;

/// <summary>A text cell.</summary>
/// <param name="Html">Its HTML.</param>
/// <param name="Kind">Its style: <c>exercise</c> or <c>ecosystem</c>; null for plain text.</param>
public sealed record TextBlock(string Html, string? Kind) : PageBlock
{
    /// <summary>Its first heading; null when it has none.</summary>
    internal TextHeading? Heading { get; init; }

    /// <summary>The level of its first heading; null when it has none.</summary>
    public int? Level => Heading?.Level;

    /// <summary>The cell id of an exercise that has a check; otherwise null.</summary>
    public string? Exercise { get; init; }

    /// <summary>Whether a lab's workbench keeps this text at hand.</summary>
    public bool IsReference { get; init; }
}

/// <summary>A question that the reader answers before reading on.</summary>
/// <param name="Id">The id of its element.</param>
/// <param name="Cell">The cell's id, under which the reader's answer is kept.</param>
/// <param name="Html">The question.</param>
/// <param name="Choices">
/// The choices, as HTML; empty when the reader writes a guess of their own.
/// </param>
/// <param name="Answer">
/// The number of the right choice, from 1; null when there is no single one.
/// </param>
public sealed record PredictionBlock(string Id, string Cell, string Html, IReadOnlyList<string> Choices, int? Answer)
    : PageBlock
{
    /// <summary>
    /// An explanation for each choice, as HTML: why it is tempting but wrong, or why it is right.
    /// Empty when the author gives none.
    /// </summary>
    public IReadOnlyList<string> Reasons { get; init; } = [];

    /// <summary>
    /// The numbers of the choices, from 1, in the order shown. The answer and a reader's saved pick
    /// use these numbers, so neither depends on the order.
    /// </summary>
    public IReadOnlyList<int> Order { get; init; } = [];

    /// <summary>
    /// Tells whether a reader's saved pick still fits the question. It changes with the right
    /// answer, and with the words of the question and its choices.
    /// </summary>
    public string Version { get; init; } = "";
}

/// <summary>A code cell with all it showed.</summary>
/// <param name="Id">The id of its element.</param>
/// <param name="Html">Its code in colors.</param>
/// <param name="Lines">The number of lines of code.</param>
/// <param name="IsInputFolded">Whether the author asked for the code to be folded.</param>
/// <param name="Kind">Its style, as in <see cref="TextBlock.Kind"/>.</param>
/// <param name="Outcome">The way it ended.</param>
/// <param name="Reason">One sentence when it did not succeed.</param>
/// <param name="Elapsed">Its running time as text; null when that is too short to mention.</param>
/// <param name="Outputs">Its outputs.</param>
public sealed record CodeCellBlock(
    string Id,
    string Html,
    int Lines,
    bool IsInputFolded,
    string? Kind,
    CellOutcome Outcome,
    string? Reason,
    string? Elapsed,
    IReadOnlyList<OutputBlock> Outputs) : PageBlock
{
    /// <summary>Whether it shows a stage, which needs the width of the window.</summary>
    internal bool HasStage => Outputs.OfType<MarkupOutput>()
        .Any(output => output.Html.Contains("<div class=\"wb-stage\"", StringComparison.Ordinal));

    /// <summary>
    /// Whether it can run in the page: it needs no package or server, not even through other cells.
    /// </summary>
    public bool CanRun { get; init; }

    /// <summary>Whether it can't run in the page, because the author has removed code.</summary>
    public bool NeedsRemovedCode { get; init; }

    /// <summary>
    /// Its role in a lab's workbench (<c>code</c>, <c>tests</c> or <c>stage</c>), and its name.
    /// </summary>
    public (string Role, string Name)? Workbench { get; init; }

    /// <summary>For a check beside its protocol, the id of the protocol's element.</summary>
    public string? CheckedProtocolId { get; init; }

    /// <summary>Whether the reader can run it on a file of their own.</summary>
    public bool OpensFile { get; init; }

    /// <summary>Whether its code is only shown, so that no other cell may depend on it.</summary>
    public bool IsInert { get; init; }

    /// <summary>
    /// Whether its code is invisible. The code stays in the page for the cells that need it.
    /// </summary>
    public bool IsInputRemoved { get; init; }

    /// <summary>
    /// The number of lines at its top that only load libraries and import namespaces.
    /// </summary>
    public int SetupLineCount { get; init; }

    /// <summary>The day its outputs were recorded; null when they are fresh.</summary>
    public DateOnly? RecordedOn { get; init; }

    /// <summary>Whether a reader comes to it for its picture, and not for its code.</summary>
    public bool IsIllustration { get; init; }

    /// <summary>Whether an exercise's text stands above it, so that it needs no label.</summary>
    public bool FollowsItsText { get; init; }

    /// <summary>
    /// The cell id of the exercise that it checks, and the name of that check; otherwise null.
    /// </summary>
    public (string Exercise, string Name)? Checks { get; init; }

    /// <summary>Whether its outputs are left out, because its starter code fails a check.</summary>
    public bool IsUntried { get; init; }

    /// <summary>Whether its outputs are folded.</summary>
    public bool IsOutputFolded { get; init; }
}

/// <summary>Cells that the reader opens only after having tried.</summary>
/// <param name="Blocks">The cells.</param>
public sealed record SolutionBlock(IReadOnlyList<PageBlock> Blocks) : PageBlock
{
    /// <summary>Whether the cell above it checks an exercise.</summary>
    public bool FollowsCheck { get; init; }
}

/// <summary>Optional cells, folded together beside the lecture's main path.</summary>
/// <param name="Summary">Plain text that says what is inside.</param>
/// <param name="Blocks">The cells.</param>
public sealed record FoldBlock(string Summary, IReadOnlyList<PageBlock> Blocks) : PageBlock;

/// <summary>A section of "Going further", folded under its heading.</summary>
/// <param name="Heading">The heading's element, as HTML.</param>
/// <param name="Blocks">The cells.</param>
public sealed record DeeperBlock(string Heading, IReadOnlyList<PageBlock> Blocks) : PageBlock
{
    /// <summary>Whether one of its cells failed. Such a fold is open from the start.</summary>
    internal bool HasFailure => CountBlocks(block => block is CodeCellBlock { Outcome: CellOutcome.Failed }) > 0;

    /// <summary>The things to do and to see in it: <c>1 prediction · 2 pictures</c>.</summary>
    internal string ContentSummary
    {
        get
        {
            (int Count, string Noun)[] tallies =
            [
                (CountBlocks(block => block is TextBlock { Kind: CellTag.Exercise }), "exercise"),
                (CountBlocks(block => block is PredictionBlock), "prediction"),
                (CountBlocks(block => block is CodeCellBlock { IsIllustration: true }), "picture"),
            ];
            var phrases = tallies.Where(tally => tally.Count > 0).Select(tally => Words.Count(tally.Count, tally.Noun));
            return string.Join(" · ", phrases);
        }
    }

    private int CountBlocks(Func<PageBlock, bool> isWanted) => LecturePage.Flatten(Blocks).Count(isWanted);
}
