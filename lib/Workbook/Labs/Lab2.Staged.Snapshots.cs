using System.Runtime.CompilerServices;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>Staged tests of the border between the snapshot and the log.</summary>
public static partial class Lab2
{
    /// <summary>A voter whose whole log is in its snapshot meets an outdated candidate.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotVote(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    /// <summary>A late AppendEntries begins inside the follower's snapshot.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotOverlap(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    /// <summary>A snapshot arrives after the follower has stored later entries.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotBehindLog(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    /// <summary>A snapshot arrives after the follower has applied later entries.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotBehindState(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    /// <summary>A server installs a snapshot, becomes the leader, and must send it on.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotRelay(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    /// <summary>A snapshot is taken in a later term than that of its last entry.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotTerm(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);

    /// <summary>The reply to a snapshot arrives when the leader has moved on.</summary>
    /// <inheritdoc cref="TestReElection" path="/param"/>
    public static LabRun TestSnapshotLateReply(
        ulong seed,
        Func<IReadOnlyList<NodeId>, RaftPeer>? make = null,
        [CallerArgumentExpression(nameof(make))] string expression = "") =>
        Play(D, seed, make, expression);
}
