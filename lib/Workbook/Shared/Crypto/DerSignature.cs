using System.Numerics;

namespace Workbook.Crypto;

/// <summary>Reads and writes signatures in strict DER (BIP 66).</summary>
/// <remarks>
/// A signature is a sequence of two signed integers, r and s. The sequence and each integer begin
/// with a header: one byte for the tag, and one for the length.
/// </remarks>
internal static class DerSignature
{
    private const byte SequenceTag = 0x30;
    private const byte IntegerTag = 0x02;
    private const byte SignBit = 0x80;
    private const int HeaderBytes = 2;
    private const int MinBytes = 8;

    /// <summary>The limit of BIP 66, without its byte for the hash type.</summary>
    private const int MaxBytes = 72;

    /// <summary>Reads a signature. Returns null on success, and otherwise the error.</summary>
    public static string? Read(ReadOnlySpan<byte> bytes, out EcdsaSignature? signature)
    {
        signature = null;
        var error = ReadSequence(bytes, out var r, out var s);
        if (error is null) signature = new EcdsaSignature(r, s);
        return error;
    }

    public static byte[] Write(EcdsaSignature signature)
    {
        byte[] r = signature.R.ToByteArray(isUnsigned: false, isBigEndian: true);
        byte[] s = signature.S.ToByteArray(isUnsigned: false, isBigEndian: true);
        byte[] integers = [IntegerTag, (byte)r.Length, .. r, IntegerTag, (byte)s.Length, .. s];
        if (HeaderBytes + integers.Length > MaxBytes)
            throw new InvalidOperationException(
                $"BIP 66 allows {MaxBytes} bytes of DER, and this signature's numbers need more.");
        return [SequenceTag, (byte)integers.Length, .. integers];
    }

    private static string? ReadSequence(ReadOnlySpan<byte> bytes, out BigInteger r, out BigInteger s)
    {
        r = 0;
        s = 0;
        if (bytes.Length is < MinBytes or > MaxBytes)
            return $"A DER signature has {MinBytes} to {MaxBytes} bytes, and this one has {bytes.Length}.";
        if (bytes[0] != SequenceTag) return $"A DER signature begins with 30, and this one with {bytes[0]:x2}.";

        var rest = bytes[HeaderBytes..];
        if (bytes[1] != rest.Length)
            return $"The signature's length byte says {bytes[1]}, and {rest.Length} bytes follow.";

        var errorInR = ReadInteger("r", ref rest, out r);
        if (errorInR is not null) return errorInR;

        var errorInS = ReadInteger("s", ref rest, out s);
        if (errorInS is not null) return errorInS;

        return rest.IsEmpty ? null : $"{rest.Length} bytes stand behind the signature's s.";
    }

    private static string? ReadInteger(string name, ref ReadOnlySpan<byte> rest, out BigInteger number)
    {
        number = 0;
        if (rest.Length < HeaderBytes) return $"The signature ends before its {name}.";
        if (rest[0] != IntegerTag) return $"The signature's {name} must begin with 02, and begins with {rest[0]:x2}.";

        var length = rest[1];
        var bytesLeft = rest.Length - HeaderBytes;
        if (length == 0) return $"The signature's {name} has no bytes.";
        if (length > bytesLeft) return $"The signature's {name} says {length} bytes, and only {bytesLeft} follow.";

        var bytes = rest.Slice(HeaderBytes, length);
        if (bytes[0] >= SignBit) return $"The signature's {name} is negative.";

        // A leading zero is allowed only if the next byte would make the number look negative.
        if (bytes is [0, < SignBit, ..])
            return $"The signature's {name} is padded with a zero byte that it does not need.";

        number = Secp256k1.ToNumber(bytes);
        rest = rest[(HeaderBytes + length)..];
        return null;
    }
}
