using System.Diagnostics.CodeAnalysis;
using Workbook.Crypto;

namespace Workbook.Ethereum;

/// <summary>
/// The 20-byte address of an account. Every key has one, and so does every contract.
/// </summary>
public readonly struct Address : IEquatable<Address>, IComparable<Address>
{
    private readonly UInt256 _number;

    /// <summary>The lowest 20 bytes of a word.</summary>
    public Address(in UInt256 word) => _number = new(word.W0, word.W1, word.W2 & uint.MaxValue);

    /// <summary>The address as a word, as the machine sees it.</summary>
    public UInt256 Word => _number;

    /// <summary>
    /// A key's address: the last 20 bytes of the Keccak-256 hash of its 64-byte public key.
    /// </summary>
    public static Address Of(PublicKey key)
    {
        ArgumentNullException.ThrowIfNull(key);
        // Skip the first byte, which only marks the key as uncompressed.
        var coordinates = key.ToBytes(compressed: false).AsSpan(1);
        return new(Keccak256.Hash(coordinates));
    }

    /// <summary>Parses 40 hexadecimal digits, with or without 0x.</summary>
    /// <exception cref="FormatException">The text is not 40 hexadecimal digits.</exception>
    public static Address Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var digits = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..] : text;
        if (digits.Length != 40 || !digits.All(char.IsAsciiHexDigit))
            throw new FormatException($"An address has 40 hexadecimal digits, and '{text}' is something else.");
        return new(UInt256.Read(Convert.FromHexString(digits)));
    }

    /// <summary>The address of a contract created by CREATE or by a transaction.</summary>
    internal static Address OfCreation(Address creator, ulong nonce) =>
        new(Keccak256.Hash(Rlp.List(creator.ToBytes(), nonce).ToBytes()));

    /// <summary>The address of a contract created by CREATE2 (EIP-1014).</summary>
    internal static Address OfCreation(Address creator, in UInt256 salt, ReadOnlySpan<byte> initCode)
    {
        var codeHash = Keccak256.Hash(initCode);
        byte[] preimage = [0xff, .. creator.ToBytes(), .. salt.ToBytes(), .. codeHash.ToBytes()];
        return new(Keccak256.Hash(preimage));
    }

    /// <summary>The 20 bytes.</summary>
    public byte[] ToBytes() => _number.ToBytes()[12..];

    public static bool operator ==(Address left, Address right) => left._number == right._number;

    public static bool operator !=(Address left, Address right) => !(left == right);

    public bool Equals(Address other) => this == other;

    public override bool Equals([NotNullWhen(true)] object? obj) => obj is Address other && this == other;

    public override int GetHashCode() => _number.GetHashCode();

    public int CompareTo(Address other) => _number.CompareTo(other._number);

    /// <summary>The address as 0x followed by 40 digits.</summary>
    public override string ToString() => $"0x{Convert.ToHexStringLower(ToBytes())}";
}
