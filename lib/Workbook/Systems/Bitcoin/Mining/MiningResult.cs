using System.Globalization;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>The result of a search for a nonce.</summary>
[TypeFormatterSource]
public sealed record MiningResult : IDisplay
{
    /// <summary>The header, with the nonce if one was found.</summary>
    public required BitcoinHeader Header { get; init; }

    /// <summary>
    /// The smallest nonce of the range whose hash meets the target; null if there is none.
    /// </summary>
    public required uint? Nonce { get; init; }

    /// <summary>
    /// The number of a template's headers that were used up before this one; 0 for a single header.
    /// </summary>
    public long ExtraNonce { get; init; }

    /// <summary>The hash of the header with that nonce; null if there is none.</summary>
    public Hash256? Hash => Nonce is null ? null : Header.Hash;

    /// <summary>
    /// The number of nonces that a sequential search would try. It is the same on every machine.
    /// </summary>
    public required long Attempts { get; init; }

    /// <summary>
    /// The number of hashes by all cores together. Some cores try nonces beyond the winning one.
    /// </summary>
    public required long Hashes { get; init; }

    /// <summary>The duration of the search, in real time.</summary>
    public required TimeSpan Elapsed { get; init; }

    /// <summary>The probability that one hash meets the target.</summary>
    public required double Chance { get; init; }

    /// <summary>Headers hashed per second.</summary>
    public double Rate => Elapsed > TimeSpan.Zero ? Hashes / Elapsed.TotalSeconds : 0;

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>
    /// <c>nonce 1085914: 0000073e55b8… after 1,085,915 attempts, where 1,048,576 are the mean; 37
    /// ms, 31.0 million hashes a second</c>
    /// </summary>
    public override string ToString()
    {
        var outcome = Nonce is { } nonce ? $"nonce {nonce}: {Hash} after" : "no nonce in";
        return string.Create(
            CultureInfo.InvariantCulture,
            $"{outcome} {Words.Count(Attempts, "attempt")} ({MeanAttemptsText} on average); "
                + $"{ElapsedText}, {Rate / 1e6:0.0} million hashes a second");
    }

    private string MeanAttemptsText
    {
        get
        {
            var meanAttempts = 1 / Chance;
            var isShortNumber = Chance > 1e-15;
            return meanAttempts.ToString(isShortNumber ? "N0" : "0.0e0", CultureInfo.InvariantCulture);
        }
    }

    private string ElapsedText => Elapsed.TotalSeconds < 1
        ? string.Create(CultureInfo.InvariantCulture, $"{Elapsed.TotalMilliseconds:0.#} ms")
        : string.Create(CultureInfo.InvariantCulture, $"{Elapsed.TotalSeconds:0.#} s");
}
