using Workbook.Raft;
using Workbook.Sim;
using static Workbook.Labs.ScriptedNetwork;

namespace Workbook.Labs;

/// <summary>Scripted tests of the border between the snapshot and the log.</summary>
public static partial class Lab2
{
    /// <summary>The services take a snapshot every ten commands, so these span one.</summary>
    private const int HeldEntryCount = 11;

    private static async Task TestSnapshotVote(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        foreach (var round in harness.Rounds(3))
        {
            await harness.AgreeOn(harness.NewCommand(), servers: 3, retry: true);
            var leader = await harness.CheckOneLeader();
            var staleServer = harness.ServerAfter(leader, 1);
            var voter = harness.ServerAfter(leader, 2);
            harness.Disconnect(staleServer);
            var index = await harness.FillUpToSnapshot(servers: 2);
            if (round > 0) harness.Restart(voter);
            harness.Disconnect(leader);
            harness.Connect(staleServer);
            await RequireLostElection(
                harness, staleServer, voter, $"{voter}'s log ends with its snapshot, at index {index}");

            // Only the voter can lead these two, and it must begin right after its snapshot.
            network.Heal();
            await harness.AgreeOn(harness.NewCommand(), servers: 2, retry: true);
            harness.Connect(leader);
        }
    }

    private static async Task TestSnapshotOverlap(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        var lastAgreedIndex = await harness.AgreeOn(harness.NewCommand(), servers: 3, retry: true);
        var firstIndex = lastAgreedIndex + 1;
        var leader = await harness.CheckOneLeader();
        var follower = harness.ServerAfter(leader, 1);
        var heldRequests = await StartAndHoldEntries(harness, leader, lastAgreedIndex + HeldEntryCount);

        // The other two commit the entries, so the follower gets a snapshot in their place.
        network.AllowOnly(
            $"stop AppendEntries to {follower}",
            message => message.To != follower || message.Message is not AppendEntries);
        await network.Deliver(
            "the entries to the other follower", heldRequests.Where(message => message.To != follower));
        await harness.WaitUntil(() => harness.AppliedAt(firstIndex).Servers == 3, Harness.ElectionTimeout);
        await network.Deliver($"the entries to {follower}", heldRequests.Where(message => message.To == follower));

        // The leader's snapshot ends exactly at the follower's nextIndex, and more entries follow.
        (leader, follower) = await HideSnapshotFromLeader(harness, network, leaderSnapshotsToo: true);
        for (var count = 0; count < 3; count++) await harness.AgreeOn(harness.NewCommand(), servers: 2, retry: true);
        await harness.WaitUntil(() => harness.LastAppliedOf(follower) >= harness.LastAppliedOf(leader), HeartbeatWait);

        // The leader has no snapshot to send, so only entries can bring the follower up to date.
        (leader, follower) = await HideSnapshotFromLeader(harness, network, leaderSnapshotsToo: false);
        network.ConnectOnly(leader, follower);
        await harness.AgreeOn(harness.NewCommand(), servers: 2, retry: true);

        // A commit depends on one reply, to entries that begin inside the follower's snapshot.
        (leader, follower) = await HideSnapshotFromLeader(harness, network, leaderSnapshotsToo: false);
        network.HoldAll();
        await harness.Sleep(5.Milliseconds());
        var hasReplied = false;
        network.AllowOnly($"let {leader} reach only {follower}, until it replies", message =>
        {
            if (message.From == follower) hasReplied = true;
            return IsAmong(message, leader, follower) && (message.From == follower || !hasReplied);
        });
        harness.Start(leader, harness.NewCommand());
        await harness.Sleep(HeartbeatWait);
        harness.Disconnect(leader);
        network.Heal();
        await harness.AgreeOn(harness.NewCommand(), servers: 2, retry: true);
    }

