using System.Text.RegularExpressions;

namespace Workbook.Tests.Conventions;

/// <summary>Rules about text that hold for every file that people write.</summary>
[Slow]
public sealed partial class TidyTests
{
    /// <summary>
    /// Characters of a line of code. A sentence in quotes is best read whole: it may be longer when
    /// it has the line to itself.
    /// </summary>
    private const int WidestLine = 120;

    private const string BusyFiles = "lib/Workbook.Engine/Files/BusyFiles.cs";

    private static readonly string[] Texts =
    [
        ".cs", ".razor", ".js", ".css", ".csproj", ".props", ".targets", ".json", ".md", ".txt", ".ipynb", ".sh",
        ".yml", ".editorconfig", ".gitattributes", ".gitignore",
    ];

    private static IEnumerable<string> Written =>
        from file in Repository.Files
        let top = file.Split('/')[0]
        where top == ".ci" || (top != "data" && Texts.Any(file.EndsWith))
        select file;

    private static IEnumerable<string> Sources =>
        Repository.Under("lib", ".cs").Concat(Repository.Under("tests", ".cs"));

    [Fact]
    public void No_line_of_code_runs_out_of_the_window() =>
        Complaints.None(
            from file in Sources
            from line in OutsideRawText(Repository.Lines(file))
            where line.Text.Length > WidestLine && !Sentence().IsMatch(line.Text) && !AnyComment().IsMatch(line.Text)
            select $"{file}({line.Number}) is {line.Text.Length} characters wide; {WidestLine} is the most.");

    /// <summary>The build checks all other rules of <c>.editorconfig</c>'s style.</summary>
    [Fact]
    public void Using_lines_are_sorted_with_System_first() =>
        Complaints.None(
            from file in Sources
            let names = Repository.Lines(file).Select(line => line.Text)
                .TakeWhile(line => !line.StartsWith("namespace ", StringComparison.Ordinal))
                .Select(line => Using().Match(line).Groups["name"].Value).Where(name => name.Length > 0).ToList()
            let sorted = names.OrderBy(name => name.Split('.')[0] != "System")
                .ThenBy(name => name, StringComparer.OrdinalIgnoreCase)
            where !names.SequenceEqual(sorted)
            select $"{file} has its using lines out of order: run `dotnet format`.");

    [Fact]
    public void Nothing_is_left_for_later() =>
        NoLine(Written.Where(file => !file.StartsWith("notebooks/", StringComparison.Ordinal)),
            LeftForLater(), "do it, or say in the README that it is left out");

    /// <summary>A virus scanner closes its files unannounced, so a rename sleeps.</summary>
    [Fact]
    public void Nothing_in_the_libraries_sleeps_a_thread() =>
        NoLine(Repository.Under("lib", ".cs").Except([BusyFiles]), Sleep(), "wait for what is awaited instead");

    [Fact]
    public void Every_rename_waits_for_a_file_that_Windows_has_locked() =>
        NoLine(Repository.Under("lib", ".cs").Except([BusyFiles]), Rename(), $"use {BusyFiles}");

    [Fact]
    public void No_text_of_the_libraries_ends_its_lines_as_the_platform_does() =>
        NoLine(Repository.Under("lib", ".cs", ".razor"), PlatformLineEnd(), "end lines with \\n everywhere");

    [Fact]
    public void No_file_knows_the_machine_it_was_written_on() =>
        NoLine(Written, MachinePath(), "name a path from the repository, or take it as an argument");

    [Fact]
    public void No_file_knows_where_packages_come_from() =>
        NoLine(Written, Registry(), "the reader's own configuration says where packages are");

    [Fact]
    public void No_line_ends_in_blanks_or_in_a_carriage_return() => NoLine(Written, BlankEnd(), "take the blanks away");

    [Fact]
    public void Every_text_ends_in_one_line_end() =>
        Complaints.None(
            from file in Written
            let text = Repository.Text(file)
            where text.Length > 0 && (text[^1] != '\n' || text.EndsWith("\n\n", StringComparison.Ordinal))
            select $"{file} must end in one line end.");

    private static void NoLine(IEnumerable<string> files, Regex wrong, string instead) =>
        Complaints.None(
            from file in files
            from line in Repository.Lines(file)
            let found = wrong.Match(line.Text)
            where found.Success
            select $"{file}({line.Number}) has “{found.Value}”: {instead}.");

    /// <summary>Lines but for those between <c>"""</c> and <c>"""</c>.</summary>
    private static IEnumerable<(int Number, string Text)> OutsideRawText(IEnumerable<(int Number, string Text)> lines)
    {
        var isRaw = false;
        foreach (var line in lines)
        {
            if (!isRaw) yield return line;
            isRaw ^= line.Text.Split("\"\"\"").Length % 2 == 0;
        }
    }

    [GeneratedRegex(@"^using (?<name>[\w.]+);$")]
    private static partial Regex Using();

    // The patterns are written so that they do not find themselves.
    [GeneratedRegex(@"\b(TO[D]O|FIX[M]E|HA[C]K|XX[X])\b")]
    private static partial Regex LeftForLater();

    /// <summary>A text with the line to itself, but for what leads to it or closes it.</summary>
    [GeneratedRegex(@"^\s*(([?:+]|\?\?|=>|(yield )?return|select) )?[$@]*"".*""[)\],;]*$")]
    private static partial Regex Sentence();

    [GeneratedRegex(@"^\s*//")]
    private static partial Regex AnyComment();

    [GeneratedRegex(@"\bThread\.Sleep\b")]
    private static partial Regex Sleep();

    [GeneratedRegex(@"\b(File|Directory)\.(Move|Replace)\(")]
    private static partial Regex Rename();

    [GeneratedRegex(
        @"Environment\.NewLine|\.AppendLine\(|WriteAllLines|ReplaceLineEndings\(\)"
        + @"|ToString\(SaveOptions\.\w+\)(?!\.ReplaceLineEndings)")]
    private static partial Regex PlatformLineEnd();

    [GeneratedRegex(@"(?<![\w.~*])/(?:work|root|tmp|home)/")]
    private static partial Regex MachinePath();

    [GeneratedRegex(
        @"\b(nuget\.org|npmjs\.(org|com)|yarnpkg\.com|(deb|security)\.debian\.org|pypi\.org|pythonhosted\.org)\b",
        RegexOptions.IgnoreCase)]
    private static partial Regex Registry();

    [GeneratedRegex(@"[ \t\r]+$")]
    private static partial Regex BlankEnd();
}
