using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// C# script as HTML in colors. A notebook's cells are compiled as one script, so that a type or
/// variable of an earlier cell is known in a later one, and so are the libraries that a cell names
/// with <c>#r</c>.
/// </summary>
internal sealed class CodeHighlighter
{
    private static readonly CSharpParseOptions Script = new(LanguageVersion.Preview, kind: SourceCodeKind.Script);

    private readonly CSharpCompilation _empty;
    private readonly SymbolTable? _symbols;

    /// <summary>
    /// The libraries and namespaces of all cells. They are repeated at the top of each script,
    /// because the compiler ignores them after the first statement.
    /// </summary>
    private string _opening = "";

    private SymbolNames? _names;

    /// <param name="folder">The folder that a relative <c>#r</c> starts from.</param>
    /// <param name="symbols">
    /// Collects information about names; without it, names are only colored.
    /// </param>
    public CodeHighlighter(string folder, SymbolTable? symbols = null)
    {
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary,
            usings: CellLanguage.Imports,
            metadataReferenceResolver: AssemblyFiles.ResolverIn(folder));
        _empty = CSharpCompilation.Create("Cells", [], AssemblyFiles.Runtime, options);
        _symbols = symbols;
    }

    /// <summary>The file that any <c>#r</c> of the workbook's library means; or null.</summary>
    public string? Library { get; init; }

    /// <summary>
    /// The HTML of one piece of C# in a text, which knows the libraries of the cells but not their
    /// variables.
    /// </summary>
    public string ToHtml(string code) => Paint([code]).Html[0];

    /// <summary>The HTML of each cell, in order.</summary>
    public IReadOnlyList<string> ToHtml(IReadOnlyList<string> cells)
    {
        if (cells.Count == 0) return [];
        var roots = cells.Select(cell => CSharpSyntaxTree.ParseText(cell, Script).GetCompilationUnitRoot()).ToList();
        var openings = roots.SelectMany(root => root.GetReferenceDirectives())
            .Where(reference => !reference.File.ValueText.StartsWith("nuget:", StringComparison.Ordinal))
            .Select(reference => LibraryFiles.IsWorkbook(reference.File.ValueText) && File.Exists(Library)
                ? $"#r \"{Library}\""
                : $"{reference}")
            .Concat<object>(roots.SelectMany(root => root.Usings));
        _opening = string.Concat(openings.Select(line => $"{line}\n").Distinct(StringComparer.Ordinal));
        var (html, compilation) = Paint(cells);
        _names = new SymbolNames(compilation);
        return html;
    }

    /// <summary>
    /// Looks up a name from a text (<c>RaftRules</c>, <c>Explore.Seeds</c>) in the cells'
    /// libraries; null when it is unknown or ambiguous.
    /// </summary>
    public SymbolMark? Find(string name) =>
        _names?.Find(name) is { } found ? _symbols?.Mark(found.Symbol, found.Library) : null;

    private (IReadOnlyList<string> Html, Compilation Compilation) Paint(IReadOnlyList<string> cells)
    {
        var script = new StringBuilder(_opening);
        var parts = new List<TextSpan>();
        foreach (var cell in cells)
        {
            parts.Add(new TextSpan(script.Length, cell.Length));
            script.Append(cell).Append(EndsInExpression(cell) ? "\n;\n" : "\n");
        }

        var text = script.ToString();
        var tree = CSharpSyntaxTree.ParseText(text, Script);
        var model = _empty.AddSyntaxTrees(tree).GetSemanticModel(tree);
        var spans = CodeColors.Of(tree.GetRoot(), name => CodeColors.Of(CodeColors.SymbolOf(name, model)) ?? "")
            .ToArray();
        var marks = _symbols?.Marks(model);
        var html = parts.Select(part => CodePainter.Paint(text, part, spans, marks));
        return (html.ToArray(), model.Compilation);
    }

    /// <summary>
    /// Without a semicolon the parser would read a cell's last expression and the next cell's first
    /// word as one declaration.
    /// </summary>
    private static bool EndsInExpression(string cell) =>
        CSharpSyntaxTree.ParseText(cell, Script).GetCompilationUnitRoot().Members.LastOrDefault() is
            GlobalStatementSyntax { Statement: ExpressionStatementSyntax { SemicolonToken.IsMissing: true } };
}
