using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Cops;

/// <summary>
/// The precautions of COPS and its get transactions, all switched on. Switch one off and look for a
/// run that goes wrong.
/// </summary>
public sealed record CopsRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly CopsRules All = new();

    /// <summary>
    /// A server hides a remote write until its dependencies have arrived (§4.4). Otherwise a write
    /// is visible before its cause, like an album without its photo.
    /// </summary>
    public bool CheckDependencies { get; init; } = true;

    /// <summary>
    /// A dependency check waits for exactly the version that is needed (§4.4). Otherwise an
    /// unrelated later version passes the check, and earlier causes are missing.
    /// </summary>
    public bool CheckExactVersion { get; init; } = true;

    /// <summary>
    /// A write also depends on the values that its client has read (§4.3). Otherwise an answer is
    /// visible before its question.
    /// </summary>
    public bool DependOnGets { get; init; } = true;

    /// <summary>
    /// A version number is higher than any that the server has seen (§4.4, L17). Otherwise a write
    /// from a fast clock beats the writes that follow it.
    /// </summary>
    public bool LamportTime { get; init; } = true;

    /// <summary>
    /// A write's version is higher than those of its dependencies (§3.3). Otherwise an effect gets
    /// a lower version than its cause, and readers disagree on the order.
    /// </summary>
    public bool ClockFromDependencies { get; init; } = true;

    /// <summary>
    /// The server's name decides between equal version numbers (§4.4). Otherwise two data centers
    /// pick different winners for the same key.
    /// </summary>
    public bool BreakTies { get; init; } = true;

    /// <summary>
    /// A server resends a write until it is acknowledged (§4.2). Otherwise one lost write hides all
    /// the writes that depend on it.
    /// </summary>
    public bool RepeatWrites { get; init; } = true;

    /// <summary>
    /// A client that moves waits until the new data center has its context (ours). Otherwise a user
    /// who travels no longer finds what they have already seen.
    /// </summary>
    public bool CheckContextAfterMove { get; init; } = true;

    /// <summary>
    /// A get transaction reads again the keys that came back too old (§4.6). Otherwise a client
    /// gets a new value together with an old version of its cause.
    /// </summary>
    public bool SecondRound { get; init; } = true;

    /// <summary>
    /// The second round asks for exactly the version that is needed (§4.6). Otherwise the second
    /// round returns a value that is too new for the others.
    /// </summary>
    public bool ExactVersion { get; init; } = true;

    /// <summary>
    /// A value is stored with all its dependencies, also the indirect ones (§4.3). Otherwise a get
    /// transaction overlooks an indirect dependency.
    /// </summary>
    public bool AllDependencies { get; init; } = true;

    /// <summary>
    /// A server keeps old versions for a few seconds (§5.1). Otherwise the second round waits for a
    /// version that is gone.
    /// </summary>
    public bool KeepOldVersions { get; init; } = true;

    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<CopsRules> Table { get; } = new("COPS", staged: Staged)
    {
        { nameof(CheckDependencies), "§4.4",
            "a write is visible before its cause, like an album without its photo",
            CopsScenes.Users },
        { nameof(CheckExactVersion), "§4.4",
            "an unrelated later version passes the check, and earlier causes are missing",
            CopsScenes.Users, 50 },
        { nameof(DependOnGets), "§4.3", "an answer is visible before its question", CopsScenes.Users },
        { nameof(LamportTime), "§4.4, L17",
            "a write from a fast clock beats the writes that follow it",
            CopsScenes.Users },
        { nameof(ClockFromDependencies), "§3.3",
            "an effect gets a lower version than its cause, and readers disagree on the order",
            CopsScenes.Users, 100 },
        { nameof(BreakTies), "§4.4", "two data centers pick different winners for the same key", CopsScenes.Users },
        { nameof(RepeatWrites), "§4.2", "one lost write hides all the writes that depend on it", CopsScenes.Users },
        { nameof(CheckContextAfterMove), "ours",
            "a user who travels no longer finds what they have already seen",
            CopsScenes.Users },
        { nameof(SecondRound), "§4.6",
            "a client gets a new value together with an old version of its cause",
            CopsScenes.Albums },
        { nameof(ExactVersion), "§4.6",
            "the second round returns a value that is too new for the others",
            CopsScenes.Albums },
        { nameof(AllDependencies), "§4.3", "a get transaction overlooks an indirect dependency", CopsScenes.Albums },
        { nameof(KeepOldVersions), "§5.1", "the second round waits for a version that is gone", CopsScenes.Albums },
        new Cure(nameof(AllDependencies), "the value also lists its indirect dependencies", "nearest"),
        new Cure(nameof(BreakTies), "the servers' names break the tie, so both keep the same value", "no higher"),
        new Cure(nameof(ClockFromDependencies),
            "the second write gets a higher version than the first", "second write"),
        new Cure(nameof(DependOnGets), "y depends on x, so C hides y until x arrives", "c2 writes"),
        new Cure(nameof(LamportTime), "the write gets a version above the one that c2 has read", "c2 writes"),
    };

    private static Story? Staged(string rule) => rule switch
    {
        nameof(CheckDependencies) => Table.Tell(rule, CopsStories.PhotoAndAlbum),
        nameof(DependOnGets) => Table.Tell(rule, CopsStories.ThirdPerson),
        nameof(CheckExactVersion) => Table.Tell(rule, CopsRaces.StandIn),
        nameof(ClockFromDependencies) => Table.Tell(rule, CopsRaces.Crossed),
        nameof(BreakTies) => Table.Tell(rule, CopsRaces.Tie),
        nameof(RepeatWrites) => Table.Tell(rule, CopsRaces.LostPhoto),
        nameof(LamportTime) => Table.Tell(rule, CopsRaces.FastClock),
        _ => null,
    };
}
