using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>Frangipani's timeouts and intervals.</summary>
public sealed record FrangipaniOptions
{
    /// <summary>The length of a lease (§6); 30 s by default.</summary>
    public TimeSpan Lease { get; init; } = 30.Seconds();

    /// <summary>
    /// The time between two renewals of a lease. The paper gives no number. The default is 10 s.
    /// </summary>
    public TimeSpan RenewalInterval { get; init; } = 10.Seconds();

    /// <summary>
    /// The time that must be left on a lease when a workstation sends a write (§6); 15 s by
    /// default.
    /// </summary>
    public TimeSpan LeaseMargin { get; init; } = 15.Seconds();

    /// <summary>The timeout after which a message is sent again; 1 s by default.</summary>
    public TimeSpan RetryAfter { get; init; } = 1.Seconds();

    /// <summary>The polling interval of a waiting operation; 1 ms by default.</summary>
    public TimeSpan PollInterval { get; init; } = 1.Milliseconds();

    /// <summary>Rejects options with which workstations would wait forever.</summary>
    internal void Validate()
    {
        if (new[] { RenewalInterval, RetryAfter, PollInterval }.Min() <= TimeSpan.Zero)
            throw new ArgumentException("RenewalInterval, RetryAfter and PollInterval must be longer than 0.");
        if (RenewalInterval >= Lease)
            throw new ArgumentException(
                "RenewalInterval must be shorter than Lease, or every lease ends before it is renewed.");
        if (LeaseMargin >= Lease)
            throw new ArgumentException("LeaseMargin must be shorter than Lease, or nobody may ever write.");
    }
}
