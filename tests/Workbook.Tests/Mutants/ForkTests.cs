using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Workbook.Mutants;
using Workbook.Mutation;

namespace Workbook.Tests.Mutants;

/// <summary>A fork's verdict is about the reader's changes, and about nothing else.</summary>
[Slow]
public sealed class ForkTests : IDisposable
{
    private const string Server = "Seats/SeatServer.cs";
    private const string CountOnce = "if (_votes.Contains(voter)) return;";
    private const string Spare = "private void BecomeSpare()";

    private readonly TemporaryFolder _folder = new();

    public ForkTests()
    {
        const string scenarios = "namespace Workbook.Seats;\npublic static class MyScenarios { /* mine */ }";
        foreach (var (path, text) in ForkFolder.ListFiles("Seats", scenarios)) _folder.Write(path, text);
    }

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Comments_layout_and_Windows_line_ends_are_no_change()
    {
        Edit(Server, CountOnce, $"// Mine.\n\t{CountOnce}");
        Edit("Seats/Customer.cs", "\n", "\r\n");

        var verdict = Read().Judge();

        Assert.Equal((Judgment.NotReached, 0), (verdict.Kind, verdict.Runs));
    }

    [Theory]
    [InlineData("Seats")]
    [InlineData("Seats/Scenarios")]
    public void A_folder_behind_a_link_is_no_change_and_a_circle_of_links_is_not_followed(string folder)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "Windows needs special rights to make a link.");
        var unchanged = Read().Diff();
        Directory.Move(PathOf(folder), PathOf(".elsewhere"));
        Directory.CreateSymbolicLink(PathOf(folder), PathOf(".elsewhere"));
        Directory.CreateSymbolicLink(PathOf(".elsewhere/circle"), _folder.Path);

        Assert.Equal(unchanged, Read().Diff());
    }

    [Fact]
    public void A_fork_without_its_files_is_refused()
    {
        Directory.Delete(PathOf("Seats"), recursive: true);

        Assert.Contains("Seats", Assert.Throws<ArgumentException>(Read).Message);
    }

    [Fact]
    public void The_diff_shows_each_changed_line_and_no_folder()
    {
        var line = LineOf(CountOnce);
        Edit(Server, CountOnce, "_ = voter;");

        Assert.Equal(
            [$"{Server}, line {line}", $"-         {CountOnce}", "+         _ = voter;"],
            Read().Diff().TrimEnd().Split('\n'));
    }

    [Fact]
    public void After_an_update_the_diff_still_shows_only_the_readers_lines()
    {
        MakeOlder("using Workbook.Sim;\n", "");
        var line = LineOf(CountOnce);
        Edit(Server, CountOnce, "_ = voter;");
        string[] changes = [$"{Server}, line {line}", $"-         {CountOnce}", "+         _ = voter;"];

        var withCellsEdit = Read().And(Server, "_ = voter;", "_ = Self;").Diff().TrimEnd().Split('\n');

        Assert.Equal(changes, Read().Diff().TrimEnd().Split('\n'));
        Assert.Equal(changes, withCellsEdit[..3]);
        Assert.Equal(["-         _ = voter;", "+         _ = Self;"], withCellsEdit[5..]);
    }

    [Fact]
    public void A_labeled_loop_keeps_its_label_and_is_reached()
    {
        const string loop = "search: foreach (var other in _votes) { if (other == voter) break search; }";
        Edit(Server, CountOnce, $"{loop}\n{CountOnce}");

        var verdict = Read().Judge(10);

        Assert.Equal(Judgment.NoCounterexample, verdict.Kind);
        Assert.Empty(verdict.UnreachedChanges);
    }

    [Theory]
    [InlineData("Bitcoin/Formats/HeaderFile.cs")]
    [InlineData("Limits/Lesson/Ladder/Rung.cs")]
    [InlineData("Spark/Apps/Edges/EdgeSeparators.cs")]
    public void A_file_with_regular_expressions_can_be_changed(string file) =>
        Assert.Empty(Mutant.Of(file, "using System.Text.RegularExpressions;", "using System.Text.RegularExpressions; ")
            .Judge(0).Errors);

    [Fact]
    public void No_system_needs_a_source_generator_which_a_fork_would_lack() => Assert.DoesNotContain(
        SystemSources.Paths,
        path => Regex.IsMatch(SystemSources.Read(path)!, @"\[(GeneratedRegex|JsonSerializable|LibraryImport)\b"));

    [Fact]
    public void A_change_in_several_files_and_a_new_one_is_judged()
    {
        _folder.Write(
            "Hope.cs", "namespace Workbook.Mutated.Seats; static class Hope { public static bool Is() => true; }");
        _folder.Write("obj/Generated.cs", "not C#");
        Edit("Seats/Customer.cs", "return await answer;", "return Hope.Is() ? Self : await answer;");

        var verdict = Read().Judge();

        Assert.Equal(Judgment.Unsafe, verdict.Kind);
        Assert.Empty(verdict.ChangedChecks);
    }

    [Theory]
    [InlineData("if (_vote.Contains(voter)) return;", Judgment.DoesNotCompile)]
    [InlineData("if (voter != Self) throw new Exception();", Judgment.Crashes)]
    public void An_error_names_the_readers_file_and_line(string edit, Judgment kind)
    {
        var line = LineOf(CountOnce);
        Edit(Server, CountOnce, edit);

        var verdict = Read().Judge(10);

        Assert.Equal(kind, verdict.Kind);
        Assert.Contains($"SeatServer.cs, line {line}", verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_change_that_no_run_reaches_is_named_beside_one_that_is_reached()
    {
        Edit(Server, CountOnce, $"{{ {CountOnce} }}");
        Edit(Server, Spare, $"void Never() {{ }}\n{Spare}");

        var verdict = Read().Judge(10);

        Assert.Equal(Judgment.NoCounterexample, verdict.Kind);
        Assert.Equal([$"{PathOf(Server)}, line {LineOf("void Never()")}"], verdict.UnreachedChanges);
    }

    [Fact]
    public void A_changed_check_is_named()
    {
        Edit("Seats/Scenarios/SeatCluster.cs", "FindDoubleSale() ?? FindWrongBuyer()", "null");

        Assert.Equal([PathOf("Seats/Scenarios/SeatCluster.cs")], Read().Judge(0).ChangedChecks);
    }

    [Fact]
    public void An_event_that_an_observer_no_longer_gets_is_a_changed_check() => Assert.Equal(
        ["Spanner/SpannerServer.cs"],
        Mutant.Of("Spanner/SpannerServer.cs", "Announce(new VersionStored(key, value));", "").Judge(0).ChangedChecks);

    [Fact]
    public void A_deleted_file_stays_deleted()
    {
        File.Delete(PathOf("Seats/Customer.cs"));

        Assert.Equal(Judgment.DoesNotCompile, Read().Judge().Kind);
    }

    [Fact]
    public void An_update_of_the_library_is_no_edit()
    {
        MakeOlder(CountOnce, "");

        Assert.Equal(Judgment.NotReached, Read().Judge().Kind);
    }

    [Fact]
    public void An_update_joins_the_readers_edit_of_the_same_file_and_keeps_its_lines()
    {
        MakeOlder("using Workbook.Sim;\n", "");
        Edit(Server, CountOnce, "Missing();");

        var error = Assert.Single(Read().Judge().Errors);

        Assert.Equal((PathOf(Server), LineOf("Missing();")), (error.File, error.Line));
    }

    [Theory]
    [InlineData("")]
    [InlineData("[]")]
    [InlineData("""{ "version": 2 }""")]
    [InlineData("""{ "version": 1, "system": "Raft" }""")]
    public void An_origin_that_cannot_be_read_is_named(string json)
    {
        _folder.Write(ForkOrigin.FileName, json);

        Assert.Contains(ForkOrigin.FileName, Assert.Throws<ArgumentException>(Read).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_readers_scenario_comes_first_and_the_readers_cost_is_shown()
    {
        Edit("Seats/MyScenarios.cs", "/* mine */", """
            public static object Cost() => typeof(Customer).GetField("Mine") is null;
            public static Workbook.Check.ScenarioRun Mine(Workbook.Sim.Schedule seed) =>
                new SeatCluster(seed: seed).Play(shop => shop.Run.Judge("no field", (bool)Cost() ? null : "a field"));
            """);
        Edit("Seats/Customer.cs", "public async Task<NodeId> Buy()",
            "public int Mine; public async Task<NodeId> Buy()");

        var verdict = Read().Judge();
        var cost = Read().Measure();

        Assert.Equal((Judgment.Unsafe, "MyScenarios.Mine", 1), (verdict.Kind, verdict.Scenario, verdict.Runs));
        Assert.Equal([true, false], [cost.Original.Value, cost.Edited.Value]);
    }

    [Fact]
    public void A_sweep_shows_both_systems_in_one_chart_however_many_messages_its_runs_send_together()
    {
        Edit("Seats/MyScenarios.cs", "/* mine */", """
            public static object Cost() => Workbook.Sweeps.Sweep.Over("weight", [1, 2]).Measure((weight, seed) =>
            {
                var run = new Workbook.Sim.Simulation(seed);
                run.Add("a", () => new Echo());
                run.RunUntil(() => run.Network.Delivered > 4000, System.TimeSpan.FromHours(1));
                return typeof(Customer).GetField("Mine") is null ? weight : 10 * weight;
            });

            private sealed record Ping : Workbook.Sim.Message;

            private sealed class Echo : Workbook.Sim.Process
            {
                protected override void Start() => Send(Self, new Ping());

                protected override void Receive(Workbook.Sim.Message message, Workbook.Sim.Sender from) => Start();
            }
            """);
        Edit("Seats/Customer.cs", "public async Task<NodeId> Buy()",
            "public int Mine; public async Task<NodeId> Buy()");

        var chart = Read().Measure().ToMimeBundle().Plain;

        Assert.Contains("without the edit: from 1 to 2; with the edit: from 10 to 20", chart);
    }

    [Theory]
    [InlineData("shop.Crash(\"S9\")", "MyScenarios.cs, line 2")]
    [InlineData("shop.Run.Judge(\"mine\", \"it always breaks\")", "it always breaks")]
    [InlineData("shop.Run.Sometimes(\"my rare case\", () => false)", "my rare case")]
    public void A_scenario_of_the_readers_that_tests_nothing_allows_no_pass(string script, string words)
    {
        Edit("Seats/MyScenarios.cs", "/* mine */",
            "public static Workbook.Check.ScenarioRun Mine(Workbook.Sim.Schedule seed)"
            + $" => new SeatCluster(seed: seed).Play(shop => {script});");
        Edit(Server, CountOnce, $"{{ {CountOnce} }}");

        var verdict = Read().Judge(10);

        Assert.Equal(Judgment.Inconclusive, verdict.Kind);
        Assert.Contains(words, verdict.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_setter_that_calls_itself_is_stopped()
    {
        Edit("Seats/Customer.cs", "IsKeptWaiting { get; private set; }",
            "IsKeptWaiting { get => false; set => IsKeptWaiting = value; }");

        Assert.Equal(Judgment.Endless, Read().Judge(10).Kind);
    }

    private Mutant Read() => Mutant.From(_folder.Path);

    private string PathOf(string file) => Path.GetFullPath(file, _folder.Path);

    private int LineOf(string text) =>
        Array.FindIndex(File.ReadAllLines(PathOf(Server)), line => line.Contains(text, StringComparison.Ordinal)) + 1;

    private void Edit(string file, string old, string @new)
    {
        var text = File.ReadAllText(PathOf(file));
        Assert.Contains(old, text, StringComparison.Ordinal);
        File.WriteAllText(PathOf(file), text.Replace(old, @new, StringComparison.Ordinal));
    }

    /// <summary>Makes the fork one of a library whose server had another text.</summary>
    private void MakeOlder(string current, string older)
    {
        Edit(Server, current, older);
        var origin = JsonNode.Parse(File.ReadAllText(PathOf(ForkOrigin.FileName)))!;
        origin["files"]![Server] = $"{origin["files"]![Server]}".Replace(current, older, StringComparison.Ordinal);
        _folder.Write(ForkOrigin.FileName, origin.ToJsonString());
    }
}
