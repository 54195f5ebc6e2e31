using System.Runtime.CompilerServices;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Part 2B: the log.</summary>
public static partial class Lab2
{
    private static LabScript<Func<IReadOnlyList<NodeId>, RaftPeer>>[] PartB =>
    [
        Script(
            nameof(TestBasicAgree), "three commands get indices 1, 2 and 3, and none is applied early", 3, BasicAgree),
        Script(nameof(TestRPCBytes), "each 5,000 byte command is sent to each server once", 3, RPCBytes),
        Script(nameof(TestFollowerFailure), "progress with one follower cut off, none with two", 3, FollowerFailure),
        Script(nameof(TestLeaderFailure), "progress with one leader cut off, none with two", 3, LeaderFailure),
        Script(nameof(TestFailAgree), "a follower that was cut off catches up", 3, FailAgree),
        Script(nameof(TestFailNoAgree), "nothing is committed while 3 of 5 are cut off", 5, FailNoAgree),
        Script(nameof(TestConcurrentStarts), "five commands given at once are all committed", 3, ConcurrentStarts),
        Script(nameof(TestRejoin), "a leader that was cut off comes back with entries nobody else has", 3, Rejoin),
        Script(nameof(TestBackup), "logs that are wrong for 50 entries are repaired with few requests", 5, Backup),
        Script(nameof(TestCount), "not many more requests than needed", 3, Count),
        Script(nameof(TestLateAppend), "a late AppendEntries erases nothing", 3, LateAppend),
        Script(
            nameof(TestLeadsAgain),
            "a leader that is elected again counts no copies from its earlier term",
            5,
            bench => LeadsAgain(bench, areRepliesLate: false)),
        Script(
            nameof(TestLateReplies),
            "a leader that is elected again ignores replies from its earlier term",
            5,
            bench => LeadsAgain(bench, areRepliesLate: true)),
    ];

    /// <summary>Three commands get indices 1, 2 and 3, and none is applied early.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestBasicAgree(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>Each command is sent to each server once.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestRPCBytes(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>Progress with one follower cut off, none with two.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestFollowerFailure(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>Progress with one leader cut off, none with two.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestLeaderFailure(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>A follower that was cut off catches up.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestFailAgree(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>Nothing is committed while three of five are cut off; then all goes on.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestFailNoAgree(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>Five commands given at once, in one term, are all committed.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestConcurrentStarts(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>A leader that was cut off comes back with entries that nobody else has.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestRejoin(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>A log with 50 wrong entries is repaired quickly.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestBackup(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    /// <summary>
    /// The servers send few requests to elect a leader, to agree, and while idle.
    /// </summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestCount(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(B, seed, make, expression);

    // The scripts of these tests.

    private static async Task BasicAgree(RaftBench bench)
    {
        for (var index = 1L; index <= 3; index++)
        {
            if (bench.Committed(index).Servers > 0)
                bench.Fail("Too early", $"index {index} has been applied before anybody asked for a command.");
            await AgreeAt(bench, index, $"{index * 100}", 3);
        }
    }

    private static async Task RPCBytes(RaftBench bench)
    {
        const int Size = 5000;
        await bench.One("99", 3, retry: false);
        var before = bench.Traffic.Bytes;
        for (var index = 2L; index < 12; index++) await AgreeAt(bench, index, bench.AnyCommand(Size), 3);
        var sent = bench.Traffic.Bytes - before;
        if (sent > 3 * 10 * Size + 50_000)
            bench.Fail("Too many bytes",
                $"{sent:N0} bytes were sent for ten commands of {Size:N0} bytes and 3 servers; 200,000 is the most. Does a command go to a server more than once?");
    }

    private static async Task FollowerFailure(RaftBench bench)
    {
        await bench.One("101", 3, retry: false);
        var leader = await bench.CheckOneLeader();
        bench.Disconnect(bench.After(leader, 1));
        await bench.One("102", 2, retry: false);
        await bench.Sleep(Bench.ElectionTimeout);
        await bench.One("103", 2, retry: false);

        var second = await bench.CheckOneLeader();
        bench.Disconnect(bench.After(second, 1), bench.After(second, 2));
        var (index, _) = StartOnLeader(bench, second, "104");
        if (index != 4)
            bench.Fail("Wrong index", $"Start(“104”) on {second} gave index {index}; it is the fourth command.");
        await bench.Sleep(2 * Bench.ElectionTimeout);
        MustNotBeCommitted(bench, 4);
    }

    private static async Task LeaderFailure(RaftBench bench)
    {
        await bench.One("101", 3, retry: false);
        var leader = await bench.CheckOneLeader();
        bench.Disconnect(leader);
        await bench.One("102", 2, retry: false);
        await bench.Sleep(Bench.ElectionTimeout);
        await bench.One("103", 2, retry: false);

        bench.Disconnect(await bench.CheckOneLeader());
        foreach (var server in bench.Servers) bench.Start(server, "104");
        await bench.Sleep(2 * Bench.ElectionTimeout);
        MustNotBeCommitted(bench, 4);
    }

