using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>The timeouts of transactions. The defaults suit messages of about 1 ms.</summary>
public sealed record TransactionOptions
{
    /// <summary>The timeout after which a request is sent again; 10 ms by default.</summary>
    public TimeSpan RetryAfter { get; init; } = 10.Milliseconds();

    /// <summary>
    /// The shortest wait for a lock after which a server assumes a deadlock. The actual timeout is
    /// random, and at most twice as long. The default is 30 ms.
    /// </summary>
    public TimeSpan LockTimeout { get; init; } = 30.Milliseconds();

    /// <summary>
    /// The idle time after which a server drops a transaction on which it has not voted; 100 ms by
    /// default.
    /// </summary>
    public TimeSpan IdleTimeout { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The interval at which a server that has voted asks for the decision; 20 ms by default.
    /// </summary>
    public TimeSpan InquireEvery { get; init; } = 20.Milliseconds();

    /// <summary>The time for which a client retries one request; 150 ms by default.</summary>
    public TimeSpan RequestTimeout { get; init; } = 150.Milliseconds();

    /// <summary>The settings of the Raft groups, if there are replicas.</summary>
    public RaftOptions Raft { get; init; } = new();

    /// <summary>
    /// Multiplies every timeout, Raft's too. Messages that take 30 ms need <c>ScaledBy(30)</c>.
    /// </summary>
    public TransactionOptions ScaledBy(double factor) => new()
    {
        RetryAfter = RetryAfter * factor,
        LockTimeout = LockTimeout * factor,
        IdleTimeout = IdleTimeout * factor,
        InquireEvery = InquireEvery * factor,
        RequestTimeout = RequestTimeout * factor,
        Raft = Groups.ScaleTimeouts(Raft, factor),
    };
}
