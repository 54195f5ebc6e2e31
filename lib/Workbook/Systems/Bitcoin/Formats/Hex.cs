namespace Workbook.Bitcoin;

/// <summary>
/// Converts between bytes and hexadecimal digits. Spaces and line breaks between digits are
/// ignored.
/// </summary>
public static class Hex
{
    /// <summary>The bytes that the digits stand for.</summary>
    /// <exception cref="BitcoinException">
    /// A character is not a hexadecimal digit, or the number of digits is odd.
    /// </exception>
    public static byte[] Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var bytes = new byte[text.Length / 2];
        var (digits, value) = (0, 0);
        for (var index = 0; index < text.Length; index++)
        {
            var letter = text[index];
            if (char.IsWhiteSpace(letter)) continue;
            if (!char.IsAsciiHexDigit(letter))
            {
                throw new BitcoinException(BitcoinError.NotHex,
                    $"Character {index} is “{letter}”; expected a hexadecimal digit, 0 to 9 or a to f.")
                {
                    Position = index,
                };
            }

            value = (value << 4) | (char.IsAsciiDigit(letter) ? letter - '0' : (letter | 0x20) - 'a' + 10);
            if ((++digits & 1) == 0) bytes[(digits >> 1) - 1] = (byte)value;
        }

        return (digits & 1) == 0
            ? bytes.AsSpan(0, digits >> 1).ToArray()
            : throw new BitcoinException(BitcoinError.NotHex,
                $"There are {digits} hexadecimal digits; a byte has two of them, so the number must be even.");
    }

    /// <summary>Two lower-case digits per byte.</summary>
    public static string Of(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);
}
