using System.Security.Cryptography;
using System.Text;
using Workbook.Bitcoin;
using Workbook.Crypto;

namespace Workbook.Blockstack;

/// <summary>
/// The kinds of name operations. Each value is the character that follows “id” in the operation's
/// bytes.
/// </summary>
public enum NameOperationKind
{
    /// <summary>Reserves a name without revealing it.</summary>
    Preorder = '?',

    /// <summary>Registers a free name, or renews the sender's own name.</summary>
    Register = ':',

    /// <summary>Sets the name's zone file.</summary>
    Update = '+',

    /// <summary>Gives the name to another owner.</summary>
    Transfer = '>',

    /// <summary>Disables the name until it expires.</summary>
    Revoke = '~',
}

/// <summary>
/// An operation on a name. A transaction carries it in a data output: “id”, one character for the
/// kind, and then the fields (see <see cref="ToBytes"/>). Miners do not interpret these bytes.
/// Hashes are written in hexadecimal.
/// </summary>
/// <param name="Kind">The kind of operation.</param>
public sealed record NameOperation(NameOperationKind Kind)
{
    /// <summary>The maximum length of a name, including “.id”.</summary>
    public const int MaxNameLength = 37;

    private const int HeaderBytes = 3;
    private const long BasePrice = 25_000;
    private const int ShortHashBytes = 16;
    private const int LongHashBytes = Ripemd160.Size;
    private const byte KeepZoneFileFlag = (byte)'>';
    private const byte DropZoneFileFlag = (byte)'~';

    private static readonly byte[] Magic = "id"u8.ToArray();

    /// <summary>The name, or empty if the operation carries only its hash.</summary>
    public string Name { get; init; } = "";

    /// <summary>
    /// The hash that replaces the name in a preorder (<see cref="HashClaim"/>), an update or a
    /// transfer (<see cref="ShortHashOf"/>).
    /// </summary>
    public string NameHash { get; init; } = "";

    /// <summary>
    /// The consensus hash that the sender has seen, or empty if the operation has none.
    /// </summary>
    public string ConsensusHash { get; init; } = "";

    /// <summary>The hash of the zone file, or empty if there is none.</summary>
    public string ZoneFileHash { get; init; } = "";

    /// <summary>Whether a transfer leaves the zone file as it is.</summary>
    public bool KeepsZoneFile { get; init; } = true;

    /// <summary>
    /// The hash in a preorder. To learn the name from it, an attacker must guess the name, the
    /// sender and the owner.
    /// </summary>
    /// <param name="sender">The output that the first input spends.</param>
    /// <param name="owner">The output that will own the name.</param>
    public static string HashClaim(string name, BitcoinScript sender, BitcoinScript owner) =>
        Hex.Of(Ripemd160.Hash160(Encoding.ASCII.GetBytes($"{name} {sender.ToHex()} {owner.ToHex()}")));

    /// <summary>The first 16 bytes of a text's SHA-256 hash.</summary>
    public static string ShortHashOf(string text) =>
        Hex.Of(SHA256.HashData(Encoding.ASCII.GetBytes(text)).AsSpan(0, ShortHashBytes));

    /// <summary>The hash that identifies a zone file.</summary>
    public static string HashOf(string zoneFile) => Hex.Of(Ripemd160.Hash160(Encoding.UTF8.GetBytes(zoneFile)));

    /// <summary>The reason why a name is invalid, or null if it is valid.</summary>
    public static string? ErrorOf(string name)
    {
        if (name.Length > MaxNameLength)
            return $"“{name}” has {name.Length} letters; a name has at most {MaxNameLength}, with its ending.";
        if (!name.EndsWith(".id", StringComparison.Ordinal) || name.Length < 4)
            return $"“{name}” does not end in .id, with something before it.";

        var invalidLetters = WithoutEnding(name).Where(letter => !IsAllowed(letter)).ToList();
        if (invalidLetters.Count == 0) return null;
        return $"“{name}” has the letter “{invalidLetters[0]}”; a name is made of a to z, 0 to 9, - and _.";
    }

