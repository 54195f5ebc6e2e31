using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Packages;

namespace Workbook.Site.Running.Host;

/// <summary>
/// Refuses the directives of .NET Interactive, and says what to write instead. Scripting would
/// ignore one on the first line as a shebang, so the cell would do less than it says. Also refuses
/// a malformed <c>#r "nuget: …"</c>, which scripting would read as a file name.
/// </summary>
internal static class Directives
{
    internal static ErrorOutput? Refuse(SyntaxTree tree)
    {
        var found = new List<(string Name, string Place)>();
        foreach (var trivia in tree.GetRoot().DescendantTrivia(descendIntoTrivia: false))
        {
            if (MalformedPackage(tree, trivia) is { } malformed) return malformed;
            if (!IsDirective(trivia)) continue;
            var name = trivia.ToFullString().Trim().Split([' ', '\t', '"'], 2)[0];
            if (name is not ("#i" or ['#', '!', ..])) continue;
            if (trivia.SpanStart > 0 || !CellLanguage.IsCSharp(name[2..])) found.Add((name, Place(tree, trivia)));
        }

        var sentences = found.Select(directive => directive.Name).Distinct()
            .Select(name => $"“{name}” is a directive of .NET Interactive, which is retired; {Advice(name)}.");
        return found.Count == 0 ? null : new ErrorOutput("Directive", string.Join(' ', sentences), found[0].Place);
    }

    private static string Advice(string name) => name switch
    {
        "#i" => "name the package source in a NuGet.Config beside the notebook",
        "#!import" => "use #load \"file.csx\"",
        "#!time" => "measure with a Stopwatch",
        "#!set" or "#!share" or "#!value" => "put the value into a C# variable",
        _ when CellLanguage.Title(name[2..]) is not (null or "C#") =>
            "only C# runs here, so keep other languages in cells of their own",
        _ => "cells are plain C# here, so take it out",
    };

    private static ErrorOutput? MalformedPackage(SyntaxTree tree, SyntaxTrivia trivia) =>
        trivia.GetStructure() is ReferenceDirectiveTriviaSyntax { File.ValueText: var text }
        && PackageDirective.IsMeant(text) && PackageDirective.Parse(text) is null
            ? new ErrorOutput(
                "Directive",
                $"“{text}” is not a valid package reference; write it as #r \"nuget: Name, Version\".",
                Place(tree, trivia))
            : null;

    private static string Place(SyntaxTree tree, SyntaxTrivia trivia) =>
        $"line {tree.GetLineSpan(trivia.Span).StartLinePosition.Line + 1}";

    private static bool IsDirective(SyntaxTrivia trivia) =>
        trivia.Kind() is SyntaxKind.ShebangDirectiveTrivia
            or SyntaxKind.BadDirectiveTrivia
            or SyntaxKind.IgnoredDirectiveTrivia;
}
