using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Exporting;

/// <summary>
/// Compiles an exported program, and finds the cell to blame when that fails, so that the reader
/// gets a program that runs.
/// </summary>
internal static class ProgramCheck
{
    /// <summary>Leaves out what does not compile.</summary>
    /// <returns>
    /// Whether something was left out, so that the program must be written again.
    /// </returns>
    internal static bool Blame(IReadOnlyList<Diagnostic> all, ProgramText program, IReadOnlyList<ExportedCell> cells)
    {
        var errors = all.Where(error => error.Location.IsInSource).ToList();
        // A missing namespace causes errors in every cell, so it is handled first.
        var usings = errors.Select(error => program.Origin(LineOf(error)).Using).OfType<string>();
        if (usings.Count(program.LeaveOut) > 0) return true;
        // The first broken cell may cause the errors in later ones.
        foreach (var error in errors.OrderBy(LineOf))
        {
            if (program.Origin(LineOf(error)).Cell is { } number
                && cells.Single(cell => cell.Number == number) is { IsKept: true } cell)
            {
                cell.LeaveOut(CellChain.FirstError([error])!.Replace(
                    "it does not compile", "as part of a program it does not compile", StringComparison.Ordinal));
                return true;
            }
        }

        return false;
    }

    /// <summary>The compiler's errors in a program.</summary>
    internal static IReadOnlyList<Diagnostic> Errors(string text, IEnumerable<string> libraries)
    {
        // With this feature the compiler passes over `#:` directives, which are for `dotnet run`.
        var parsing = new CSharpParseOptions(LanguageVersion.Latest).WithFeatures([new("FileBasedProgram", "true")]);
        var compilation = CSharpCompilation.Create(
            "program",
            [CSharpSyntaxTree.ParseText(text, parsing)],
            AssemblyFiles.Runtime.Concat(libraries.Distinct().Select(AssemblyFiles.Reference)),
            new CSharpCompilationOptions(OutputKind.ConsoleApplication));
        return [.. compilation.GetDiagnostics().Where(found => found.Severity == DiagnosticSeverity.Error)];
    }

    private static int LineOf(Diagnostic error) => error.Location.GetLineSpan().StartLinePosition.Line;
}
