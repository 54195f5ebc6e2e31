using System.IO.Enumeration;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Workbook.Tests.Conventions;

/// <summary>
/// A command that we show works as it is written, in PowerShell as well as in a Unix shell.
/// Otherwise the text beside it gives PowerShell's form, or says that the command needs Linux.
/// </summary>
[Slow]
public sealed partial class ShellTests
{
    private static readonly (string File, string Text, bool IsForOneSystem)[] Shown =
    [
        .. from file in Repository.Files
           where file.EndsWith(".md", StringComparison.Ordinal) || file.EndsWith(".ipynb", StringComparison.Ordinal)
           from command in Commands(Markdown(file))
           select (file, command.Text, command.IsForOneSystem),
    ];

    /// <summary>A function in PowerShell passes <c>a,b</c> on as two words, for example.</summary>
    [Fact]
    public async Task Both_shells_hand_dotnet_the_same_words_with_the_shortcuts_of_the_guide()
    {
        await RequireShellAsync("pwsh");
        var commands = Shown.Where(command => !command.IsForOneSystem).Select(command => command.Text)
            .Where(text => text.Split(' ')[0] is "workbook" or "dotnet").Distinct().ToList();

        // One command asks git for the names of the notebooks.
        var git = Repository.FullPath(".git");
        var unix = await EchoAsync(
            "sh", $$"""dotnet() { /bin/echo "$@"; }; export GIT_DIR="{{git}}";""", "alias workbook=");
        var powerShell = await EchoAsync(
            "pwsh", $"""$env:GIT_DIR = "{git}"; Set-Alias dotnet /bin/echo""", "function workbook ");

        Assert.Equal(commands.Count, unix.Length);
        Assert.Equal(unix, powerShell);

        Task<string[]> EchoAsync(string shell, string echo, string shortcut) =>
            RunAsync(shell, string.Join('\n', [echo, FindShortcut(shortcut), .. commands]));
    }

    [Theory]
    [InlineData("sh", "alias workbook=")]
    [InlineData("pwsh", "function workbook ")]
    public async Task The_shortcut_of_the_guide_works_in_another_folder_and_for_a_clone_with_an_odd_name(
        string shell, string shortcut)
    {
        await RequireShellAsync(shell);

        var output = await RunAsync(shell, $"""
            ln -s "{Repository.Root}" "O'Brien, 课程"
            cd "O'Brien, 课程"
            {FindShortcut(shortcut)}
            cd ..
            workbook --help
            """);

        Assert.Contains(output, text => text.Contains("render"));
    }

    /// <summary>Without a pipe, the program must get the shell's own input.</summary>
    [Theory]
    [InlineData("'|-Wx1-|', '|-Rx1-|' | workbook check -", "yes")]
    [InlineData("workbook check -", "no")]
    public async Task The_shortcut_for_PowerShell_passes_its_input_on(string command, string verdict)
    {
        await RequireShellAsync("pwsh");

        var output = await RunAsync("sh", $"""
            cat > script.ps1 <<'END'
            cd "{Repository.Root}"
            {FindShortcut("function workbook ")}
            {command}
            END
            echo '|-Wx1-| |-Rx2-|' | pwsh -NoProfile -File script.ps1 || true
            """);

        Assert.Matches($@"^{verdict}\b", output[0]);
    }

    [Fact]
    public async Task The_help_of_workbook_has_every_command_and_option_that_we_show()
    {
        var calls = (
            from command in Shown
            from call in Call().Matches(command.Text)
            select (command.File, Names: call.Groups["names"].Value, Options: call.Groups["option"].Captures)).ToList();
        Assert.NotEmpty(calls);
        foreach (var same in calls.GroupBy(call => call.Names))
        {
            var help = await Dotnet.RunAsync(
                Repository.Root, [Repository.Program, .. same.Key.Split(' '), "--help"], exitCode: 0);

            Assert.Matches($@"Usage:\s+\S+ {same.Key} ", help);
            Assert.DoesNotMatch(@"[Dd]efault.*\[default", help);
            Complaints.None(
                from call in same
                from option in call.Options
                where !help.Contains($" {option} ", StringComparison.Ordinal)
                select $"{call.File} gives {option} to `workbook {call.Names}`, which has no such option.");
        }
    }

    [Fact]
    public void The_projects_notebooks_and_tests_that_commands_name_exist()
    {
        var words = Repository.Under("tests", "Tests.cs")
            .SelectMany(file => TestName().Matches(Repository.Text(file)), (_, name) => $"Tests.{name}").ToHashSet();
        Complaints.None(
            from command in Shown
            from named in Named().Matches(command.Text)
            where named.Groups["path"].Success
                ? !Path.Exists(Repository.FullPath(named.Groups["path"].Value))
                : !words.Any(word => FileSystemName.MatchesSimpleExpression(named.Groups["filter"].Value, word))
            select $"{command.File} has “{command.Text}”, but nothing fits {named.Value.Trim()}.");
    }

