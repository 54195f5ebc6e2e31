using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// The language of a code cell. A first line such as <c>#!fsharp</c> overrules the metadata.
/// </summary>
internal static partial class CellLanguage
{
    /// <summary>
    /// The namespaces that .NET Interactive imports. With one more, a cell could pass here and fail
    /// in the reader's editor.
    /// </summary>
    internal static readonly string[] Imports =
    [
        "System",
        "System.Text",
        "System.Collections",
        "System.Collections.Generic",
        "System.Threading.Tasks",
        "System.Linq",
    ];

    /// <summary>The cell's language; null for C#.</summary>
    /// <param name="source">The cell's code.</param>
    /// <param name="declared">The language or kernel in the metadata, if any.</param>
    internal static string? Of(string source, string? declared)
    {
        var directive = FirstDirectivePattern().Match(source).Groups["name"].Value;
        var name = TitleOf(directive) is null ? declared : directive;
        return string.IsNullOrEmpty(name) || IsCSharp(name) ? null : name;
    }

    internal static bool IsCSharp(string name) => TitleOf(name) == "C#";

    /// <summary>The code without a leading <c>#!csharp</c>. All lines keep their numbers.</summary>
    internal static string RemoveCSharpMagic(string source)
    {
        var name = FirstDirectivePattern().Match(source).Groups["name"];
        if (!IsCSharp(name.Value)) return source;
        return source.Remove(name.Index - "#!".Length, name.Length + "#!".Length);
    }

    /// <summary>The usual name of a kernel's language; null when the kernel is unknown.</summary>
    internal static string? TitleOf(string name) => AffixPattern().Replace(name.ToLowerInvariant(), "") switch
    {
        "csharp" or "c#" => "C#",
        "fsharp" or "f#" => "F#",
        "pwsh" or "powershell" => "PowerShell",
        "javascript" or "js" => "JavaScript",
        "markdown" or "md" => "Markdown",
        "python" or "python3" => "Python",
        "mermaid" => "Mermaid",
        "html" => "HTML",
        "http" => "HTTP",
        "sql" => "SQL",
        "kql" => "KQL",
        "r" => "R",
        _ => null,
    };

    [GeneratedRegex(@"\A\s*#!(?<name>\S+)")]
    private static partial Regex FirstDirectivePattern();

    /// <summary>The extra parts of names like <c>.net-fsharp</c> and <c>sql-shop</c>.</summary>
    [GeneratedRegex(@"^\.net-|^dotnet-interactive\.|(?<=^[sk]ql)-.*")]
    private static partial Regex AffixPattern();
}
