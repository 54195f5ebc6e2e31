using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Workbook.Tests.House;

/// <summary>
/// A command that we show works in PowerShell as well as in a Unix shell. Otherwise the text beside
/// it gives PowerShell's form, or says that the command needs Linux.
/// </summary>
public sealed partial class ShellTests
{
    /// <summary>Programs that PowerShell lacks, or whose namesakes take other options.</summary>
    private const string UnixPrograms =
        "alias|awk|cat|chmod|cp|curl|diff|env|grep|head|kill|ln|ls|mv|rm|sed|sort|source|sudo|tail|touch|wc|xargs";

    [Fact]
    public void Guides_and_notebooks_have_no_command_for_Unix_alone() => Complaints.None(
        from file in Repository.Files
        where file.EndsWith(".md", StringComparison.Ordinal) || file.EndsWith(".ipynb", StringComparison.Ordinal)
        from command in UnixOnly(Markdown(file))
        select $"{file} has “{command}”: write it so that PowerShell takes it, or add PowerShell's form beside it.");

    [Fact]
    public void No_message_sets_a_variable_in_front_of_a_command() => Complaints.None(
        from file in Repository.Under("lib", ".cs", ".razor", ".js").Concat(Repository.Under("tests", ".cs"))
        // Tests of shells have such commands on purpose.
        where Repository.Name(file) is not ("ShellTests.cs" or "StreamingCommandTests.cs")
        from line in Repository.Lines(file)
        where !line.Text.TrimStart().StartsWith("//", StringComparison.Ordinal) && Assigns().IsMatch(line.Text)
        select $"{file}({line.Number}) shows a command that PowerShell refuses: write `dotnet test -e NAME=value`.");

    [Theory]
    [InlineData("Run `WORKBOOK_SEEDS=9 dotnet test`.")]
    [InlineData("Run `export WORKBOOK_SEEDS=9`.")]
    [InlineData("Run `npm install && node compile.js`.")]
    [InlineData("Run `workbook run a.ipynb | less`.")]
    [InlineData("Run `workbook check < history.txt`.")]
    [InlineData("Run `dotnet build 2>/dev/null`.")]
    [InlineData("Run `rm -rf site`.")]
    [InlineData("Run `dotnet pack -o ~/packages`.")]
    [InlineData("Run `dotnet \"$PWD/a.dll\"`.")]
    [InlineData("Run `python3 -c 'print(\"a\")'`.")]
    [InlineData("```sh\ndotnet test \\\n  --no-build\n```")]
    [InlineData("1. Type:\n\n   ```bash\n   ./make-site\n   ```")]
    [InlineData("```\nworkbook node map | sort\n```")]
    [InlineData("| a | on Linux |\n| b | `kill -9 7` |")]
    [InlineData("Linux is fine.\n\nSo is this:\n\n```sh\nprogram=a.dll\n```")]
    public void A_command_for_Unix_alone_is_found(string text) => Assert.Single(UnixOnly(text));

    [Theory]
    [InlineData("Run `dotnet test -e WORKBOOK_SEEDS=9 --filter-class \"*Tests\"`.")]
    [InlineData("`a && b` and `$x | y` are code, and `sort` is a name.")]
    [InlineData("```csharp\nvar both = a && b;\n```")]
    [InlineData("```sh\nworkbook render  # the reader's site\n```")]
    [InlineData("On Linux:\n\n```sh\nLC_ALL=C sort\n```")]
    [InlineData("```sh\nLC_ALL=C sort\n```\n\n```powershell\n$lines | Sort-Object\n```")]
    public void Other_code_is_left_alone(string text) => Assert.Empty(UnixOnly(text));

    private static string Markdown(string file) => file.EndsWith(".md", StringComparison.Ordinal)
        ? Repository.Text(file)
        : string.Join("\n\n",
            from cell in JsonNode.Parse(Repository.Text(file))!["cells"]!.AsArray()
            where (string?)cell["cell_type"] == "markdown"
            select string.Concat(cell["source"]!.AsArray().GetValues<string>()));

    private static IEnumerable<string> UnixOnly(string markdown)
    {
        var parts = Parts().Matches(markdown);
        return from place in Enumerable.Range(0, parts.Count)
               let part = parts[place]
               let isBlock = part.Groups["code"].Success
               let beside = parts.Take(Math.Max(0, isBlock ? place - 1 : place)..(isBlock ? place + 2 : place + 1))
               where !beside.Any(text => OtherSystem().IsMatch(text.Value))
               from command in isBlock ? InBlock(part) : InLine(part.Value)
               where Unix().IsMatch(Comment().Replace(command, ""))
               select command;
    }

    private static IEnumerable<string> InBlock(Match block) =>
        from line in block.Groups["code"].Value.Split('\n', StringSplitOptions.TrimEntries)
        let language = block.Groups["language"].Value
        where language is "sh" or "bash" or "shell" or "console" || (language == "" && Command().IsMatch(line))
        select line;

    private static IEnumerable<string> InLine(string text) =>
        text.Split('`').Where((code, place) => place % 2 == 1 && Command().IsMatch(code));

    /// <summary>A fenced block, a row of a table, an item of a list, or a paragraph.</summary>
    [GeneratedRegex(@"```(?<language>\w*)\n(?<code>(?s:.*?))```|\S.*(\n(?! *(```|\||- |\d+\. |\n)).+)*")]
    private static partial Regex Parts();

    [GeneratedRegex(@"\b(PowerShell|powershell|Linux|WSL)\b")]
    private static partial Regex OtherSystem();

    [GeneratedRegex(
        @"^(dotnet|workbook|npm|node|git|python3?|jupyter|micromamba|chromium\S*|export|[A-Z_]+=\S+|"
        + UnixPrograms + ") ")]
    private static partial Regex Command();

    [GeneratedRegex(@"\s#\s.*")]
    private static partial Regex Comment();

    /// <summary>PowerShell 5 has no <c>&amp;&amp;</c>, and drops nested quotes.</summary>
    [GeneratedRegex(
        @"^(export )?\w+=|^\.{0,2}/|\\$|&&|\||\$|\s<|\s~|/dev/|\s&$|\s'[^']*""|\(\) *\{|^(" + UnixPrograms + ") ")]
    private static partial Regex Unix();

    [GeneratedRegex(@"(\b[A-Z][A-Z_]+|\})=\S+ (dotnet|workbook|sort)\b")]
    private static partial Regex Assigns();
}
