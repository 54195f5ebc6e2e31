using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>“Are you there?”</summary>
internal sealed record Ping(int Number) : Message;

/// <summary>The answer to the ping with that number.</summary>
internal sealed record PingReply(int Number) : Message;

/// <summary>A server that answers every ping at once.</summary>
internal sealed class WatchedServer : Process
{
    protected override void Receive(Message message, Sender from)
    {
        if (message is Ping ping) Send(from, new PingReply(ping.Number));
    }
}

/// <summary>
/// Pings a server, and suspects it when an answer is late (Chandra and Toueg, 1996). A crashed
/// server stays suspected, so the detector is <em>complete</em>. If delays have any bound, a
/// growing timeout passes that bound, and then the detector is <em>accurate</em>, too.
/// </summary>
/// <param name="server">The server to watch.</param>
/// <param name="interval">The time between two pings.</param>
/// <param name="timeout">The first timeout.</param>
internal sealed class FailureDetector(NodeId server, TimeSpan interval, TimeSpan timeout, LimitsRules rules) : Process
{
    /// <summary>The time that the next ping gets for its answer.</summary>
    public TimeSpan Timeout { get; private set; } = timeout;

    public bool IsSuspecting { get; private set; }

    public int PingCount { get; private set; }

    /// <summary>The number of the latest ping that has its answer.</summary>
    public int LastAnsweredPing { get; private set; }

    /// <summary>The number of suspicions that the detector had to take back.</summary>
    public int MistakeCount { get; private set; }

    protected override void Start() => SendPing();

    protected override void Receive(Message message, Sender from)
    {
        if (message is not PingReply reply) return;
        LastAnsweredPing = Math.Max(LastAnsweredPing, reply.Number);
        if (!IsSuspecting) return;

        // Only an answer reveals a mistake. Silence never confirms a suspicion.
        IsSuspecting = false;
        MistakeCount++;
        if (rules.GrowTimeout) Timeout *= 2;
        Note(new SuspicionDropped(Timeout));
    }

    private void SendPing()
    {
        PingCount++;
        var number = PingCount;
        Send(server, new Ping(number));
        After(Timeout, () => SuspectIfUnanswered(number));
        After(interval, SendPing);
    }

    private void SuspectIfUnanswered(int ping)
    {
        if (LastAnsweredPing >= ping || IsSuspecting) return;
        IsSuspecting = true;
        Note(new Suspected(server));
    }
}
