using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>
/// The version of a value (§4.4): a Lamport time, and the name of the server that assigned it. The
/// name makes it unique.
/// </summary>
public sealed record Stamp(long Time, string Server) : IComparable<Stamp>
{
    /// <summary>The lowest version, for a key that nobody has written.</summary>
    public static readonly Stamp None = new(0, "");

    /// <inheritdoc/>
    public int CompareTo(Stamp? other) =>
        Time != other!.Time ? Time.CompareTo(other.Time) : string.CompareOrdinal(Server, other.Server);

    /// <summary><c>3 by A1</c></summary>
    public override string ToString() => $"{Time} by {Server}";
}

/// <summary>A dependency: a version of a key that must be visible first.</summary>
public sealed record Dependency(string Key, Stamp Version)
{
    /// <summary><c>x (3 by A1)</c></summary>
    public override string ToString() => $"{Key} ({Version})";
}

/// <summary>A value, its version, and the latest needed version of each key.</summary>
public sealed record Stored(string? Value, Stamp Version, IReadOnlyList<Dependency> Dependencies);

/// <summary><c>get_by_version</c> (§4.2): reads a version, or the latest for null.</summary>
public sealed record GetByVersion(string Key, Stamp? Version) : Message, IRequest<Found>;

/// <summary>The value of a key, with its version and dependencies.</summary>
public sealed record Found(Stored Stored, string Key) : Message;

/// <summary>A client writes (<c>put_after</c>, §4.4).</summary>
/// <param name="Nearest">The nearest dependencies, without those that they already imply.</param>
/// <param name="Dependencies">All dependencies, including the indirect ones.</param>
/// <param name="Client">The client that writes.</param>
/// <param name="Number">The number of the client's put, which reveals a duplicate.</param>
public sealed record PutAfter(
    string Key, string Value, IReadOnlyList<Dependency> Nearest, IReadOnlyList<Dependency> Dependencies,
    string Client, int Number) : Message, IRequest<Written>;

/// <summary>The server has stored the write under this version.</summary>
public sealed record Written(Stamp Version) : Message;

/// <summary>A <c>put_after</c> to another datacenter, answered once it is visible there.</summary>
public sealed record Replicate(string Key, Stored Stored, IReadOnlyList<Dependency> Nearest)
    : Message, IRequest<Written>;

/// <summary><c>dep_check</c> (§4.4): the key's server replies once it has that version.</summary>
public sealed record DepCheck(Dependency Dependency) : Message, IRequest<Visible>;

/// <summary>The version has arrived.</summary>
public sealed record Visible : Message;
