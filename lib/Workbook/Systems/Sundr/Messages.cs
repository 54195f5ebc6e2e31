using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>A line of the signed log (§3.1): a user has written or read a file.</summary>
/// <param name="User">The user who signed the line.</param>
/// <param name="Path">The file.</param>
/// <param name="Contents">The new contents, or null for a read.</param>
/// <param name="Signature">The user's signature over this line and all earlier lines.</param>
public sealed record LogEntry(string User, string Path, string? Contents, string Signature)
{
    /// <summary><c>A wrote A/login.c</c></summary>
    public override string ToString() => Contents is null ? $"{User} read {Path}" : $"{User} wrote {Path}";
}

/// <summary>Asks the server to lock the log and send it.</summary>
public sealed record Acquire(string User, int Number) : Message, IRequest<SignedLog>;

/// <summary>The whole log.</summary>
public sealed record SignedLog(IReadOnlyList<LogEntry> Entries) : Message;

/// <summary>Appends a line to the log, and releases the lock.</summary>
public sealed record AppendToLog(LogEntry Entry, int Number) : Message, IRequest<Done>;

/// <summary>Releases the lock without changing anything.</summary>
public sealed record Release(string User, int Number) : Message, IRequest<Done>;

/// <summary>A write: the file's contents now have this hash.</summary>
/// <param name="Path">The file: its owner, a slash, and its name.</param>
/// <param name="Contents">The hash of the contents.</param>
public sealed record Change(string Path, string Contents);

/// <summary>A user's signed announcement of its next operation (§3.4.1).</summary>
/// <param name="Number">The operation's number among this user's operations, from 1.</param>
/// <param name="Change">The write, or null for a read.</param>
/// <param name="Signature">The user's signature.</param>
public sealed record UpdateCertificate(string User, int Number, Change? Change, string Signature = "")
{
    /// <summary>
    /// The group whose directory the operation changes, or null if it changes no group's directory.
    /// </summary>
    public string? Group
    {
        get
        {
            var owner = Change?.Path.Split('/')[0];
            return owner == User ? null : owner;
        }
    }
}

/// <summary>
/// A reference, in another user's version structure, to an operation that was declared but not yet
/// signed (§3.4.2).
/// </summary>
/// <param name="User">The user who declared the operation.</param>
/// <param name="Number">The operation's number among that user's operations.</param>
/// <param name="Hash">
/// The hash of the structure that the user is expected to sign, without its tables.
/// </param>
public sealed record PendingOperation(string User, int Number, string Hash);

/// <summary>
/// The structure that a user signs with each operation (§3.3). It sums up everything the user has
/// seen in a few numbers and hashes.
/// </summary>
/// <param name="User">The user who signs.</param>
/// <param name="Vector">
/// The number of operations seen from each user and group, including this operation.
/// </param>
/// <param name="Pending">The operations that other users had declared but not yet signed.</param>
/// <param name="Tables">
/// The root hashes of the user's file table, and of a group directory that the operation changed
/// (the paper's i-handles).
/// </param>
/// <param name="Signature">The user's signature, or empty before the user has signed.</param>
public sealed record VersionStructure(
    string User,
    VersionVector Vector,
    IReadOnlyList<PendingOperation> Pending,
    IReadOnlyDictionary<string, string> Tables,
    string Signature = "")
{
    private static readonly Dictionary<string, string> NoTables = [];

    /// <summary>
    /// This structure without its tables and signature, as others can predict it.
    /// </summary>
    public VersionStructure Unsigned => this with { Tables = NoTables, Signature = "" };

    /// <summary>The text that the user signs: every field except the signature.</summary>
    public string Text
    {
        get
        {
            var operations = Pending.Select(operation => $"{operation.User}-{operation.Number} {operation.Hash}");
            var tables = Tables
                .OrderBy(table => table.Key, StringComparer.Ordinal)
                .Select(table => $"{table.Key} {table.Value}");
            return $"{User}: {Vector}; " + string.Join(", ", operations) + "; " + string.Join(", ", tables);
        }
    }

    /// <summary><c>A signs A-2 B-1</c></summary>
    public override string ToString() => $"{User} signs {Vector}";
}

/// <summary>
/// A declared operation: its certificate, and the structure that its user is expected to sign.
/// </summary>
public sealed record Declared(UpdateCertificate Certificate, VersionStructure Expected);

/// <summary>
/// Declares an operation, and asks for the structures that others have signed or declared.
/// </summary>
public sealed record Update(UpdateCertificate Certificate) : Message, IRequest<VersionList>;

/// <summary>
/// Asks for the same as <see cref="Update"/>, but declares nothing, so the read leaves no trace.
/// Clients send it only without <see cref="SundrRules.SignFetches"/>.
/// </summary>
public sealed record GetVersions(string User) : Message, IRequest<VersionList>;

/// <summary>
/// The server's reply: the newest signed structure of each user and group (the version structure
/// list, VSL), and the operations that are declared but not yet signed (the pending version list,
/// PVL).
/// </summary>
public sealed record VersionList(IReadOnlyDictionary<string, VersionStructure> Latest, IReadOnlyList<Declared> Pending)
    : Message;

/// <summary>Delivers the signed version structure, which completes the operation.</summary>
public sealed record Commit(VersionStructure Structure) : Message, IRequest<Done>;

/// <summary>
/// Asks for a pending operation's structure. The server replies once it is signed.
/// </summary>
public sealed record FetchPending(string User, int Number) : Message, IRequest<Signed>;

/// <summary>The signed structure of an operation that was pending.</summary>
public sealed record Signed(VersionStructure Structure) : Message;

/// <summary>Stores blocks. A client can retrieve each by its hash.</summary>
public sealed record Store(IReadOnlyList<string> Blocks) : Message, IRequest<Done>;

/// <summary>Asks for the block with this hash.</summary>
public sealed record Retrieve(string Hash) : Message, IRequest<Block>;

/// <summary>The contents of the requested block.</summary>
public sealed record Block(string Text) : Message;

/// <summary>Acknowledges a request.</summary>
public sealed record Done : Message;
