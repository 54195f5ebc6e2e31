using Workbook.Notebooks;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>
/// Checks the exercises of lecture 9, by running the reader's own code. Each check says what is
/// wrong, not just that something is.
/// </summary>
public static class ZooKeeperExercises
{
    /// <summary>
    /// Write a lock that gives up after waiting 2 s. Other clients are ahead of the
    /// reader's code in the queue under <c>/lock</c>, sometimes for more than 2 s and sometimes for
    /// less. In the later runs, the client keeps losing its connection.
    /// </summary>
    /// <param name="tryLock">Puts a znode into the line, waits for its turn for at most 2 s, and
    /// says whether it has the lock.</param>
    public static ExerciseResult CheckTryLock(Func<ZooKeeperClient, Task<bool>> tryLock)
    {
        for (var seed = 1UL; seed <= 60; seed++)
        {
            var holdTime = (seed % 3) switch
            {
                0 => 1.Seconds(),
                1 => 4.Seconds(),

                // The lock becomes free within 10 ms of the timeout.
                _ => 2.Seconds() + (new Rng(seed).NextDouble() - 0.5) * 20.Milliseconds(),
            };
            var cluster = new ZooKeeperCluster(servers: 3, clients: 2, seed, trace: TraceLimit.Off).Create("/lock");
            var holderPath = cluster.DoAndWait("c1", session => session.Lock("/lock"))!;
            cluster.Do("c1", async session =>
            {
                await session.Sleep(holdTime);
                await session.Leave(holderPath);
            });

            bool? hasLock = null;
            cluster.Do("c2", async session => hasLock = await tryLock(session));
            if (seed > 30) DropConnections(cluster, "c2");
            if (!cluster.Run.RunUntil(() => hasLock is not null, 3.Seconds()))
                return ExerciseResult.NotYet("After 3 s it still waits.");

            var owner = cluster["c2"].Session;
            cluster.RunFor(50.Milliseconds());
            var tree = cluster.Server("s1").Tree;
            var queuedNames = tree.ChildrenOf("/lock")
                .OrderBy(SequenceSuffixOf, StringComparer.Ordinal)
                .ToList();
            var ownName = queuedNames.Find(name => tree[$"/lock/{name}"]!.Owner == owner);
            var mistake = (hasLock, ownName) switch
            {
                (false, not null) =>
                    "It gave up, and its znode stays in the line: everybody behind it waits. Delete it, even if a connection is lost.",
                (true, null) =>
                    "It says that it has the lock, and has no znode any more: the lock came in the instant in which it gave up. Look again before you answer.",
                (true, _) when ownName != queuedNames[0] => "It says that it has the lock, and somebody is before it.",
                (false, _) when holdTime < 1.5.Seconds() => "The lock was free after 1 s, and it did not notice.",
                _ => null,
            };
            if (mistake is not null) return ExerciseResult.NotYet($"Seed {seed}: {mistake}");
        }

        return ExerciseResult.Right("In all sixty runs, it got the lock or left nothing behind.");

        static string SequenceSuffixOf(string name) => name[^Math.Min(Recipes.SequenceDigits, name.Length)..];
    }

    /// <summary>
    /// Exercise 1: take items from a queue under <c>/queue</c> while other clients do the same. The
    /// items are sequential znodes, created with different names. In the later runs, clients keep
    /// losing their connections. <c>/lock</c> exists, too.
    /// </summary>
    /// <param name="take">Takes the oldest item and gives what it holds; null when there is
    /// none.</param>
    public static ExerciseResult CheckTake(Func<ZooKeeperClient, Task<string?>> take)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var cluster = new ZooKeeperCluster(servers: 3, clients: 3, seed, trace: TraceLimit.Off).Create("/queue");
            for (var item = 0; item < 10; item++)
            {
                var prefix = item % 2 == 0 ? "b" : "a";
                cluster.Create($"/queue/{prefix}-", $"{item}", CreateFlags.Sequential);
            }

            cluster.Create("/lock").RunFor(50.Milliseconds());
            var firstItem = cluster.DoAndWait("c1", take) ?? "nothing";
            if (firstItem != "0")
                return ExerciseResult.NotYet(
                    $"The oldest item is 0, and it took {firstItem}. "
                    + "b-0000000000 is older than a-0000000001: only the numbers count.");

