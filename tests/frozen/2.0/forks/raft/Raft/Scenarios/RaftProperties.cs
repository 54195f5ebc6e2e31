using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>
/// Raft's properties: the five of Figure 3, three invariants that catch a mistake before it does
/// harm, and what a healthy group owes its clients.
/// </summary>
internal static class RaftProperties
{
    public static readonly Property ElectionSafety =
        new("Election Safety", "A term has at most one leader.", "Two leaders in one term");

    public static readonly Property LeaderAppendOnly =
        new("Leader Append-Only", "A leader only adds to its own log.", "A leader deletes its own entries");

    public static readonly Property LogMatching = new(
        "Log Matching",
        "If two logs have an entry with the same index and term, they are equal up to that entry.",
        "Two logs look equal, but differ");

    public static readonly Property LeaderCompleteness = new(
        "Leader Completeness",
        "Every later leader has every committed entry.",
        "The new leader lacks a committed entry");

    public static readonly Property StateMachineSafety = new(
        "State Machine Safety",
        "All servers execute the same command at each index.",
        "Two servers execute different commands");

    public static readonly Property MatchIndex = new(
        "Match Index",
        "A follower has every entry that its leader counts as stored there.",
        "The leader counts a copy that does not exist");

    public static readonly Property CommitIndex = new(
        "Commit Index",
        "A running server never takes back an entry that it knows to be committed.",
        "A server takes back a committed entry");

    public static readonly Property Membership = new(
        "Membership",
        "A server with no change of the group in its log uses the group that was committed before that log.",
        "A server counts majorities in the wrong group");

    public static readonly Property Durability =
        new("Durability", "A committed command survives every crash.", "A committed command is lost");

    public static readonly Property Election = new(
        "Leader election", "A majority of servers that can talk soon elects a leader.", "Nobody leads",
        PropertyKind.Liveness);

    public static readonly Property Progress = new(
        "Progress", "Once the faults are over, the group commits new commands.", "The group is stuck",
        PropertyKind.Liveness);

    public static readonly Property Availability = new(
        "Availability",
        "A majority of servers that can talk soon commits new commands.",
        "A connected majority commits nothing",
        PropertyKind.Liveness);

    public static readonly Property StableLeader = new(
        "Stable leadership", "A leader stays in office while a majority hears it.", "A healthy leader is deposed",
        PropertyKind.Cost);
}
