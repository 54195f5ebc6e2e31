using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>
/// The version of a value (§4.4): a number that grows, and the server that gave it, so that no two
/// are the same.
/// </summary>
public sealed record Stamp(long Time, string Server) : IComparable<Stamp>
{
    /// <summary>Before all others: what is there when nobody has put anything.</summary>
    public static readonly Stamp None = new(0, "");

    /// <inheritdoc/>
    public int CompareTo(Stamp? other) =>
        Time != other!.Time ? Time.CompareTo(other.Time) : string.CompareOrdinal(Server, other.Server);

    /// <summary><c>3 by A1</c></summary>
    public override string ToString() => $"{Time} by {Server}";
}

/// <summary>A version of a key that must be there first.</summary>
public sealed record Needed(string Key, Stamp Version)
{
    /// <summary><c>x (3 by A1)</c></summary>
    public override string ToString() => $"{Key} ({Version})";
}

/// <summary>
/// A value with its version, and all that it depends on: of each key the latest version.
/// </summary>
public sealed record Stored(string? Value, Stamp Version, IReadOnlyList<Needed> Needs);

/// <summary>
/// A client reads a key (<c>get_by_version</c>, §4.2); the newest version when none is named. The
/// answer is <see cref="Found"/>.
/// </summary>
public sealed record GetByVersion(string Key, Stamp? Version) : Message;

/// <summary>The value of a key, with its version and dependencies.</summary>
public sealed record Found(Stored Stored, string Key) : Message;

/// <summary>A client writes (<c>put_after</c>, §4.4).</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="Nearest">What it depends on, but for what those depend on themselves.</param>
/// <param name="Needs">All that it depends on.</param>
/// <param name="Client">Who puts it.</param>
/// <param name="Number">Numbers the client's puts: one that comes twice is done once.</param>
public sealed record PutAfter(
    string Key, string Value, IReadOnlyList<Needed> Nearest, IReadOnlyList<Needed> Needs, string Client, int Number)
    : Message;

/// <summary>It is written, with this version.</summary>
public sealed record Written(Stamp Version) : Message;

/// <summary>
/// A server passes a write on to the other datacenters. It is answered when readers can see it
/// there.
/// </summary>
public sealed record PutThere(string Key, Stored Stored, IReadOnlyList<Needed> Nearest) : Message;

/// <summary>
/// A server asks another one of its datacenter whether a version is there (<c>dep_check</c>). It is
/// answered when it is.
/// </summary>
public sealed record IsThere(Needed Needed) : Message;

/// <summary>It is.</summary>
public sealed record There : Message;
