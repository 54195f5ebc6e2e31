using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Workbook.Cells;

/// <summary>Prepares a submission's cells for the compiler, in the grader as in a page.</summary>
internal static class SubmittedCells
{
    /// <summary>
    /// The compilations, each of which continues from the one before. Nothing is bound yet.
    /// </summary>
    internal static List<CSharpCompilation> Compile(
        IEnumerable<SyntaxTree> cells, IEnumerable<MetadataReference> references, CSharpCompilationOptions options)
    {
        List<CSharpCompilation> chain = [];
        foreach (var cell in cells)
        {
            var script = CSharpCompilation.CreateScriptCompilation(
                $"{AllowedCode.AssemblyName}{chain.Count}",
                cell,
                chain.Count == 0 ? references : null,
                options.WithScriptClassName($"{AllowedCode.AssemblyName}#{chain.Count}"),
                returnType: typeof(object));
            // The previous cell is attached afterwards. If CreateScriptCompilation got it, Roslyn
            // would analyze that whole cell, and refuse it if it had any error.
            var scriptInfo = script.ScriptCompilationInfo!.WithPreviousScriptCompilation(chain.LastOrDefault());
            chain.Add(script.WithScriptCompilationInfo(scriptInfo));
        }

        return chain;
    }
}
