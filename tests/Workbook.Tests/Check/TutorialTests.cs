using System.Reflection;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Check;

/// <summary>Compiles the examples of the engine's README, as written and with bugs.</summary>
[Slow]
public sealed class TutorialTests
{
    private static readonly string[] Blocks =
    [
        .. Regex.Matches(Repository.Text("lib/Workbook.Engine/README.md"), "(?s)```csharp\n(.*?)```")
            .Select(block => block.Groups[1].Value),
    ];

    private static readonly MetadataReference[] References =
    [
        .. "System.Private.CoreLib System.Runtime System.Linq Workbook.Engine".Split(' ')
            .Select(name => MetadataReference.CreateFromFile(Assembly.Load(name).Location)),
    ];

    [Fact]
    public void The_lease_lock_needs_its_fencing_token_and_a_lock_server_that_stays_up()
    {
        var fenced = Regex.Replace(Blocks[0], @"(?ms)^class Storage.*?^}\n", _ => Blocks[2]);
        var harder = Blocks[1].Replace("Crashing = [", "Crashing = [\"locks\", ", StringComparison.Ordinal);

        var found = ExploreLock(Blocks[0], Blocks[1]);

        Assert.Equal("every write adds one", found.Counterexample!.Property);
        ExploreLock(fenced, Blocks[1]).AssertYes();
        Assert.True(ExploreLock(fenced, harder).IsSlow);

        static Exploration ExploreLock(string protocol, string test) =>
            Explore.Runs(200, CompileScript<Action<Simulation>>("TwoWorkers", protocol, test));
    }

    [Fact]
    public void The_register_is_linearizable() => Explore.Histories(200, CompileRegister(Blocks[3])).AssertYes();

    [Theory]
    [InlineData("no write-back", "await AskMajority(newest);", "")]
    [InlineData("no tie-break", "UniqueName", "\"\"")]
    [InlineData("overwrite", "> 0)", "!= 0)")]
    [InlineData("quorum of one", "quorum: 2", "quorum: 1")]
    [InlineData("no disk", "Disk.Save(\"x\", _kept);", "")]
    [InlineData("reused stamp", "Math.Max(_number, newest.Number)", "newest.Number")]
    [InlineData("reply before save", "Disk.Save(\"x\", _kept);", "from.Reply(_kept); Disk.Save(\"x\", _kept); return;")]
    public void The_registers_test_finds_a_planted_bug(string bug, string right, string wrong)
    {
        var script = CompileRegister(Blocks[3].Replace(right, wrong, StringComparison.Ordinal));

        var runs = Enumerable.Range(0, 1_000)
            .Select(seed => ScenarioRun.Play(Schedule.FromSeed((ulong)seed) with { Trace = TraceLimit.Off }, script));

        Assert.True(runs.Any(run => run.Severity == Severity.Unsafe), bug);
    }

    private static Action<Simulation, HistoryRecorder> CompileRegister(string source) =>
        CompileScript<Action<Simulation, HistoryRecorder>>("ThreeClients", source);

    private static T CompileScript<T>(string name, params string[] sources) where T : Delegate
    {
        const string project = """
            global using System;
            global using System.Linq;
            global using System.Threading.Tasks;
            class FactAttribute : Attribute;
            """;
        var trees = sources.Append(project).Select(source => CSharpSyntaxTree.ParseText(source));
        var compilation =
            CSharpCompilation.Create("Tutorial", trees, References, new(OutputKind.DynamicallyLinkedLibrary));
        using var image = new MemoryStream();
        var result = compilation.Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics));
        var tests = Assembly.Load(image.ToArray()).ExportedTypes.Single();
        return tests.GetMethod(name, BindingFlags.Static | BindingFlags.NonPublic)!.CreateDelegate<T>();
    }
}
