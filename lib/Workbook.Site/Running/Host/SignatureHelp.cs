using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Site.Running.Host;

/// <summary>Finds the overloads of a call, and the parameter that the reader is typing.</summary>
internal static class SignatureHelp
{
    private static readonly SymbolDisplayFormat Format = SymbolDisplayFormat.MinimallyQualifiedFormat
        .RemoveMemberOptions(SymbolDisplayMemberOptions.IncludeContainingType);

    /// <summary>The innermost call around a position; null outside a known call.</summary>
    internal static SignaturesFound? At(Compilation cell, int position)
    {
        var tree = cell.SyntaxTrees.Last();
        var token = tree.GetRoot().FindToken(position);
        if (token.SpanStart >= position) token = token.GetPreviousToken();
        var list = token.Parent?.AncestorsAndSelf().OfType<ArgumentListSyntax>()
            .FirstOrDefault(around => around.CloseParenToken.IsMissing || position < around.Span.End);
        if (list?.Parent is not { } call) return null;

        var model = cell.GetSemanticModel(tree);
        var overloads = model.GetMemberGroup(call is InvocationExpressionSyntax named ? named.Expression : call);
        var found = model.GetSymbolInfo(call);
        var methods = overloads.Concat<ISymbol?>(found.CandidateSymbols).Prepend(found.Symbol).OfType<IMethodSymbol>()
            .Where(method => model.IsAccessible(list.SpanStart, method))
            .DistinctBy(method => (method.ReducedFrom ?? method).OriginalDefinition.ToDisplayString())
            .OrderBy(method => method.Parameters.Length).ToList();
        if (methods.Count == 0) return null;

        var index = list.Arguments.GetSeparators().Count(comma => comma.SpanStart < position);
        var name = list.Arguments.ElementAtOrDefault(index)?.NameColon?.Name.Identifier.ValueText;
        var signatures = methods.ConvertAll(method => new CodeSignature(
            method.ToDisplayString(Format),
            CodeHelp.Summary(cell, method),
            [.. method.Parameters.Select(parameter => parameter.ToDisplayString(Format))],
            ActiveParameter(method, index, name)));
        var best = found.Symbol is IMethodSymbol chosen
            ? methods.IndexOf(chosen)
            : signatures.FindIndex(signature => signature.ActiveParameter < signature.Parameters.Count);
        return new SignaturesFound(signatures, Math.Max(0, best));
    }

    /// <summary>The parameter for an argument; an index past the end if there is none.</summary>
    private static int ActiveParameter(IMethodSymbol method, int index, string? name)
    {
        if (name is not null) return method.Parameters.TakeWhile(parameter => parameter.Name != name).Count();
        return method.Parameters is [.., { IsParams: true } rest] ? Math.Min(index, rest.Ordinal) : index;
    }
}
