using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Mutation;

/// <summary>Null if a call into .NET or a package is harmless; otherwise the call's name.</summary>
internal delegate string? CallJudge(string type, string member, string? firstParameter);

/// <summary>
/// Finds code in a reader's edit that must not even run, because we could not stop it or undo its
/// effects. This catches mistakes, and is no sandbox: reflection gets around it.
/// </summary>
internal static class EditLimits
{
    private const int MaxBracketDepth = 100;

    /// <summary>The first line whose brackets could overflow the parser's stack; or null.</summary>
    public static int? FindTooDeepLine(string text)
    {
        var line = 1;
        var depth = 0;
        foreach (var letter in text)
        {
            if (letter == '\n') line++;
            else if (letter is ')' or ']' or '}') depth = Math.Max(0, depth - 1);
            else if (letter is '(' or '[' or '{') depth++;

            if (depth > MaxBracketDepth) return line;
        }

        return null;
    }

    /// <summary>An error for each call in the edit that may act on the real machine.</summary>
    public static IEnumerable<CompileError> FindUnknownCalls(SemanticModel model, List<TextSpan> edits, CallJudge judge)
    {
        var tree = model.SyntaxTree;
        foreach (var node in tree.GetRoot().DescendantNodes(parent => edits.Exists(parent.Span.IntersectsWith)))
        {
            if (!CanCall(node) || !edits.Exists(node.Span.OverlapsWith)) continue;

            var meaning = model.GetSymbolInfo(node);
            var symbol = meaning.Symbol ?? meaning.CandidateSymbols.FirstOrDefault();
            if (symbol is null || NameUnlessHarmless(symbol, judge) is not { } name) continue;

            var line = node.GetLocation().GetMappedLineSpan().StartLinePosition.Line + 1;
            yield return new(tree.FilePath, line, $"The edit calls {name}, which a run cannot follow. "
                + "Use Spawn, Now, Sleep, After, Random, Call and Disk instead.");
        }
    }

    /// <summary>
    /// A member access counts, too, because the edit may have changed only its left side.
    /// </summary>
    private static bool CanCall(SyntaxNode node) => node is SimpleNameSyntax or MemberAccessExpressionSyntax
        or BaseObjectCreationExpressionSyntax or ConstructorInitializerSyntax or PrimaryConstructorBaseTypeSyntax;

    private static string? NameUnlessHarmless(ISymbol symbol, CallJudge judge)
    {
        if (symbol is not (IMethodSymbol or IPropertySymbol or IEventSymbol)) return null;
        if (symbol.ContainingType is not { ContainingAssembly.Name: var assembly } type) return null;
        if (symbol is IMethodSymbol method && method.GetDllImportData() is not null)
            return $"the native function {symbol.Name}";
        if (assembly.Split('.')[0] == "Workbook") return null;
        if (symbol is IMethodSymbol { MethodKind: MethodKind.Constructor } && IsAttribute(type)) return null;

        while (type.ContainingType is { } outer) type = outer;
        var firstParameter = (symbol as IMethodSymbol)?.Parameters.FirstOrDefault()?.Name;
        return judge($"{type.ContainingNamespace}.{type.Name}", symbol.Name, firstParameter);
    }

    private static bool IsAttribute(INamedTypeSymbol type) => type.Name.EndsWith("Attribute", StringComparison.Ordinal);
}
