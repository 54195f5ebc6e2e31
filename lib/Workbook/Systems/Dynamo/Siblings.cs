using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>The name of one write: its coordinator, and that node's counter for the key.</summary>
public sealed record Dot(NodeId Node, long Counter)
{
    /// <summary><c>A:2</c></summary>
    public override string ToString() => $"{Node}:{Counter}";
}

/// <summary>
/// One version of a key (§4.4). The paper gives it a single vector clock. We keep the write's own
/// entry apart from what its writer had read, as in a <em>dotted version vector</em>.
/// </summary>
/// <param name="Context">The clock of the versions that its writer had read.</param>
/// <param name="Dot">The write itself.</param>
/// <param name="Put">The name of the client's put.</param>
/// <param name="Time">The coordinator's clock. Only “last writer wins” looks at it.</param>
public sealed record DataVersion(string Value, VectorClock Context, Dot Dot, string Put, TimeSpan Time)
{
    /// <summary>The paper's vector clock: the context and the dot together.</summary>
    public VectorClock Clock => Context.With(Dot.Node, Dot.Counter);

    /// <summary>
    /// Whether the coordinator has made versions that this writer had not read. Then <see
    /// cref="Clock"/> covers those versions, too, as if the writer had read them.
    /// </summary>
    public bool HasGap => Context[Dot.Node] < Dot.Counter - 1;

    /// <summary>The clock as text: <c>[A:2, B:1]</c>, or <c>[B:1] + A:2</c> with a gap.</summary>
    public string ClockText => HasGap ? $"{Context} + {Dot}" : $"{Clock}";

    /// <summary><c>milk [A:1]</c></summary>
    public override string ToString() => $"{Value} {ClockText}";
}

/// <summary>The versions of a key of which none replaces another (§4.4).</summary>
/// <param name="Versions">The versions, sorted by their dots.</param>
public sealed record Siblings(IReadOnlyList<DataVersion> Versions)
{
    /// <summary>No version: nobody has written the key.</summary>
    public static Siblings None { get; } = new([]);

    /// <summary>The values.</summary>
    public IEnumerable<string> Values => Versions.Select(version => version.Value);

    /// <summary>
    /// One clock that covers all versions. A put with this context replaces them.
    /// </summary>
    public VectorClock Context => Versions.Aggregate(VectorClock.Empty, (all, version) => all.Merge(version.Clock));

    /// <summary>
    /// Unites two sets of versions, and drops those that another one replaces. Puts, gets and all
    /// repairs use this one function, so the order of messages does not matter.
    /// </summary>
    public Siblings Merge(Siblings other, DynamoRules rules)
    {
        var all = Versions.Union(other.Versions)
            .OrderBy(version => version.Dot.Node.Name, StringComparer.Ordinal)
            .ThenBy(version => version.Dot.Counter).ToList();
        if (!rules.KeepSiblings) return new([.. all.OrderBy(version => version.Time).TakeLast(1)]);
        return new([.. all.Where(old => !all.Exists(version => Replaces(version, old)))]);

        // A version replaces only the versions that its writer had read.
        bool Replaces(DataVersion version, DataVersion old) => rules.DotPerWrite
            ? version.Context[old.Dot.Node] >= old.Dot.Counter
            : version.Clock.Compare(old.Clock) == CausalOrder.After;
    }

    /// <summary>Whether both have the same versions.</summary>
    public bool Equals(Siblings? other) => other is not null && Versions.SequenceEqual(other.Versions);

    /// <inheritdoc/>
    public override int GetHashCode() => Versions.Count;

    /// <summary><c>milk [A:1] | eggs [C:1]</c></summary>
    public override string ToString() => Versions.Count == 0 ? "nothing" : string.Join(" | ", Versions);
}
