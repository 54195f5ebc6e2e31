using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Mutation;

/// <summary>
/// Finds code in a reader's edit that must not even run, because we could not stop it or undo its
/// effects. This catches mistakes, and is no sandbox: reflection gets around it.
/// </summary>
internal static class EditLimits
{
    private const int MaxBracketDepth = 100;

    private static readonly (string Advice, string[] Types)[] ForbiddenTypes =
    [
        ("use Sleep, After and Spawn", ["System.Threading.Thread", "System.Threading.ThreadPool"]),
        ("use the process's own members, such as Now", ["System.Environment", "System.Diagnostics.Process"]),
        ("use the process's Disk", [
            "System.IO.File", "System.IO.FileInfo", "System.IO.FileStream", "System.IO.StreamWriter",
            "System.IO.Directory", "System.IO.DirectoryInfo",
        ]),
    ];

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

    /// <summary>An error for each type in the edit that acts on the real machine.</summary>
    public static IEnumerable<CompileError> FindForbiddenTypes(SemanticModel model, List<TextSpan> edits)
    {
        var tree = model.SyntaxTree;
        foreach (var node in tree.GetRoot().DescendantNodes(parent => edits.Exists(parent.Span.IntersectsWith)))
        {
            if (node is not IdentifierNameSyntax || !edits.Exists(node.Span.OverlapsWith)) continue;

            var type = $"{model.GetSymbolInfo(node).Symbol}";
            foreach (var (advice, types) in ForbiddenTypes)
            {
                if (!types.Contains(type)) continue;
                var line = node.GetLocation().GetMappedLineSpan().StartLinePosition.Line + 1;
                yield return new(tree.FilePath, line, $"{type} reaches outside the simulation: {advice}.");
            }
        }
    }
}
