using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Part 2B: the log.</summary>
public static partial class Lab2
{
    private static LabScript<Func<IReadOnlyList<NodeId>, RaftPeer>>[] PartB =>
    [
        Script(
            "TestBasicAgree", "three commands get indices 1, 2 and 3, and none is applied early", 3, BasicAgree),
        Script("TestRPCBytes", "each 5,000 byte command is sent to each server once", 3, RPCBytes),
        Script("TestFollowerFailure", "progress with one follower cut off, none with two", 3, FollowerFailure),
        Script("TestLeaderFailure", "progress with one leader cut off, none with two", 3, LeaderFailure),
        Script("TestFailAgree", "a follower that was cut off catches up", 3, FailAgree),
        Script("TestFailNoAgree", "nothing is committed while 3 of 5 are cut off", 5, FailNoAgree),
        Script("TestConcurrentStarts", "five commands given at once are all committed", 3, ConcurrentStarts),
        Script("TestRejoin", "a leader that was cut off comes back with entries nobody else has", 3, Rejoin),
        Script("TestBackup", "logs that are wrong for 50 entries are repaired with few requests", 5, Backup),
        Script("TestCount", "not many more requests than needed", 3, Count),
        Script("TestLateAppend", "a late AppendEntries erases nothing", 3, LateAppend),
        Script(
            "TestLeadsAgain",
            "a leader that is elected again counts no copies from its earlier term",
            5,
            harness => LeadsAgain(harness, areRepliesLate: false)),
        Script(
            "TestLateReplies",
            "a leader that is elected again ignores replies from its earlier term",
            5,
            harness => LeadsAgain(harness, areRepliesLate: true)),
    ];

    // The scripts of these tests.

    private static async Task BasicAgree(RaftHarness harness)
    {
        for (var index = 1L; index <= 3; index++)
        {
            if (harness.Committed(index).Servers > 0)
                harness.Fail("Too early", $"index {index} has been applied before anybody asked for a command.");
            await AgreeAt(harness, index, $"{index * 100}", 3);
        }
    }

    private static async Task RPCBytes(RaftHarness harness)
    {
        const int Size = 5000;
        await harness.One("99", 3, retry: false);
        var before = harness.Traffic.Bytes;
        for (var index = 2L; index < 12; index++) await AgreeAt(harness, index, harness.AnyCommand(Size), 3);
        var sent = harness.Traffic.Bytes - before;
        if (sent > 3 * 10 * Size + 50_000)
            harness.Fail("Too many bytes",
                $"{sent:N0} bytes were sent for ten commands of {Size:N0} bytes and 3 servers; 200,000 is the most. Does a command go to a server more than once?");
    }

    private static async Task FollowerFailure(RaftHarness harness)
    {
        await harness.One("101", 3, retry: false);
        var leader = await harness.CheckOneLeader();
        harness.Disconnect(harness.After(leader, 1));
        await harness.One("102", 2, retry: false);
        await harness.Sleep(Harness.ElectionTimeout);
        await harness.One("103", 2, retry: false);

        var second = await harness.CheckOneLeader();
        harness.Disconnect(harness.After(second, 1), harness.After(second, 2));
        var (index, _) = StartOnLeader(harness, second, "104");
        if (index != 4)
            harness.Fail("Wrong index", $"Start(“104”) on {second} gave index {index}; it is the fourth command.");
        await harness.Sleep(2 * Harness.ElectionTimeout);
        MustNotBeCommitted(harness, 4);
    }

    private static async Task LeaderFailure(RaftHarness harness)
    {
        await harness.One("101", 3, retry: false);
        var leader = await harness.CheckOneLeader();
        harness.Disconnect(leader);
        await harness.One("102", 2, retry: false);
        await harness.Sleep(Harness.ElectionTimeout);
        await harness.One("103", 2, retry: false);

        harness.Disconnect(await harness.CheckOneLeader());
        foreach (var server in harness.Servers) harness.Start(server, "104");
        await harness.Sleep(2 * Harness.ElectionTimeout);
        MustNotBeCommitted(harness, 4);
    }

    private static async Task FailAgree(RaftHarness harness)
    {
        await harness.One("101", 3, retry: false);
        var leader = await harness.CheckOneLeader();
        harness.Disconnect(harness.After(leader, 1));
        await harness.One("102", 2, retry: false);
        await harness.One("103", 2, retry: false);
        await harness.Sleep(Harness.ElectionTimeout);
        await harness.One("104", 2, retry: false);
        await harness.One("105", 2, retry: false);

        harness.Connect(harness.After(leader, 1));
        await harness.One("106", 3, retry: true);
        await harness.Sleep(Harness.ElectionTimeout);
        await harness.One("107", 3, retry: true);
    }

