namespace Workbook.Sim;

/// <summary>
/// A request that a process has sent, and for whose reply it waits or has waited.
/// </summary>
internal interface IOpenCall
{
    /// <summary>The node that was asked.</summary>
    NodeId To { get; }

    /// <summary>
    /// The state shared by all attempts of the request; null if it is sent only once.
    /// </summary>
    AttemptGroup? Attempts { get; }

    /// <summary>Whether the call has timed out, so that nobody waits for the reply.</summary>
    bool IsOver { get; }
}

/// <summary>A reply that has another type than its call expects.</summary>
internal sealed record WrongReply(NodeId Caller, NodeId Callee, Message Request, Message Reply, Type Expected);

/// <summary>The requests of one process that have no reply yet, by their numbers.</summary>
internal sealed class OpenCalls<TCall> where TCall : class, IOpenCall
{
    private readonly Dictionary<long, TCall> _callByNumber = [];

    /// <summary>A new attempt replaces the earlier ones, and accepts their replies.</summary>
    public void Add(long number, TCall call) => _callByNumber[number] = call;

    /// <summary>The latest attempt of a request; null once no reply can count.</summary>
    public TCall? Find(long number) => _callByNumber.GetValueOrDefault(number);

    public bool WaitsFor(NodeId callee) => _callByNumber.Values.Any(call => call.To == callee && !call.IsOver);

    /// <summary>Handles a timeout. A request that may be sent again stays open.</summary>
    public void GiveUp(long number, TCall call)
    {
        if (call.Attempts is null) _callByNumber.Remove(number);
    }

    /// <summary>
    /// Finds the call that a reply completes; null when nobody waits for it now. A reply that comes
    /// between two attempts is kept for the next.
    /// </summary>
    public TCall? MatchReply(NodeId from, long number, Message reply)
    {
        if (!_callByNumber.TryGetValue(number, out var call)) return null;

        var isFinal = call.Attempts is null || call.Attempts.IsFinalReply(reply);
        if (isFinal) _callByNumber.Remove(number);

        if (call.IsOver)
        {
            if (isFinal) call.Attempts!.KeepLateReply(reply);
            return null;
        }

        // A reply that is not final, such as "ask another server", ends only the current attempt.
        // So it counts only if it comes from the node that this attempt has asked.
        var isFromLastCallee = from == call.To;
        return isFinal || isFromLastCallee ? call : null;
    }
}
