using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Cells;

/// <summary>
/// Resolves <c>#load</c> in a notebook. A path starts at the notebook's folder, or at the folder of
/// the loaded file that names it.
/// </summary>
internal sealed class NotebookSources(string folder) : SourceFileResolver([], folder)
{
    /// <summary>Whether a loaded file gets the checks of <see cref="Interruption"/>.</summary>
    internal bool IsInterruptible { get; init; }

    public override SourceText ReadText(string resolvedPath)
    {
        var text = SourceText.From(TextFile.Read(resolvedPath), Encoding.UTF8);
        if (!IsInterruptible) return text;

        var tree = CellSyntax.Parse(text.ToString()).SyntaxTree;
        var withChecks = Interruption.WithChecks(tree, sparesExplorations: true);
        return withChecks is null ? text : SourceText.From(withChecks, text.Encoding);
    }

    public override string? ResolveReference(string path, string? baseFilePath) =>
        base.ResolveReference(path, AsFilePath(baseFilePath));

    /// <summary>A cell's name looks like a file name, but is not one.</summary>
    internal static string? AsFilePath(string? path) => Path.IsPathRooted(path) ? path : null;
}
