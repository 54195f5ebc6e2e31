namespace Workbook.Mutated.Cops;

/// <summary>
/// The rules of COPS and its get transactions, all switched on. Switch one off and look for a
/// run that goes wrong.
/// </summary>
public sealed partial record CopsRules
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
    /// A version number is higher than any that the server has seen (§4.4, lecture 17). Otherwise a
    /// write from a fast clock beats the writes that follow it.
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
    /// A client that moves waits until the new data center has its context (not in the paper).
    /// Otherwise a user who travels no longer finds what they have already seen.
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
}