            List<string> takenItems = [firstItem];
            var activeClients = 0;
            var maxItemsLeft = 0;
            var isInOrder = true;
            foreach (var client in cluster.Clients)
            {
                activeClients++;
                cluster.Do(client, async session =>
                {
                    var previousItem = firstItem;
                    while (await take(session) is { } item)
                    {
                        takenItems.Add(item);
                        isInOrder &= string.CompareOrdinal(previousItem, item) < 0;
                        previousItem = item;
                    }

                    activeClients--;
                    maxItemsLeft = Math.Max(maxItemsLeft, cluster.Server("s1").Tree.ChildrenOf("/queue").Count);
                });
                if (seed > 10) DropConnections(cluster, client);
            }

            var haveAllEnded = cluster.Run.RunUntil(() => activeClients == 0, 5.Seconds());
            var duplicate = takenItems.GroupBy(item => item).FirstOrDefault(copies => copies.Count() > 1)?.Key;
            if (duplicate is not null)
                return ExerciseResult.NotYet(
                    $"Seed {seed}: two took item {duplicate}. "
                    + "An item belongs only to the client that has deleted it.");
            if (!haveAllEnded) return ExerciseResult.NotYet($"Seed {seed}: after 5 s, a client still waits.");

            // When one client finds no item, the other two may each still be deleting one.
            if (maxItemsLeft > 2)
                return ExerciseResult.NotYet(
                    $"Seed {seed}: it said that there is none, and {maxItemsLeft} were left. "
                    + "If somebody else was faster, try the next.");
            if (takenItems.Count < 10 || !isInOrder)
                return ExerciseResult.NotYet(
                    $"Seed {seed}: of the items 0 to 9, the clients took {string.Join(", ", takenItems)}. "
                    + "After a lost connection, a client must still find out whether its own delete succeeded.");
        }

        return ExerciseResult.Right("In twenty runs, three clients took each of ten items exactly once.");
    }

    /// <summary>
    /// Exercise 2: given a log's transactions in order, which znodes remain after session 2 has
    /// ended?
    /// </summary>
    /// <param name="findRemaining">Returns the remaining paths, without the root.</param>
    public static ExerciseResult CheckRemainingZnodes(
        Func<IReadOnlyList<Transaction>, IEnumerable<string>> findRemaining)
    {
        for (var seed = 1UL; seed <= 50; seed++)
        {
            var random = new Rng(seed);
            var tree = new ZnodeTree();
            var log = new List<Transaction>();

            // A session's number is the zxid at which it began, so sessions 1 and 2 come before.
            for (var zxid = 3; zxid < 15; zxid++)
            {
                var session = random.Next(1, 3);
                var path = random.Pick(["/a", "/b", "/c"]);
                var flags = random.Chance(0.5) ? CreateFlags.Ephemeral : CreateFlags.None;
                WriteRequest request = random.Chance(0.4)
                    ? new Delete(zxid, path, RequestProcessor.AnyVersion)
                    : new Create(zxid, path, "", flags);
                var transaction = tree.Prepare(session, request);
                log.Add(transaction);
                tree.Apply(zxid, transaction);
            }

            tree.Apply(zxid: 15, tree.Prepare(session: 2, new CloseSession(Xid: 0)));
            var expectedPaths = tree.Znodes.Keys.Where(path => path != "/").ToHashSet();
            var actualPaths = findRemaining(log).ToHashSet();
            if (expectedPaths.Except(actualPaths).FirstOrDefault() is { } missingPath)
                return ExerciseResult.NotYet(
                    $"Log {seed}: {missingPath} is there. Did session 2 once have a znode of that name? "
                    + "It was deleted, and somebody created it again.");

            if (actualPaths.Except(expectedPaths).FirstOrDefault() is { } extraPath)
                return ExerciseResult.NotYet($"Log {seed}: {extraPath} is gone, because somebody deleted it later.");
        }

        return ExerciseResult.Right("Fifty logs, and each leads to what the servers would have.");
    }

    /// <summary>Moves a client to another server again and again for 3 s. Its session lives on.</summary>
    private static void DropConnections(ZooKeeperCluster cluster, NodeId client) => cluster.Do(client, async session =>
    {
        var until = session.Time + 3.Seconds();
        while (session.Time < until)
        {
            await session.Sleep(session.ScriptRandom.Next(1.Milliseconds(), 60.Milliseconds()));
            session.Move();
        }
    });
}
