using System.Runtime.CompilerServices;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Part 2C: persistence, and networks that lose and reorder.</summary>
public static partial class Lab2
{
    private static LabScript<Func<IReadOnlyList<NodeId>, RaftPeer>>[] PartC =>
    [
        Script(nameof(TestPersist1), "crash and restart of all, of the leader, of a follower", 3, Persist1),
        Script(nameof(TestPersist2), "majorities take turns, with restarts in between, five times", 5, Persist2),
        Script(
            nameof(TestPersist3),
            "a leader and a follower crash while the other is cut off; the leader comes back first",
            3,
            Persist3),
        Script(nameof(TestFigure8), "leaders crash as in Figure 8 of the paper, a thousand rounds", 5, Figure8),
        Script(
            nameof(TestUnreliableAgree),
            "five commands at a time, fifty times, over a network that loses one message in ten",
            5,
            UnreliableAgree),
        Script(
            nameof(TestFigure8Unreliable),
            "the same as Figure 8, with leaders cut off, and messages that are lost and overtaken",
            5,
            Figure8Unreliable),
        Script(
            nameof(TestReliableChurn),
            "three clients while servers crash, restart and are cut off: committed commands survive",
            5,
            ReliableChurn),
        Script(
            nameof(TestUnreliableChurn), "the same over a network that loses one message in ten", 5, UnreliableChurn),
        Script(nameof(TestPersistVote), "a voter that restarts does not vote twice in a term", 3, PersistVote),
        Script(
            nameof(TestOldTermCommit),
            "Figure 8, step by step: a majority does not commit an entry of an earlier term",
            3,
            OldTermCommit),
    ];

    /// <summary>Crash and restart of all servers, of the leader, of a follower.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestPersist1(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>Majorities take turns, with restarts in between.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestPersist2(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>
    /// A leader and a follower crash while the other follower is cut off; the leader comes back
    /// first.
    /// </summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestPersist3(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>Leaders crash as in Figure 8 of the paper.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestFigure8(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>Agreement over a network that loses one message in ten.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestUnreliableAgree(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>
    /// Leaders are cut off as in Figure 8, and messages are lost, late and overtaken.
    /// </summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestFigure8Unreliable(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>
    /// Three clients work while servers crash, restart and are cut off. A command that a client saw
    /// committed stays committed.
    /// </summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestReliableChurn(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    /// <summary>The same over a network that loses one message in ten.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestUnreliableChurn(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(C, seed, make, expression);

    // The scripts of these tests.

    private static async Task Persist1(RaftBench bench)
    {
        await bench.One("11", 3, retry: true);
        bench.Crash(bench.Servers);
        bench.Restart(bench.Servers);
        await bench.One("12", 3, retry: true);

        var first = await bench.CheckOneLeader();
        bench.Disconnect(first);
        bench.Restart(first);
        bench.Connect(first);
        await bench.One("13", 3, retry: true);

        var second = await bench.CheckOneLeader();
        bench.Disconnect(second);
        await bench.One("14", 2, retry: true);
        bench.Restart(second);
        bench.Connect(second);

        // It must catch up before the next one is cut off.
        await bench.Wait(4, 3);
        var follower = bench.After(await bench.CheckOneLeader(), 1);
        bench.Disconnect(follower);
        await bench.One("15", 2, retry: true);
        bench.Restart(follower);
        bench.Connect(follower);
        await bench.One("16", 3, retry: true);
    }

    private static async Task Persist2(RaftBench bench)
    {
        foreach (var round in bench.Rounds(5))
        {
            await bench.One($"first of {round}", 5, retry: true);
            var leader = await bench.CheckOneLeader();
            NodeId[] pair = [bench.After(leader, 1), bench.After(leader, 2)];
            NodeId[] rest = [leader, bench.After(leader, 3), bench.After(leader, 4)];
            bench.Disconnect(pair);
            await bench.One($"second of {round}", 3, retry: true);

            bench.Disconnect(rest);
            bench.Restart(pair);
            bench.Connect(pair);
            await bench.Sleep(Bench.ElectionTimeout);
            bench.Restart(rest[1]);
            bench.Connect(rest[1]);
            await bench.One($"third of {round}", 3, retry: true);

            bench.Connect(rest[2], rest[0]);
        }

        await bench.One("1000", 5, retry: true);
    }

    private static async Task Persist3(RaftBench bench)
    {
        await bench.One("101", 3, retry: true);
        var leader = await bench.CheckOneLeader();
        bench.Disconnect(bench.After(leader, 2));
        await bench.One("102", 2, retry: true);

        bench.Crash(leader, bench.After(leader, 1));
        bench.Connect(bench.After(leader, 2));
        bench.Restart(leader);
        await bench.One("103", 2, retry: true);

        bench.Restart(bench.After(leader, 1));
        await bench.One("104", 3, retry: true);
    }

    /// <summary>
    /// A leader crashes soon after it gets a command, sometimes late enough that others have it. If
    /// fewer than three servers are up, one is restarted. All of the labs' thousand rounds are
    /// played, because they are cheap in virtual time.
    /// </summary>
    private static async Task Figure8(RaftBench bench)
    {
        await bench.One(bench.AnyCommand(), 1, retry: true);
        foreach (var _ in bench.Rounds(1000))
        {
            var leader = StartOnAll(bench);
            await bench.Sleep(SoonOrLater(bench));
            if (leader is { } server) bench.Crash(server);
            if (bench.Servers.Count(member => bench.Run[member].IsUp) < 3
                && bench.AnyServer() is var down
                && !bench.Run[down].IsUp)
            {
                bench.Restart(down);
            }
        }

        bench.Restart(bench.Servers.Where(server => !bench.Run[server].IsUp));
        await bench.One(bench.AnyCommand(), 5, retry: true);
    }

