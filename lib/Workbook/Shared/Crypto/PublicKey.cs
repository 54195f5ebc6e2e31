using System.Buffers.Binary;
using System.Diagnostics.CodeAnalysis;
using System.Numerics;

namespace Workbook.Crypto;

/// <summary>
/// A public key: a point (x, y) of the curve secp256k1, y² = x³ + 7 modulo p, and not the point at
/// infinity (SEC 2, §2.4.1).
/// </summary>
public sealed class PublicKey : IEquatable<PublicKey>
{
    // The first byte of a key names its form.
    internal const byte CompressedEvenY = 2;
    private const byte CompressedOddY = 3;
    private const byte Uncompressed = 4;
    private const byte HybridEvenY = 6;
    private const byte HybridOddY = 7;

    private const int CompressedLength = 33;
    private const int UncompressedLength = 65;

    private static readonly Range XBytes = 1..33;
    private static readonly Range YBytes = 33..65;

    /// <summary>The uncompressed form: 04, x and y.</summary>
    private readonly byte[] _point;

    internal PublicKey(byte[] point) => _point = point;

    /// <summary>The point's x, from 0 to p - 1.</summary>
    public BigInteger X => Secp256k1.ToNumber(_point.AsSpan(XBytes));

    /// <summary>The point's y, from 1 to p - 1.</summary>
    public BigInteger Y => Secp256k1.ToNumber(_point.AsSpan(YBytes));

    /// <summary>
    /// Reads a key of 33 bytes (02 or 03 for an even or odd y, then x) or of 65 (04, x, y). The
    /// hybrid form that Bitcoin's consensus allows is taken too: 06 or 07 for an even or odd y,
    /// then x and y.
    /// </summary>
    /// <exception cref="KeyException">The bytes are no point of the curve; the message says
    /// why.</exception>
    public static PublicKey Parse(ReadOnlySpan<byte> bytes)
    {
        var error = Read(bytes, out var key);
        if (error is not null) throw new KeyException(error);
        return key!;
    }

    /// <summary>Reads a key as <see cref="Parse"/> does; false where that would throw.</summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out PublicKey? key) =>
        Read(bytes, out key) is null;

    /// <summary>
    /// The key that signed a hash, found from the signature alone (SEC 1, §4.1.6).
    /// </summary>
    /// <param name="hash">32 bytes: the hash that was signed.</param>
    /// <param name="recoveryId">0 to 3: 1 if the nonce's point has an odd y, and 2 more if its x is
    /// not below n.</param>
    /// <exception cref="ArgumentException">The hash is not of 32 bytes, or the recovery id is not 0
    /// to 3.</exception>
    /// <exception cref="KeyException">No key gives this signature with this recovery id; the
    /// message says why.</exception>
    public static PublicKey Recover(ReadOnlySpan<byte> hash, EcdsaSignature signature, int recoveryId)
    {
        CheckHash(hash);
        ArgumentOutOfRangeException.ThrowIfNegative(recoveryId);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(recoveryId, 3);
        return signature.IsInRange
            ? new PublicKey(Secp256k1.Recover(hash, signature, recoveryId))
            : throw new KeyException("The signature's r and s must be from 1 to n - 1.");
    }

    /// <summary>
    /// Whether this key's owner signed a hash (SEC 1, §4.1.4). Both s and n - s are accepted. The
    /// answer is false if r or s is out of range.
    /// </summary>
    /// <param name="hash">32 bytes: the hash of what was signed.</param>
    /// <exception cref="ArgumentException">The hash is not of 32 bytes.</exception>
    public bool Verify(ReadOnlySpan<byte> hash, EcdsaSignature signature)
    {
        CheckHash(hash);
        return signature.IsInRange && Secp256k1.Verify(_point, hash, signature);
    }

    /// <summary>The key as 33 bytes, or as 65 with both coordinates.</summary>
    public byte[] ToBytes(bool compressed = true)
    {
        if (!compressed) return [.. _point];

        var isYEven = _point[^1] % 2 == 0;
        var prefix = isYEven ? CompressedEvenY : CompressedOddY;
        return [prefix, .. _point.AsSpan(XBytes)];
    }

    /// <summary>The same point.</summary>
    public bool Equals(PublicKey? other) => other is not null && _point.AsSpan().SequenceEqual(other._point);

    public override bool Equals(object? obj) => Equals(obj as PublicKey);

    public override int GetHashCode()
    {
        var lastBytesOfX = _point.AsSpan(XBytes)[^4..];
        return BinaryPrimitives.ReadInt32BigEndian(lastBytesOfX);
    }

    /// <summary>The 33 bytes in hexadecimal.</summary>
    public override string ToString() => Convert.ToHexStringLower(ToBytes());

    internal static void CheckHash(ReadOnlySpan<byte> hash)
    {
        if (hash.Length != 32)
            throw new ArgumentException(
                $"A hash of 32 bytes is signed, and this one has {hash.Length}: hash the message first.", nameof(hash));
    }

    /// <summary>Returns null on success, and otherwise the error.</summary>
    private static string? Read(ReadOnlySpan<byte> bytes, out PublicKey? key)
    {
        key = null;
        if (bytes.IsEmpty) return "A public key has 33 or 65 bytes, and this one has none.";

        var prefix = bytes[0];
        var isCompressed = prefix is CompressedEvenY or CompressedOddY;
        var hasY = prefix is Uncompressed or HybridEvenY or HybridOddY;
        if (!isCompressed && !hasY)
            return $"A public key begins with 02, 03, 04, 06 or 07, and this one with {prefix:x2}.";

        var length = isCompressed ? CompressedLength : UncompressedLength;
        if (bytes.Length != length)
            return $"A public key that begins with {prefix:x2} has {length} bytes, and this one has {bytes.Length}.";

        if (Secp256k1.ReadPoint(bytes) is not { } point) return ExplainInvalidPoint(bytes);
        key = new PublicKey(point);
        return null;
    }

    /// <summary>Says why a key with the right first byte and length is refused.</summary>
    private static string ExplainInvalidPoint(ReadOnlySpan<byte> bytes)
    {
        if (Secp256k1.ToNumber(bytes[XBytes]) >= Secp256k1.Prime) return "The key's x is not below p.";
        if (bytes.Length == CompressedLength) return "No point of the curve has the key's x.";
        if (Secp256k1.ToNumber(bytes[YBytes]) >= Secp256k1.Prime) return "The key's y is not below p.";
        if (Secp256k1.ReadPoint([Uncompressed, .. bytes[1..]]) is null)
            return "The key's point (x, y) is not on the curve.";

        // The point itself is valid, so this must be a hybrid key with the wrong first byte.
        var parity = bytes[0] == HybridEvenY ? "even" : "odd";
        return $"The key begins with {bytes[0]:x2}, which says that y is {parity}, and it is not.";
    }
}
