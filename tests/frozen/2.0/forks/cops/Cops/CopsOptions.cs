using Workbook.Sim;

namespace Workbook.Mutated.Cops;

/// <summary>The timeouts and delays of COPS.</summary>
public sealed record CopsOptions
{
    /// <summary>The timeout after which a client asks its server again; 20 ms by default.</summary>
    public TimeSpan RetryAfter { get; init; } = 20.Milliseconds();

    /// <summary>
    /// The timeout after which a server resends a message to another server; 300 ms by default.
    /// </summary>
    public TimeSpan RepeatAfter { get; init; } = 300.Milliseconds();

    /// <summary>The time for which a server keeps an old version (§5.1); 5 s by default.</summary>
    public TimeSpan KeepOldFor { get; init; } = 5.Seconds();

    /// <summary>The delay of a message between two datacenters.</summary>
    public Delay WideAreaDelay { get; init; } = Delay.Uniform(45.Milliseconds(), 55.Milliseconds());
}
