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
        var digitCount = 0;
        var highNibble = 0;
        for (var index = 0; index < text.Length; index++)
        {
            var character = text[index];
            if (char.IsWhiteSpace(character)) continue;
            if (!char.IsAsciiHexDigit(character))
            {
                throw new BitcoinException(BitcoinError.NotHex,
                    $"Character {index} is “{character}”; expected a hexadecimal digit, 0 to 9 or a to f.")
                {
                    Position = index,
                };
            }

            var nibble = ParseDigit(character);
            if (digitCount % 2 == 0) highNibble = nibble;
            else bytes[digitCount / 2] = (byte)((highNibble << 4) | nibble);
            digitCount++;
        }

        if (digitCount % 2 != 0)
            throw new BitcoinException(BitcoinError.NotHex,
                $"There are {digitCount} hexadecimal digits; a byte has two of them, so the number must be even.");
        return bytes.AsSpan(0, digitCount / 2).ToArray();
    }

    /// <summary>Two lower-case digits per byte.</summary>
    public static string Of(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);

    private static int ParseDigit(char digit) =>
        char.IsAsciiDigit(digit) ? digit - '0' : char.ToLowerInvariant(digit) - 'a' + 10;
}
