using System.Runtime.CompilerServices;

namespace Workbook.Labs;

/// <summary>Part 4B: the groups.</summary>
public static partial class Lab4
{
    private static LabScript<LabShards>[] PartB =>
    [
        Script(
            nameof(TestStaticShards),
            "two groups share ten keys; when one is down, the other answers for its half",
            3,
            StaticShards),
        Script(nameof(TestJoinLeave), "shards move to a second group, and the first one leaves", 3, JoinLeave),
        Script(nameof(TestSnapshot), "the same with snapshots, and all groups restart", 3, Snapshot, 1000),
        Script(nameof(TestMissChange), "servers are down while the configuration changes", 3, MissChange, 1000),
        Script(
            nameof(TestConcurrent1),
            "ten clients append while groups join, leave, crash and restart",
            3,
            Concurrent1,
            100),
        Script(nameof(TestConcurrent2), "the same, while groups that must hand over shards are down", 3, Concurrent2),
        Script(
            nameof(TestConcurrent3), "the same for 12 s, all groups restarting again and again", 3, Concurrent3, 300),
        Script(
            nameof(TestUnreliable1),
            "groups join and leave over a network that loses one message in ten",
            3,
            Unreliable1,
            100),
        Script(nameof(TestUnreliable2), "the same while ten clients append", 3, Unreliable2, 100),
        Script(
            nameof(TestUnreliable3), "the same while clients put, append and get the same keys", 3, Unreliable3, 100),
        Script(nameof(TestLateShards), "a shard that arrives again wipes out no write", 3, LateShards),
        Script(nameof(TestOldWaiters), "a deposed leader confirms no lost write", 1, OldClerks),
        Script(nameof(TestSnapshotLateRetry), "a retry comes after a restart from snapshots", 1, SnapshotLateRetry, 1),
        Script(nameof(TestSnapshotMidMove), "groups restart from snapshots while shards move", 2, SnapshotMidMove, 1),
    ];

    private static LabScript<LabShards>[] PartChallenges =>
    [
        Script(
            nameof(TestChallenge1Delete), "groups delete the shards that they have given away", 3, Challenge1Delete, 1),
        Script(
            nameof(TestChallenge2Unaffected),
            "a group waits for shards of a dead one, and serves its own meanwhile",
            3,
            Challenge2Unaffected,
            100),
        Script(
            nameof(TestChallenge2Partial),
            "a group serves each shard once it has arrived, though others never do",
            3,
            Challenge2Partial,
            100),
    ];

    /// <summary>
    /// Two groups share ten keys; when one group is down, exactly the other group's five keys are
    /// served.
    /// </summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestStaticShards(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>
    /// Shards move to a second group; then the first group leaves and is shut down.
    /// </summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestJoinLeave(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Groups join and leave while snapshots are taken; then all restart.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestSnapshot(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>
    /// One server of each group is down while the configuration changes, then another one.
    /// </summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestMissChange(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Ten clients append while groups join and leave, crash and restart.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestConcurrent1(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>
    /// The same, and groups crash and restart while others still need their shards.
    /// </summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestConcurrent2(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Twelve seconds in which groups join, leave and restart again and again.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestConcurrent3(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Groups join and leave over a network that loses one message in ten.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestUnreliable1(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>The same while ten clients append.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestUnreliable2(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>
    /// The same while clients put, append and get the same keys: what they see must be
    /// linearizable.
    /// </summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestUnreliable3(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(B, seed, shards, expression);

    /// <summary>Groups delete the shards that they have given away: disks stay small.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestChallenge1Delete(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(Challenges, seed, shards, expression);

    /// <summary>A group waits for shards of a dead one, and serves its own meanwhile.</summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestChallenge2Unaffected(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(Challenges, seed, shards, expression);

    /// <summary>
    /// A group serves each shard as soon as it has arrived, though others cannot come.
    /// </summary>
    /// <inheritdoc cref="TestBasic" path="/param"/>
    public static LabRun TestChallenge2Partial(
        ulong seed, LabShards? shards = null, [CallerArgumentExpression(nameof(shards))] string expression = "") =>
        Play(Challenges, seed, shards, expression);
}
