using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>A student's mistakes in a lab, in our kernel.</summary>
[Slow]
public sealed class LabInKernelTests : IDisposable
{
    private const string Tests = "Workbook.Labs.Lab2.A.Run(servers => new MyRaft(), seeds: 2)";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task An_endless_loop_is_ended_at_its_line_and_the_next_run_works()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        await notebook.ShowAsync(Raft("while (true) Turns++;"));

        // Abandoned threads would soon block the cores, and then no test would run.
        for (var round = 0; round < 3; round++)
        {
            Assert.Matches(
                @"never leaves a loop, and was stopped in Work \(cell 2, line 6\), called from Start \(cell 2, line 4\)",
                await notebook.ShowAsync(Tests));
        }

        await notebook.ShowAsync("""
            var turns = MyRaft.Turns;
            Thread.Sleep(200);
            if (MyRaft.Turns != turns) throw new Exception("The loop goes on.");
            """);
        await notebook.ShowAsync(Raft(""));
        Assert.Contains("Nobody leads", await notebook.ShowAsync(Tests));
    }

    [Fact]
    public async Task No_cell_runs_the_earlier_version_of_a_class_that_does_not_compile()
    {
        string[] uses = [Tests, "make()", "Make()", "new Subclass()", "assigned()"];
        await using var notebook = await OpenNotebook.StartAsync();
        await notebook.ShowAsync(Raft(""));
        await notebook.ShowAsync("""
            Func<RaftPeer> make = () => new MyRaft();
            Func<RaftPeer> assigned = null;
            RaftPeer Make() => make();
            class Subclass : MyRaft;
            assigned = Make;
            """);

        string[] brokenCells = [Raft("unknown++;"), Raft("if ("), "class Open {" + Raft(""), "namespace A;" + Raft("")];
        foreach (var cell in brokenCells)
        {
            await notebook.RunAsync(cell);
            foreach (var use in uses) Assert.Contains("MyRaft did not compile", $"{await notebook.RunAsync(use)}");
            await notebook.ShowAsync("Workbook.Labs.Lab2.A.Test(\"TestReElection\").Run(0)");

            await notebook.ShowAsync(Raft(""));
            await notebook.ShowAsync(Tests);
        }

        await notebook.RunAsync(Load(Raft("unknown++;")));
        Assert.Contains("MyRaft did not compile", $"{await notebook.RunAsync(Tests)}");
        await notebook.ShowAsync(Load(Raft("")) + Tests);
    }

    [Fact]
    public async Task A_cell_that_JupyterLab_tags_as_failing_on_purpose_blocks_no_cell()
    {
        const string mistake = "class Planet { int Moons = true; }";
        await using var notebook = await OpenNotebook.StartAsync();
        await notebook.ShowAsync("class Planet;");

        await notebook.RunAsync(mistake, metadata: """{"tags": [7, null, "raises-exception"]}""");
        await notebook.ShowAsync("new Planet()");

        await notebook.RunAsync(mistake, metadata: """{"tags": ["solution"]}""");
        Assert.Contains("Planet did not compile", $"{await notebook.RunAsync("new Planet()")}");
    }

    [Fact]
    public async Task A_name_that_only_looks_like_an_outdated_class_blocks_no_cell()
    {
        await using var notebook = await OpenNotebook.StartAsync();
        await notebook.ShowAsync("record A(int X); record Waiter(long Index); var point = new A(1);");
        await notebook.RunAsync("record A(int X); record Waiter(long Index); unknown++;");

        Assert.Contains("A did not compile", $"{await notebook.RunAsync("point.X")}");
        await notebook.ShowAsync("new[] { 1, 2 }.Sum(point => point * 2)");
        await notebook.ShowAsync("Workbook.Labs.Lab2.A.Name");
        await notebook.ShowAsync("class Server { record Waiter; Waiter first; } var server = new Server();");
    }

    [Fact]
    public async Task A_process_that_loops_and_shows_values_gets_its_verdict()
    {
        await using var notebook = await OpenNotebook.StartAsync();

        await notebook.ShowAsync("""
            using Workbook.Sim;
            record Tick : Message;
            class Shower : Process
            {
                protected override void Start() => Send(Self, new Tick());
                protected override void Receive(Message message, Sender from)
                {
                    foreach (var number in new[] { 1, 2 }) display(number).Update(HTML("done"));
                }
            }
            Workbook.Check.Explore.Runs(1, run =>
            {
                run.Add("p", () => new Shower());
                run.Always("anything", () => true).RunFor(1.Seconds());
            }).AssertYes();
            """);
    }

    private string Load(string code) =>
        $"#load \"{_folder.Write("MyRaft.cs", $"using Workbook.Raft; using Workbook.Sim;\n{code}")}\"\n";

    private static string Raft(string work) => $$"""
        class MyRaft : RaftPeer
        {
            public static long Turns;
            protected override void Start() { Work(); }
            protected override void Receive(Message message, Sender from) { }
            void Work() { {{work}} }
            public override (long Term, bool IsLeader) GetState() => (0, false);
            public override (long Index, long Term, bool IsLeader) Start(string command) => default;
        }
        """;
}
