using NBitcoin.DataEncoders;

namespace Workbook.Bitcoin;

/// <summary>
/// An encoding with 32 characters, whose checksum detects any error in up to four of them (BIP
/// 173). Witness programs from version 1 on use bech32m, which also detects extra q's before a
/// final p (BIP 350).
/// </summary>
public static class Bech32
{
    private const string Letters = "qpzry9x8gf2tvdw0s3jn54khce6mua7l";
    private const int Shortest = 8;
    private const int Longest = 90;
    private const int ChecksumLetters = 6;

    /// <summary>The text of a witness program.</summary>
    /// <param name="prefix">The part before the 1: <c>bc</c> on the main network.</param>
    /// <param name="version">The program's version, 0 to 16.</param>
    /// <param name="program">The program's bytes.</param>
    public static string Encode(string prefix, int version, ReadOnlySpan<byte> program)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        ArgumentOutOfRangeException.ThrowIfNegative(version);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(version, 16);
        return Encoders.Bech32(prefix).Encode((byte)version, program);
    }

    /// <summary>The prefix, version and bytes of a witness program from its text.</summary>
    /// <exception cref="BitcoinException">
    /// The text is not a valid witness program. The message says why.
    /// </exception>
    public static (string Prefix, int Version, byte[] Program) Decode(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var prefix = PrefixOf(text);
        try
        {
            var program = Encoders.Bech32(prefix).Decode(text.ToLowerInvariant(), out var version);
            return (prefix, version, program);
        }
        catch (FormatException)
        {
            throw Refusal(text, prefix);
        }
    }

    /// <summary>Checks the letters of a text, and returns the part before the 1.</summary>
    private static string PrefixOf(string text)
    {
        if (text.Length is < Shortest or > Longest)
            throw Wrong(text.Length > Longest ? $"{text[..Shortest]}…" : text,
                $"it has {text.Length} letters, and not {Shortest} to {Longest}");
        var lower = text.ToLowerInvariant();
        if (text != lower && text != text.ToUpperInvariant()) throw Wrong(text, "it mixes small and capital letters");
        var split = lower.LastIndexOf('1');
        if (split < 1) throw Wrong(text, "nothing stands before a 1");
        if (lower.Length - split - 1 < ChecksumLetters)
            throw Wrong(text, $"fewer than {ChecksumLetters} letters stand behind the 1");
        if (lower[..split].FirstOrDefault(letter => letter is < '!' or > '~') is var odd and not '\0')
            throw Wrong(text, $"“{odd}” cannot stand before the 1");
        return lower.AsSpan(split + 1).IndexOfAnyExcept(Letters) is var index and >= 0
            ? throw Wrong(
                text, $"letter {split + 2 + index} is “{text[split + 1 + index]}”, which is not among {Letters}")
            : lower[..split];
    }

    /// <summary>Says why NBitcoin refused a text. Its own messages are too vague.</summary>
    private static BitcoinException Refusal(string text, string prefix)
    {
        byte[] values;
        Bech32EncodingType form;
        try
        {
            values = Encoders.Bech32(prefix).DecodeDataRaw(text.ToLowerInvariant(), out form);
        }
        catch (FormatException)
        {
            return new BitcoinException(
                BitcoinError.Checksum, $"The checksum of “{text}” does not fit; a letter is mistyped or missing.");
        }

        // Each letter holds five bits, and the first one is the version.
        var size = (values.Length - 1) * 5 / 8;
        return Wrong(text, values switch
        {
            [] or [> 16, ..] => "its version is not from 0 to 16",
            [0, ..] when form != Bech32EncodingType.BECH32 => "version 0 has a checksum of the first form (bech32)",
            [> 0, ..] when form != Bech32EncodingType.BECH32M =>
                "from version 1 on the checksum is of the second form (bech32m)",
            _ when size is < 2 or > 40 => $"a program has 2 to 40 bytes, and this one {size}",
            [0, ..] when size is not (20 or 32) => $"a program of version 0 has 20 or 32 bytes, and this one {size}",
            _ => "its last letter holds bits that belong to no byte",
        });
    }

    private static BitcoinException Wrong(string text, string why) =>
        new(BitcoinError.BadAddress, $"“{text}” is no bech32 address: {why}.");
}
