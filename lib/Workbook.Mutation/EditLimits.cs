using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace Workbook.Mutation;

/// <summary>
/// Finds the code in an edit that no probe could stop or undo. This catches mistakes, and is no
/// sandbox: reflection gets around it.
/// </summary>
internal static class EditLimits
{
    private const int DeepestBracket = 100;

    private static readonly (string Advice, string[] Types)[] Outside =
    [
        ("use Sleep, After and Spawn", ["System.Threading.Thread", "System.Threading.ThreadPool"]),
        ("use the process's own members, such as Now", ["System.Environment", "System.Diagnostics.Process"]),
        ("use the process's Disk", [
            "System.IO.File", "System.IO.FileInfo", "System.IO.FileStream", "System.IO.StreamWriter",
            "System.IO.Directory", "System.IO.DirectoryInfo",
        ]),
    ];

    /// <summary>The first line whose brackets could overflow the parser's stack; or null.</summary>
    public static int? TooDeepLine(string text)
    {
        var (line, depth) = (1, 0);
        foreach (var letter in text)
        {
            if (letter == '\n') line++;
            else if (letter is ')' or ']' or '}') depth = Math.Max(0, depth - 1);
            else if (letter is '(' or '[' or '{' && ++depth > DeepestBracket) return line;
        }

        return null;
    }

    /// <summary>An error for each type in the edit that acts on the real machine.</summary>
    public static IEnumerable<(string File, int Line, string Message)> Escapes(SemanticModel model, TextSpan edit) =>
        from name in model.SyntaxTree.GetRoot().DescendantNodes(node => node.Span.IntersectsWith(edit))
        where name is IdentifierNameSyntax && name.Span.OverlapsWith(edit)
        let type = $"{model.GetSymbolInfo(name).Symbol}"
        from outside in Outside
        where outside.Types.Contains(type)
        select (
            model.SyntaxTree.FilePath,
            name.GetLocation().GetLineSpan().StartLinePosition.Line + 1,
            $"{type} reaches outside the simulation: {outside.Advice}.");
}
