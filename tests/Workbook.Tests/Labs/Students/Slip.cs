namespace Workbook.Tests.Labs.Students;

/// <summary>A student's mistake. Each is a line or two in a solution here.</summary>
internal enum Slip
{
    None,

    // Lab 1
    CountsEveryReport,
    ReducesWhenMapsAreHandedOut,
    DoneWhenAllIsHandedOut,
    NeverReissues,
    ReissuesAfterTwoSeconds,
    AppendsToOutput,
    OneTemporaryName,
    NeverExits,

    // Lab 2
    CountsOldVotes,
    AnyMessageResetsTimer,
    RefusedVoteResetsTimer,
    OldHeartbeatResetsTimer,
    HeartbeatLeavesTimer,
    VotesForEverybody,
    MajorityRoundedDown,
    LeaderNeverStepsDown,
    NeverComparesLogs,
    ComparesOnlyLogLengths,
    CommitsOldTerms,
    IgnoresPreviousTerm,
    AlwaysTruncates,
    MatchesWholeLog,
    BacksUpByOne,
    VoteIsNotSaved,
    FollowerDoesNotSave,
    InstallsOldSnapshots,

    // Lab 3
    RepliesAtOnce,
    TrustsTheIndex,
    NoDuplicateTable,
    DuplicatesCheckedOnArrival,
    RenumbersRetries,
    SnapshotsOnlyData,
    ReadsLocally,
    NeverSnapshots,
    TakesRefusalForAnswer,
    SendsNoWrites,

    // Lab 4
    TiesInHashOrder,
    SharesShardArray,
    DealsAllShardsAgain,
    OwnerCheckedOnArrival,
    AsksForLatestConfiguration,
    MovesOnWhileWaiting,
    ServesAwaitedShards,
    SendsOnlyData,
    InstallsEveryCopy,
}
