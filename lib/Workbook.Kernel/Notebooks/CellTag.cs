namespace Workbook.Kernel.Notebooks;

/// <summary>
/// The tags that tell the site what a cell is for. A cell without a tag is shown unchanged.
/// </summary>
internal static class CellTag
{
    /// <summary>Something for the reader to do.</summary>
    internal const string Exercise = "exercise";

    /// <summary>An exercise without a check, or a question that does not count.</summary>
    internal const string OpenEnded = "open-ended";

    /// <summary>
    /// A cell of a lab's workbench: the student's code, the tests of a part, a stage, or a text to
    /// look things up in.
    /// </summary>
    internal const string Workbench = "workbench";

    /// <summary>Code that builds a lecture's idea; see <see cref="ProtocolSection"/>.</summary>
    internal const string Protocol = "protocol";

    /// <summary>An answer to an exercise, which is folded.</summary>
    internal const string Solution = "solution";

    /// <summary>A question that the reader answers before the page shows what happens.</summary>
    internal const string Prediction = "prediction";

    /// <summary>
    /// The practice page shows this cell as the context of the next question. Without the tag, it
    /// shows the cell above the question.
    /// </summary>
    internal const string Context = "context";

    /// <summary>A cell that uses packages from outside.</summary>
    internal const string Ecosystem = "ecosystem";

    /// <summary>Code that is folded.</summary>
    internal const string HideInput = "hide-input";

    /// <summary>The site's first page also shows this protocol, or this cell's output.</summary>
    internal const string FirstPage = "first-page";

    /// <summary>The cell's output is folded.</summary>
    internal const string HideOutput = "hide-output";

    /// <summary>The whole cell is folded.</summary>
    internal const string HideCell = "hide-cell";

    /// <summary>The cell's output is published, but not its code.</summary>
    internal const string RemoveInput = "remove-input";

    /// <summary>The page does not show the cell's output.</summary>
    internal const string RemoveOutput = "remove-output";

    /// <summary>The cell runs, but neither its code nor its output is published.</summary>
    internal const string RemoveCell = "remove-cell";

    /// <summary>An error in this cell is shown, but is no failure.</summary>
    internal const string RaisesException = "raises-exception";

    /// <summary>The cell is shown, but not run.</summary>
    internal const string SkipExecution = "skip-execution";

    /// <summary>
    /// The cell starts real programs. Pages only show it; the reader runs it on their own machine.
    /// </summary>
    internal const string OwnMachine = "own-machine";

    /// <summary>
    /// The cell begins with <c>var name = path;</c>, and the page offers to put the reader's own
    /// file there.
    /// </summary>
    internal const string OwnFile = "own-file";

    /// <summary>
    /// The first line of a solution's code. Editors neither show tags nor send them to the kernel,
    /// so both readers and the kernel recognize a solution by this line.
    /// </summary>
    internal const string SolutionLine = "// Solution";

    /// <summary>The tags whose code an editor should fold.</summary>
    internal static readonly string[] FoldingCode = [Solution, HideInput, HideCell, RemoveInput, RemoveCell];

    /// <summary>The tags whose output an editor should fold.</summary>
    internal static readonly string[] FoldingOutput = [Solution, HideOutput, RemoveOutput];

    /// <summary>All of them.</summary>
    internal static readonly string[] All =
    [
        Exercise, OpenEnded, Workbench, Protocol, Solution, Prediction, Ecosystem, HideInput, FirstPage, OwnFile,
        HideOutput, HideCell, RemoveInput, RemoveOutput, RemoveCell, RaisesException, SkipExecution, OwnMachine,
        Context,
    ];

    /// <summary>Names a choice of tags, as the author of a file must write them.</summary>
    internal static string Describe(string file, params string[] tags)
    {
        var (noun, prefix) = DibFile.IsDib(file) ? ("comment line", "// ") : ("tag", "");
        var names = Array.ConvertAll(tags, tag => $"“{prefix}{tag}”");
        return $"the {noun} {(names is [var only] ? only : $"{string.Join(", ", names[..^1])} or {names[^1]}")}";
    }

    /// <summary>Whether a cell's tags have a wanted one. Older tools write <c>remove_cell</c>.</summary>
    internal static bool IsAmong(IEnumerable<string> tags, params string[] wanted) =>
        tags.Any(tag => wanted.Contains(tag.Trim().Replace('_', '-').ToLowerInvariant()));
}
