using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Site.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>A place that declares a graded class.</summary>
/// <param name="File">The notebook or the C# file.</param>
/// <param name="Place">The name of the cell or of the file, for a sentence.</param>
/// <param name="Cells">A notebook's cells, up to the one that declares the class again.</param>
internal sealed record Copy(SubmittedFile File, string Place, IReadOnlyList<SubmittedFile> Cells);

/// <summary>
/// Finds the copies of a class in a submission. Students hand in the skeleton beside their work,
/// keep backups, and declare a class again in a later cell.
/// </summary>
internal static partial class Copies
{
    private const string NoCSharp = "meta|markdown|fsharp|pwsh|javascript|html|mermaid|sql|kql|http|value";

    /// <summary>The copies, the most promising one first. Equal copies count as one.</summary>
    /// <exception cref="SubmissionException">There is none.</exception>
    internal static List<Copy> Of(string name, IReadOnlyList<SubmittedFile> files, GradedLab lab)
    {
        List<string> damaged = [];
        var found = files.DistinctBy(file => (file.Kind, file.Text))
            .Select(file => file.Kind switch
            {
                FileKind.Notebook => InNotebook(name, file, damaged),
                FileKind.Code => InCode(name, file),
                _ => [],
            })
            .Where(copies => copies.Count > 0)
            // Several labs have a class with the same name, and the longest class is no skeleton.
            .OrderByDescending(copies => lab.Sign.IsMatch(copies[0].Class.ToString()))
            .ThenByDescending(copies => copies.Max(copy => copy.Class.Span.Length))
            .SelectMany(copies => copies).ToList();
        if (found.Any(copy => copy.Class.BaseList is not null))
            found.RemoveAll(copy => copy.Class.BaseList is null);
        return found.Count > 0
            ? [.. found.Select(copy => copy.Copy)]
            : throw new SubmissionException(
                damaged.FirstOrDefault() ?? $"The submission has no class {name}; keep the name from the skeleton.");
    }

    /// <summary>The declarations of a class, also those inside namespaces and classes.</summary>
    internal static IEnumerable<ClassDeclarationSyntax> Declarations(SyntaxTree tree, string name) => tree.GetRoot()
        .DescendantNodes(node =>
            node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
        .OfType<ClassDeclarationSyntax>().Where(type => type.Identifier.ValueText == name)
        .OrderBy(type => type.BaseList is null);

    /// <summary>The code cells that the kernel would run, each named by its number.</summary>
    /// <exception cref="NotebookException">The notebook is damaged.</exception>
    internal static List<SubmittedFile> CellsOf(SubmittedFile notebook)
    {
        var (name, text) = notebook;
        var sources = DibCell().Matches(text) is [{ Index: 0 }, ..] dib
            ? dib.Where(cell => cell.Groups["csharp"].Success).Select(cell => cell.Groups["source"].Value)
            : new Notebook(name, NotebookJson.Cells(name, NotebookJson.Parse(name, text))).CellsToRun()
                .Select(cell => cell.Source);
        return [.. sources.Select((source, index) => new SubmittedFile($"{name}, code cell {index + 1}", source))];
    }

    private static List<(Copy Copy, ClassDeclarationSyntax Class)> InCode(string name, SubmittedFile file) =>
        Declared(name, file) is { } type ? [(new Copy(file, file.Name, []), type)] : [];

    private static List<(Copy Copy, ClassDeclarationSyntax Class)> InNotebook(
        string name, SubmittedFile file, List<string> damaged)
    {
        List<(Copy, ClassDeclarationSyntax)> copies = [];
        try
        {
            var cells = CellsOf(file);
            for (int at = cells.Count - 1, end = cells.Count; at >= 0; at--)
            {
                if (Declared(name, cells[at]) is not { } type) continue;
                copies.Add((new Copy(file, cells[at].Name, cells[..end]), type));
                end = at;
            }
        }
        catch (NotebookException error)
        {
            damaged.Add(error.Message);
        }

        return copies;
    }

    private static ClassDeclarationSyntax? Declared(string name, SubmittedFile code) =>
        code.Text.Contains(name, StringComparison.Ordinal)
            ? Declarations(CSharpSyntaxTree.ParseText(code.Text, StudentProject.Parsing), name).FirstOrDefault()
            : null;

    /// <summary>A cell of Polyglot Notebooks' own format, which begins with its language.</summary>
    [GeneratedRegex(
        $@"^#!((?<csharp>csharp)|{NoCSharp})\s*\n(?<source>.*?)(?=^#!(csharp|{NoCSharp})\s*$|\z)",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex DibCell();
}
