using System.Security.Cryptography;
using System.Text;
using Workbook.Crypto;

namespace Workbook.Sundr;

/// <summary>
/// The users' keys. Each user signs with its own key, and everybody can verify. In the paper, the
/// superuser's file system holds the public keys (§2). Here everybody already has them.
/// </summary>
/// <param name="users">The users who get a key.</param>
internal sealed class SundrKeys(IEnumerable<string> users)
{
    private const int SignatureHexLength = 128;

    private readonly Dictionary<string, PrivateKey> _keyByUser = users.ToDictionary(
        user => user, user => PrivateKey.FromText($"SUNDR: {user}"));
    private readonly HashSet<(string User, string Text, string Signature)> _validSignatures = [];

    /// <summary>SHA-256 of a text, in hexadecimal.</summary>
    public static string HashOf(string text) => Convert.ToHexStringLower(ComputeDigest(text));

    /// <summary>Signs a text with a user's key.</summary>
    public string Sign(string user, string text)
    {
        var signatureBytes = _keyByUser[user].Sign(ComputeDigest(text)).ToCompact();
        var signature = Convert.ToHexStringLower(signatureBytes);
        _validSignatures.Add((user, text, signature));
        return signature;
    }

    /// <summary>Whether the user has signed this text. Valid signatures are cached.</summary>
    public bool IsSigned(string user, string text, string signature)
    {
        if (_validSignatures.Contains((user, text, signature))) return true;
        if (!_keyByUser.TryGetValue(user, out var key)
            || signature.Length != SignatureHexLength
            || !signature.All(char.IsAsciiHexDigitLower))
        {
            return false;
        }

        var parsedSignature = EcdsaSignature.ParseCompact(Convert.FromHexString(signature));
        var isValid = key.PublicKey.Verify(ComputeDigest(text), parsedSignature);
        if (isValid) _validSignatures.Add((user, text, signature));
        return isValid;
    }

    /// <summary>Returns the certificate with its user's signature.</summary>
    public UpdateCertificate Sign(UpdateCertificate certificate) =>
        certificate with { Signature = Sign(certificate.User, TextOf(certificate)) };

    /// <summary>Returns the structure with its user's signature.</summary>
    public VersionStructure Sign(VersionStructure structure) =>
        structure with { Signature = Sign(structure.User, structure.Text) };

    /// <summary>Whether its user has signed it.</summary>
    public bool IsSigned(UpdateCertificate certificate) =>
        IsSigned(certificate.User, TextOf(certificate), certificate.Signature);

    /// <summary>
    /// Whether its user has signed it. Names and hashes may contain only letters and digits. With a
    /// separator inside a name, two different structures could have the same signed text.
    /// </summary>
    public bool IsSigned(VersionStructure structure)
    {
        var namesAndHashes = structure.Vector.Numbers.Keys
            .Concat(structure.Pending.Select(operation => operation.User + operation.Hash))
            .Concat(structure.Tables.Select(table => table.Key + table.Value));
        var arePlainWords = namesAndHashes.All(word => word.All(char.IsAsciiLetterOrDigit));
        return arePlainWords && IsSigned(structure.User, structure.Text, structure.Signature);
    }

    /// <summary>
    /// An operation as a text that no other operation has. The contents are null for a read.
    /// </summary>
    public static string TextOf(string path, string? contents) =>
        contents is null ? $"read {path}" : $"write {path.Length} {path} {contents}";

    private static string TextOf(UpdateCertificate certificate)
    {
        var operation = certificate.Change is { } change ? TextOf(change.Path, change.Contents) : "read";
        return $"{certificate.User}-{certificate.Number} {operation}";
    }

    private static byte[] ComputeDigest(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
