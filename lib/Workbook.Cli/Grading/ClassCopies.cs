using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Kernel.Notebooks;

namespace Workbook.Cli.Grading;

/// <summary>A place that declares a graded class.</summary>
/// <param name="File">The notebook or the C# file.</param>
/// <param name="Place">The name of the cell or of the file, for a message.</param>
/// <param name="Cells">A notebook's cells, up to the one that declares the class again.</param>
internal sealed record ClassCopy(SubmittedFile File, string Place, IReadOnlyList<SubmittedFile> Cells);

/// <summary>
/// Finds the copies of a class in a submission. Students hand in the skeleton beside their work,
/// keep backups, and declare a class again in a later cell.
/// </summary>
internal static partial class ClassCopies
{
    private const string OtherLanguages = "meta|markdown|fsharp|pwsh|javascript|html|mermaid|sql|kql|http|value";

    /// <summary>The copies, the most promising one first. Equal copies count as one.</summary>
    /// <exception cref="SubmissionException">There is none.</exception>
    internal static List<ClassCopy> Of(string name, IReadOnlyList<SubmittedFile> files, GradedLab lab)
    {
        List<string> notebookErrors = [];
        List<List<Candidate>> candidatesPerFile = [];
        foreach (var file in files.DistinctBy(file => (file.Kind, file.Text)))
        {
            if (file.Kind == FileKind.Notebook) candidatesPerFile.Add(FindInNotebook(name, file, notebookErrors));
            if (file.Kind == FileKind.Code) candidatesPerFile.Add(FindInCodeFile(name, file, lab));
        }

        // Several labs use the same class name, so files that fit this lab come first. Among those,
        // the longest class comes first, because it is the least likely to be the bare skeleton.
        var candidates = candidatesPerFile
            .Where(inFile => inFile.Count > 0)
            .OrderByDescending(inFile => lab.ClassPattern.IsMatch(inFile[0].Class.ToString()))
            .ThenByDescending(inFile => inFile.Max(candidate => candidate.Class.Span.Length))
            .SelectMany(inFile => inFile)
            .ToList();
        if (candidates.Count == 0)
            throw new SubmissionException(
                notebookErrors.FirstOrDefault()
                    ?? $"The submission has no class {name}; keep the name from the skeleton.");

        // A declaration without a base class may be just another part of a partial class.
        if (candidates.Any(candidate => candidate.Class.BaseList is not null))
            candidates.RemoveAll(candidate => candidate.Class.BaseList is null);
        return [.. candidates.Select(candidate => candidate.Copy)];
    }

    /// <summary>The declarations of a class, also those inside namespaces and classes.</summary>
    internal static IEnumerable<ClassDeclarationSyntax> FindDeclarations(SyntaxTree tree, string name) => tree.GetRoot()
        .DescendantNodes(node =>
            node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax or TypeDeclarationSyntax)
        .OfType<ClassDeclarationSyntax>()
        .Where(type => type.Identifier.ValueText == name)
        .OrderByDescending(type => type.BaseList is not null);

    /// <summary>The code cells that the kernel would run, each named by its number.</summary>
    /// <exception cref="NotebookException">The notebook is damaged.</exception>
    internal static List<SubmittedFile> CellsOf(SubmittedFile notebook)
    {
        var (name, text) = notebook;
        var sources = ReadCellSources(name, text);
        return [.. sources.Select((source, index) => new SubmittedFile($"{name}, code cell {index + 1}", source))];
    }

    private static IEnumerable<string> ReadCellSources(string name, string text)
    {
        var dibCells = DibCellPattern().Matches(text);
        var isDibFile = dibCells.Count > 0 && dibCells[0].Index == 0;
        if (isDibFile)
            return dibCells.Where(cell => cell.Groups["csharp"].Success).Select(cell => cell.Groups["source"].Value);

        var json = NotebookJson.Parse(name, text);
        var notebook = new Notebook(name, NotebookJson.ReadCells(name, json));
        return notebook.ListCellsToRun().Select(cell => cell.Source);
    }

    private static List<Candidate> FindInCodeFile(string name, SubmittedFile file, GradedLab lab)
    {
        if (FindDeclaration(name, file) is not { } type) return [];

        // In the labs' project, three labs have a MyServer, each in its own namespace.
        var namespaceName = (type.Parent as BaseNamespaceDeclarationSyntax)?.Name.ToString();
        var owner = GradedLabs.All.FirstOrDefault(other => other.ProjectNamespace == namespaceName);
        if (owner is not null && owner != lab && !lab.OptionalClasses.Contains(name)) return [];
        return [new Candidate(new ClassCopy(file, file.Name, Cells: []), type)];
    }

    /// <summary>The copies in a notebook, from the last cell to the first.</summary>
    private static List<Candidate> FindInNotebook(string name, SubmittedFile file, List<string> notebookErrors)
    {
        List<Candidate> copies = [];
        try
        {
            var cells = CellsOf(file);
            var end = cells.Count;
            for (var index = cells.Count - 1; index >= 0; index--)
            {
                if (FindDeclaration(name, cells[index]) is not { } type) continue;

                var copy = new ClassCopy(file, cells[index].Name, cells[..end]);
                copies.Add(new Candidate(copy, type));
                end = index;
            }
        }
        catch (NotebookException error)
        {
            notebookErrors.Add(error.Message);
        }

        return copies;
    }

    private static ClassDeclarationSyntax? FindDeclaration(string name, SubmittedFile code)
    {
        if (!code.Text.Contains(name, StringComparison.Ordinal)) return null;

        var tree = CSharpSyntaxTree.ParseText(code.Text, StudentProject.ParseOptions);
        return FindDeclarations(tree, name).FirstOrDefault();
    }

    /// <summary>A cell of Polyglot Notebooks' own format, which begins with its language.</summary>
    [GeneratedRegex(
        $@"^#!((?<csharp>csharp)|{OtherLanguages})\s*\n(?<source>.*?)(?=^#!(csharp|{OtherLanguages})\s*$|\z)",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex DibCellPattern();

    private sealed record Candidate(ClassCopy Copy, ClassDeclarationSyntax Class);
}
