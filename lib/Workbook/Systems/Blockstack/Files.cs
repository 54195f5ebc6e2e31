using System.Buffers;
using System.Security.Cryptography;
using System.Text;
using Workbook.Bitcoin;
using Workbook.Crypto;

namespace Workbook.Blockstack;

/// <summary>A file with its version and its writer's signature.</summary>
/// <param name="Text">The contents.</param>
/// <param name="Version">The version, counted from 1.</param>
/// <param name="Signer">The writer's public key, in hexadecimal digits.</param>
/// <param name="Signature">
/// The signature over the locker, the file's name, the version and the text.
/// </param>
public sealed record SignedFile(string Text, long Version, string Signer, string Signature)
{
    /// <summary>Signs a file for a locker.</summary>
    public static SignedFile Sign(PrivateKey key, string locker, string name, string text, long version)
    {
        var signature = key.Sign(HashOf(locker, name, text, version));
        return new(text, version, Hex.Of(key.PublicKey.ToBytes()), Hex.Of(signature.ToDer()));
    }

    /// <summary>
    /// The address of a key's locker. Only the holder of the private key can write there.
    /// </summary>
    public static string LockerOf(PublicKey key) => Hex.Of(Ripemd160.Hash160(key.ToBytes()));

    /// <summary>Whether the signature is valid. A malformed key or signature is invalid.</summary>
    public bool IsSigned(string locker, string name) => ParseKey(Signer) is { } key
        && EcdsaSignature.TryParseDer(ParseHex(Signature), out var signature)
        && key.Verify(HashOf(locker, name, Text, Version), signature);

    /// <summary>Parses a public key in hexadecimal. Returns null if it is malformed.</summary>
    internal static PublicKey? ParseKey(string digits) =>
        PublicKey.TryParse(ParseHex(digits), out var key) ? key : null;

    private static byte[] ParseHex(string digits)
    {
        var bytes = new byte[digits.Length / 2];
        return Convert.FromHexString(digits, bytes, out _, out _) == OperationStatus.Done ? bytes : [];
    }

    private static byte[] HashOf(string locker, string name, string text, long version) =>
        SHA256.HashData(Encoding.UTF8.GetBytes($"{locker}\n{name}\n{version}\n{text}"));
}

/// <summary>
/// Points from a name to the locker with its profile, in the format of a DNS zone file.
/// </summary>
/// <param name="Hub">The storage provider.</param>
/// <param name="Locker">The locker at that provider.</param>
public sealed record ZoneFile(string Name, string Hub, string Locker)
{
    /// <summary>The maximum size of a zone file, in bytes (§4.3.3).</summary>
    public const int MaxBytes = 4096;

    /// <summary>Parses a zone file. Returns null if it is malformed.</summary>
    public static ZoneFile? Parse(string text)
    {
        // The second word is the name, and the URI in quotes is hub/locker/profile.
        var parts = text.Split('"');
        var words = parts[0].Split(' ', '\n');
        var uriParts = parts.ElementAtOrDefault(1)?.Split('/') ?? [];
        return words.Length > 1 && uriParts.Length == 3 ? new ZoneFile(words[1], uriParts[0], uriParts[1]) : null;
    }

    /// <summary>
    /// The text of the zone file. 10 and 1 are the DNS record's priority and weight.
    /// </summary>
    public override string ToString() => $"$ORIGIN {Name}\n_http._tcp URI 10 1 \"{Hub}/{Locker}/profile\"\n";
}

/// <summary>
/// A profile, in which a name's owner lists the key of each application. Its text has one line per
/// application.
/// </summary>
/// <param name="Keys">Public keys by application, in hexadecimal digits.</param>
public sealed record Profile(IReadOnlyDictionary<string, string> Keys)
{
    /// <summary>Parses a profile, and skips malformed lines.</summary>
    public static Profile Parse(string text)
    {
        var keysByApp = new Dictionary<string, string>();
        foreach (var line in text.Split('\n'))
        {
            if (line.Split(' ') is [var app, var key]) keysByApp.TryAdd(app, key);
        }

        return new(keysByApp);
    }

    /// <summary>The text of the profile.</summary>
    public override string ToString()
    {
        var entries = Keys.OrderBy(entry => entry.Key, StringComparer.Ordinal);
        return string.Join('\n', entries.Select(entry => $"{entry.Key} {entry.Value}"));
    }
}
