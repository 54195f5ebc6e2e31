using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;
using Workbook.Sweeps;

namespace Workbook.Benchmarks;

/// <summary>Times a sweep beside a plain loop, and a sweep of a queue beside SimPy.</summary>
internal static class SweepBenchmark
{
    private const int Rounds = 5;
    private const int QueueSeeds = 10;

    private static readonly int[] Timeouts = [100, 150, 300];
    private static readonly int[] Rates = [100, 250, 400];

    public static void Run()
    {
        foreach (var seeds in new[] { 100, 1000 })
        {
            var pairs = Enumerable.Range(0, Rounds)
                .Select(_ => (Loop: Time(() => LoopOverRaft(seeds)), Sweep: Time(() => SweepRaft(seeds))))
                .ToList();
            var loop = pairs.Select(pair => pair.Loop).Median();
            var sweep = pairs.Select(pair => pair.Sweep).Median();
            Console.WriteLine($"{3 * seeds:N0} Raft runs: sweep {sweep:N2}, loop without traces {loop:N2} CPU seconds");
        }

        var meanLatency = 0.0;
        var ours = Enumerable.Range(0, Rounds).Select(_ => Time(() => meanLatency = SweepQueue())).Median();
        Console.WriteLine($"the queue: {ours:N2} CPU seconds, mean latency {meanLatency:N2} ms");

        var (code, printed, _) = Contestant.Shell(
            "python3 single_server.py \"$@\"", [$"{QueueSeeds}", .. Rates.Select(rate => $"{rate}")]);
        Console.WriteLine(code == 0 ? printed.Trim() : "SimPy is left out: run `pip install simpy`.");
    }

    /// <summary>The CPU seconds of all cores.</summary>
    public static double Time(Action work)
    {
        var start = Environment.CpuUsage.TotalTime;
        work();
        return (Environment.CpuUsage.TotalTime - start).TotalSeconds;
    }

    private static void LoopOverRaft(int seeds)
    {
        foreach (var timeout in Timeouts)
        {
            for (var seed = 0; seed < seeds; seed++) CountTerms(timeout, (ulong)seed, TraceLimit.Off);
        }
    }

    private static void SweepRaft(int seeds) =>
        Sweep.Over("timeout", Timeouts).Measure((timeout, seed) => CountTerms(timeout, seed, trace: null), seeds);

    private static long CountTerms(int timeout, ulong seed, TraceLimit? trace)
    {
        var options = new RaftOptions
        {
            ElectionTimeoutMin = timeout.Milliseconds(),
            ElectionTimeoutMax = 2 * timeout.Milliseconds(),
        };
        var raft = new RaftCluster(5, seed, options: options, trace: trace);
        raft.Every(2.Seconds(), () => raft.Crash(raft.Leader, downFor: 1.Seconds())).RunFor(10.Seconds());
        return raft.Up.Max(server => server.CurrentTerm);
    }

    /// <summary>Poisson arrivals for 60 s at one server, which needs 2 ms, and is 1 ms away.</summary>
    private static double SweepQueue()
    {
        var sweep = Sweep.Over("rate", Rates).Measure(MeasureMeanLatency, QueueSeeds);
        return sweep.Rows.Average(row => row.Mean!.Value);

        static double MeasureMeanLatency(int rate, ulong seed) => new SingleServer(seed)
            .Measure<Client>(client => client.Ask(), rate, during: 60.Seconds(), perMessage: 2.Milliseconds())
            .Latencies.Average(latency => latency.TotalMilliseconds);
    }

    private sealed record Ping : Message;

    private sealed class SingleServer : Cluster<SingleServer>
    {
        public SingleServer(ulong seed)
            : base(new Simulation(seed, new() { Delay = Delay.Constant(1.Milliseconds()) }))
        {
            Run.Add("server", () => new Server());
            Run.Add("client", () => new Client());
        }

        protected override int RequestsPerClient => 1000;
    }

    private sealed class Server : Process
    {
        protected override void Receive(Message message, Sender from) => from.Reply(message);
    }

    private sealed class Client : Process
    {
        public async Task Ask() => await Call<Ping>("server", new Ping(), 10.Seconds());
    }
}