    /// <summary>Gives a command to a server that has just said that it leads.</summary>
    private static (long Index, long Term) StartOnLeader(RaftHarness harness, NodeId leader, string command)
    {
        var (index, term, isLeader) = harness.Start(leader, command);
        if (!isLeader) harness.Fail("Start refused", $"{leader} leads, and Start(“{command}”) says that it does not.");
        return (index, term);
    }

    /// <summary>Also checks the term, because a wrong one would look like an election.</summary>
    private static (long Index, long Term) StartInTerm(RaftHarness harness, NodeId leader, string command)
    {
        var before = harness.GetState(leader).Term;
        var (index, term) = StartOnLeader(harness, leader, command);
        if (term != before && term != harness.GetState(leader).Term)
            harness.Fail("Wrong term", $"{leader} leads term {before}, but Start(“{command}”) returns term {term}.");
        return (index, term);
    }

    private static async Task FailNoAgree(RaftHarness harness)
    {
        await harness.One("10", 5, retry: false);
        var leader = await harness.CheckOneLeader();
        NodeId[] others = [harness.After(leader, 1), harness.After(leader, 2), harness.After(leader, 3)];
        harness.Disconnect(others);
        var (index, _) = StartOnLeader(harness, leader, "20");
        if (index != 2)
            harness.Fail("Wrong index", $"Start(“20”) on {leader} gave index {index}; it is the second command.");
        await harness.Sleep(2 * Harness.ElectionTimeout);
        MustNotBeCommitted(harness, index);

        // The majority that was cut off may have elected its own leader, and may drop the entry at
        // index 2.
        harness.Connect(others);
        var second = await harness.CheckOneLeader();
        (index, _) = StartOnLeader(harness, second, "30");
        if (index is < 2 or > 3)
            harness.Fail("Wrong index", $"Start(“30”) on {second} gave index {index}; it can be 2 or 3.");
        await harness.One("1000", 5, retry: true);
    }

    /// <summary>
    /// An election in the middle makes the result meaningless, so the test then tries again.
    /// </summary>
    private static async Task ConcurrentStarts(RaftHarness harness)
    {
        for (var attempt = 0; attempt < 5; attempt++)
        {
            if (attempt > 0) await harness.Sleep(3.Seconds());
            var leader = await harness.CheckOneLeader();
            var (_, term) = StartInTerm(harness, leader, "1");
            string[] commands = [.. Enumerable.Range(100, 5).Select(number => $"{number} of attempt {attempt}")];
            var started = commands.Select(command => harness.Start(leader, command)).ToList();
            if (started.Any(start => start.Term != term || !start.IsLeader)) continue;

            var committed = new List<string>();
            foreach (var (index, _, _) in started)
            {
                if (await harness.Wait(index, 3, term) is { } command) committed.Add(command);
            }

            if (harness.Servers.Any(server => harness.GetState(server).Term != term)) continue;
            var missing = commands.Except(committed).ToList();
            if (missing.Count == 0) return;
            harness.Fail("Lost command",
                $"{string.Join(", ", missing)}: given to {leader} in term {term} together with others, and not at the index that Start gave.");
        }

        harness.Fail("Needless election",
            "the term changed in each of five attempts to give five commands at once, although nothing has failed.");
    }

    private static async Task Rejoin(RaftHarness harness)
    {
        await harness.One("101", 3, retry: true);
        var first = await harness.CheckOneLeader();
        harness.Disconnect(first);
        foreach (var command in new[] { "102 alone", "103 alone", "104 alone" }) harness.Start(first, command);
        await harness.One("103", 2, retry: true);

        var second = await harness.CheckOneLeader();
        harness.Disconnect(second);
        harness.Connect(first);
        await harness.One("104", 2, retry: true);

        harness.Connect(second);
        await harness.One("105", 3, retry: true);
    }

    private static async Task AgreeAt(RaftHarness harness, long index, string command, int servers)
    {
        var got = await harness.One(command, servers, retry: false);
        if (got != index)
            harness.Fail("Wrong index",
                $"a command was applied at index {got}; it is number {index} that was given, and nothing has failed.");
    }

    private static void MustNotBeCommitted(RaftHarness harness, long index)
    {
        if (harness.Committed(index) is { Servers: > 0 and var servers })
            harness.Fail("Committed by a minority",
                $"index {index} was applied by {servers} server{(servers == 1 ? "" : "s")}, although no majority was connected.");
    }

    // The tests that count requests.

