using System.Collections.Concurrent;
using System.Collections.Immutable;
using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

/// <summary>A script whose processes change a static field gets no verdict.</summary>
public sealed class GlobalStateTests
{
    private static readonly ConcurrentDictionary<string, List<int>> Nested = new() { ["x"] = [0] };
    private static readonly HashSet<int> Undone = [];
    private static readonly Derived Inherited = new();
    private static readonly Numbers Subclassed = [];

    private static bool IsSet { get; set; }

    [Fact]
    public void A_second_check_that_writes_the_same_value_gets_no_verdict_either()
    {
        AssertNamed(nameof(IsSet), _ => IsSet = true);
        AssertNamed(nameof(IsSet), _ => IsSet = true);
    }

    [Fact]
    public void A_changed_field_is_remembered_after_a_change_of_its_neighbor()
    {
        AssertNamed(nameof(Flags.First), _ => Flags.First = true);
        AssertNamed(nameof(Flags.Second), _ => Flags.Second = true);
        AssertNamed(nameof(Flags.First), _ => Flags.First = true);
    }

    [Fact]
    public void A_change_deep_inside_a_value_is_found()
    {
        AssertNamed(nameof(Nested), _ => Nested["x"][0]++);
        AssertNamed(nameof(Inherited), _ => Inherited.Count++);
        AssertNamed(nameof(Subclassed), _ => Subclassed.Add(1));
    }

    [Fact]
    public void A_change_that_the_next_event_undoes_is_found() =>
        AssertNamed(nameof(Undone), _ => Undone.SymmetricExceptWith([1]));

    [Fact]
    public void A_change_in_one_late_seed_is_found() => AssertNamed(nameof(Late.Rare), run =>
    {
        if (run.Seed == 7) Late.Rare[0]++;
    });

    [Fact]
    public void Unchanged_tables_caches_and_cycles_pass()
    {
        Unchanged.Cyclic.Next = Unchanged.Cyclic;

        ExploreHandler(Unchanged.Read).AssertYes();
    }

    [Theory, Slow]
    [InlineData("Bank", "Balance")]
    [InlineData("BankWithHelper", "Total")]
    [InlineData("BankThatUndoes", "IsOpen")]
    public void A_field_is_found_from_a_class_that_the_script_does_not_name(string name, string field)
    {
        var type = CompileBanks().GetType(name)!;

        var found = ExploreServer(_ => (Process)Activator.CreateInstance(type)!);

        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.Contains($"“{field}”", found.ToString());
    }

    [Fact, Slow]
    public void A_field_is_found_in_a_layer_that_only_one_late_seed_boots()
    {
        var type = CompileBanks().GetType("Bank")!;

        var found = ExploreServer(
            run => run.Seed == 7 ? new Shell((Process)Activator.CreateInstance(type)!) : new Shell(CreateIdle()));

        Assert.Contains("“Balance”", found.ToString());
    }

    [Fact, Slow]
    public void A_table_that_a_class_of_another_project_only_reads_passes()
    {
        var type = CompileBanks().GetType("BankWithTable")!;

        ExploreServer(_ => (Process)Activator.CreateInstance(type)!).AssertYes();
    }

    private static System.Reflection.Assembly CompileBanks() => OwnProject.Compile(
        "Banks",
        """
        using Workbook.Sim;
        public class Bank : Process
        {
            static int Balance;
            protected override void Receive(Message message, Sender from) => Balance++;
        }
        public class BankWithHelper : Process
        {
            protected override void Receive(Message message, Sender from) => Ledger.Add();
        }
        public class BankThatUndoes : Process
        {
            static int IsOpen;
            protected override void Receive(Message message, Sender from)
            {
                System.Threading.Interlocked.Increment(ref IsOpen);
                After(System.TimeSpan.Zero, () => System.Threading.Interlocked.Decrement(ref IsOpen));
            }
        }
        public class BankWithTable : Process
        {
            static readonly int[] Fees = [1, 2];
            protected override void Receive(Message message, Sender from) => Note($"{Fees[1]}");
        }
        """,
        helper: "public static class Ledger { static int Total; public static void Add() => Total++; }");

    private static Script CreateIdle() => new(_ => Task.CompletedTask, (_, _, _) => { });

    private static void AssertNamed(string field, Action<Simulation> handle)
    {
        var found = ExploreHandler(handle);

        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.Contains($"“{field}”", found.ToString());
    }

    private static Exploration ExploreHandler(Action<Simulation> handle) =>
        ExploreServer(run => new Script(_ => Task.CompletedTask, (_, _, _) => handle(run)));

    private static Exploration ExploreServer(Func<Simulation, Process> create) => Explore.Runs(8, run =>
    {
        run.Add("server", () => create(run));
        run.Add("client", () => new PingClient("server", 2, 10.Milliseconds()));
        run.Always("anything", () => true).RunFor(1.Seconds());
    });

    private sealed class Shell(Process layer) : LayeredProcess
    {
        protected override void Start() => StartLayers(layer);

        protected override Process LayerFor(Message message) => layer;
    }

    /// <summary>A check watches every field that a used class initializes.</summary>
    private static class Unchanged
    {
        public static readonly Derived Cyclic = new();
        private static readonly Dictionary<NodeId, (double, ImmutableArray<int>)> Table = new() { ["a"] = (0.5, [1]) };
        private static readonly Lazy<string> Cached = new(() => "text");

        public static void Read(Simulation _) =>
            Assert.NotEmpty($"{Table.Keys.First()} {Cached.Value} {Cyclic.Next!.Count}");
    }

    /// <summary>Beside the fields that other tests change, this one would get no runs.</summary>
    private static class Late
    {
        public static readonly int[] Rare = [0];
    }

    private static class Flags
    {
        public static bool First { get; set; }

        public static bool Second { get; set; }
    }

    private record Counter
    {
        public int Count { get; set; }
    }

    private sealed record Derived : Counter
    {
        public Derived? Next { get; set; }
    }

    private sealed class Numbers : List<int>;
}