    private static async Task FailAgree(RaftBench bench)
    {
        await bench.One("101", 3, retry: false);
        var leader = await bench.CheckOneLeader();
        bench.Disconnect(bench.After(leader, 1));
        await bench.One("102", 2, retry: false);
        await bench.One("103", 2, retry: false);
        await bench.Sleep(Bench.ElectionTimeout);
        await bench.One("104", 2, retry: false);
        await bench.One("105", 2, retry: false);

        bench.Connect(bench.After(leader, 1));
        await bench.One("106", 3, retry: true);
        await bench.Sleep(Bench.ElectionTimeout);
        await bench.One("107", 3, retry: true);
    }

    /// <summary>Gives a command to a server that has just said that it leads.</summary>
    private static (long Index, long Term) StartOnLeader(RaftBench bench, NodeId leader, string command)
    {
        var (index, term, isLeader) = bench.Start(leader, command);
        if (!isLeader) bench.Fail("Start refused", $"{leader} leads, and Start(“{command}”) says that it does not.");
        return (index, term);
    }

    private static async Task FailNoAgree(RaftBench bench)
    {
        await bench.One("10", 5, retry: false);
        var leader = await bench.CheckOneLeader();
        NodeId[] others = [bench.After(leader, 1), bench.After(leader, 2), bench.After(leader, 3)];
        bench.Disconnect(others);
        var (index, _) = StartOnLeader(bench, leader, "20");
        if (index != 2)
            bench.Fail("Wrong index", $"Start(“20”) on {leader} gave index {index}; it is the second command.");
        await bench.Sleep(2 * Bench.ElectionTimeout);
        MustNotBeCommitted(bench, index);

        // The majority that was cut off may have elected its own leader, and may drop the entry at
        // index 2.
        bench.Connect(others);
        var second = await bench.CheckOneLeader();
        (index, _) = StartOnLeader(bench, second, "30");
        if (index is < 2 or > 3)
            bench.Fail("Wrong index", $"Start(“30”) on {second} gave index {index}; it can be 2 or 3.");
        await bench.One("1000", 5, retry: true);
    }

    /// <summary>
    /// An election in the middle makes the result meaningless, so the test then tries again.
    /// </summary>
    private static async Task ConcurrentStarts(RaftBench bench)
    {
        for (var attempt = 0; attempt < 5; attempt++)
        {
            if (attempt > 0) await bench.Sleep(3.Seconds());
            var leader = await bench.CheckOneLeader();
            var (_, term) = StartOnLeader(bench, leader, "1");
            string[] commands = [.. Enumerable.Range(100, 5).Select(number => $"{number} of attempt {attempt}")];
            var started = commands.Select(command => bench.Start(leader, command)).ToList();
            if (started.Any(start => start.Term != term || !start.IsLeader)) continue;

            var committed = new List<string>();
            foreach (var (index, _, _) in started)
            {
                if (await bench.Wait(index, 3, term) is { } command) committed.Add(command);
            }

            if (bench.Servers.Any(server => bench.GetState(server).Term != term)) continue;
            var missing = commands.Except(committed).ToList();
            if (missing.Count == 0) return;
            bench.Fail("Lost command",
                $"{string.Join(", ", missing)}: given to {leader} in term {term} together with others, and not at the index that Start gave.");
        }

        bench.Fail("Needless election",
            "the term changed in each of five attempts to give five commands at once, although nothing has failed.");
    }

    private static async Task Rejoin(RaftBench bench)
    {
        await bench.One("101", 3, retry: true);
        var first = await bench.CheckOneLeader();
        bench.Disconnect(first);
        foreach (var command in new[] { "102 alone", "103 alone", "104 alone" }) bench.Start(first, command);
        await bench.One("103", 2, retry: true);

        var second = await bench.CheckOneLeader();
        bench.Disconnect(second);
        bench.Connect(first);
        await bench.One("104", 2, retry: true);

        bench.Connect(second);
        await bench.One("105", 3, retry: true);
    }

    private static async Task AgreeAt(RaftBench bench, long index, string command, int servers)
    {
        var got = await bench.One(command, servers, retry: false);
        if (got != index)
            bench.Fail("Wrong index",
                $"a command was applied at index {got}; it is number {index} that was given, and nothing has failed.");
    }

    private static void MustNotBeCommitted(RaftBench bench, long index)
    {
        if (bench.Committed(index) is { Servers: > 0 and var servers })
            bench.Fail("Committed by a minority",
                $"index {index} was applied by {servers} server{(servers == 1 ? "" : "s")}, although no majority was connected.");
    }

    // The tests that count requests.

