using System.Text.Json.Serialization;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running.Packages;

namespace Workbook.Kernel.Running;

/// <summary>A request to a cell process: one JSON object per line.</summary>
[JsonPolymorphic(InferClosedTypePolymorphism = true)]
internal closed record HostRequest;

/// <summary>The first request: where the notebook lives and how much it may show.</summary>
internal sealed record NotebookSettings(
    string Folder, long OutputLimitBytes, long DisplayLimitBytes, int DisplayLimit, bool WithPlainText,
    bool IsForEditor) : HostRequest;

/// <summary>
/// Run a cell, or, when its packages are missing, take note of what it would have declared.
/// </summary>
internal sealed record RunCell(
    int Number, string Source, IReadOnlyList<string> Tags, RestoredPackages? Packages, string? RestoreProblem)
    : HostRequest
{
    /// <summary>Whether the cell's loops check for an interrupt.</summary>
    public bool IsInterruptible { get; init; }

    /// <summary>Whether a reader is there to answer a <see cref="LineWanted"/>.</summary>
    public bool MayAsk { get; init; }

    /// <summary>
    /// The unique id by which reports name the cell. In an editor, <see cref="Number"/> may repeat.
    /// </summary>
    public int Id { get; init; }

    /// <summary>
    /// The editor's id of the cell, which is the same in each run; null if it sends none.
    /// </summary>
    public string? EditorId { get; init; }

    /// <summary>The editor's ids of the cells that were deleted since the last run.</summary>
    public IReadOnlyList<string> DeletedEditorIds { get; init; } = [];
}

/// <summary>Give a cell the reader's line, or null for the end of the input.</summary>
internal sealed record GiveLine(int Cell, string? Line) : HostRequest;

/// <summary>Interrupt the running cell, if there is one.</summary>
internal sealed record InterruptCell : HostRequest;

/// <summary>List the names that fit at a position in a cell.</summary>
internal sealed record CompleteCode(string Source, int Position) : HostRequest;

/// <summary>Explain the name at a position in a cell.</summary>
internal sealed record ExplainCode(string Source, int Position) : HostRequest;

/// <summary>Say whether a cell's text is complete.</summary>
internal sealed record CheckCompleteness(string Source) : HostRequest;

/// <summary>A report from a cell process.</summary>
[JsonPolymorphic(InferClosedTypePolymorphism = true)]
internal closed record HostReport;

/// <summary>The report with which a cell process ends its work on a request.</summary>
internal closed record HostAnswer : HostReport;

/// <summary>The compiler is warm; the first cell may come.</summary>
internal sealed record Ready : HostAnswer;

/// <summary>A report from a cell, or from work that it has started.</summary>
internal closed record CellReport : HostReport
{
    /// <summary>The cell's <see cref="RunCell.Id"/>; null for native code and programs.</summary>
    public int? Cell { get; init; }
}

/// <summary>Text came to the console.</summary>
internal sealed record Printed(bool IsError, string Text) : CellReport;

/// <summary>The total bytes of console text that this cell has printed above its limit.</summary>
internal sealed record TextDropped(long Bytes) : CellReport;

/// <summary>
/// The total number and size of the values that this cell has shown above its limits.
/// </summary>
internal sealed record ValuesWithheld(long Values, long Bytes) : CellReport;

/// <summary>A value was shown; the value that a cell ends with is its result.</summary>
internal sealed record Shown(long Id, Dictionary<string, string> Data, bool IsResult) : CellReport;

/// <summary>A value shown before has changed.</summary>
internal sealed record ValueUpdated(long Id, Dictionary<string, string> Data) : CellReport;

/// <summary>
/// Background work has thrown: uncaught on a thread, or else in a task that nobody awaits.
/// </summary>
internal sealed record WorkFailed(ErrorOutput Error, bool IsUncaught) : CellReport
{
    /// <summary>The failure as text for the console.</summary>
    internal string ToText()
    {
        var subject = IsUncaught ? "Background work" : "A task that nobody awaits";
        var details = $"{Error.Name}: {Error.Message}\n{Error.Trace}".TrimEnd();
        return $"{subject} has failed. {details}\n";
    }
}

/// <summary>A long call's progress; null when the call is over. It is never recorded.</summary>
internal sealed record ProgressChanged(string? Text) : CellReport;

