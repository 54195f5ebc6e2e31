using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>
/// A line of the signed log (§3.1): a user has written a file, or has only read it.
/// </summary>
/// <param name="User">Who.</param>
/// <param name="Path">Which file.</param>
/// <param name="Contents">What it has written; null when it has read.</param>
/// <param name="Signature">Its signature, over this line and all before it.</param>
public sealed record LogEntry(string User, string Path, string? Contents, string Signature)
{
    /// <summary><c>A wrote A/login.c</c></summary>
    public override string ToString() => $"{User} {(Contents is null ? "read" : "wrote")} {Path}";
}

/// <summary>Give me the log, and let nobody else have it meanwhile.</summary>
public sealed record Acquire(string User, int Number) : Message;

/// <summary>The whole log.</summary>
public sealed record SignedLog(IReadOnlyList<LogEntry> Entries) : Message;

/// <summary>One more line, and others may have the log.</summary>
public sealed record AppendToLog(LogEntry Entry, int Number) : Message;

/// <summary>Others may go on: this user does not.</summary>
public sealed record Release(string User, int Number) : Message;

/// <summary>A file is written: what it holds has this hash.</summary>
/// <param name="Path">The file: who may write it, a slash, its name.</param>
/// <param name="Contents">The hash of the contents.</param>
public sealed record Change(string Path, string Contents);

/// <summary>What a user is about to do, signed (§3.4.1).</summary>
/// <param name="User">Who.</param>
/// <param name="Number">The number of this operation among its own, from 1.</param>
/// <param name="Change">What it writes; null when it reads.</param>
/// <param name="Signature">Its signature.</param>
public sealed record UpdateCertificate(string User, int Number, Change? Change, string Signature = "")
{
    /// <summary>
    /// The group whose directory it changes; null when it is only the user's own.
    /// </summary>
    public string? Group =>
        Change is { Path: var path } && path[..path.IndexOf('/')] is var owner && owner != User ? owner : null;
}

/// <summary>
/// An operation that had been declared and not yet signed (§3.4.2), as another one's signature
/// names it.
/// </summary>
/// <param name="User">Whose.</param>
/// <param name="Number">Its number among its own.</param>
/// <param name="Hash">What it will sign, without the tables.</param>
public sealed record PendingOperation(string User, int Number, string Hash);

/// <summary>
/// The structure that a user signs with each operation (§3.3). It sums up everything the user has
/// seen in a few numbers and hashes.
/// </summary>
/// <param name="User">Who.</param>
/// <param name="Vector">How many operations of each it has seen, this one included.</param>
/// <param name="Pending">Those that others had begun.</param>
/// <param name="Tables">The hash over its files, and over the directory of a group that it has
/// changed (the paper's i-handles).</param>
/// <param name="Signature">Its signature; empty as long as it has not signed.</param>
public sealed record VersionStructure(
    string User,
    VersionVector Vector,
    IReadOnlyList<PendingOperation> Pending,
    IReadOnlyDictionary<string, string> Tables,
    string Signature = "")
{
    private static readonly Dictionary<string, string> None = [];

    /// <summary>The same before it has signed.</summary>
    public VersionStructure Unsigned => this with { Tables = None, Signature = "" };

    /// <summary>All of it but the signature, which is what is signed.</summary>
    public string Text =>
        $"{User}: {Vector}; {string.Join(", ", Pending.Select(one => $"{one.User}-{one.Number} {one.Hash}"))}; "
            + string.Join(
                ", ", Tables.OrderBy(one => one.Key, StringComparer.Ordinal).Select(one => $"{one.Key} {one.Value}"));

    /// <summary><c>A signs A-2 B-1</c></summary>
    public override string ToString() => $"{User} signs {Vector}";
}

/// <summary>
/// An operation that is declared: the certificate, and what its user will sign, as far as it is
/// known already.
/// </summary>
public sealed record Declared(UpdateCertificate Certificate, VersionStructure Expected);

/// <summary>I am about to do this. What have others signed, and what have they begun?</summary>
public sealed record Update(UpdateCertificate Certificate) : Message;

/// <summary>
/// The same question without a promise: nobody will know that it was asked. Only without
/// <see cref="SundrRules.SignFetches"/>.
/// </summary>
public sealed record Look(string User) : Message;

/// <summary>
/// What a user is shown: the newest signature of each user and for each group's directory (VSL),
/// and what is declared and not yet signed (PVL).
/// </summary>
public sealed record Shown(IReadOnlyDictionary<string, VersionStructure> Latest, IReadOnlyList<Declared> Pending)
    : Message;

/// <summary>Delivers the signed version structure, which completes the operation.</summary>
public sealed record Commit(VersionStructure Structure) : Message;

/// <summary>Tell me when that operation is signed.</summary>
public sealed record FetchPending(string User, int Number) : Message;

/// <summary>Here is the signature.</summary>
public sealed record Signed(VersionStructure Structure) : Message;

/// <summary>Keep these texts. Each can be had again by its hash.</summary>
public sealed record Store(IReadOnlyList<string> Blocks) : Message;

/// <summary>Which text has this hash?</summary>
public sealed record Retrieve(string Hash) : Message;

/// <summary>This one.</summary>
public sealed record Block(string Text) : Message;

/// <summary>Done.</summary>
public sealed record Done : Message;
