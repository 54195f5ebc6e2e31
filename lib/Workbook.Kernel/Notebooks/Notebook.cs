using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>A notebook as git stores it: cells without outputs.</summary>
/// <param name="Path">Full path of the <c>.ipynb</c> file.</param>
/// <param name="Cells">The cells, in order.</param>
public sealed record Notebook(string Path, IReadOnlyList<Cell> Cells)
{
    /// <summary>The file's name without folder and ending: <c>01-mapreduce</c>.</summary>
    public string Name => System.IO.Path.GetFileNameWithoutExtension(Path);

    /// <summary>The same notebook, in which cells tagged <c>own-machine</c> run, too.</summary>
    public Notebook OnOwnMachine() => this with
    {
        Cells = [.. Cells.Select(cell => cell.WithoutTag(CellTag.OwnMachine))],
    };

    /// <summary>
    /// The code cells as an engine gets them. A cell that must not run is empty, so that all cells
    /// keep their numbers.
    /// </summary>
    internal List<Cell> ListCellsToRun() =>
    [
        .. from cell in Cells
           where cell.Kind == CellKind.Code
           select cell with { Source = cell.WhyNotRun is null ? cell.Submission : "" },
    ];
}

/// <summary>The kind of a cell's content.</summary>
public enum CellKind
{
    /// <summary>Text for the reader.</summary>
    Markdown,

    /// <summary>Code, usually C#.</summary>
    Code,

    /// <summary>Text that is shown unchanged.</summary>
    Raw,
}

/// <summary>One cell of a notebook.</summary>
/// <param name="Id">nbformat's cell id, unique in its notebook.</param>
/// <param name="Kind">The kind of its content.</param>
/// <param name="Source">Its text, lines ended by <c>\n</c>.</param>
/// <param name="Tags">nbformat's <c>metadata.tags</c>, such as <c>solution</c>, <c>exercise</c>,
/// <c>ecosystem</c>.</param>
public sealed partial record Cell(string Id, CellKind Kind, string Source, IReadOnlyList<string> Tags)
{
    /// <summary>
    /// Our own <c>metadata.workbook.numbers</c>: for each choice of a prediction, the number under
    /// which readers' progress saves it. A shuffle keeps them. Null stands for 1, 2, 3 and so on.
    /// </summary>
    public IReadOnlyList<int>? ChoiceNumbers { get; init; }

    /// <summary>The language of a code cell, such as <c>fsharp</c>; null for C#.</summary>
    public string? Language { get; init; }

    /// <summary>Pasted pictures, as <c>data:</c> addresses by name; or null.</summary>
    /// <remarks>They may be large, so a file's pictures are decoded anew for each use.</remarks>
    public IReadOnlyDictionary<string, string>? Attachments
    {
        get => AttachmentJson is null ? field : NotebookJson.ReadPictures(AttachmentJson);
        init;
    }

    /// <summary>Whether the author collapsed code that is not folded anyway.</summary>
    public bool IsSourceHidden { get; init; }

    /// <summary>Whether the author collapsed the output, and no tag asks for that.</summary>
    public bool IsOutputHidden { get; init; }

    /// <summary>Whether its slide type says that it is only for the speaker.</summary>
    internal bool IsSpeakerNote { get; init; }

    /// <summary>Whether it is empty because a render keeps its text private.</summary>
    internal bool IsWithheld { get; init; }

    /// <summary>Whether its code runs in a render, but is in no file that readers get.</summary>
    internal bool IsPrivateCode { get; init; }

    /// <summary>Whether it depends on such code, so that a page can't run it.</summary>
    internal bool NeedsPrivateCode { get; init; }

    /// <summary>Whether nbgrader has marked it as an answer, and has not yet put its stub there.</summary>
    internal bool IsGradedAnswer { get; init; }

    /// <summary>Whether the whole cell is a solution, by its tag or its first line.</summary>
    internal bool IsSolution => HasTag(CellTag.Solution, "solutions") || SolutionLineRegex().IsMatch(Source);

    /// <summary>Whether it is a code cell, and not an empty one.</summary>
    internal bool IsFilledCode => Kind == CellKind.Code && !string.IsNullOrWhiteSpace(Source);

    /// <summary>The pasted pictures as the notebook's file has them; or null.</summary>
    internal JsonObject? AttachmentJson { get; init; }

    /// <summary>The id of the cell that a render has copied to make this one; or null.</summary>
    internal string? CopyOf { get; init; }

    /// <summary>Whether editors should fold the code: a tag says so, or it only sets up.</summary>
    internal bool IsCodeFolded => HasTag(CellTag.FoldingCode) || SetupLines.IsOnlySetup(Source);

    /// <summary>
    /// The code for the kernel. If only the metadata names a language, a first line such as
    /// <c>#!html</c> is added.
    /// </summary>
    internal string Submission => Language is null || Source.TrimStart().StartsWith("#!", StringComparison.Ordinal)
        ? CellLanguage.RemoveCSharpMagic(Source)
        : $"#!{Language}\n{Source}";

    /// <summary>
    /// The name of its language, if the kernel can't run that. Besides C#, the kernel runs the
    /// magic commands <c>#!html</c> and <c>#!value</c>.
    /// </summary>
    internal string? OtherLanguage =>
        Language is null or "html" or "value" ? null : CellLanguage.TitleOf(Language) ?? $"“{Language}”";

    /// <summary>One sentence when the code is only shown; null when it runs.</summary>
    internal string? WhyNotRun
    {
        get
        {
            if (OtherLanguage is { } language) return $"This cell is written in {language}, and only C# runs here.";
            if (HasTag(CellTag.SkipExecution)) return $"This cell has the tag “{CellTag.SkipExecution}”.";
            if (HasTag(CellTag.OwnMachine))
                return "This cell is for your own machine: add --own-machine to include it.";
            return null;
        }
    }

    /// <summary>Whether it has one of these tags.</summary>
    internal bool HasTag(params string[] tags) => CellTag.IsAmong(Tags, tags);

    internal Cell WithoutTag(string tag) =>
        this with { Tags = [.. Tags.Where(other => !CellTag.IsAmong([other], tag))] };

    /// <summary>
    /// A first comment “solution”, or Quarto's tag, perhaps after magic commands. The plural may
    /// also begin an ordinary sentence, such as “Solutions of x * x = 4”.
    /// </summary>
    [GeneratedRegex(
        """
        \A(\s|\#!.*\n|//\|.*\n)*
        ( (//[ \t/*=\#-]*\r?\n\s*)*//[ \t/*=\#-]* | (/\*|<!--)[\s*=\#-]* | //\|\s*tags:.*\b )
        ( solution\b
        | solutions\b(?![ \t]+\p{L})
        | solutions[ \t]+(to|for|of[ ](the[ ])?(exercise|homework|lab|part|problem|question|task)s?)\b )
        """,
        RegexOptions.IgnoreCase | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex SolutionLineRegex();
}