/// <summary>The cell waits for a <see cref="GiveLine"/>.</summary>
internal sealed record LineWanted(string Prompt) : CellReport;

/// <summary>The cell came to its end; the process is ready for the next.</summary>
internal sealed record CellEnded(CellOutcome Outcome, string? Reason, IReadOnlyList<ErrorOutput> Errors) : HostAnswer
{
    private const string InterruptedMessage =
        "The cell was stopped, but a statement that had begun may run to its end, and `finally` blocks run. "
        + "The variables of earlier cells are still there.";

    /// <summary>The end of a cell that obeyed an interrupt.</summary>
    internal static CellEnded Interrupted { get; } = new(
        CellOutcome.Failed,
        "The cell was interrupted.",
        [new("Interrupted", InterruptedMessage, "")]);
}

/// <summary>The answer to <see cref="CompleteCode"/>: names, and the text they replace.</summary>
internal sealed record CodeCompleted(int Start, int End, IReadOnlyList<CodeName> Names) : HostAnswer;

/// <summary>A name and its kind, such as <c>method</c> or <c>class</c>.</summary>
internal sealed record CodeName(string Text, string Kind);

/// <summary>The answer to <see cref="ExplainCode"/>; empty for an unknown name.</summary>
/// <param name="Declarations">The name's declaration, or those of its overloads.</param>
/// <param name="Summary">Its whole documentation as plain text; or null.</param>
/// <param name="Markdown">The same as Markdown.</param>
internal sealed record CodeExplained(IReadOnlyList<string> Declarations, string? Summary, string? Markdown)
    : HostAnswer;

/// <summary>The answer to <see cref="CheckCompleteness"/>.</summary>
internal sealed record CompletenessChecked(bool IsComplete, bool HasErrors) : HostAnswer;

/// <summary>The compiler failed on a question about code.</summary>
internal sealed record NoAnswer : HostAnswer;

/// <summary>The process is about to end because a cell asked for it.</summary>
internal sealed record ProcessExits(int Code) : HostReport;

/// <summary>
/// The process is about to die of an exception that no handler can take, as in a native callback.
/// </summary>
internal sealed record ProcessFails(ErrorOutput Error) : HostReport;

/// <summary>Packages that <c>#r "nuget: …"</c> names, on this machine's disk.</summary>
/// <param name="Directives">The texts between the quotes of the <c>#r</c>s.</param>
/// <param name="Assemblies">Full paths of the assemblies, dependencies included.</param>
/// <param name="NativeFolders">Folders with native libraries for this machine.</param>
internal sealed record RestoredPackages(
    IReadOnlyList<string> Directives, IReadOnlyList<string> Assemblies, IReadOnlyList<string> NativeFolders)
{
    /// <summary>
    /// The assemblies that the library has not brought already. With a second copy of one, even of
    /// the same version, the compiler would read the library anew. The variables of earlier cells
    /// would then fit none of its types.
    /// </summary>
    /// <param name="library">The files of the library and of the assemblies beside it.</param>
    internal IReadOnlyList<string> ListAssembliesExcept(IEnumerable<string> library) =>
        [.. Assemblies.ExceptBy(library.Select(Path.GetFileName), Path.GetFileName, StringComparer.OrdinalIgnoreCase)];

    /// <summary>Whether the cell process loads its own assembly in a package's place.</summary>
    internal bool IsHidden(PackageDirective package)
    {
        var files = Assemblies.Where(BelongsToPackage).ToList();
        // A restore leaves out a package that has become a part of .NET.
        return files.Count == 0 ? AssemblyFiles.IsOwn($"{package.Name}.dll") : files.Exists(AssemblyFiles.IsHidden);

        // The file lies in the package's folder, or has the package's name.
        bool BelongsToPackage(string file) => Path.ChangeExtension(file, null).Split(Path.DirectorySeparatorChar)
            .Contains(package.Name, StringComparer.OrdinalIgnoreCase);
    }
}

[JsonSerializable(typeof(HostRequest))]
[JsonSerializable(typeof(HostReport))]
[JsonSerializable(typeof(RestoredPackages))]
internal sealed partial class ProtocolJson : JsonSerializerContext;
