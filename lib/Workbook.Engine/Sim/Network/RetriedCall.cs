namespace Workbook.Sim;

/// <summary>
/// One request that is sent again until it is answered. Every attempt counts: an answer to an
/// earlier one is as good as an answer to the last, however late it comes.
/// </summary>
/// <param name="settles">
/// Decides whether an answer ends the request; by default, every answer does. "Ask another server"
/// does not: it counts only if it comes from the server that was asked last.
/// </param>
public sealed class RetriedCall(Func<Message, bool>? settles = null)
{
    private Message? _lateReply;

    /// <summary>The number that all attempts share; 0 before the first.</summary>
    internal long Number { get; set; }

    /// <summary>The quorum that the reply is for. Nobody waits once it is complete.</summary>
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
