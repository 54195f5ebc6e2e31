using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>The compiler's common errors in few words, with the name that was meant.</summary>
internal static partial class BriefErrors
{
    internal static string Of(Compilation cell, Diagnostic error)
    {
        if (CompilerErrors.FindPortingAdvice(cell, error) is { } advice) return advice;
        if (CompilerErrors.FindAmbiguityAdvice(error) is { } choice) return choice;

        var message = QualifierPattern().Replace(error.GetMessage(CultureInfo.InvariantCulture), "");
        var quotedNames = QuotedNamePattern().Matches(message).Select(match => match.Groups[1].Value).ToList();
        var brief = (error.Id, quotedNames) switch
        {
            ("CS1061" or "CS0117", [var type, var name, ..]) =>
                $"{type} has no '{name}'.{SuggestFix(cell, error, name)}",
            ("CS0103" or "CS0246", [var name, ..]) => $"'{name}' is unknown here.{SuggestFix(cell, error, name)}",
            ("CS0029" or "CS0266" or "CS1503", [var given, var wanted]) =>
                $"This is {given}, but must be {wanted}.{KnownNames.Suggest(cell, error)}",
            ("CS7036", [var parameter, ..]) => $"The call needs a value for '{parameter}'.",
            ("CS1739", [var method, var name]) when !HasOverloadWith(name, cell, error) =>
                $"{method} has no parameter '{name}'.{KnownNames.Suggest(cell, error)}",
            ("CS4014", _) when CanAwait(error.Location) => "Nothing waits for this call. Put 'await' before it.",
            ("CS4014", _) => "Nothing waits for this call, and only an async function can await it.",
            _ => null,
        };
        return brief ?? QualifierPattern().Replace(CompilerErrors.From(cell, [error])[0].Message, "");
    }

    private static bool HasOverloadWith(string parameter, Compilation cell, Diagnostic error)
    {
        var call = FindNode(error.Location)?.FirstAncestorOrSelf<ArgumentListSyntax>()?.Parent;
        if (call is null || !cell.ContainsSyntaxTree(call.SyntaxTree)) return false;
        return cell.GetSemanticModel(call.SyntaxTree).GetSymbolInfo(call).CandidateSymbols.OfType<IMethodSymbol>()
            .Any(overload => overload.Parameters.Any(other => other.Name == parameter));
    }

    /// <summary>A cell's own statements can await, and so can an async function.</summary>
    private static bool CanAwait(Location location)
    {
        var function = FindNode(location)?.Ancestors().FirstOrDefault(node =>
            node is AnonymousFunctionExpressionSyntax or LocalFunctionStatementSyntax or MemberDeclarationSyntax);
        return function is null or GlobalStatementSyntax
            || function.ChildTokens().Any(token => token.IsKind(SyntaxKind.AsyncKeyword));
    }

    private static SyntaxNode? FindNode(Location location) =>
        location.SourceTree?.GetRoot().FindNode(location.SourceSpan, getInnermostNodeForTie: true);

    private static string SuggestFix(Compilation cell, Diagnostic error, string name)
    {
        if (MissingUsing.SuggestUsing(cell, error) is { Length: > 0 } hint) return hint;
        if (error.Location.SourceTree is not { } tree) return "";
        var closestMatch = new Completions(cell.GetSemanticModel(tree)).At(error.Location.SourceSpan.Start)
            .Where(candidate => candidate.Symbol is not null && candidate.Name != name)
            .Where(candidate => IsSimilar(candidate.Name, name))
            .OrderBy(candidate => Math.Abs(candidate.Name.Length - name.Length))
            .FirstOrDefault();
        return closestMatch is null ? KnownNames.Suggest(cell, error) : $" Did you mean '{closestMatch.Name}'?";
    }

    /// <summary>
    /// Whether a name contains the written one, or they differ in one place: a letter too many, too
    /// few or wrong, or two letters swapped. Case does not count.
    /// </summary>
    private static bool IsSimilar(string known, string written)
    {
        known = known.ToUpperInvariant();
        written = written.ToUpperInvariant();
        // Very short words would resemble almost any name, so the rules are stricter for them.
        if (written.Length < 3) return known == written;
        if (written.Length > 3 && known.Contains(written, StringComparison.Ordinal)) return true;

        // Remove the common prefix and suffix, so that only the difference is left.
        var prefixLength = known.AsSpan().CommonPrefixLength(written);
        known = known[prefixLength..];
        written = written[prefixLength..];
        while (known.Length > 0 && written.Length > 0 && known[^1] == written[^1])
        {
            known = known[..^1];
            written = written[..^1];
        }

        var isOneLetter = known.Length <= 1 && written.Length <= 1;
        var isSwap = known is [var first, var second] && written == $"{second}{first}";
        return isOneLetter || isSwap;
    }

    /// <summary>
    /// A cell's class or a common namespace before a type's name, which only makes a message
    /// longer.
    /// </summary>
    [GeneratedRegex(
        @"(?<=['<( ])(?<!using )(Submission#\d+\.|Workbook\.\w+\.|System\.(Collections\.Generic|Threading\.Tasks)\.)")]
    private static partial Regex QualifierPattern();

    [GeneratedRegex("'([^']+)'")]
    private static partial Regex QuotedNamePattern();
}