    private static async Task Backup(RaftHarness harness)
    {
        await harness.One(harness.AnyCommand(), 5, retry: true);

        // A leader and one follower, alone, with 50 entries that cannot be committed.
        var first = await harness.CheckOneLeader();
        NodeId[] others = [harness.After(first, 2), harness.After(first, 3), harness.After(first, 4)];
        harness.Disconnect(others);
        Start50(harness, first);
        await harness.Sleep(Harness.ElectionTimeout / 2);
        harness.Disconnect(first, harness.After(first, 1));

        // The other three commit 50 of their own.
        harness.Connect(others);
        for (var count = 0; count < 50; count++) await harness.One(harness.AnyCommand(), 3, retry: true);

        // Their leader and one of them, alone, with 50 more that cannot be committed.
        var second = await harness.CheckOneLeader();
        var third =
            harness.After(first, 2) is var candidate && candidate != second ? candidate : harness.After(second, 1);
        harness.Disconnect(third);
        Start50(harness, second);
        await harness.Sleep(Harness.ElectionTimeout / 2);

        // The first leader and its follower come back, with one of the three.
        harness.Disconnect(harness.Servers);
        harness.Connect(first, harness.After(first, 1), third);
        for (var count = 0; count < 50; count++) await harness.One(harness.AnyCommand(), 3, retry: true);

        harness.Connect(harness.Servers);
        var repairing = await RequestsWithin(harness, Harness.ElectionTimeout);
        await harness.One(harness.AnyCommand(), 5, retry: true);

        // The labs only check the time, which works because a real network is slow. Here, going
        // back one entry at a time is fast, so we count the requests.
        var beyond = repairing - await RequestsWithin(harness, Harness.ElectionTimeout);
        if (beyond > 60)
        {
            harness.Fail(
                "Too many requests",
                $"{beyond} requests more than when nothing happens were sent in the second in which wrong logs came back, and were made right. "
                    + "When a follower refuses, go back a whole term at once, not one entry.");
        }
    }

    private static void Start50(RaftHarness harness, NodeId leader)
    {
        for (var count = 0; count < 50; count++) harness.Start(leader, harness.AnyCommand());
    }

    private static async Task<long> RequestsWithin(RaftHarness harness, TimeSpan length)
    {
        var before = harness.Traffic.Requests;
        await harness.Sleep(length);
        return harness.Traffic.Requests - before;
    }

    private static async Task Count(RaftHarness harness)
    {
        await harness.CheckOneLeader();
        var electing = harness.Traffic.Requests;
        if (electing is < 1 or > 30)
            harness.Fail("Too many requests",
                $"{electing} requests were sent to elect the first leader; from 1 to 30 is right.");
        if (!await CountAgreement(harness))
            harness.Fail("Needless election",
                "the term changed in each of five attempts to count requests, although nothing has failed.");

        var idle = await RequestsWithin(harness, Harness.ElectionTimeout);
        if (idle > 60)
            harness.Fail("Too many requests",
                $"{idle} requests were sent in a second in which nothing was asked; 60 is the most, for 3 servers and ten heartbeats a second.");
    }

    /// <summary>
    /// Ten commands and a few more, counted; false when there was an election each time.
    /// </summary>
    private static async Task<bool> CountAgreement(RaftHarness harness)
    {
        const int Commands = 10;
        for (var attempt = 0; attempt < 5; attempt++)
        {
            if (attempt > 0) await harness.Sleep(3.Seconds());
            var leader = await harness.CheckOneLeader();
            var before = harness.Traffic.Requests;
            var (first, term) = StartInTerm(harness, leader, "1");
            string[] commands = [.. Enumerable.Range(0, Commands + 1).Select(_ => harness.AnyCommand())];
            var started = commands.Select(command => harness.Start(leader, command)).ToList();
            if (started.Any(start => start.Term != term || !start.IsLeader)) continue;
            if (started.Index()
                .FirstOrDefault(start => start.Item.Index != first + 1 + start.Index) is { Item.Index: > 0 } wrong)
            {
                harness.Fail("Wrong index",
                    $"command {wrong.Index + 2} of those given to {leader} in a row got index {wrong.Item.Index}; the first of them got {first}.");
            }

            var committed = new List<string?>();
            for (var index = first + 1; index <= first + commands.Length; index++)
                committed.Add(await harness.Wait(index, 3, term));
            if (committed.Contains(null) || harness.Servers.Any(server => harness.GetState(server).Term != term))
                continue;
            if (!committed.SequenceEqual(commands))
                harness.Fail("Lost command", "commands given to one leader in a row were not applied in that row.");
            var requests = harness.Traffic.Requests - before;
            if (requests > (Commands + 1 + 3) * 3)
                harness.Fail("Too many requests",
                    $"{requests} requests were sent for {Commands + 2} commands; {(Commands + 1 + 3) * 3} is the most for 3 servers.");
            return true;
        }

        return false;
    }
}
