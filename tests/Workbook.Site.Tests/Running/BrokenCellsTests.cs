using System.Diagnostics;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>
/// Cells that take the process down, or would if they were let: what was printed is kept, and one
/// sentence says what happened.
/// </summary>
[Slow]
public sealed class BrokenCellsTests : IDisposable
{
    private static readonly CellOutcome[] Deadly = [CellOutcome.Succeeded, CellOutcome.Failed, CellOutcome.NotRun];
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("Environment.Exit(3);", "The cell ended the process with Environment.Exit(3).")]
    [InlineData("Environment.FailFast(\"enough\");", "The cell ended the process with Environment.FailFast: enough.")]
    [InlineData(
        "class Peer { public async Task Ask() { await Ask(); } }\nawait new Peer().Ask();",
        "The stack overflowed: Ask in cell 2 calls itself endlessly, or too deeply.")]
    [InlineData("System.Diagnostics.Process.GetCurrentProcess().Kill(); await Task.Delay(-1);",
        "The process was ended by SIGKILL (someone killed it, or the machine ran out of memory).")]
    public async Task A_cell_that_ends_the_process_fails_with_the_reason(string source, string reason)
    {
        if (reason.StartsWith("The stack", StringComparison.Ordinal)) Wine.SkipStackOverflow();
        // Windows has no signals.
        if (OperatingSystem.IsWindows() && reason.Contains("SIGKILL")) reason = "The process ended with exit code -1.";

        var run = await Sketch.RunAsync(_folder.Path, "\"kept\"", "Console.Write(\"said before\");\n" + source, "1");

        Assert.Equal(Deadly, run.Outcomes());
        Assert.Equal("[kept]", run.Cells[0].Text());
        Assert.Equal("said before", Assert.IsType<StreamOutput>(run.Cells[1].Outputs[0]).Text);
        Assert.Equal(2, run.Cells[1].Outputs.Count);
        Assert.Equal(reason, run.Cells[1].Reason);
        Assert.Equal("Not run: cell 2 ended the notebook's process, so all variables are lost.", run.Cells[2].Reason);
        Assert.Equal(1, run.Failed);
    }

    [Fact]
    public async Task A_false_debug_assertion_fails_with_its_line_and_the_next_cell_runs()
    {
        var run = await Sketch.RunAsync(
            _folder.Path, "using System.Diagnostics;\nvar n = 1;\nDebug.Assert(n == 1);\nDebug.Assert(n > 1);", "n");

        Assert.Equal([CellOutcome.Failed, CellOutcome.Succeeded], run.Outcomes());
        Assert.EndsWith("n > 1", run.Cells[0].Error().Message);
        Assert.Equal("at cell 1, line 4", run.Cells[0].Error().Trace);
    }

    [Fact]
    public async Task Endless_recursion_fails_with_its_line_and_the_next_cell_runs()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            """
            class Peer
            {
                public int Term => Term;
                public int Vote { get => 0; set => Vote = value; }
                public void Follow() => Campaign();
                void Campaign()
                {
                    if (Vote == 0) Follow();
                }
            }
            int Sum(int n) => n == 0 ? 0 : n + Sum(n - 1);
            """,
            "new Peer().Term",
            "new Peer().Vote = 1;",
            "new Peer().Follow();",
            "Sum(1000)",
            """
            class Log(List<int> entries)
            {
                public int Count => entries.Count;
                public int Walk(int n) => Count + Walk(n + 1);
            }
            new Log([]).Walk(0)
            """,
            """
            string Quote(Action it, [System.Runtime.CompilerServices.CallerArgumentExpression("it")] string text = "") => text;
            string Again() => Quote(() => { Again(); });
            Again()
            """);

        Assert.Matches(@"Term calls itself endlessly.* \(at Peer.get_Term in cell 1, line 3\)", run.Cells[1].Reason);
        Assert.Contains("cell 1, line 4", run.Cells[2].Reason);
        Assert.Matches("(Follow calls itself .* line 5|Campaign calls itself .* line 8)", run.Cells[3].Reason);
        Assert.Contains("500500", run.Cells[4].Text());
        Assert.Contains("Walk calls itself endlessly", run.Cells[5].Reason);
        Assert.Equal("[() => { Again(); }]", run.Cells[6].Text());
    }

    [Fact]
    public async Task A_cell_that_never_ends_is_stopped_at_its_limit()
    {
        var options = new RunOptions { CellTimeout = TimeSpan.FromSeconds(1) };

        var run = await Sketch.RunAsync(_folder.Path, options, "while (true) System.Threading.Thread.Sleep(50);", "1");

        Assert.Equal([CellOutcome.Failed, CellOutcome.NotRun], run.Outcomes());
        Assert.Equal(
            "!TimeLimit: The cell was stopped: it ran longer than 1 s; give a longer --timeout.!", run.Cells[0].Text());
    }

    [Fact]
    public async Task A_cell_that_awaits_forever_is_given_up_and_the_variables_survive()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            new RunOptions { CellTimeout = TimeSpan.FromSeconds(20) },
            "var gate = new TaskCompletionSource<string>(); var word = \"kept\";",
            "async Task Later() { await gate.Task; word = \"by a task\"; } _ = Later(); word = await gate.Task;",
            "var later = \"too\"; gate.SetResult(\"overwritten\");",
            "$\"{word} {later}\"");

        const string error = "!TimeLimit: The cell was stopped: it ran longer than 20 s; give a longer --timeout. "
            + "Some of its code may have run after that.!";
        Assert.Equal(["", error, "", "[kept too]"], run.Cells.Select(cell => cell.Text()));
    }

    [Fact]
    public async Task A_cell_that_wants_too_much_memory_fails_and_the_next_one_runs()
    {
        var options = new RunOptions { MemoryLimitBytes = 300 << 20 };

        var run = await Sketch.RunAsync(_folder.Path, options, """
            void Hoard()
            {
                var all = new List<byte[]>();
                while (true)
                    all.Add(new byte[1 << 20]);
            }
            Hoard();
            """, "1");

        Assert.Equal([CellOutcome.Failed, CellOutcome.Succeeded], run.Outcomes());
        Assert.Equal(
            $"OutOfMemoryException: {CellErrors.OutOfMemoryMessage} (at Hoard in cell 1, line 5)",
            run.Cells[0].Reason);
    }

    [Fact]
    public async Task A_job_that_fills_the_memory_blames_no_record_and_points_to_real_Spark()
    {
        var run = await Sketch.RunAsync(_folder.Path, new RunOptions { MemoryLimitBytes = 256 << 20 }, """
            #r "Workbook.dll"
            using Workbook.Spark;
            new SparkContext().Range(0, 100_000_000).Map(n => (n % 1000, n)).GroupByKey().Count()
            """);

        Assert.Matches("--memory.*Apache Spark", run.Cells[0].Error().Message);
        Assert.DoesNotContain("record", run.Cells[0].Error().Message);
    }

    [Fact]
    public async Task An_error_in_the_input_names_the_cells_line_and_no_frame_of_the_library()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            "#r \"Workbook.dll\"",
            """Workbook.Spark.Apps.EdgeList.Read("missing.txt")""",
            """Workbook.Trials.HistoryFile.Check("missing.txt")""",
            """Workbook.Check.History.Parse("Alice: |--")""",
            """new Workbook.Raft.RaftCluster(3).Crash("s9")""",
            "new Workbook.Spark.SparkContext().Range(0, 9).Map(n => 1 / n).Count()");

        var traces = run.Cells.Skip(1).Select(cell => cell.Error().Trace).ToList();
        Assert.All(traces, trace => Assert.Matches(@"^at cell \d, line 1", trace));
        Assert.All(traces, trace => Assert.DoesNotContain("Workbook.", trace));
    }

    [Fact]
    public async Task Memory_that_the_collector_does_not_govern_counts_too()
    {
        var options = new RunOptions { MemoryLimitBytes = 300 << 20 };

        var run = await Sketch.RunAsync(_folder.Path, options, "1", """
            Console.WriteLine("said before");
            while (true)
            {
                var block = System.Runtime.InteropServices.Marshal.AllocHGlobal(1 << 20);
                for (var i = 0; i < 1 << 20; i += 4096) System.Runtime.InteropServices.Marshal.WriteByte(block, i, 1);
                if (Environment.WorkingSet > 600 << 20) System.Threading.Thread.Sleep(10);
            }
            """, "1");

        Assert.Equal(Deadly, run.Outcomes());
        Assert.Equal(
            $"The cell was stopped: its process held more than 300 MiB of memory. {CellErrors.MemoryAdvice}",
            run.Cells[1].Reason);
        Assert.StartsWith("said before\n", run.Cells[1].Text());
    }

    [Fact]
    public async Task Output_without_measure_is_cut_and_counted()
    {
        var options = new RunOptions { DisplayLimitBytes = 1 << 20 };

        var run = await Sketch.RunAsync(
            _folder.Path,
            options,
            "var line = new string('x', 1023);\nfor (var i = 0; i < 100 * 1024; i++) Console.WriteLine(line);\n\"done\"",
            "\"and on\"",
            "HTML(new string('x', 2 << 20))");

        Assert.Equal(0, run.Failed);
        Assert.Equal(1 << 20, Assert.IsType<StreamOutput>(run.Cells[0].Outputs[0]).Text.Length);
        Assert.Equal(
            new StreamOutput(true, "output cut after 1 MiB; 99 MiB more were dropped\n"), run.Cells[0].Outputs[1]);
        Assert.Equal("[done]", run.Cells[0].Text()[^6..]);
        Assert.Equal("[and on]", run.Cells[1].Text());
        Assert.Equal(
            "1 shown value of 2 MiB left out: one cell may show 1,000 values and 1 MiB\n", run.Cells[2].Text());
    }

    [Fact]
    public async Task Processes_that_cells_started_end_with_the_notebook()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Uses the Unix shell and looks into /proc.");

        // One child in the process group, one that has left it, one whose parent is gone. The
        // last one has no parent, and its own session and environment: only its descent can tell.
        var run = await Sketch.RunAsync(_folder.Path, """
            using System.Diagnostics;
            Process.Start("sleep", "1000").Id.ToString()
            """, """
            var shell = Process.Start(new ProcessStartInfo("sh", ["-c", "setsid sleep 1001 > /dev/null & echo $!; sh -c 'sleep 1002 > /dev/null & echo $!'"]) { RedirectStandardOutput = true });
            shell.StandardOutput.ReadToEnd()
            """, """
            var loose = Process.Start(new ProcessStartInfo("sh", ["-c", "env -i setsid sh -c 'sleep 1003 > /dev/null & echo $!'"]) { RedirectStandardOutput = true });
            loose.StandardOutput.ReadToEnd()
            """);

        var ids = string.Concat(run.Cells.Select(cell => cell.Text()))
            .Split(['[', ']', '\n'], StringSplitOptions.RemoveEmptyEntries).Select(int.Parse).ToList();
        Assert.Equal(4, ids.Count);
        Assert.All(ids, id => Assert.False(IsAlive(id), $"process {id} lives on"));
    }

    [Fact]
    public async Task A_run_that_is_canceled_ends_its_process()
    {
        using var stop = new CancellationTokenSource();
        var file = Path.Combine(_folder.Path, "id");
        var notebook = Sketch.Of(
            _folder.Path,
            $"System.IO.File.WriteAllText(\"id\", Environment.ProcessId.ToString());",
            "while (true) { }");
        var begun = new ActionProgress(news =>
        {
            if (news is { Index: 1, Run: null }) stop.Cancel();
        });

        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            () => NotebookRunner.RunAsync(notebook, new RunOptions(), begun, stop.Token));

        Assert.False(IsAlive(int.Parse(await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken))));
    }

    /// <summary>
    /// A dead process may still be listed until its parent has asked for its exit code.
    /// </summary>
    private static bool IsAlive(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            return !process.HasExited && (!OperatingSystem.IsLinux()
                || !File.ReadAllText($"/proc/{id}/stat").Contains(") Z ", StringComparison.Ordinal));
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or IOException)
        {
            return false;
        }
    }

    private sealed class ActionProgress(Action<CellProgress> action) : IProgress<CellProgress>
    {
        public void Report(CellProgress value) => action(value);
    }
}
