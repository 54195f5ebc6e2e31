using System.Buffers.Binary;
using System.Text;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.CertificateTransparency;

/// <summary>
/// An authority's statement that a key belongs to a name. The signature is always valid here,
/// because the problem is an authority that signs a false statement.
/// </summary>
/// <param name="Name">The site's name.</param>
/// <param name="Key">The real owner of the key.</param>
public sealed record Certificate(string Name, string Key)
{
    /// <summary><c>shop.example, the key is M's</c></summary>
    public override string ToString() => $"{Name}, the key is {Key}'s";
}

/// <summary>A certificate, with the time at which the log promised to add it.</summary>
public sealed record LogEntry(TimeSpan Promised, Certificate Certificate)
{
    /// <summary>The bytes that are hashed.</summary>
    public byte[] ToBytes() => EncodeLeaf(Promised, Encoding.UTF8.GetBytes($"{Certificate.Name} {Certificate.Key}"));

    /// <summary>
    /// The bytes that a log hashes for a certificate (<c>MerkleTreeLeaf</c>, §3.4): version, type,
    /// time in ms, type of entry, length, certificate, and no extensions.
    /// </summary>
    /// <param name="promiseTime">The time of the log's promise, measured from 1970.</param>
    /// <param name="certificate">The certificate in DER encoding, smaller than 16 MB.</param>
    public static byte[] EncodeLeaf(TimeSpan promiseTime, ReadOnlySpan<byte> certificate)
    {
        if (certificate.Length >= 1 << 24)
            throw new ArgumentException(
                $"A log takes certificates below 16 MB; this one has {certificate.Length:N0} bytes.");

        // The version, both types and the length of the extensions are all 0.
        const int TimeOffset = 2;
        const int LengthOffset = 12;
        const int CertificateOffset = 15;
        const int ExtensionsSize = 2;
        var bytes = new byte[CertificateOffset + certificate.Length + ExtensionsSize];
        BinaryPrimitives.WriteUInt64BigEndian(bytes.AsSpan(TimeOffset), (ulong)promiseTime.TotalMilliseconds);

        // The certificate's length has three bytes.
        bytes[LengthOffset] = (byte)(certificate.Length >> 16);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(LengthOffset + 1), (ushort)certificate.Length);
        certificate.CopyTo(bytes.AsSpan(CertificateOffset));
        return bytes;
    }
}

/// <summary>
/// A signed tree head (STH, §3.5). It is evidence against the log if the log shows a conflicting
/// tree to somebody else.
/// </summary>
/// <param name="Count">The number of entries in the tree.</param>
/// <param name="Root">The tree's root hash.</param>
/// <param name="Signed">The time of the signature, according to the log.</param>
public sealed record TreeHead(long Count, TreeHash Root, TimeSpan Signed);

/// <summary>Submits a certificate. The log replies at once with a promise.</summary>
public sealed record AddChain(Certificate Certificate) : Message, IRequest<Promise>;

/// <summary>A signed promise to add the certificate to the tree within a day (SCT, §3).</summary>
public sealed record Promise(LogEntry Entry) : Message;

/// <summary>Asks the log for its current tree head.</summary>
public sealed record GetTreeHead : Message, IRequest<GetTreeHeadReply>;

/// <summary>The log's signed tree head.</summary>
public sealed record GetTreeHeadReply(TreeHead Head) : Message;

/// <summary>
/// Asks for a proof that the tree of the second size extends the tree of the first size.
/// </summary>
public sealed record GetConsistency(long First, long Second) : Message, IRequest<GetConsistencyReply>;

/// <summary>The consistency proof, or null if the log has none.</summary>
public sealed record GetConsistencyReply(IReadOnlyList<TreeHash>? Proof) : Message;

/// <summary>Asks for a proof that an entry is in the tree of the given size.</summary>
public sealed record GetProofByHash(TreeHash Leaf, long Count) : Message, IRequest<GetProofByHashReply>;

/// <summary>
/// The entry's index and audit path. The path is null if the entry is not in the tree.
/// </summary>
public sealed record GetProofByHashReply(long Index, IReadOnlyList<TreeHash>? Path) : Message;

/// <summary>Asks for the entries from one index to another, both included.</summary>
public sealed record GetEntries(long Start, long End) : Message, IRequest<GetEntriesReply>;

/// <summary>The requested entries.</summary>
public sealed record GetEntriesReply(IReadOnlyList<LogEntry> Entries) : Message;

/// <summary>A browser opens a page.</summary>
public sealed record Hello(string Name) : Message, IRequest<ServerHello>;

/// <summary>The server shows its certificate, and the log's promise if it has one.</summary>
public sealed record ServerHello(Certificate Certificate, Promise? Promise) : Message;

/// <summary>
/// A record on the log's disk: at this time, the log merged all promised entries into its tree.
/// </summary>
public sealed record Merged(TimeSpan At) : Message;

/// <summary>
/// A record on the log's disk: it hid the forgery from the owner, or from everybody.
/// </summary>
internal sealed record ForgeryHidden(bool IsFromEverybody) : Message;

/// <summary>A record on a watcher's disk: the problem that the watcher found.</summary>
/// <param name="What">The problem, in one sentence.</param>
/// <param name="IsLie">
/// Whether the log cheated. A forgery that the log shows openly is not the log's fault.
/// </param>
public sealed record Complaint(string What, bool IsLie) : Message;

/// <summary>Passes a tree head to another watcher, which compares it with its own.</summary>
public sealed record Gossip(TreeHead Head) : Message;