    /// <summary>
    /// The price of a name, in satoshis. Short names cost more (§4.4.1). A name with a digit, a
    /// hyphen, an underscore or no vowel costs a tenth.
    /// </summary>
    public static long PriceOf(string name)
    {
        if (ErrorOf(name) is { } error) throw new ArgumentException(error, nameof(name));

        // Each letter that is missing from seven makes a name four times as expensive.
        var word = WithoutEnding(name);
        var missingLetters = Math.Max(0, 7 - word.Length);
        var price = BasePrice << (2 * missingLetters);
        var isPlainWord = word.All(char.IsLetter) && word.AsSpan().ContainsAny("aeiouy");
        return isPlainWord ? price : price / 10;
    }

    /// <summary>
    /// Parses an operation. Returns null on success, or else the reason why it is malformed.
    /// </summary>
    public static string? Read(ReadOnlySpan<byte> bytes, out NameOperation operation)
    {
        operation = new NameOperation(NameOperationKind.Preorder);
        if (bytes.Length < HeaderBytes || !bytes.StartsWith(Magic)) return "it does not begin with “id”";

        var kind = (NameOperationKind)bytes[2];
        var fields = bytes[HeaderBytes..];
        operation = new NameOperation(kind);
        switch (kind, fields.Length)
        {
            case (NameOperationKind.Preorder, LongHashBytes + ShortHashBytes):
                operation = operation with
                {
                    NameHash = Hex.Of(fields[..LongHashBytes]),
                    ConsensusHash = Hex.Of(fields[LongHashBytes..]),
                };
                return null;
            case (NameOperationKind.Register, MaxNameLength or MaxNameLength + LongHashBytes):
                operation = operation with
                {
                    Name = DecodeText(fields[..MaxNameLength].TrimEnd((byte)0)),
                    ZoneFileHash = Hex.Of(fields[MaxNameLength..]),
                };
                return ErrorOf(operation.Name);
            case (NameOperationKind.Update, ShortHashBytes + LongHashBytes):
                operation = operation with
                {
                    NameHash = Hex.Of(fields[..ShortHashBytes]),
                    ZoneFileHash = Hex.Of(fields[ShortHashBytes..]),
                };
                return null;
            case (NameOperationKind.Transfer, 1 + ShortHashBytes + ShortHashBytes)
                when fields[0] is KeepZoneFileFlag or DropZoneFileFlag:
                var hashes = fields[1..];
                operation = operation with
                {
                    KeepsZoneFile = fields[0] == KeepZoneFileFlag,
                    NameHash = Hex.Of(hashes[..ShortHashBytes]),
                    ConsensusHash = Hex.Of(hashes[ShortHashBytes..]),
                };
                return null;
            case (NameOperationKind.Revoke, >= 1 and <= MaxNameLength):
                operation = operation with { Name = DecodeText(fields) };
                return ErrorOf(operation.Name);
            default:
                return $"no operation has the letter “{(char)bytes[2]}” and {bytes.Length} bytes";
        }
    }

    /// <summary>The bytes, as Blockstack's servers read them.</summary>
    public byte[] ToBytes() => [.. Magic, (byte)Kind, .. EncodeFields()];

    private byte[] EncodeFields() => Kind switch
    {
        NameOperationKind.Preorder => [.. Hex.Parse(NameHash), .. Hex.Parse(ConsensusHash)],
        NameOperationKind.Register =>
            [.. Encoding.ASCII.GetBytes(Name.PadRight(MaxNameLength, '\0')), .. Hex.Parse(ZoneFileHash)],
        NameOperationKind.Update => [.. Hex.Parse(NameHash), .. Hex.Parse(ZoneFileHash)],
        NameOperationKind.Transfer =>
            [KeepsZoneFile ? KeepZoneFileFlag : DropZoneFileFlag, .. Hex.Parse(NameHash), .. Hex.Parse(ConsensusHash)],
        _ => Encoding.ASCII.GetBytes(Name),
    };

    private static string WithoutEnding(string name) => name[..^".id".Length];

    private static bool IsAllowed(char letter) =>
        char.IsAsciiLetterLower(letter) || char.IsAsciiDigit(letter) || letter is '-' or '_';

    // Latin-1 maps every byte to a character, so that an error message can show a wrong one.
    private static string DecodeText(ReadOnlySpan<byte> bytes) => Encoding.Latin1.GetString(bytes);
}
