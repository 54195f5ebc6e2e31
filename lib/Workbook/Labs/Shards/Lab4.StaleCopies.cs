using Workbook.ShardedKeyValue;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>One round of each test in which old requests arrive again.</summary>
public static partial class Lab4
{
    private const int StaleChangeRounds = 2;

    private static async Task TestStaleChanges(ShardHarness harness)
    {
        var admin = harness.NewAdministrator();
        var copies = new StaleCopies(harness, meanInterval: 10.Milliseconds());
        var shard = harness.Random.Next(Configuration.ShardCount);
        await admin.Join(CreateGroup(1), CreateGroup(2), CreateGroup(3));
        await admin.Leave(3);
        await admin.Move(shard, 1);
        await admin.Move(shard, 2);
        await admin.Join(CreateGroup(3));
        if (harness.Random.Chance(0.5)) harness.Restart(harness.FindLatestLeader(harness.ControllerServers));

        await RequireNoChange(harness, admin, () => copies.DeliverDuring(harness.Sleep(300.Milliseconds())));
        if (harness.Options.Round!.Value.Number < StaleChangeRounds) return;

        var move = new LateRequest(harness, admin.Name, harness.ControllerServers);
        await move.Capture(() => admin.Move(shard, 1));
        await move.WaitLong(pausesServers: true);
        await harness.NewAdministrator().Move(shard, 2);
        await RequireNoChange(harness, admin, move.Repeat);
        await harness.RunOnMajorities(async () =>
        {
            await admin.Leave(3);
            await CheckConfiguration(harness, admin, groups: [1, 2]);
        });
    }

    private static async Task RequireNoChange(ShardHarness harness, LabAdministrator admin, Func<Task> deliverCopies)
    {
        var before = await admin.Query();
        await deliverCopies();
        var after = await admin.Query();
        if (after.Num == before.Num) return;

        harness.Fail("Repeated change",
            $"the controller has gone from configuration {before.Num} to {after.Num}, although it got only copies of "
                + $"{admin.Name}'s earlier requests. A join, a leave or a move is a duplicate whenever its Sequence is "
                + "not higher than its client's latest, however long ago that was.");
    }

    /// <summary>
    /// The limit of the log grows from round to round, so that snapshots fall on other entries,
    /// whatever their size.
    /// </summary>
    private static ShardHarness CreateStaleMovesHarness(HarnessOptions options, LabShards shards) =>
        new(options, groups: 2, shards, maxRaftState: 400 + 150 * options.Round!.Value.Number, TestStaleMoves);

    /// <summary>
    /// One shard moves back and forth, a few times in quick succession. A group restarts during one
    /// of those moves, or right after the next write.
    /// </summary>
    private static async Task TestStaleMoves(ShardHarness harness)
    {
        var random = harness.Random;
        var admin = harness.NewAdministrator();
        var copies = new StaleCopies(harness, meanInterval: 10.Milliseconds());
        var handovers = new HandoverCounter(harness);
        await admin.Join([.. harness.Groups]);
        var keys = await ShardKeys.Populate(harness, count: 1);
        var shard = Configuration.ShardOf(keys.All[0]);
        var configuration = await admin.Query();
        var owner = harness.Groups.FirstOrDefault(group => group.Id == configuration.Shards[shard], harness.Groups[0]);
        for (var burst = 0; burst < 3; burst++)
        {
            var moveCount = random.Next(1, 4);
            var lastHandover = handovers.Count + moveCount;
            for (var move = 0; move < moveCount; move++)
            {
                owner = harness.Groups.First(group => group != owner);
                await admin.Move(shard, owner.Id);
            }

            var work = WriteAndRestart(lastHandover);
            await (random.Chance(0.4) ? copies.DeliverDuring(work) : work);
        }

        await keys.Check();

        async Task WriteAndRestart(int lastHandover)
        {
            await Task.WhenAny(handovers.WaitFor(lastHandover), harness.Sleep(2.Seconds()));
            var writing = keys.CheckAndAppend();
            if (random.Chance(0.5)) await writing;
            harness.RestartGroup(random.Chance(0.7) ? owner : harness.Groups.First(group => group != owner));
            await writing;
        }
    }

    /// <summary>
    /// Counts the handovers of a shard that moves back and forth between two groups. One begins
    /// when the other group starts to send requests, whether a solution fetches or pushes shards.
    /// </summary>
    private sealed class HandoverCounter
    {
        private readonly Dictionary<int, TaskCompletionSource> _waitsByCount = [];
        private Group? _lastSender;

        public HandoverCounter(ShardHarness harness) => harness.Traffic.RequestSent += request =>
        {
            var sender = harness.Groups.FirstOrDefault(group => group.Servers.Contains(request.From.Id));
            var receiver = harness.Groups.FirstOrDefault(group => group.Servers.Contains(request.To.Id));
            if (sender is null || receiver is null || sender == receiver || sender == _lastSender) return;

            _lastSender = sender;
            Count++;
            if (_waitsByCount.Remove(Count, out var wait)) wait.SetResult();
        };

        public int Count { get; private set; }

        /// <summary>Completes when that handover begins, unless it has begun already.</summary>
        public Task WaitFor(int count)
        {
            _waitsByCount[count] = new TaskCompletionSource();
            return _waitsByCount[count].Task;
        }
    }
}
