using System.Diagnostics.CodeAnalysis;
using System.Security.Cryptography;
using System.Text;

namespace Workbook.Crypto;

/// <summary>
/// A secp256k1 private key: a number d from 1 to n - 1, where n is the order of the curve's
/// generator G. Its public key is the point d·G.
/// </summary>
/// <remarks>For study only, never for money: the key stays in memory.</remarks>
public sealed class PrivateKey : IEquatable<PrivateKey>
{
    private readonly byte[] _bytes;

    private PrivateKey(byte[] bytes)
    {
        _bytes = bytes;
        PublicKey = new PublicKey(Secp256k1.PointOf(bytes));
    }

    /// <summary>The point d·G, which others use to verify this key's signatures.</summary>
    public PublicKey PublicKey { get; }

    /// <summary>Reads a key of 32 bytes, the highest first.</summary>
    /// <exception cref="KeyException">The bytes are not 32, or the number is 0 or not below
    /// n.</exception>
    public static PrivateKey Parse(ReadOnlySpan<byte> bytes)
    {
        var error = Read(bytes, out var key);
        if (error is not null) throw new KeyException(error);
        return key!;
    }

    /// <summary>Reads a key as <see cref="Parse"/> does; false where that would throw.</summary>
    public static bool TryParse(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out PrivateKey? key) =>
        Read(bytes, out key) is null;

    /// <summary>
    /// Derives a key from a text, as in <c>FromText("Alice")</c>: the key is the SHA-256 hash of
    /// the text's UTF-8 bytes. The same text gives the same key everywhere, so anyone who guesses
    /// the text has the key. Use it for notebooks and tests, never for money.
    /// </summary>
    public static PrivateKey FromText(string text)
    {
        // A hash is refused as a key once in 2^128 attempts; hashing it again leaves no text
        // without a key.
        var bytes = SHA256.HashData(Encoding.UTF8.GetBytes(text));
        PrivateKey? key;
        while (!TryParse(bytes, out key)) bytes = SHA256.HashData(bytes);
        return key;
    }

    /// <summary>The key's 32 bytes, the highest first.</summary>
    public byte[] ToBytes() => [.. _bytes];

    /// <summary>
    /// Signs a hash. The nonce follows RFC 6979, so the same key and hash give the same signature.
    /// Both s and n - s would be valid, and the signature has the lower one.
    /// </summary>
    /// <param name="hash">32 bytes: the hash of what is signed.</param>
    /// <exception cref="ArgumentException">The hash is not of 32 bytes.</exception>
    public EcdsaSignature Sign(ReadOnlySpan<byte> hash) => SignRecoverable(hash).Signature;

    /// <summary>
    /// Signs a hash as <see cref="Sign"/> does, and says which of the up to four public keys that
    /// fit the signature is this key's.
    /// </summary>
    /// <param name="hash">32 bytes: the hash of what is signed.</param>
    /// <returns>The signature, and the recovery id, 0 to 3, for
    /// <see cref="PublicKey.Recover"/>.</returns>
    /// <exception cref="ArgumentException">The hash is not of 32 bytes.</exception>
    public (EcdsaSignature Signature, int RecoveryId) SignRecoverable(ReadOnlySpan<byte> hash)
    {
        PublicKey.CheckHash(hash);
        return Secp256k1.Sign(_bytes, hash);
    }

    /// <summary>The same number.</summary>
    public bool Equals(PrivateKey? other) => other is not null && _bytes.AsSpan().SequenceEqual(other._bytes);

    public override bool Equals(object? obj) => Equals(obj as PrivateKey);

    public override int GetHashCode() => PublicKey.GetHashCode();

    /// <summary>Names the key by its public key: a private key is not shown by accident.</summary>
    public override string ToString() => $"private key of {PublicKey}";

    /// <summary>Returns null on success, and otherwise the error.</summary>
    private static string? Read(ReadOnlySpan<byte> bytes, out PrivateKey? key)
    {
        key = null;
        if (bytes.Length != 32) return $"A private key has 32 bytes, and this one has {bytes.Length}.";

        var number = Secp256k1.ToNumber(bytes);
        if (number.IsZero) return "A private key is from 1 to n - 1, and this one is 0.";
        if (number >= Secp256k1.Order) return "A private key is from 1 to n - 1, and this one is not below n.";

        key = new PrivateKey(bytes.ToArray());
        return null;
    }
}
