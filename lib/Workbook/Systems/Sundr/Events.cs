using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>A client has caught the server lying, and stops for good.</summary>
/// <param name="Lie">The lie, in one sentence.</param>
/// <param name="Signer">The user whose signature does not fit the log, if that shows it.</param>
internal sealed record LieCaught(string Lie, string? Signer) : TraceEvent
{
    public override string Text => $"has stopped: {Lie}";
}
