using Workbook.Check;

namespace Workbook.Rpc;

/// <summary>
/// The rules that make a repeated call take effect only once. Switch one off to see a call happen
/// twice.
/// </summary>
public sealed record RpcRules
{
    /// <summary>All precautions.</summary>
    public static readonly RpcRules All = new();

    /// <summary>
    /// The server recognises duplicate calls (L2). Without it a late copy of an old put undoes a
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

    /// <summary>Each rule, with a scene that goes wrong without it.</summary>
    public static RuleTable<RpcRules> Table { get; } = new("Remote procedure calls", isShrunk: false)
    {
        { nameof(FilterDuplicates), "L2", "a late copy of an old put overwrites a newer value", RpcScenes.LatePut },
        { nameof(MarkPending), "L2",
            "a duplicate arrives while the call is still running, and the server executes both",
            RpcScenes.SlowHandler },
        { nameof(PersistTableWithData), "L2",
            "the server forgets its replies in a crash, and executes a call again",
            RpcScenes.ServerRestarts },
        { nameof(IgnoreForgotten), "L2",
            "the server has discarded an old reply, so it executes a late copy of that call",
            RpcScenes.LatePut },
        { nameof(KeepUntilSeen), "L2",
            "a reply is lost, and the server executes the call again",
            RpcScenes.ForgottenTooEarly },
        { nameof(OwnClientId), "L2",
            "a client gets another client's reply, and its own call is never executed",
            RpcScenes.TwoClientsOneId },
        { nameof(SayMaybe), "lab 2, 2025",
            "a client holds a lock without knowing it, so nobody can ever get that lock again",
            RpcScenes.LockWithLostReply },
    };
}
