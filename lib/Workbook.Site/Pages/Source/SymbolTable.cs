using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;

namespace Workbook.Site.Pages;

/// <summary>
/// A page's information about the names in its code. Each declaration is listed once, and names
/// refer to it by number.
/// </summary>
/// <param name="sources">Finds the line that declares a name; null when nothing is linked.</param>
internal sealed class SymbolTable(SourceLinks? sources)
{
    private readonly Dictionary<SymbolEntry, int> _indexBySymbol = [];

    /// <summary>
    /// The table as JSON, escaped for a script element: an array of declaration, summary and
    /// address per symbol. Null when it is empty.
    /// </summary>
    public string? Json
    {
        get
        {
            if (_indexBySymbol.Count == 0) return null;
            var symbols = _indexBySymbol.OrderBy(entry => entry.Value).Select(entry => entry.Key);
            var rows = new JsonArray([.. symbols.Select(ToJsonRow)]);
            var options = new JsonSerializerOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };
            return rows.ToJsonString(options).Replace("<", "\\u003c", StringComparison.Ordinal);
        }
    }

    /// <summary>The marks for a script's names from a place on, by start position.</summary>
    public IReadOnlyDictionary<int, SymbolMark> MarkNames(SemanticModel model, int start = 0)
    {
        var marks = new Dictionary<int, SymbolMark>();
        foreach (var token in model.SyntaxTree.GetRoot().DescendantTokens().SkipWhile(token => token.SpanStart < start))
        {
            if (!token.IsKind(SyntaxKind.IdentifierToken) || SymbolOf(token, model) is not { } symbol) continue;

            var mark = MarkSymbol(symbol, AssemblyFiles.LibraryOf(symbol, model.Compilation));
            if (mark is not null) marks[token.SpanStart] = mark;
        }

        return marks;
    }

    /// <summary>
    /// The mark for one symbol; null when there is nothing worth saying about it.
    /// </summary>
    /// <param name="symbol">The symbol.</param>
    /// <param name="library">The file of its library; null when a cell declares it.</param>
    public SymbolMark? MarkSymbol(ISymbol symbol, string? library)
    {
        if (SymbolText.Of(symbol) is not { } declaration) return null;
        var summary = library is null ? null : Summaries.ForLibrary(library).Of(symbol);
        var href = library is null ? null : sources?.Find(symbol, library)?.Href;

        var entry = new SymbolEntry(declaration, summary, href);
        _indexBySymbol.TryAdd(entry, _indexBySymbol.Count);
        return new SymbolMark(_indexBySymbol[entry], href);
    }

    private static ISymbol? SymbolOf(SyntaxToken token, SemanticModel model)
    {
        if (token.Parent is not SimpleNameSyntax name)
            return token.Parent is null ? null : model.GetDeclaredSymbol(token.Parent);

        // A type after `new` is read as its constructor, whose parameters one wants to see.
        if (name.Parent is ObjectCreationExpressionSyntax creation
            && creation.Type == name
            && model.GetSymbolInfo(creation).Symbol is { } constructor)
        {
            return constructor;
        }

        var symbolInfo = model.GetSymbolInfo(name);
        return symbolInfo.Symbol ?? (symbolInfo.CandidateSymbols.Length == 1 ? symbolInfo.CandidateSymbols[0] : null);
    }

    private static JsonArray ToJsonRow(SymbolEntry symbol)
    {
        if (symbol.Href is not null) return [symbol.Declaration, symbol.Summary, symbol.Href];
        if (symbol.Summary is not null) return [symbol.Declaration, symbol.Summary];
        return [symbol.Declaration];
    }

    private readonly record struct SymbolEntry(string Declaration, string? Summary, string? Href);
}
