using System.Globalization;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>The result of running a <see cref="MiningNetwork"/>.</summary>
/// <param name="Network">The network that was run.</param>
/// <param name="Times">When each block of the chain was found, from block 0 at time 0.</param>
/// <param name="StaleCount">The number of blocks that are not in the chain.</param>
[TypeFormatterSource]
public sealed record MiningHistory(MiningNetwork Network, IReadOnlyList<TimeSpan> Times, int StaleCount) : IDisplay
{
    /// <summary>The time from each block of the chain to the next.</summary>
    public IEnumerable<TimeSpan> Waits => Times.Zip(Times.Skip(1), (before, after) => after - before);

    /// <summary>The share of all found blocks whose work is lost, 0 to 1.</summary>
    public double StaleShare => StaleCount / (double)(Height + StaleCount);

    private int Height => Times.Count - 1;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The number of blocks, the duration, and the stale blocks.</summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"{Height:N0} blocks in {Times[^1].TotalDays:N1} days, one every {Times[^1].TotalSeconds / Height:N1} s; "
            + $"{StaleCount:N0} stale ({StaleShare:P2})");
}
