using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Output and errors of background work belong to the cell that started it.</summary>
[Slow]
public sealed class BackgroundWorkTests : IDisposable
{
    private const string Gates = """
        using System.Threading;
        TaskCompletionSource gate = new();
        CountdownEvent done = new(5);
        void Work(string name) { gate.Task.Wait(); Console.Write(name); display(name); done.Signal(); }
        """;

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Every_kind_of_background_work_shows_its_output_under_its_own_cell()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            Gates,
            "Task.Run(() => { Work(\"task\"); return 1; })",
            "new Thread(() => Work(\"thread\")).Start();",
            "var timer = new Timer(_ => Work(\"timer\"), null, 0, -1);",
            "async void Later() { await gate.Task; Work(\"async\"); } Later();",
            "var kept = Console.Out; ThreadPool.QueueUserWorkItem(_ => Work(\"pool\"));",
            "gate.SetResult(); done.Wait(); kept.Write(\"own\");");

        const string running = "[The task is still running. Await it to get its result.]";
        Assert.Equal(
            ["", running + "task[task]", "thread[thread]", "timer[timer]", "async[async]", "pool[pool]", "own"],
            run.Cells.Select(cell => cell.Text()));
    }

    [Fact]
    public async Task A_simulation_prints_under_the_cell_that_drives_it()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            """
            using System.Threading;
            class Simulation : SynchronizationContext
            {
                readonly Queue<Action> _steps = new();
                public override void Post(SendOrPostCallback step, object state) => _steps.Enqueue(() => step(state));
                public void Do(Action it) { SetSynchronizationContext(this); it(); SetSynchronizationContext(null); }
                public void Step() => Do(_steps.Dequeue());
            }
            var simulation = new Simulation();
            simulation.Do(async () => { for (var step = 1; ; step++) { Console.Write(step); await Task.Yield(); } });
            """,
            "simulation.Step();",
            "var gate = new TaskCompletionSource(); var later = gate.Task.ContinueWith(_ => simulation.Step());",
            "gate.SetResult(); await later;");

        Assert.Equal(["1", "2", "3", ""], run.Cells.Select(cell => cell.Text()));
    }

    [Fact]
    public async Task A_flood_in_the_background_uses_up_only_its_own_cells_limit()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            Gates,
            "var flood = gate.Task.ContinueWith(_ => Console.Write(new string('x', 3 << 20)));",
            "gate.SetResult(); await flood; Console.Write(\"own\");");

        Assert.EndsWith("xoutput cut after 1 MiB; 2 MiB more were dropped\n", run.Cells[1].Text());
        Assert.Equal("own", run.Cells[2].Text());
    }

    [Fact]
    public async Task An_uncaught_exception_fails_its_own_cell_and_the_variables_stay()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            Gates + "var kept = \"kept\";",
            "Thread thread = new(() => { gate.Task.Wait(); throw new FormatException(\"late\"); }); thread.Start();",
            "gate.SetResult(); thread.Join(); kept",
            """
            for (var i = 0; i < 50; i++)
            {
                var next = new Thread(() => throw new FormatException("again"));
                next.Start();
                next.Join();
            }
            """);

        Assert.Equal(
            [CellOutcome.Succeeded, CellOutcome.Failed, CellOutcome.Succeeded, CellOutcome.Failed], run.Outcomes());
        Assert.Equal("Its background work has failed. FormatException: late (at cell 2, line 1)", run.Cells[1].Reason);
        Assert.Equal("[kept]", run.Cells[2].Text());
        Assert.Equal(
            string.Concat(Enumerable.Repeat("!FormatException: again!", 10))
                + "Further errors of background work are left out.\n",
            run.Cells[3].Text());
    }

    [Fact]
    public async Task A_failed_task_is_reported_only_if_nobody_can_await_it()
    {
        var run = await Sketch.RunAsync(
            _folder.Path,
            "async Task Fail(string why) => throw new FormatException(why); void Forget() => _ = Fail(\"lost\");",
            "Forget();",
            "var held = Fail(\"held\");",
            "try { await held; } catch (FormatException) { }");

        Assert.Equal(0, run.Failed);
        Assert.StartsWith("A task that nobody awaits has failed. FormatException: lost\n", run.Cells[1].Text());
        Assert.Equal(["", ""], run.Cells.Skip(2).Select(cell => cell.Text()));
    }

    [Fact]
    public async Task The_terminal_shows_late_output_at_the_end_with_its_cell()
    {
        var cells = new[]
        {
            "var gate = new TaskCompletionSource(); Console.WriteLine(1 + 1);"
                + "var later = gate.Task.ContinueWith(_ => Console.WriteLine(6 * 7));",
            "gate.SetResult(); await later;",
        }.Select(source => new { cell_type = "code", source });
        _folder.Write("late.ipynb", System.Text.Json.JsonSerializer.Serialize(new { nbformat = 4, cells }));

        var (_, output, errors) = await CommandLine.RunAsync(_folder.Path, "run", "late.ipynb");

        Assert.Equal("", errors);
        Assert.Contains("await later;\n↻ 1 updated later\n    42\nlate", output);
    }
}
