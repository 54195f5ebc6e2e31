using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>The compiler's errors, each with its place and the line it is about.</summary>
internal static partial class CompilerErrors
{
    private const int MaxErrors = 5;

    /// <param name="cell">The cell.</param>
    /// <param name="errors">Its errors.</param>
    /// <param name="hasOtherCause">Picks the errors for which advice would be wrong.</param>
    internal static IReadOnlyList<ErrorOutput> From(
        Compilation cell, IReadOnlyList<Diagnostic> errors, Predicate<Diagnostic>? hasOtherCause = null)
    {
        var outputs = errors.OrderBy(error => error.Location.SourceSpan.Start)
            .Take(MaxErrors)
            .Select(error => ToOutput(error, hasOtherCause?.Invoke(error) == true ? null : Explain(cell, error)))
            .ToList();
        if (errors.Count > MaxErrors)
            outputs.Add(new ErrorOutput("More", $"The compiler found {errors.Count - MaxErrors} more errors.", ""));
        return outputs;
    }

    /// <summary>
    /// Whether an editor marks it: an error, a call that nobody awaits, or code that is never
    /// reached.
    /// </summary>
    internal static bool IsShownInEditor(Diagnostic problem) =>
        problem.Severity == DiagnosticSeverity.Error || problem.Id is "CS4014" or "CS0162";

    /// <summary>Whether the error says that a variable or a type does not exist.</summary>
    internal static bool IsUnknownName(Diagnostic error) => error.Id is "CS0103" or "CS0246";

    /// <summary>Advice on code that was written for another kernel or package; or null.</summary>
    internal static string? FindPortingAdvice(Compilation cell, Diagnostic error) =>
        PolyglotAdvice.Find(error) ?? ChartAdvice.Find(cell, error);

    /// <summary>Advice on a name that two imported namespaces have; otherwise null.</summary>
    internal static string? FindAmbiguityAdvice(Diagnostic error)
    {
        if (error.Id != "CS0104" || MessageOf(error).Split('\'') is not [_, var name, _, var first, _, var second, _])
            return null;
        if (name.Contains('<', StringComparison.Ordinal)) return null;

        // The library's type is the likelier one, such as Process after `using
        // System.Diagnostics;`.
        var likely = second.StartsWith("Workbook.", StringComparison.Ordinal) ? second : first;
        return $"'{name}' can mean {first} or {second}. "
            + $"Choose one with a line at the top, such as `using {name} = {likely};`.";
    }

    /// <summary>Advice on C# that works in programs but not in cells; otherwise null.</summary>
    private static string? FindScriptAdvice(Diagnostic error) => error.Id switch
    {
        "CS7009" or "CS8098" => "#r and #load must come before a cell's `using` lines and all other code: "
            + "move this line to the top of the cell.",
        "CS7021" => "A cell can't declare a namespace: remove it, and keep the types that are in it.",
        "CS1109" => "A cell can't declare a class of extension methods: "
            + "remove the class, and write its static methods directly in the cell.",
        "CS9283" => "A cell can't declare an extension block: "
            + "write each member directly in the cell, as a static method with a `this` parameter.",
        "CS1002" when !IsInBlock(error.Location) && IsUsingDeclaration(SourceLineAt(error.Location)!) =>
            "A cell's variables outlive the cell, so `using` can't declare one: write `using (var …) { … }`.",
        _ => null,
    };

    private static bool IsInBlock(Location location) =>
        location.SourceTree?.GetRoot().FindNode(location.SourceSpan).FirstAncestorOrSelf<BlockSyntax>() is not null;

    /// <summary>At the top of a cell, the compiler reads such a line as a directive.</summary>
    private static bool IsUsingDeclaration(string line) =>
        SyntaxFactory.ParseStatement(line, consumeFullText: false) is LocalDeclarationStatementSyntax statement
        && statement.UsingKeyword.IsKind(SyntaxKind.UsingKeyword)
        && statement.Declaration.Variables is [{ Identifier.IsMissing: false, Initializer: not null }, ..];

    private static ErrorOutput ToOutput(Diagnostic error, string? explanation)
    {
        var message = CellErrors.Truncate(explanation ?? MessageOf(error));
        var location = CellErrors.Truncate(DescribeLocation(error.Location));
        return new ErrorOutput(error.Id, message, location);
    }

