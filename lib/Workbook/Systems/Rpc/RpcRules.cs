namespace Workbook.Rpc;

/// <summary>
/// The rules that make a repeated call take effect only once. Switch one off to see a call happen
/// twice. “L2” refers to the notes of lecture 2.
/// </summary>
public sealed partial record RpcRules
{
    /// <summary>All rules.</summary>
    public static readonly RpcRules All = new();

    /// <summary>
    /// The server recognizes duplicate calls (L2). Without it a late copy of an old put undoes a
    /// newer one.
    /// </summary>
    public bool FilterDuplicates { get; init; } = true;

    /// <summary>
    /// The server marks a call as pending when its handler begins (L2). Without it, a duplicate
    /// that arrives meanwhile is executed, too.
    /// </summary>
    public bool MarkPending { get; init; } = true;

    /// <summary>
    /// The server writes a call's reply to disk together with its effect (L2). Without it, a
    /// rebooted server executes the call again.
    /// </summary>
    public bool PersistTableWithData { get; init; } = true;

    /// <summary>
    /// The server ignores a call whose reply it has discarded (L2). Without it, a late copy of that
    /// call looks new.
    /// </summary>
    public bool IgnoreForgotten { get; init; } = true;

    /// <summary>
    /// The server keeps a reply until the client acknowledges it (L2). Without it, a call whose
    /// reply was lost is executed again.
    /// </summary>
    public bool KeepUntilSeen { get; init; } = true;

    /// <summary>
    /// Each client numbers its calls under a unique ID, which changes with each boot (L2). Without
    /// it, one client gets another's reply.
    /// </summary>
    public bool OwnClientId { get; init; } = true;

    /// <summary>
    /// When a repeated put finds the wrong version, the client reports <em>maybe</em> (lab 2 of
    /// 2025). Without it, the client reports a failure although the first copy may have succeeded.
    /// </summary>
    public bool SayMaybe { get; init; } = true;
}
