using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>Spanner's timeouts, and the uncertainty of its clocks.</summary>
public sealed record SpannerOptions
{
    /// <summary>The bound on the clocks' error. The default is 5 ms.</summary>
    public TrueTimeOptions Clocks { get; init; } = TrueTimeOptions.Fixed(5.Milliseconds());

    /// <summary>The timeout after which a request is sent again; 40 ms by default.</summary>
    public TimeSpan RetryAfter { get; init; } = 40.Milliseconds();

    /// <summary>
    /// The interval at which a waiting replica checks its safe time; 1 ms by default.
    /// </summary>
    public TimeSpan PollInterval { get; init; } = 1.Milliseconds();

    /// <summary>
    /// The time that a coordinator waits for the other groups' votes; 100 ms by default.
    /// </summary>
    public TimeSpan VoteTimeout { get; init; } = 100.Milliseconds();

    /// <summary>
    /// The idle time after which a leader drops a transaction that is not prepared; 100 ms by
    /// default.
    /// </summary>
    public TimeSpan IdleTimeout { get; init; } = 100.Milliseconds();

    /// <summary>The time for which a client retries one request; 1 s by default.</summary>
    public TimeSpan ClientTimeout { get; init; } = 1.Seconds();

    /// <summary>The settings of the Raft groups, if there are several replicas.</summary>
    public RaftOptions Raft { get; init; } = new() { TellCommitsAtOnce = true };

    /// <summary>
    /// Clocks with this fixed bound on their error. A client's timeouts grow with it, so that it
    /// doesn't repeat a request during commit wait.
    /// </summary>
    public static SpannerOptions ForUncertainty(TimeSpan uncertainty)
    {
        var usual = new SpannerOptions();
        return usual with
        {
            Clocks = TrueTimeOptions.Fixed(uncertainty),
            RetryAfter = usual.RetryAfter + (4 * uncertainty),
            ClientTimeout = usual.ClientTimeout + (8 * uncertainty),
        };
    }

    /// <summary>
    /// Multiplies every timeout, Raft's too. Messages that take 30 ms need <c>ScaledBy(30)</c>.
    /// </summary>
    public SpannerOptions ScaledBy(double factor) => this with
    {
        RetryAfter = RetryAfter * factor,
        PollInterval = PollInterval * factor,
        VoteTimeout = VoteTimeout * factor,
        IdleTimeout = IdleTimeout * factor,
        ClientTimeout = ClientTimeout * factor,
        Raft = Groups.ScaleTimeouts(Raft, factor),
    };
}
