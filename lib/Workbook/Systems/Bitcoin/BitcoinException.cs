namespace Workbook.Bitcoin;

/// <summary>
/// Something breaks Bitcoin's rules. The message is one sentence that says what is wrong and where.
/// </summary>
/// <param name="error">The kind of error.</param>
/// <param name="message">One sentence.</param>
public sealed class BitcoinException(BitcoinError error, string message) : Exception(message)
{
    /// <summary>The kind of error.</summary>
    public BitcoinError Error { get; } = error;

    /// <summary>
    /// The offset of the wrong byte, from 0, or null if the error has no position.
    /// </summary>
    public int? Position { get; init; }
}
