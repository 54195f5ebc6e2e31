using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>
/// The results of <c>render</c> for other programs: its errors, its exit code and its refusals.
/// </summary>
[Slow]
public sealed class RenderFailureTests : IDisposable
{
    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Each_failure_gets_one_line_also_when_nothing_has_changed()
    {
        _repository.Add("01-well", (Text("# Well"), null), (Code("sum", "1 + 1"), null));
        _repository.Add(
            "02-ill",
            (Text("# Ill"), null),
            (Code("boom", "throw new Exception(\"<no>\\n\\u001b[31mred\");"), null),
            (Code("exit", "Environment.Exit(0);"), null),
            (Code("never", "1"), null));
        _repository.Write("notebooks/03-broken.ipynb", "{");

        for (var render = 0; render < 2; render++)
        {
            var (exitCode, output, errors) = await CommandLine.RunAsync(_repository.Root, "render");

            Assert.Equal(1, exitCode);
            Assert.EndsWith("3 notebooks, 4 cells, 3 failed\n", output);
            Assert.Collection(
                errors.TrimEnd().Split('\n'),
                line => Assert.Equal("02-ill.ipynb, cell 1: Exception: <no> (at cell 1, line 1)", line),
                line =>
                    Assert.Equal("02-ill.ipynb, cell 2: The cell ended the process with Environment.Exit(0).", line),
                line => Assert.Contains("03-broken.ipynb is not JSON", line));
            Assert.Contains("&lt;no&gt;", _repository.ReadSite("02-ill.html"));
        }
    }

    [Theory]
    [InlineData("render", "--jobs", "0", "--jobs takes a whole number from 1 to 256, not '0'.")]
    [InlineData("render", "--jobs", "many", "--jobs takes a whole number from 1 to 256, not 'many'.")]
    [InlineData("render", "--timeout", "-1",
        "--timeout takes a positive duration of up to a day, such as 90, 90s or 2m, not '-1'.")]
    [InlineData("render", "--notebook-timeout", "1e9",
        "--notebook-timeout takes a positive duration of up to a day, such as 90, 90s or 2m, not '1e9'.")]
    [InlineData("run", "--timeout", "soon",
        "--timeout takes a positive duration of up to a day, such as 90, 90s or 2m, not 'soon'.")]
    [InlineData(
        "run", "--memory", "64M", "--memory takes an amount of memory from 128M to 1T, such as 512M or 2G, not '64M'.")]
    [InlineData("render", "--memory", "lots",
        "--memory takes an amount of memory from 128M to 1T, such as 512M or 2G, not 'lots'.")]
    [InlineData("render", "--no-such-option", "x", "Unrecognized command or argument '--no-such-option'.")]
    public async Task A_bad_value_gets_one_sentence(string command, string option, string value, string sentence)
    {
        string[] arguments = command == "run" ? ["run", "file.ipynb", option, value] : [command, option, value];

        var (exitCode, output, errors) = await CommandLine.RunAsync(_repository.Root, arguments);

        Assert.Equal((2, ""), (exitCode, output));
        Assert.Equal($"{sentence} `workbook {command} --help` lists the options.\n", errors);
    }

    [Theory]
    [InlineData(2, "render")]
    [InlineData(2, "render", "rendr")]
    [InlineData(2, "uninstall", "jupyter")]
    [InlineData(0, "render", "help")]
    [InlineData(0, "--strict", "help", "render")]
    public async Task A_reader_who_names_no_command_sees_the_choices(int expected, string choice, params string[] typed)
    {
        var (exitCode, output, _) = await CommandLine.RunAsync(_repository.Root, typed);

        Assert.Equal(expected, exitCode);
        Assert.Contains(choice, output);
    }

    [Fact]
    public async Task The_help_begins_with_the_commands_of_README()
    {
        var (_, output, _) = await CommandLine.RunAsync(_repository.Root, "--help");

        Assert.Matches(@"(?s)Commands:\n  run .*\n  render .*\n  labs .*\n  new ", output);
    }

    [Fact]
    public async Task Limits_given_on_the_command_line_hold()
    {
        _repository.Add("01-slow", (Code("slow", "await Task.Delay(-1);"), null), (Code("never", "1"), null));
        _repository.Add(
            "02-large",
            (Code("large", "var all = new List<byte[]>(); while (true) all.Add(new byte[1 << 20]);"), null));

        var (exitCode, output, errors) = await CommandLine.RunAsync(
            _repository.Root, "render", "--notebook-timeout", "1500ms", "--memory", "256M", "--timeout", "50s");

        Assert.Equal(1, exitCode);
        Assert.Contains(
            "01-slow.ipynb, cell 1: The cell was stopped: the notebook ran longer than 1.5 s; "
                + "give a longer --notebook-timeout.\n",
            errors,
            StringComparison.Ordinal);
        Assert.Contains("02-large.ipynb, cell 1: ", errors, StringComparison.Ordinal);
        Assert.EndsWith("2 notebooks, 3 cells, 2 failed\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Truncated_output_is_reported_on_page_and_terminal_and_stays_inside_its_element()
    {
        const string hostile =
            "</script><script>alert(1)</script>]]><!--<img src=x onerror=alert(1)>\u001b[31mred\u001b]0;title\u0007\u0001\u202e";
        var source = $"Console.Write({System.Text.Json.JsonSerializer.Serialize(hostile)});";
        var file = _repository.Add(
            "01-loud",
            (Text("# Loud"), null),
            (Code("hostile", source), null),
            (Code("loud", "for (var i = 0; i < 20_000; i++) Console.WriteLine(new string('x', 99));"), null),
            (Code("shown", "for (var i = 0; i < 1003; i++) display(\"v\");"), null));

        var (exitCode, _, errors) = await CommandLine.RunAsync(_repository.Root, "render");
        var page = _repository.ReadSite("01-loud.html");
        var (_, transcript, _) = await CommandLine.RunAsync(_repository.Root, "run", file);

        Assert.Equal((0, ""), (exitCode, errors));
        string[] notices =
        [
            "output cut after 1 MiB; 929 KiB more were dropped",
            "3 shown values of 3 bytes left out: one cell may show 1,000 values and 64 MiB",
        ];
        Assert.All(notices, notice => Assert.Contains(notice, page, StringComparison.Ordinal));
        Assert.All(notices, notice => Assert.Contains(notice, transcript, StringComparison.Ordinal));
        Assert.DoesNotContain("<script>alert", page, StringComparison.Ordinal);
        Assert.DoesNotContain("<img src=x", page, StringComparison.Ordinal);
        Assert.DoesNotContain(page, letter => letter is '\u001b' or '\u0007' or '\u0001');
    }
}