    private static async Task Figure8Unreliable(RaftBench bench)
    {
        bench.Use(Bench.Unreliable);
        await bench.One(bench.AnyCommand(), 1, retry: true);
        foreach (var round in bench.Rounds(1000))
        {
            if (round == 200) bench.Use(Bench.LongReordering);
            var leader = StartOnAll(bench);
            await bench.Sleep(SoonOrLater(bench));
            if (leader is { } server && bench.Random.Chance(0.5)) bench.Disconnect(server);
            if (bench.Servers.Count(bench.IsConnected) < 3) bench.Connect(bench.AnyServer());
        }

        // While replies are delayed for seconds, even a correct Raft may not elect a leader in
        // time.
        bench.Use(Bench.Unreliable);
        bench.Connect(bench.Servers);
        await bench.One(bench.AnyCommand(), 5, retry: true);
    }

    private static async Task UnreliableAgree(RaftBench bench)
    {
        bench.Use(Bench.Unreliable);
        var beside = new List<Task>();
        foreach (var round in bench.Rounds(50))
        {
            beside.AddRange(Enumerable.Range(0, 4)
                .Select(client => (Task)bench.One($"{round} of client {client}", 1, retry: true)));
            await bench.One($"{round}", 1, retry: true);
        }

        bench.Use(Bench.Reliable);
        await Task.WhenAll(beside);
        await bench.One("100", 5, retry: true);
    }

    /// <summary>
    /// Gives a command to every running server. Returns the last one that accepted it as the
    /// leader.
    /// </summary>
    private static NodeId? StartOnAll(RaftBench bench)
    {
        NodeId? leader = null;
        foreach (var server in bench.Servers)
        {
            if (bench.Start(server, bench.AnyCommand()).IsLeader && bench.IsConnected(server)) leader = server;
        }

        return leader;
    }

    /// <summary>Mostly some milliseconds; one time in ten up to half a second.</summary>
    private static TimeSpan SoonOrLater(RaftBench bench) =>
        bench.Random.Next(TimeSpan.Zero, bench.Random.Chance(0.1) ? Bench.ElectionTimeout / 2 : 13.Milliseconds());

    // The tests in which servers come and go while clients work.

    private static Task ReliableChurn(RaftBench bench) => Churn(bench, Bench.Reliable);

    private static Task UnreliableChurn(RaftBench bench) => Churn(bench, Bench.Unreliable);

    private static async Task Churn(RaftBench bench, NetworkOptions network)
    {
        bench.Use(network);
        var stop = new StrongBox();
        var clients = Enumerable.Range(0, 3)
            .Select(number => Client(bench, bench.Random.Fork(number), number, stop))
            .ToList();
        foreach (var _ in bench.Rounds(20))
        {
            if (bench.Random.Chance(0.2)) bench.Disconnect(bench.AnyServer());
            if (bench.Random.Chance(0.5) && bench.AnyServer() is var back)
            {
                if (!bench.Run[back].IsUp) bench.Restart(back);
                bench.Connect(back);
            }

            if (bench.Random.Chance(0.2)) bench.Crash(bench.AnyServer());

            // Shorter than an election may take, so that some are disturbed; long enough that some
            // succeed.
            await bench.Sleep(Bench.ElectionTimeout * 0.7);
        }

        await bench.Sleep(Bench.ElectionTimeout);
        bench.MendAll();
        stop.IsSet = true;
        var acknowledged = (await Task.WhenAll(clients)).SelectMany(values => values).ToList();
        if (acknowledged.Count > 0) bench.Came("a client's command was agreed on");
        await bench.Sleep(Bench.ElectionTimeout);

        var last = await bench.One(bench.AnyCommand(), 5, retry: true);
        var there = new HashSet<string>(StringComparer.Ordinal);
        for (var index = 1L; index <= last; index++) there.Add(await bench.Wait(index, 5) ?? "");
        if (acknowledged.FirstOrDefault(command => !there.Contains(command)) is { } lost)
            bench.Fail("Lost command", $"a client saw “{lost}” applied, and now no server has it.");
    }

    /// <summary>
    /// Gives commands to any server that accepts them, and returns those that it saw applied. It
    /// pauses in between, so it sends hundreds of commands where the labs' clients send thousands.
    /// That is enough, because only the commands in flight during a fault matter.
    /// </summary>
    private static async Task<List<string>> Client(RaftBench bench, Rng random, int number, StrongBox stop)
    {
        var seen = new List<string>();
        for (var count = 0; !stop.IsSet; count++)
        {
            var command = $"c{number}-{count}";
            var index = 0L;
            foreach (var server in bench.Servers)
            {
                if (bench.Start(server, command) is { IsLeader: true } started) index = started.Index;
            }

            if (index == 0)
            {
                await bench.Sleep(random.Next(79.Milliseconds(), 130.Milliseconds()));
                continue;
            }

            foreach (var wait in new[] { 10, 20, 50, 100, 200 })
            {
                await bench.Sleep(wait.Milliseconds());
                if (bench.Committed(index) is not { Servers: > 0, Command: var agreed }) continue;
                if (agreed == command) seen.Add(command);
                break;
            }

            await bench.Sleep(random.Next(TimeSpan.Zero, 100.Milliseconds()));
        }

        return seen;
    }

    private sealed class StrongBox
    {
        public bool IsSet { get; set; }
    }
}
