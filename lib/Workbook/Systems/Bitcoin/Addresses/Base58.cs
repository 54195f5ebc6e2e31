using NBitcoin.DataEncoders;

namespace Workbook.Bitcoin;

/// <summary>
/// Encodes bytes as a number in base 58, without the look-alikes 0, O, I and l. Each leading zero
/// byte becomes a 1. A four-byte checksum at the end reveals typing errors.
/// </summary>
public static class Base58
{
    private const string Digits = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz";
    private const int ChecksumSize = 4;

    /// <summary>
    /// No address or key is longer. The limit matters, because decoding takes quadratic time.
    /// </summary>
    private const int LongestText = 128;

    /// <summary>Encodes bytes, and appends their checksum.</summary>
    public static string Encode(ReadOnlySpan<byte> bytes) => Encoders.Base58Check.EncodeData(bytes.ToArray());

    /// <summary>Decodes a text, and verifies and removes its checksum.</summary>
    /// <exception cref="BitcoinException">
    /// The text has an invalid character, a wrong length or a wrong checksum.
    /// </exception>
    public static byte[] Decode(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length > LongestText)
            throw new BitcoinException(BitcoinError.BadAddress,
                $"The text has {text.Length} letters; addresses and private keys have at most {LongestText}.");
        if (text.AsSpan().IndexOfAnyExcept(Digits) is var index and >= 0)
            throw new BitcoinException(BitcoinError.BadAddress,
                $"Letter {index + 1} is “{text[index]}”; base 58 has digits and letters without 0, O, I and l.");
        try
        {
            return Encoders.Base58Check.DecodeData(text);
        }
        catch (FormatException)
        {
            throw Encoders.Base58.DecodeData(text).Length < ChecksumSize
                ? new BitcoinException(BitcoinError.BadAddress, $"“{text}” is too short to hold a checksum.")
                : new BitcoinException(
                    BitcoinError.Checksum, $"The checksum of “{text}” does not fit; a letter is mistyped or missing.");
        }
    }
}
