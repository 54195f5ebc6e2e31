namespace Workbook.Sim;

/// <summary>
/// Ties together the attempts of one request, so that a late reply to an earlier attempt still
/// counts. Create one per request, and pass it to every <c>Call</c> of your retry loop. It sends
/// nothing by itself.
/// </summary>
/// <param name="settles">
/// Decides whether an answer ends the request; by default, every answer does. "Ask another server"
/// does not: it counts only if it comes from the server that was asked last.
/// </param>
public sealed class AttemptGroup(Func<Message, bool>? settles = null)
{
    private Message? _lateReply;

    /// <summary>The number that all attempts share; 0 before the first.</summary>
    internal long Number { get; set; }

    /// <summary>
    /// For a request of <c>CallQuorum</c>, the task that waits for the quorum. Once that task is
    /// complete, nobody needs this reply.
    /// </summary>
    internal Task? Quorum { get; init; }

    internal bool IsFinalReply(Message answer) => settles is null || settles(answer);

    /// <summary>Keeps an answer that comes while nobody waits, between two attempts.</summary>
    internal void KeepLateReply(Message answer) => _lateReply = answer;

    /// <summary>The answer that came between two attempts; null when none did.</summary>
    internal Message? TakeLateReply()
    {
        var reply = _lateReply;
        _lateReply = null;
        return reply;
    }
}
