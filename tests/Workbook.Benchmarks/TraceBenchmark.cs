using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Sweeps;

namespace Workbook.Benchmarks;

/// <summary>Times runs with their default trace beside the same runs without one.</summary>
internal static class TraceBenchmark
{
    private const int Runs = 300;
    private const int Rounds = 5;

    public static void Run()
    {
        foreach (var trace in new TraceLimit?[] { TraceLimit.Off, null })
        {
            var limit = trace is null ? "the default trace" : "no trace";
            Time($"{Runs} Raft runs with crashes, {limit}", () => Repeat(seed => CrashLeaders(seed, trace)));
            Time($"{Runs} Raft runs with writes, {limit}", () => Repeat(seed => Write(seed, trace)));
        }

        var test = Lab3.A.Test("TestBasic");
        Time("lab 3's TestBasic, Explore(1)", () => test.Explore(1));
        Time("lab 3's TestBasic, Run(0)", () => test.Run(0));
    }

    private static void Time(string name, Action work)
    {
        var bytesAtStart = GC.GetTotalAllocatedBytes();
        var seconds = Enumerable.Range(0, Rounds).Select(_ => SweepBenchmark.Time(work)).Median();
        var megabytes = (GC.GetTotalAllocatedBytes() - bytesAtStart) / 1e6 / Rounds;
        Console.WriteLine($"{name}: {seconds:N2} CPU seconds, {megabytes:N0} MB allocated");
    }

    private static void Repeat(Action<ulong> run)
    {
        for (var seed = 0UL; seed < Runs; seed++) run(seed);
    }

    private static void CrashLeaders(ulong seed, TraceLimit? trace)
    {
        var raft = new RaftCluster(5, seed, trace: trace);
        raft.Every(2.Seconds(), () => raft.Crash(raft.Leader, downFor: 1.Seconds())).RunFor(10.Seconds());
    }

    private static void Write(ulong seed, TraceLimit? trace)
    {
        var raft = new RaftCluster(5, seed, trace: trace).RunUntilLeader();
        for (var number = 0; number < 50; number++) raft.Start($"x={number}").RunFor(40.Milliseconds());
    }
}