    /// <summary>
    /// A follower takes a snapshot while its replies are lost. So its nextIndex at the leader stays
    /// at the snapshot's last index.
    /// </summary>
    private static async Task<(NodeId Leader, NodeId Follower)> HideSnapshotFromLeader(
        RaftHarness harness, ScriptedNetwork network, bool leaderSnapshotsToo)
    {
        network.Heal();
        var lastAgreedIndex = await harness.FillUpToSnapshot(servers: 3, offset: -1);
        var snapshotIndex = lastAgreedIndex + 1;
        var leader = await harness.CheckOneLeader();
        var follower = harness.ServerAfter(leader, 1);
        var leaderState = harness.GetState(leader);

        harness.ServerWithoutSnapshots = leader;
        network.AllowOnly($"lose {follower}'s messages", message => message.From != follower);
        await harness.AgreeOn(harness.NewCommand(), servers: 2, retry: true);
        await harness.WaitUntil(() => harness.LastAppliedOf(follower) >= snapshotIndex, Harness.ElectionTimeout);

        harness.ServerWithoutSnapshots = null;
        if (leaderSnapshotsToo && harness.GetState(leader) == leaderState
            && harness.LastAppliedOf(leader) == snapshotIndex)
            harness.TakeSnapshot(leader);
        return (leader, follower);
    }

    private static async Task TestSnapshotBehind(RaftHarness harness, bool isApplied)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        var lastAgreedIndex = await harness.FillUpToSnapshot(servers: 3, offset: -1);
        var snapshotIndex = lastAgreedIndex + 1;
        var leader = await harness.CheckOneLeader();
        var follower = harness.ServerAfter(leader, 1);
        var other = harness.ServerAfter(leader, 2);
        harness.ServerWithoutSnapshots = follower;

        // Both followers store the next entry, and one stores three more. Their replies are slow.
        var heldReplies = network.AllowOnly("hold all replies back", message => message.From == leader);
        harness.Start(leader, harness.NewCommand());
        await harness.WaitUntil(() => heldReplies.Exists(message => message.From == other), HeartbeatWait);
        var isSent = false;
        var laterHeldReplies = network.AllowOnly($"let only {leader}'s requests to {follower} pass", message =>
        {
            if (message.To == follower && HasEntriesUpTo(message, snapshotIndex + 3)) isSent = true;
            return message.From == leader && message.To == follower;
        });
        for (var count = 0; count < 3; count++) harness.Start(leader, harness.NewCommand());
        await harness.WaitUntil(() => isSent, HeartbeatWait);
        await harness.Sleep(5.Milliseconds());
        heldReplies.AddRange(laterHeldReplies);

        // The leader commits the one entry, takes a snapshot, and sends it to the follower.
        var requests = network.HoldAll();
        await network.Deliver(
            $"{other}'s replies", heldReplies.Where(message => IsAnswer(message) && message.From == other));
        harness.Start(leader, harness.NewCommand());
        await harness.WaitUntil(() => requests.Exists(IsSnapshotForFollower), HeartbeatWait);

        // Before the snapshot arrives, the follower's replies commit the three entries.
        await network.Deliver(
            $"{follower}'s replies", heldReplies.Where(message => IsAnswer(message) && message.From == follower));
        if (isApplied)
        {
            network.ConnectOnly(leader, follower);
            await harness.WaitUntil(() => harness.AppliedAt(snapshotIndex + 3).Servers == 2, HeartbeatWait);
            network.HoldAll();
        }

        await network.Deliver("the snapshot", requests.Where(IsSnapshotForFollower));
        harness.Disconnect(leader);
        network.Heal();
        await harness.AgreeOn(harness.NewCommand(), servers: 2, retry: true);