    /// <summary>A better message than the compiler's; or null.</summary>
    private static string? Explain(Compilation cell, Diagnostic error) => error.Id switch
    {
        // Metadata file not found; source file can't be opened; metadata file can't be opened.
        "CS0006" => ExplainMissingReference(FileNameOf(error)),
        "CS1504" when IsMissingSource(cell, error) =>
            $"{FileNameOf(error)} can't be loaded: correct the path, which starts at the notebook's folder.",
        "CS0009" => $"{FileNameOf(error)} is not a .NET library.",
        // The compiler calls a file binary if its resolver can't decode it.
        "CS2015" => TextFile.DescribeProblem(FileNameOf(error)),
        _ when (FindScriptAdvice(error) ?? FindPortingAdvice(cell, error)) is { } advice => advice,
        _ when FindAmbiguityAdvice(error) is { } advice => advice,
        _ when MissingUsing.SuggestUsing(cell, error) is { Length: > 0 } hint => $"{MessageOf(error)}.{hint}",
        _ when KnownNames.Suggest(cell, error) is { Length: > 0 } hint => $"{MessageOf(error)}.{hint}",
        _ => null,
    };

    private static string ExplainMissingReference(string reference)
    {
        var isPackage = LibraryPackages.IsPackage(reference);
        if (OperatingSystem.IsBrowser())
        {
            var problem = isPackage ? "A page can't fetch packages" : $"This page has no {reference}";
            return $"{problem}: download the notebook, and run it on your machine.";
        }

        // A kernel restores the packages of cells, but not those of the files that they load.
        if (isPackage) return "A file can't name a package: move this line into a cell.";
        if (reference.AsSpan().IndexOfAny('/', '\\') < 0 && Path.GetExtension(reference) is not (".dll" or ".exe"))
            return $".NET has no assembly {reference}. For a package, write #r \"nuget: {reference}\".";
        return $"{reference} does not exist: build its project first (`dotnet build`), "
            + "or correct the path, which starts at the notebook's folder.";
    }

    private static bool IsMissingSource(Compilation cell, Diagnostic error) =>
        cell.Options.SourceReferenceResolver?.ResolveReference(FileNameOf(error), error.Location.SourceTree?.FilePath)
            is null;

    private static string MessageOf(Diagnostic error) =>
        LongParametersPattern().Replace(error.GetMessage(System.Globalization.CultureInfo.InvariantCulture), "(…)");

    /// <summary>The text between a directive's quotes.</summary>
    private static string FileNameOf(Diagnostic error)
    {
        var trivia = error.Location.SourceTree?.GetRoot().FindTrivia(error.Location.SourceSpan.Start);
        return trivia?.GetStructure() switch
        {
            ReferenceDirectiveTriviaSyntax reference => reference.File.ValueText,
            LoadDirectiveTriviaSyntax load => load.File.ValueText,
            _ => "The file",
        };
    }

    private static string DescribeLocation(Location location)
    {
        if (!location.IsInSource) return "";
        var span = location.GetLineSpan();
        var column = span.StartLinePosition.Character;
        var width =
            span.EndLinePosition.Line == span.StartLinePosition.Line ? span.EndLinePosition.Character - column : 1;
        var file = Path.IsPathRooted(span.Path) ? $"{Path.GetFileName(span.Path)}, " : "";
        var line = SourceLineAt(location)!;
        // Tabs are kept, so that the mark lines up with the code.
        var indent = string.Concat(line.Take(column).Select(letter => letter == '\t' ? '\t' : ' '));
        var underline = new string('^', Math.Max(1, width));
        var heading = $"{file}line {span.StartLinePosition.Line + 1}, column {column + 1}";
        return $"{heading}\n    {line}\n    {indent}{underline}";
    }

    private static string? SourceLineAt(Location location) =>
        location.SourceTree?.GetText().Lines[location.GetLineSpan().StartLinePosition.Line].ToString().TrimEnd();

    /// <summary>The parameters of a quoted signature. Plotly.NET's methods have dozens.</summary>
    [GeneratedRegex(@"\([^']{200,}\)(?=')")]
    private static partial Regex LongParametersPattern();
}
