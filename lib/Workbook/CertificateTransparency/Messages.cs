using System.Buffers.Binary;
using System.Text;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// An authority says that a key belongs to a name. Its signature is always good here: that is not
/// what goes wrong.
/// </summary>
/// <param name="Name">The site's name.</param>
/// <param name="Key">Whose key it is, in truth.</param>
public sealed record Certificate(string Name, string Key)
{
    /// <summary><c>shop.example, the key is M's</c></summary>
    public override string ToString() => $"{Name}, the key is {Key}'s";
}

/// <summary>A certificate, with the time at which the log promised to add it.</summary>
public sealed record LogEntry(TimeSpan Promised, Certificate Certificate)
{
    /// <summary>The bytes that are hashed.</summary>
    public byte[] ToBytes() => Leaf(Promised, Encoding.UTF8.GetBytes($"{Certificate.Name} {Certificate.Key}"));

    /// <summary>
    /// The bytes that a log hashes for a certificate (<c>MerkleTreeLeaf</c>, §3.4): version, type,
    /// time in ms, type of entry, length, certificate, and no extensions.
    /// </summary>
    /// <param name="promised">When the log has promised to take it in, since 1970.</param>
    /// <param name="certificate">The certificate as it is sent, in DER; below 16 MB.</param>
    public static byte[] Leaf(TimeSpan promised, ReadOnlySpan<byte> certificate)
    {
        if (certificate.Length >= 1 << 24)
            throw new ArgumentException(
                $"A log takes certificates below 16 MB; this one has {certificate.Length:N0} bytes.");
        var bytes = new byte[1 + 1 + 8 + 2 + 3 + certificate.Length + 2];
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(2), (ulong)promised.TotalMilliseconds);
        bytes[12] = (byte)(certificate.Length >> 16);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(13), (ushort)certificate.Length);
        certificate.CopyTo(bytes.AsSpan(15));
        return bytes;
    }
}

/// <summary>
/// A log's signed word on its tree: the paper trail against it, if it says something else elsewhere
/// (STH, §3.5).
/// </summary>
public sealed record TreeHead(long Count, TreeHash Root, TimeSpan Signed);

/// <summary>Takes a certificate in. The answer is a promise, at once.</summary>
public sealed record AddChain(Certificate Certificate) : Message;

/// <summary>A signed promise to have the certificate in the tree within a day (SCT, §3).</summary>
public sealed record Promise(LogEntry Entry) : Message;

/// <summary>What does your tree look like?</summary>
public sealed record GetTreeHead : Message;

/// <summary>So.</summary>
public sealed record GetTreeHeadReply(TreeHead Head) : Message;

/// <summary>Prove that one tree goes on from the other.</summary>
public sealed record GetConsistency(long First, long Second) : Message;

/// <summary>The proof; null when there is none.</summary>
public sealed record GetConsistencyReply(IReadOnlyList<TreeHash>? Proof) : Message;

/// <summary>Prove that an entry is in the tree.</summary>
public sealed record GetProofByHash(TreeHash Leaf, long Count) : Message;

/// <summary>The entry's place and its path; null when it is not there.</summary>
public sealed record GetProofByHashReply(long Index, IReadOnlyList<TreeHash>? Path) : Message;

/// <summary>What stands in the log, from one place to another?</summary>
public sealed record GetEntries(long Start, long End) : Message;

/// <summary>This.</summary>
public sealed record GetEntriesReply(IReadOnlyList<LogEntry> Entries) : Message;

/// <summary>A browser opens a page.</summary>
public sealed record Hello(string Name) : Message;

/// <summary>The server shows its certificate, and the log's promise if it has one.</summary>
public sealed record ServerHello(Certificate Certificate, Promise? Promise) : Message;

/// <summary>
/// For the log's own disk: at that time it took in all that it had promised to.
/// </summary>
public sealed record Merged(TimeSpan At) : Message;

/// <summary>For the log's own disk: it hid the forgery from the owner, or from everybody.</summary>
internal sealed record ForgeryHidden(bool IsFromEverybody) : Message;

/// <summary>For a watcher's own disk: what it has found out, in a sentence.</summary>
/// <param name="What">The sentence.</param>
/// <param name="IsLie">Whether the log has broken its word; a forgery that it shows is not its
/// fault.</param>
public sealed record Complaint(string What, bool IsLie) : Message;

/// <summary>Here is what the log has told me. What has it told you?</summary>
public sealed record Gossip(TreeHead Head) : Message;
