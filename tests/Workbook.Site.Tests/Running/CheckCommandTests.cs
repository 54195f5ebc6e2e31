using System.Diagnostics;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>The program <c>workbook check</c>, started as a reader starts it.</summary>
[Slow]
public sealed class CheckCommandTests : IDisposable
{
    private const string Linearizable = "  |-Wx1-| |-Wx2-|\n    |---Rx2---|\n      |-Rx1-|\n";
    private const string NotLinearizable = "  |-Wx1-| |-Wx2-|\n    |--Rx2--|\n              |-Rx1-|\n";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_history_with_an_order_is_a_yes_with_the_order()
    {
        var (exitCode, output, _) = await RunAsync("check", _folder.Write("one.txt", Linearizable));

        Assert.Equal(0, exitCode);
        Assert.Equal(
            "yes (4 operations of 3 clients, model register)\nWx1 Rx1 Wx2 Rx2\n"
                + "Checked: 2 that returned a value and 2 acknowledged.\n",
            output);
    }

    [Theory]
    [InlineData("register", "write 1, read 1, write 2, read 1", 7, 3)]
    [InlineData("sequential", "write 1, read 1, write 2, read 1", 7, 3)]
    [InlineData("queue", "enqueue 1, dequeue 1, enqueue 2, dequeue 2, dequeue 1", 3, 7)]
    public async Task A_no_names_the_lines_of_the_calls_that_it_blames_among_equal_calls(
        string model, string calls, int blamedLine, int innocentLine)
    {
        var lines = from call in calls.Split(", ")
                    from type in (string[])["invoke", "ok"]
                    select $"{{:process 0, :type :{type}, :f :{call.Replace(" ", ", :value ")}}}";
        var file = _folder.Write("stale.edn", string.Join('\n', lines));

        var (_, output, _) = await RunAsync("check", file, "--model", model);

        Assert.Contains($"\nline {blamedLine}: ", output);
        Assert.DoesNotContain($"\nline {innocentLine}: ", output);
    }

    [Theory]
    [InlineData("|-Wx1--- |-Rx---", "register")]
    [InlineData("|-Wx1-| |-Wx2-|", "register")]
    [InlineData("|-Wx1-| |-Rynil-|", "register")]
    [InlineData("T1: w x 1 aborted\nT2: r x 0", "serializable")]
    [InlineData("T1: w x 1\nT2: r x 0", "strict-serializable")]
    [InlineData("T1: w x 1\nT2: r x 0", "strong-snapshot-isolation")]
    [InlineData("c1: Wx1 Wx2", "causal")]
    [InlineData("c1: Wx1 Wx2", "sequential")]
    public async Task A_history_that_every_store_would_pass_is_unknown(string history, string model)
    {
        var (exitCode, output, _) = await RunAsync("check", _folder.Write("none.txt", history), "--model", model);

        Assert.Equal(2, exitCode);
        Assert.Matches(@"\Aunknown \(.*\)\n.*proves nothing", output);
    }

    [Fact]
    public async Task A_history_without_one_is_a_no_with_the_reason()
    {
        var (exitCode, output, _) =
            await RunAsync("check", _folder.Write("two.txt", NotLinearizable), "--model", "cas-register");

        Assert.Equal(1, exitCode);
        Assert.Matches(
            @"\Ano \(4 operations of 3 clients, model cas-register\)\n[\s\S]*read(s| of) [\s\S]*\n\z", output);
    }