    [Fact]
    public void No_message_sets_a_variable_in_front_of_a_command() => Complaints.None(
        from file in Repository.Under("lib", ".cs", ".razor", ".js").Concat(Repository.Under("tests", ".cs"))
        from line in Repository.Lines(file)
        where !line.Text.TrimStart().StartsWith("//", StringComparison.Ordinal) && Assigns().IsMatch(line.Text)
        select $"{file}({line.Number}) shows a command that PowerShell refuses: write `dotnet test -e NAME=value`.");

    [Theory]
    [InlineData(".ci/run")]
    [InlineData(".ci/common.sh")]
    [InlineData(".ci/steps/portable")]
    [InlineData(".ci/steps/go-lab")]
    [InlineData(".ci/steps/go-seeds")]
    [InlineData(".ci/steps/release-try")]
    public void A_script_that_runs_on_macOS_needs_no_GNU_tools(string script) => Complaints.None(
        from line in Repository.Lines(script)
        let found = GnuOnly().Match(line.Text)
        where found.Success && !line.Text.TrimStart().StartsWith('#')
        select $"{script}({line.Number}) has “{found}”, but macOS has only BSD's tools and bash 3.2.");

    private static async Task RequireShellAsync(string shell) => Assert.SkipWhen(
        OperatingSystem.IsWindows() || await RunAsync("sh", $"command -v {shell} || true") is [],
        $"There is no {shell}.");

    private static string FindShortcut(string part) => Repository.Lines("data/guides/commands.md")
        .Single(line => line.Text.Contains(part, StringComparison.Ordinal)).Text;

    private static string Markdown(string file) => file.EndsWith(".md", StringComparison.Ordinal)
        ? Repository.Text(file)
        : string.Join("\n\n",
            from cell in JsonNode.Parse(Repository.Text(file))!["cells"]!.AsArray()
            where (string?)cell["cell_type"] == "markdown"
            select string.Concat(cell["source"]!.AsArray().GetValues<string>()));

    /// <summary>The lines that a shell prints. Its folder is empty, because of wildcards.</summary>
    private static async Task<string[]> RunAsync(string shell, string script)
    {
        var folder = Directory.CreateTempSubdirectory("workbook-");
        string[] arguments = shell == "pwsh" ? ["-NoProfile", "-Command", script] : ["-c", script];
        var output = await Dotnet.RunAsync(shell, folder.FullName, arguments, exitCode: 0);
        folder.Delete(recursive: true);
        return output.Replace(folder.Name, "folder").Split('\n')[..^1];
    }

    private static IEnumerable<(string Text, bool IsForOneSystem)> Commands(string markdown)
    {
        var parts = Parts().Matches(markdown);
        return from place in Enumerable.Range(0, parts.Count)
               let part = parts[place]
               let isBlock = part.Groups["code"].Success
               let beside = parts.Take(Math.Max(0, isBlock ? place - 1 : place)..(isBlock ? place + 2 : place + 1))
               from command in isBlock ? InBlock(part) : InLine(part.Value)
               select (Comment().Replace(command, ""), beside.Any(text => OtherSystem().IsMatch(text.Value)));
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

    [GeneratedRegex("^(dotnet|workbook|npm|node|python3?) ")]
    private static partial Regex Command();

    /// <summary>A call of our program, in its short or long form, up to a pipe.</summary>
    [GeneratedRegex(
        @"(\bworkbook|Workbook\.Cli\b.*? --|Cli\.dll) (?<names>((node|jupyter) )?[a-z][a-z-]*)"
        + @"( +((?<option>--[a-z-]+)|[^ |]+))*")]
    private static partial Regex Call();

    /// <summary>A path that git holds, or a filter for tests.</summary>
    [GeneratedRegex(
        @"(?<= )(?<path>(lib|tests|notebooks|data)/(?!\S*/bin/)[\w./-]+)(?= |$)"
        + @"|-(class|method) ""(?<filter>[^""]+)""")]
    private static partial Regex Named();

    [GeneratedRegex(@"(?<=public (sealed (partial )?class|void|async Task) )\w+")]
    private static partial Regex TestName();

    /// <summary>A long option of a standard tool, or another well-known extension.</summary>
    [GeneratedRegex(
        @"\b(awk|cp|cut|date|env|grep|head|ln|mkdir|mktemp|mv|rm|sed|sort|tail|tar|tee|xargs) ([^|;&]* )?--(?!null )\w+"
        + @"|\b(sed -\w*i|grep -\w*P|stat -c|date -d|timeout|nproc|mapfile|readarray|declare -A)\b|\|&|&>>")]
    private static partial Regex GnuOnly();

    [GeneratedRegex(@"\s#\s.*")]
    private static partial Regex Comment();

    [GeneratedRegex(@"(\b[A-Z][A-Z_]+|\})=\S+ (dotnet|workbook|sort)\b")]
    private static partial Regex Assigns();
}