        bool IsSnapshotForFollower(HeldMessage message) => message.To == follower && message.Message is InstallSnapshot;
    }

    private static async Task TestSnapshotRelay(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        foreach (var round in harness.Rounds(2))
        {
            await harness.AgreeOn(harness.NewCommand(), servers: 5, retry: true);
            var leader = await harness.CheckOneLeader();
            var relay = harness.ServerAfter(leader, 1);
            var laggard = harness.ServerAfter(leader, 2);
            var voter = harness.ServerAfter(leader, 3);
            harness.Disconnect(relay, laggard);
            await harness.FillUpToSnapshot(servers: 3);
            harness.Connect(relay);
            await harness.AgreeOn(harness.NewCommand(), servers: 4, retry: true);
            if (round > 0) harness.Restart(relay);
            harness.Connect(laggard);
            await network.TryElect(relay, [laggard, voter], 10.Seconds());
            network.Heal();
            await harness.Sleep(Harness.ElectionTimeout);
        }

        await CountCopiesAfterSnapshot(harness, network);
    }

    private static async Task TestSnapshotTerm(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        var lastAgreedIndex = await harness.AgreeOn(harness.NewCommand(), servers: 3, retry: true);
        var firstIndex = lastAgreedIndex + 1;
        var leader = await harness.CheckOneLeader();
        var follower = harness.ServerAfter(leader, 1);
        var staleServer = harness.ServerAfter(leader, 2);
        var lastIndex = lastAgreedIndex + HeldEntryCount;

        // The leader commits the entries, but the follower learns that only in a later term.
        var heldRequests = await StartAndHoldEntries(harness, leader, lastIndex);
        network.AllowOnly(
            $"let only {follower}'s replies pass", message => message.From == follower && message.To == leader);
        await network.Deliver($"the entries to {follower}", heldRequests.Where(message => message.To == follower));
        await network.TryElect(leader, [follower], 10.Seconds());
        network.ConnectOnly(leader, follower);
        if (!await harness.WaitUntil(() => harness.AppliedAt(lastIndex).Servers == 2, HeartbeatWait)) return;

        // The third server gets the follower's snapshot, and none of the entries after it.
        await network.TryElect(follower, [staleServer], 10.Seconds());
        network.AllowOnly($"let {staleServer} get only a snapshot", message =>
        {
            if (!IsAmong(message, follower, staleServer)) return false;
            if (message.To == follower || message.Message is InstallSnapshot) return true;

            // The stale server refuses such a probe, which tells the sender that it is behind.
            var isProbe = message.Message is AppendEntries request && request.PrevLogIndex >= lastIndex;
            return isProbe && !IsInstalled();
        });
        await harness.WaitUntil(IsInstalled, Harness.ElectionTimeout);
        await RequireLostElection(
            harness, staleServer, leader, $"{staleServer}'s log ends with a snapshot that {follower} took");

        bool IsInstalled() => harness.AppliedAt(firstIndex).Servers == 3;
    }

    private static async Task TestSnapshotLateReply(RaftHarness harness)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        foreach (var round in harness.Rounds(2))
        {
            await harness.AgreeOn(harness.NewCommand(), servers: 3, retry: true);
            var leader = await harness.CheckOneLeader();
            var follower = harness.ServerAfter(leader, 1);
            var other = harness.ServerAfter(leader, 2);
            await PassNextSnapshot();
            var heldReplies = network.AllowOnly(
                $"hold {follower}'s reply to a snapshot back", message => message.Message is not InstallSnapshotReply);
            await harness.WaitUntil(() => heldReplies.Count > 0, HeartbeatWait);

            // The leader takes its next snapshot, and logs an entry that nobody else gets.
            await PassNextSnapshot();
            network.HoldAll();
            harness.Start(leader, harness.NewCommand());
            await network.Deliver("the reply", heldReplies);

            // In the first round, the follower must catch up with this leader. In the second, a new
            // leader overwrites that entry.
            if (round > 0) harness.Disconnect(leader);
            network.Heal();
            await harness.AgreeOn(harness.NewCommand(), servers: round > 0 ? 2 : 3, retry: true);

            // Commits enough commands for a snapshot while the follower is cut off. They are all
            // started at once, so that the follower has no time to begin an election.
            Task PassNextSnapshot()
            {
                network.ConnectOnly(leader, other);
                var last = 0L;
                for (var count = 0; count < 10; count++)
                {
                    var result = harness.Start(leader, harness.NewCommand());
                    last = Math.Max(last, result.Index);
                }

                // If the leader has taken no command, there is nothing to wait for.
                return harness.WaitUntil(() => last < 1 || harness.AppliedAt(last).Servers > 0, HeartbeatWait);
            }
        }

        harness.Connect(harness.Servers);
        await CountCopiesAfterSnapshot(harness, network);
    }

    /// <summary>
    /// A follower confirms a snapshot, and the next entry is one copy short of a majority.
    /// Many leaders count copies only when an AppendEntries is answered, so such an answer follows.
    /// Among five servers, it even raises a matchIndex. Then another leader overwrites the entry.
    /// </summary>
    private static async Task CountCopiesAfterSnapshot(RaftHarness harness, ScriptedNetwork network)
    {
        await harness.AgreeOn(harness.NewCommand(), harness.Servers.Count, retry: true);
        var leader = await harness.CheckOneLeader();
        var follower = harness.ServerAfter(leader, 1);
        var majority = harness.Servers.Count / 2 + 1;
        NodeId[] helpers = [.. Enumerable.Range(2, majority - 1).Select(place => harness.ServerAfter(leader, place))];
        var snapshotIndex = await CommitUpToSnapshot(harness, network, leader, helpers);

        var heldReplies = network.AllowOnly(
            $"hold {follower}'s reply to a snapshot back, and the others' replies",
            message => IsAmong(message, [leader, follower, .. helpers])
                && (message.From == leader || (message.From == follower && !ConfirmsSnapshot(message))));
        await harness.WaitUntil(
            () => heldReplies.Exists(ConfirmsSnapshot) && heldReplies.Exists(IsFromHelper), HeartbeatWait);
        List<HeldMessage> confirmations = [.. heldReplies.Where(ConfirmsSnapshot)];

        NodeId[] holders = [leader, .. helpers[1..]];
        var requests = network.HoldAll();
        harness.Start(leader, harness.NewCommand());
        await network.Deliver("the reply to the snapshot", confirmations);
        network.ConnectOnly(holders);
        if (holders.Length == 1) await network.Deliver("the other replies", heldReplies.Where(IsFromHelper));
        else await network.Deliver("the new entry", requests.Where(message => IsAmong(message, holders)));
        await harness.Sleep(HeartbeatWait);

        harness.Disconnect(holders);
        network.Heal();
        await harness.AgreeOn(harness.NewCommand(), majority, retry: true);

        bool IsFromHelper(HeldMessage message) => helpers.Contains(message.From) && message.To == leader;

        bool ConfirmsSnapshot(HeldMessage message) => message.From == follower && message.To == leader
            && (message.Message is InstallSnapshotReply || harness.LastAppliedOf(follower) >= snapshotIndex);
    }

    /// <summary>
    /// The leader commits commands with only these helpers, until its log ends with a snapshot.
    /// Returns that snapshot's index.
    /// </summary>
    private static async Task<long> CommitUpToSnapshot(
        RaftHarness harness, ScriptedNetwork network, NodeId leader, NodeId[] helpers)
    {
        var oldReplies = network.AllowOnly("hold all replies back", message => message.From == leader);
        await harness.WaitUntil(() => oldReplies.Exists(message => helpers.Contains(message.From)), HeartbeatWait);

        var requests = network.HoldAll();
        var last = 0L;
        for (var count = 0; count < HeldEntryCount && !RaftHarness.IsSnapshotIndex(last); count++)
            last = harness.Start(leader, harness.NewCommand()).Index;

        // A leader that takes any reply for its whole log shows that here, so no hint blames its
        // handling of snapshots.
        await network.Deliver("the old replies", oldReplies.Where(IsAnswer));
        network.ConnectOnly([leader, .. helpers]);
        await network.Deliver("the entries", requests.Where(message => IsAmong(message, [leader, .. helpers])));
        await harness.WaitUntil(() => harness.LastAppliedOf(leader) >= last, HeartbeatWait);
        return last;
    }

    /// <summary>Gives the leader eleven commands, and returns the requests that it sends.</summary>
    private static async Task<List<HeldMessage>> StartAndHoldEntries(RaftHarness harness, NodeId leader, long last)
    {
        var heldRequests = new ScriptedNetwork(harness, harness.Servers).HoldAll();
        for (var count = 0; count < HeldEntryCount; count++) harness.Start(leader, harness.NewCommand());
        await harness.WaitUntil(() => heldRequests.Exists(message => HasEntriesUpTo(message, last)), HeartbeatWait);
        return heldRequests;
    }

    /// <summary>A candidate that lacks committed entries asks a voter that has them.</summary>
    private static async Task RequireLostElection(RaftHarness harness, NodeId staleServer, NodeId voter, string reason)
    {
        var network = new ScriptedNetwork(harness, harness.Servers);
        var hasWon = await network.TryElect(staleServer, [voter], 3 * Harness.ElectionTimeout);

        // A shrunk run may lack the steps that made the candidate fall behind, so it may win.
        if (!hasWon || harness.IsShrunkRun) return;
        harness.Fail("Outdated leader",
            $"{staleServer} lacks committed entries, but {voter} has elected it. {reason}.", isCertain: true);
    }

    /// <summary>Long enough for a leader's next round of requests.</summary>
    private static TimeSpan HeartbeatWait => 250.Milliseconds();

    private static bool HasEntriesUpTo(HeldMessage message, long index) =>
        message.Message is AppendEntries { Entries: { } entries } request
        && request.PrevLogIndex + entries.Count >= index;
}