    [Fact]
    public async Task A_history_that_takes_too_long_is_unknown()
    {
        // Any of the additions may have happened; no two sums are equal, so there are 2^40 of them,
        // and none is what was read.
        var rows = Enumerable.Range(0, 40)
            .Select(row => $"|-add({1L << row})---")
            .Append("                  |-read() = -1-|");

        var (exitCode, output, _) =
            await RunAsync("check", _folder.Write("hard.txt", string.Join('\n', rows)), "--timeout", "2s");

        Assert.Equal(2, exitCode);
        Assert.StartsWith("unknown (41 operations of 41 clients, model counter)\n", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Transactions_are_recognized_and_checked_at_the_requested_level()
    {
        var stale = _folder.Write("stale.txt", "T1 0-8: w x 1\nT2 9-10: r x 0\n");
        var skew = _folder.Write(
            "skew.edn",
            "{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:w :y 1]]}\n{:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:w :x 1]]}\n"
                + "{:process 0, :type :ok, :f :txn, :value [[:r :x nil] [:w :y 1]]}\n{:process 1, :type :ok, :f :txn, :value [[:r :y nil] [:w :x 1]]}\n");
        var twice = _folder.Write("twice.txt", "T1: w x 1\nT2: w x 1\nT3: r x 1\n");

        Assert.Equal(
            (0, "yes (2 transactions of 2 clients, serializable)\nT2 T1\n"
            + "No such order agrees with real time: --model strict-serializable says why.\n"
            + "Checked: 2 committed.\n", ""),
            await RunAsync("check", stale));
        Assert.Equal(
            (1, "no (2 transactions of 2 clients, strict-serializable)\n"
                + "T2 misses a write that was already done (G-single in real time)\n"
                + "T2 read x = 0, which T1 replaced with 1, so T2 must come before T1.\n"
                + "T1 finished at 8 ms, before T2 began at 9 ms.\n"
                + "line 1: T1: w x 1\nline 2: T2: r x 0\n", ""),
            await RunAsync("check", stale, "--model", "strict-serializable"));
        Assert.StartsWith(
            "no (2 transactions of 2 clients, serializable)\n"
                + "T1 and T2 each miss the other's write (G2-item write skew)\n",
            (await RunAsync("check", skew)).Output,
            StringComparison.Ordinal);
        var effect = _folder.Write("effect.txt", "c1: Wx1 Wy1\nc2: Ry1 Rx-\n");
        Assert.Equal(
            (
                1,
                "no (4 operations of 2 sessions, causal)\nc2 sees an effect without its cause (missing put)\n"
                    + "c1 put x = 1, then c1 put y = 1, then c2 read y = 1. Yet after that, c2 read no x.\n",
                ""),
            await RunAsync("check", effect, "--model", "causal"));
        await RefusedAsync(
            $"{twice}: “w” is not a step: write Wx1 or put(x,1), Rx1 or get(x)=1, or get_trans(x,y)=(1,2).",
            twice,
            "--model",
            "causal");
        await RefusedAsync(
            $"{twice}, line 3: T3 read x = 1, which was written twice, by T1 and by T2: write each value to a record once, or record with each read who wrote what it saw.",
            twice);
    }

    [Fact]
    public async Task Sequential_consistency_is_judged_for_drawings_and_for_sessions()
    {
        var stale = _folder.Write("stale.txt", "c1: |-Wx1-|\nc2:         |-Rxnil-|\n");
        Assert.Equal(
            (
                0,
                "yes (2 operations of 2 clients, sequential)\nRxnil Wx1\n"
                    + "Checked: 1 that returned a value and 1 acknowledged.\n",
                ""),
            await RunAsync("check", stale, "--model", "sequential"));
        var both = _folder.Write("both.txt", "c1: Wx1 Wz1 Ry-\nc2: Wy1 Rx- Rz1\n");
        var (code, output, _) = await RunAsync(
            "check", both, "--model", "sequential", "--smallest", $"{both}.part", "--html", $"{both}.html");
        Assert.Equal(1, code);
        Assert.StartsWith(
            "no (6 operations of 2 clients, sequential)\nClient c1 calls Wx1 before its empty read of y.",
            output,
            StringComparison.Ordinal);
        Assert.Equal("c1: put(x,1) get(y)=-\nc2: put(y,1) get(x)=-\n", File.ReadAllText($"{both}.part"));
        Assert.Contains("is not sequentially consistent</title>", File.ReadAllText($"{both}.html"));
    }

    [Fact]
    public async Task Snapshot_isolation_allows_a_write_skew_but_no_lost_update()
    {
        var skew = _folder.Write("skew.txt", "T1: r x 0, w y 1\nT2: r y 0, w x 1\n");
        var lost = _folder.Write("lost.txt", "T1: r x 0, w x 1\nT2: r y 0\nT3: r x 0, w x 2\n");

        Assert.Equal(
            (0, "yes (2 transactions of 2 clients, snapshot-isolation)\n"
                + "start T1, start T2, commit T1, commit T2\nChecked: 2 committed.\n", ""),
            await RunAsync("check", skew, "--model", "snapshot-isolation", "--html", $"{skew}.html"));
        Assert.Contains("This history is snapshot-isolated</title>", File.ReadAllText($"{skew}.html"));
        Assert.Equal(
            (1, "no (3 transactions of 3 clients, snapshot-isolation)\nAn update of x is lost (lost update)\n"
                + "T1 read x = 0, which T3 replaced with 2, so T1 must start before T3 commits.\n"
                + "T3 read x = 0, which T1 replaced with 1, so T3 must start before T1 commits.\n"
                + "So the two overlap, and both write x. Only the first of them may commit.\n"
                + "line 1: T1: r x 0, w x 1\nline 3: T3: r x 0, w x 2\n", ""),
            await RunAsync("check", lost, "--model", "snapshot-isolation", "--smallest", $"{lost}.part"));
        Assert.Equal("T1: r x 0, w x 1\nT3: r x 0, w x 2\n", File.ReadAllText($"{lost}.part"));
    }

    [Fact]
    public async Task A_history_may_come_through_standard_input()
    {
        using var process = Start("check", "-");
        await process.StandardInput.WriteAsync(Linearizable);
        process.StandardInput.Close();
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();

        Assert.Equal(0, process.ExitCode);
        Assert.StartsWith("yes ", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Input_that_cannot_be_checked_is_an_error_with_one_sentence()
    {
        var good = _folder.Write("good.txt", Linearizable);
        var bad = _folder.Write("bad.txt", "|-Wx1-|\n|-Wx2\n");
        var odd = _folder.Write("odd.txt", "|-frobnicate(x, 1)-|\n");
        var locks = _folder.Write("locks.txt", "|-acquire(m)-|\n");
        var missing = Path.Combine(_folder.Path, "missing.txt");

        await RefusedAsync(
            $"{bad}, line 2: the bar '|-Wx2' in column 1 has no end; it ends with -|, or with dashes where no reply came.",
            bad);
        await RefusedAsync($"There is no file {missing}.", missing);
        await RefusedAsync(
            $"{_folder.Path} has no history.edn, history.txt or jepsen.log; name a file, or the folder of one run.",
            _folder.Path);
        await RefusedAsync(
            "There is no model 'stack'; choose from linearizable, register, cas-register, kv, counter, queue, set, "
                + "lock, mutex, serializable, strict-serializable, snapshot-isolation, strong-snapshot-isolation, "
                + "sequential and causal.",
            good,
            "--model",
            "stack");
        foreach (var time in (string[])["soon", "0", "-1s", "1e9", "25h", "nan", "sss"])
        {
            await RefusedAsync(
                $"--timeout takes a positive duration of up to a day, such as 500ms, 30s or 2m, not '{time}'.",
                good,
                $"--timeout={time}");
        }

        await RefusedAsync("Required argument 'FILE' missing for command: 'check'.");
        await RefusedAsync($"--html {good} would overwrite the history; give another name.", good, "--html", good);
        await RefusedAsync(
            $"--html {_folder.Path} is a folder; give the name of a file.", good, "--html", _folder.Path);
        Assert.StartsWith($"error {odd}, line 1: ", (await RunAsync("check", odd)).Output, StringComparison.Ordinal);
        Assert.StartsWith(
            $"error {locks}, line 1: ",
            (await RunAsync("check", locks, "--model", "queue")).Output,
            StringComparison.Ordinal);
        Assert.Equal(Linearizable, await File.ReadAllTextAsync(good));
    }

    [Fact]
    public async Task The_drawing_is_a_page_that_needs_nothing_else()
    {
        var page = Path.Combine(_folder.Path, "page.html");
        await RunAsync("check", _folder.Write("&two.txt", Linearizable), "--html", page);

        var (exitCode, _, error) = await RunAsync("check", _folder.Write("&two.txt", NotLinearizable), "--html", page);

        var html = await File.ReadAllTextAsync(page);
        Assert.Equal((1, ""), (exitCode, error));
        Assert.Contains("not linearizable</title>", html, StringComparison.Ordinal);
        Assert.Contains("&amp;two.txt</h1>", html, StringComparison.Ordinal);
        Assert.DoesNotMatch("(?i)https?://(?!www.w3.org/2000/svg)|<script|<link|src=", html);
        Assert.Equal(
            ["&two.txt", "page.html"],
            Directory.EnumerateFiles(_folder.Path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData(0, "yes", "yes")]
    [InlineData(2, "unknown", "yes")]
    [InlineData(1, "yes", "no", "unknown")]
    [InlineData(3, "error", "no", "yes")]
    public async Task Several_files_get_one_line_each_and_the_worst_exit_code(int worst, params string[] verdicts)
    {
        var files = verdicts.Select((verdict, number) => _folder.Write($"{number}.txt", verdict switch
        {
            "yes" => Linearizable,
            "no" => NotLinearizable,
            "unknown" => "|-Wx1-|",
            _ => "|-Wx1-| |-Rx->1-|",
        })).ToList();

        var named = await RunAsync(["check", .. files, "--model", "linearizable"]);

        Assert.Equal(worst, named.ExitCode);
        var lines = named.Output.TrimEnd().Split('\n');
        Assert.Equal(files.Count, lines.Length);
        Assert.All(lines, (line, number) => Assert.Equal($"{verdicts[number]} {files[number]}", line.TrimEnd()));
        Assert.Equal(named, await RunAsync("check", Path.Combine(_folder.Path, "*.txt")));
    }

    [Fact]
    public async Task An_unknown_model_is_reported_once_and_a_missing_file_with_its_reason()
    {
        var good = _folder.Write("good.txt", Linearizable);

        var (exitCode, output, _) = await RunAsync("check", good, good, "--model", "stack");

        Assert.Equal(3, exitCode);
        Assert.StartsWith("error There is no model", Assert.Single(output.TrimEnd().Split('\n')));
        Assert.Equal((3, $"yes {good}\nerror The\n", "There is no file The.\n"), await RunAsync("check", good, "The"));
    }

    [Fact]
    public async Task Only_an_edited_page_is_set_aside()
    {
        var page = Path.Combine(_folder.Path, "page.html");
        string[] check = ["check", _folder.Write("good.txt", Linearizable), "--html", page];
        await RunAsync(check);
        await RunAsync(check);
        await File.AppendAllTextAsync(page, "my note");

        var (exitCode, _, error) = await RunAsync(check);

        var setAside = Path.Combine(".set-aside", "1");
        Assert.Equal(0, exitCode);
        Assert.Contains(setAside, error);
        Assert.EndsWith("my note", await File.ReadAllTextAsync(Path.Combine(_folder.Path, setAside, "page.html")));
    }

    [Fact]
    public async Task A_page_that_cannot_be_written_leaves_what_was_there()
    {
        var page = Path.Combine(_folder.Path, "page.html");
        await RunAsync("check", _folder.Write("good.txt", Linearizable), "--html", page);
        var before = await File.ReadAllTextAsync(page);

        var (exitCode, output, _) = await RunAsync("check", _folder.Write("bad.txt", "|-Wx1"), "--html", page);
        var (elsewhere, said, _) = await RunAsync(
            "check",
            _folder.Write("good.txt", Linearizable),
            "--html",
            Path.Combine(_folder.Path, "none", "page.html"));

        Assert.Equal((3, 3), (exitCode, elsewhere));
        Assert.StartsWith("error ", output, StringComparison.Ordinal);
        Assert.EndsWith("is in a folder that does not exist; create it first.\n", said, StringComparison.Ordinal);
        Assert.Equal(before, await File.ReadAllTextAsync(page));
        Assert.Equal(
            ["bad.txt", "good.txt", "page.html"],
            Directory.EnumerateFileSystemEntries(_folder.Path).Select(Path.GetFileName).Order(StringComparer.Ordinal));
    }

    private static async Task RefusedAsync(string sentence, params string[] arguments)
    {
        var (exitCode, output, _) = await RunAsync(["check", .. arguments]);
        Assert.Equal((3, $"error {sentence}\n"), (exitCode, output));
    }

    private static async Task<(int ExitCode, string Output, string Error)> RunAsync(params string[] arguments)
    {
        using var process = Start(arguments);
        process.StandardInput.Close();
        return await CommandLine.EndAsync(process);
    }

    private static Process Start(params string[] arguments)
    {
        var info = CommandLine.StartInfo(AppContext.BaseDirectory, arguments);
        info.RedirectStandardInput = true;
        return Process.Start(info)!;
    }
}
