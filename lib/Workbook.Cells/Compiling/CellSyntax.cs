using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cells;

/// <summary>Asks C#'s parser about a cell, so that no comment or string passes for code.</summary>
internal static class CellSyntax
{
    /// <summary>
    /// The symbols are those of a debug build, so <c>Debug.Assert</c> is not left out.
    /// </summary>
    internal static readonly CSharpParseOptions Options =
        new(LanguageVersion.Latest, kind: SourceCodeKind.Script, preprocessorSymbols: ["DEBUG", "TRACE"]);

    internal static CompilationUnitSyntax Parse(string source) =>
        CSharpSyntaxTree.ParseText(source, Options).GetCompilationUnitRoot();

    /// <summary>All lines that begin with <c>#</c>, also those below the first statement.</summary>
    internal static IEnumerable<DirectiveTriviaSyntax> ListDirectives(this CompilationUnitSyntax cell)
    {
        for (var line = cell.GetFirstDirective(); line is not null; line = line.GetNextDirective()) yield return line;
    }

    /// <summary>The texts between the quotes of the <c>#r</c> lines.</summary>
    internal static IEnumerable<string> ListReferences(this CompilationUnitSyntax cell) =>
        from line in cell.ListDirectives().OfType<ReferenceDirectiveTriviaSyntax>()
        where line.IsActive
        select line.File.ValueText;

    /// <summary>The values of the string literals.</summary>
    internal static IEnumerable<string> ListStrings(this CompilationUnitSyntax cell) =>
        cell.DescendantNodes().OfType<LiteralExpressionSyntax>().Select(text => text.Token.Value).OfType<string>();

    /// <summary>Nothing may come between such a statement and its label, or <c>break outer</c> fails.</summary>
    internal static bool IsLabeledLoopOrSwitch(this StatementSyntax statement) =>
        statement.Parent is LabeledStatementSyntax
        && statement is ForStatementSyntax or CommonForEachStatementSyntax or WhileStatementSyntax
            or DoStatementSyntax or SwitchStatementSyntax;

    /// <summary>Whether a cell asks for a package that the library does not bring.</summary>
    internal static bool HasPackage(this CompilationUnitSyntax cell) =>
        cell.ListReferences().Any(LibraryPackages.NeedsRestore);

    /// <summary>Whether a <c>#r</c> line of the cell is meant to load the library.</summary>
    internal static bool NamesLibrary(this CompilationUnitSyntax cell) =>
        cell.ListReferences().Any(LibraryPackages.LoadsLibrary);
}
