using System.Text.RegularExpressions;

namespace Workbook.GoLab;

/// <summary>The table of Raft's scripted tests in <c>lib/Workbook/Labs/README.md</c>.</summary>
internal static class ScriptedTests
{
    /// <summary>The mistake that each test looks for.</summary>
    public static IReadOnlyDictionary<string, string> MistakesByTest { get; } = ReadTable();

    private static Dictionary<string, string> ReadTable()
    {
        using var readme = new StreamReader(typeof(ScriptedTests).Assembly.GetManifestResourceStream("labs.md")!);
        var rows = Regex.Matches(readme.ReadToEnd(), @"\| 2[A-D] \| (?<test>\w+) \| (?<mistake>.+) \|");
        return rows.ToDictionary(row => row.Groups["test"].Value, row => row.Groups["mistake"].Value.Replace("`", ""));
    }
}
