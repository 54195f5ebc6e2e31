using System.Reflection;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Scripting;
using Microsoft.CodeAnalysis.Scripting;
using Microsoft.DotNet.Interactive.Formatting;
using Workbook.Site.Notebooks;
using Workbook.Site.Running;
using Workbook.Site.Running.Host;
using Workbook.Site.Tests.Exporting;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A notebook can't tell a process that others have used from a new one.</summary>
public sealed class WarmProcessTests : IAsyncDisposable
{
    private static readonly string Library =
        $"#r \"{Exports.Library}\"\nusing Workbook.Parts; using Workbook.ShardedKeyValue;";

    private readonly TemporaryFolder _folder = new();
    private readonly WarmProcesses _warm = new(wanted: 10);

    public async ValueTask DisposeAsync()
    {
        await _warm.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_process_serves_notebooks_until_a_notebook_leaves_a_trace()
    {
        const string parse = """RecordText.Parse<ControllerRequest>("[\"Query\",3]").ToString()""";
        var (first, process) = await RunAsync(
            Library, "var secret = 1; record Query(long Mine) : ControllerRequest;", parse);
        var (second, same) = await RunAsync(Library, parse, "secret");
        var (_, sameAgain) = await RunAsync("""Environment.SetEnvironmentVariable("TRACE", "left");""");
        var (last, other) = await RunAsync("""Environment.GetEnvironmentVariable("TRACE") ?? "none" """);

        Assert.Contains("mine 3", first[2].Text());
        Assert.Equal([process, process], [same, sameAgain]);
        Assert.Contains("num 3", second[1].Text());
        Assert.Contains("'secret' does not exist", second[2].Error().Message);
        Assert.NotEqual(process, other);
        Assert.Equal("[none]", last[0].Text());
    }

    [Fact]
    public async Task A_library_other_than_ours_ends_its_process_because_it_may_keep_state()
    {
        TestLibrary.Compile(
            Path.Combine(_folder.Path, "counter.dll"), "public static class Counter { public static int Calls; }");

        var (cells, _) = await RunAsync("#r \"counter.dll\"\n++Counter.Calls");

        Assert.Equal("[1]", cells[0].Text());
        Assert.Null(_warm.Take());
    }

    /// <summary>
    /// The package was built against an older version of its dependency, so the script loader
    /// refuses that one, and we load it ourselves.
    /// </summary>
    [Fact]
    public async Task Each_notebook_has_its_own_copy_of_a_harmless_package_and_of_its_dependency()
    {
        string Below(int version) => TestLibrary.CompileStrong(
            Path.Combine(_folder.Path, "made", $"v{version}", "Acme.Tally.dll"), $$"""
            [assembly: System.Reflection.AssemblyVersion("{{version}}.0.0.0")]
            public static class Below { public static int Calls; }
            """);
        var above = TestLibrary.CompileStrong(Path.Combine(_folder.Path, "made", "NBitcoin.dll"), """
            namespace NBitcoin;
            public static class Above { static int calls; public static string Call() => $"{++calls} {++Below.Calls}"; }
            """, Below(1));
        var feed = new TestFeed(_folder);
        feed.Pack("Acme.Tally", "2.0.0", Below(2));
        feed.Pack("NBitcoin", "0.0.1-calls", above, ("Acme.Tally", "1.0.0"));
        var restored = Path.Combine(feed.Restored, "acme.tally", "2.0.0", "lib", "net8.0", "Acme.Tally.dll");
        const string call = "#r \"nuget: NBitcoin, 0.0.1-calls\"\nNBitcoin.Above.Call()";

        var (first, process) = await RunAsync(call, "NBitcoin.Above.Call()");
        var (second, same) = await RunAsync(call, "Below.Calls");
        var (last, sameAgain) = await RunAsync(
            """Type.GetType("Below, Acme.Tally") is null""", $"#r \"{restored}\"\nBelow.Calls");

        Assert.Equal([process, process], [same, sameAgain]);
        Assert.Equal(
            ["[1 1]", "[2 2]", "[1 1]", "[1]", "[True]", "[0]"],
            new[] { first, second, last }.SelectMany(cells => cells.Take(2)).Select(cell => cell.Text()));
    }

    [Theory]
    [InlineData("Acme.Unknown", "")]
    [InlineData("NBitcoin", "_ = Task.Run(() => Counter.Calls);")]
    [InlineData("NBitcoin", "Counter.CountAsync();")]
    [InlineData("NBitcoin", "new NBitcoin.Protocol.NodeServer();")]
    public async Task An_unknown_package_ends_its_process_and_a_harmless_one_excuses_nothing_else(
        string package, string code)
    {
        new TestFeed(_folder).Add(package, "0.0.1-names", """
            public static class Counter { public static int Calls; public static void CountAsync() { } }
            namespace NBitcoin.Protocol { public class NodeServer; }
            """);

        var (cells, _) = await RunAsync($"#r \"nuget: {package}, 0.0.1-names\"\n{code}++Counter.Calls");

        Assert.Equal("[1]", cells[0].Text());
        Assert.Null(_warm.Take());
    }

    [Fact]
    public async Task A_lab_solution_that_never_ends_ends_its_process()
    {
        var (cells, _) = await RunAsync(Library, """
            using Workbook.Labs; using Workbook.Raft; using Workbook.Sim;
            class Sleeper : RaftPeer
            {
                protected override void Start() => new TaskCompletionSource().Task.Wait();
                protected override void Receive(Message message, Sender from) { }
                public override (long Term, bool IsLeader) GetState() => default;
                public override (long Index, long Term, bool IsLeader) Start(string command) => default;
            }
            Lab2.TestInitialElection(0, _ => new Sleeper()).ToString()
            """);

        Assert.Contains("has not come back from its own code", cells[1].Text());
        Assert.Null(_warm.Take());
    }

    [Theory]
    [InlineData("record R(int N); new { Sum = new[] { new R(1) }.Sum(r => r.N) }.ToString()", null)]
    [InlineData("async Task<int> F() => await Task.FromResult(1); Console.WriteLine($\"{await F()}\");", null)]
    [InlineData("_ = Task.Run(() => 1);", "Task.Run")]
    [InlineData("_ = Task.Delay(9).ContinueWith(_ => Console.Write(1));", "Task.Delay")]
    [InlineData("new Task<int>(() => 1).Start();", "Task.Start")]
    [InlineData("_ = Task<int>.Factory.StartNew(() => 1);", "TaskFactory.StartNew")]
    [InlineData("class Log { ~Log() => Console.Write(1); } new Log()", "Object.Finalize")]
    [InlineData("Workbook.Raft.RaftRules.Table.Add(\"Mine\", \"\", \"\", () => \"\");", "RuleTable.Add")]
    [InlineData("new Workbook.ZooKeeper.Real.ZooKeeperNode(new(\"zk\"))", "ZooKeeperNode.")]
    [InlineData("Console.SetIn(null);", "TextReader")]
    [InlineData("Environment.CurrentDirectory = \"/\";", "Environment.set_CurrentDirectory")]
    [InlineData("System.IO.Directory.SetCurrentDirectory(\"/\");", "Directory.SetCurrentDirectory")]
    [InlineData("new System.Threading.Thread(() => { }).Start();", "Thread")]
    [InlineData("System.Globalization.CultureInfo.DefaultThreadCurrentCulture = null;", "CultureInfo")]
    [InlineData("Microsoft.DotNet.Interactive.Formatting.Formatter.ListExpansionLimit = 1;", "Formatter")]
    [InlineData("AppContext.SetSwitch(\"x\", true);", "AppContext.SetSwitch")]
    [InlineData("typeof(string).GetField(\"Empty\").SetValue(null, \"x\");", "FieldInfo")]
    public void Code_that_could_outlast_its_notebook_is_suspect(string cell, string? suspect)
    {
        var options = ScriptOptions.Default
            .WithMetadataResolver(AssemblyFiles.ResolverIn(_folder.Path))
            .AddImports(CellLanguage.Imports)
            .AddReferences(typeof(Enumerable).Assembly, typeof(Formatter).Assembly)
            .AddReferences(Exports.Library)
            .WithOptimizationLevel(OptimizationLevel.Debug);
        using var image = new MemoryStream();
        var compiled = CSharpScript.Create(cell, options).GetCompilation().Emit(image);
        Assert.True(compiled.Success, string.Join('\n', compiled.Diagnostics));

        var found = SideEffects.FirstSuspectIn(Assembly.Load(image.ToArray()));

        if (suspect is null) Assert.Null(found);
        else Assert.StartsWith(suspect, found);
    }

    private async Task<(IReadOnlyList<CellRun> Cells, string Process)> RunAsync(params string[] sources)
    {
        var options = new RunOptions
        {
            Warm = _warm,
            WithPlainText = true,
            PackageCacheFolder = Path.Combine(_folder.Path, "cache"),
        };
        var run = await Sketch.RunAsync(_folder.Path, options, [.. sources, "Environment.ProcessId"]);
        return (run.Cells, run.Cells[^1].Text());
    }
}
