using Workbook.Check;

namespace Workbook.Rpc;

public sealed partial record RpcRules
{
    /// <summary>
    /// Each rule, with a scenario that goes wrong without it. “L2” is lecture 2. The scenarios are
    /// short scripts, so their runs need no shrinking.
    /// </summary>
    public static RuleTable<RpcRules> Table { get; } = new("Remote procedure calls", isShrunk: false)
    {
        { nameof(FilterDuplicates), "L2", "a late copy of an old put overwrites a newer value", RpcScenarios.LatePut },
        { nameof(MarkPending), "L2",
            "a duplicate arrives while the call is still running, and the server executes both",
            RpcScenarios.SlowHandler },
        { nameof(PersistTableWithData), "L2",
            "the server forgets its replies in a crash, and executes a call again",
            RpcScenarios.ServerRestarts },
        { nameof(IgnoreForgotten), "L2",
            "the server has discarded an old reply, so it executes a late copy of that call",
            RpcScenarios.LatePut },
        { nameof(KeepUntilSeen), "L2",
            "a reply is lost, and the server executes the call again",
            RpcScenarios.ForgottenTooEarly },
        { nameof(OwnClientId), "L2",
            "a client gets another client's reply, and its own call is never executed",
            RpcScenarios.TwoClientsOneId },
        { nameof(SayMaybe), "lab 2, 2025",
            "a client holds a lock without knowing it, so nobody can ever get that lock again",
            RpcScenarios.LockWithLostReply },
    };
}
