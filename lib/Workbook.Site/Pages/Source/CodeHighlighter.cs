using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// C# script as HTML in colors. A notebook's cells are compiled as one script, so that a type or
/// variable of an earlier cell is known in a later one, and so are the libraries that a cell names
/// with <c>#r</c>.
/// </summary>
internal sealed class CodeHighlighter
{
    private static readonly CSharpParseOptions ScriptOptions =
        new(LanguageVersion.Preview, kind: SourceCodeKind.Script);

    private readonly string _folder;
    private readonly CSharpCompilation _emptyCompilation;
    private readonly SymbolTable? _symbols;

    /// <summary>
    /// The libraries and namespaces of all cells. They are repeated at the top of each script,
    /// because the compiler ignores them after the first statement.
    /// </summary>
    private string _preamble = "";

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
            metadataReferenceResolver: AssemblyFiles.CreateResolver(folder));
        _emptyCompilation = CSharpCompilation.Create("Cells", [], AssemblyFiles.Runtime, options);
        _folder = folder;
        _symbols = symbols;
    }

    /// <summary>The <c>#r</c> and <c>using</c> lines of the cells that the page lacks.</summary>
    public string HiddenSetup { get; init; } = "";

    /// <summary>The file that any <c>#r</c> of the workbook's library means; or null.</summary>
    public string? Library { get; init; }

    /// <summary>The cells that don't run. A text may name what they declare.</summary>
    public IEnumerable<string> OtherCode { get; init; } = [];

    /// <summary>
    /// The HTML of one piece of C# in a text, which knows the libraries of the cells but not their
    /// variables.
    /// </summary>
    public string ToHtml(string code) => Paint([code]).Html[0];

    /// <summary>The HTML of each cell, in order.</summary>
    public IReadOnlyList<string> ToHtml(IReadOnlyList<string> cells)
    {
        if (cells.Count == 0) return [];
        var roots = cells.Prepend(HiddenSetup)
            .Select(cell => CSharpSyntaxTree.ParseText(cell, ScriptOptions).GetCompilationUnitRoot())
            .ToList();
        var references = roots.SelectMany(root => root.GetReferenceDirectives())
            .Where(reference => !LibraryPackages.NeedsRestore(reference.File.ValueText))
            .Select(FormatReference);
        var usings = roots.SelectMany(root => root.Usings).Select(directive => directive.ToString());
        var lines = references.Concat(usings).Distinct(StringComparer.Ordinal);
        _preamble = string.Concat(lines.Select(line => $"{line}\n"));

        var (html, compilation) = Paint(cells);
        _names = new SymbolNames(compilation, cells.Concat(OtherCode).SelectMany(ListCodeWithScripts));
        return html;
    }

    /// <summary>
    /// Looks up a name from a text (<c>RaftRules</c>, <c>Explore.Seeds</c>) in the cells'
    /// libraries; null when it is unknown or ambiguous.
    /// </summary>
    public SymbolMark? FindSymbol(string name) =>
        _names?.Find(name) is { } match ? _symbols?.MarkSymbol(match.Symbol, match.Library) : null;

    /// <summary>A cell's code, and that of the scripts which it imports or loads.</summary>
    private IEnumerable<SyntaxTree> ListCodeWithScripts(string cell)
    {
        var options = _emptyCompilation.Options.WithSourceReferenceResolver(new NotebookSources(_folder));
        var trees = CellImports.ListCode(cell, _folder).DefaultIfEmpty(cell)
            .Select(code => CSharpSyntaxTree.ParseText(code, ScriptOptions));
        return CSharpCompilation.Create("Scripts", trees, references: null, options).SyntaxTrees;
    }

    private string FormatReference(ReferenceDirectiveTriviaSyntax reference) =>
        LibraryPackages.LoadsLibrary(reference.File.ValueText) && File.Exists(Library)
            ? $"#r \"{Library}\""
            : reference.ToString();

    private (IReadOnlyList<string> Html, Compilation Compilation) Paint(IReadOnlyList<string> cells)
    {
        var script = new StringBuilder(_preamble);
        var cellSpans = new List<TextSpan>();
        foreach (var cell in cells)
        {
            cellSpans.Add(new TextSpan(script.Length, cell.Length));
            script.Append(cell).Append(EndsInExpression(cell) ? "\n;\n" : "\n");
        }

        var text = script.ToString();
        var tree = CSharpSyntaxTree.ParseText(text, ScriptOptions);
        var model = _emptyCompilation.AddSyntaxTrees(tree).GetSemanticModel(tree);
        var spans = CodeColors.Of(tree.GetRoot(), ColorOf).ToArray();
        var marks = _symbols?.MarkNames(model, start: _preamble.Length);
        var html = cellSpans.Select(part => CodePainter.Paint(text, part, spans, marks));
        return (html.ToArray(), model.Compilation);

        string ColorOf(SyntaxToken name) => CodeColors.Of(CodeColors.SymbolOf(name, model)) ?? "";
    }

    /// <summary>
    /// Without a semicolon the parser would read a cell's last expression and the next cell's first
    /// word as one declaration.
    /// </summary>
    private static bool EndsInExpression(string cell)
    {
        var root = CSharpSyntaxTree.ParseText(cell, ScriptOptions).GetCompilationUnitRoot();
        return root.Members.LastOrDefault() is GlobalStatementSyntax { Statement: ExpressionStatementSyntax statement }
            && statement.SemicolonToken.IsMissing;
    }
}