    private static async Task Backup(RaftBench bench)
    {
        await bench.One(bench.AnyCommand(), 5, retry: true);

        // A leader and one follower, alone, with 50 entries that cannot be committed.
        var first = await bench.CheckOneLeader();
        NodeId[] others = [bench.After(first, 2), bench.After(first, 3), bench.After(first, 4)];
        bench.Disconnect(others);
        Start50(bench, first);
        await bench.Sleep(Bench.ElectionTimeout / 2);
        bench.Disconnect(first, bench.After(first, 1));

        // The other three commit 50 of their own.
        bench.Connect(others);
        for (var count = 0; count < 50; count++) await bench.One(bench.AnyCommand(), 3, retry: true);

        // Their leader and one of them, alone, with 50 more that cannot be committed.
        var second = await bench.CheckOneLeader();
        var third = bench.After(first, 2) is var candidate && candidate != second ? candidate : bench.After(second, 1);
        bench.Disconnect(third);
        Start50(bench, second);
        await bench.Sleep(Bench.ElectionTimeout / 2);

        // The first leader and its follower come back, with one of the three.
        bench.Disconnect(bench.Servers);
        bench.Connect(first, bench.After(first, 1), third);
        for (var count = 0; count < 50; count++) await bench.One(bench.AnyCommand(), 3, retry: true);

        bench.Connect(bench.Servers);
        var repairing = await RequestsWithin(bench, Bench.ElectionTimeout);
        await bench.One(bench.AnyCommand(), 5, retry: true);

        // The labs only check the time, which works because a real network is slow. Here, going
        // back one entry at a time is fast, so we count the requests.
        var beyond = repairing - await RequestsWithin(bench, Bench.ElectionTimeout);
        if (beyond > 60)
        {
            bench.Fail(
                "Too many requests",
                $"{beyond} requests more than when nothing happens were sent in the second in which wrong logs came back, and were made right. "
                    + "When a follower refuses, go back a whole term at once, not one entry.");
        }
    }

    private static void Start50(RaftBench bench, NodeId leader)
    {
        for (var count = 0; count < 50; count++) bench.Start(leader, bench.AnyCommand());
    }

    private static async Task<long> RequestsWithin(RaftBench bench, TimeSpan length)
    {
        var before = bench.Traffic.Requests;
        await bench.Sleep(length);
        return bench.Traffic.Requests - before;
    }

    private static async Task Count(RaftBench bench)
    {
        await bench.CheckOneLeader();
        var electing = bench.Traffic.Requests;
        if (electing is < 1 or > 30)
            bench.Fail("Too many requests",
                $"{electing} requests were sent to elect the first leader; from 1 to 30 is right.");
        if (!await CountAgreement(bench))
            bench.Fail("Needless election",
                "the term changed in each of five attempts to count requests, although nothing has failed.");

        var idle = await RequestsWithin(bench, Bench.ElectionTimeout);
        if (idle > 60)
            bench.Fail("Too many requests",
                $"{idle} requests were sent in a second in which nothing was asked; 60 is the most, for 3 servers and ten heartbeats a second.");
    }

    /// <summary>
    /// Ten commands and a few more, counted; false when there was an election each time.
    /// </summary>
    private static async Task<bool> CountAgreement(RaftBench bench)
    {
        const int Commands = 10;
        for (var attempt = 0; attempt < 5; attempt++)
        {
            if (attempt > 0) await bench.Sleep(3.Seconds());
            var leader = await bench.CheckOneLeader();
            var before = bench.Traffic.Requests;
            var (first, term) = StartOnLeader(bench, leader, "1");
            string[] commands = [.. Enumerable.Range(0, Commands + 1).Select(_ => bench.AnyCommand())];
            var started = commands.Select(command => bench.Start(leader, command)).ToList();
            if (started.Any(start => start.Term != term || !start.IsLeader)) continue;
            if (started.Index()
                .FirstOrDefault(start => start.Item.Index != first + 1 + start.Index) is { Item.Index: > 0 } wrong)
            {
                bench.Fail("Wrong index",
                    $"command {wrong.Index + 2} of those given to {leader} in a row got index {wrong.Item.Index}; the first of them got {first}.");
            }

            var committed = new List<string?>();
            for (var index = first + 1; index <= first + commands.Length; index++)
                committed.Add(await bench.Wait(index, 3, term));
            if (committed.Contains(null) || bench.Servers.Any(server => bench.GetState(server).Term != term)) continue;
            if (!committed.SequenceEqual(commands))
                bench.Fail("Lost command", "commands given to one leader in a row were not applied in that row.");
            var requests = bench.Traffic.Requests - before;
            if (requests > (Commands + 1 + 3) * 3)
                bench.Fail("Too many requests",
                    $"{requests} requests were sent for {Commands + 2} commands; {(Commands + 1 + 3) * 3} is the most for 3 servers.");
            return true;
        }

        return false;
    }
}
