namespace Workbook.Paxos;

/// <summary>
/// The rules that turn Paxos into a store, all switched on. Within each slot, the store always
/// keeps the <see cref="PaxosRules"/> on which safety depends.
/// </summary>
public sealed partial record MultiPaxosRules
{
    /// <summary>All rules switched on.</summary>
    public static readonly MultiPaxosRules All = new();

    /// <summary>
    /// A new leader proposes a no-op for each empty slot below a used one (§3). Otherwise all later
    /// commands wait for that slot forever.
    /// </summary>
    public bool FillGaps { get; init; } = true;

    /// <summary>
    /// A server applies a slot only after all earlier ones (§3). Otherwise servers apply the same
    /// commands in different orders.
    /// </summary>
    public bool ApplyInOrder { get; init; } = true;

    /// <summary>
    /// A get takes a slot like any other command (MIT's notes). Otherwise a leader that has been
    /// replaced answers with an old value.
    /// </summary>
    public bool ReadThroughLog { get; init; } = true;

    /// <summary>
    /// A server executes each request once, even if it is chosen in two slots (our addition).
    /// Otherwise an append that is sent again takes effect twice.
    /// </summary>
    public bool FilterDuplicates { get; init; } = true;
}
