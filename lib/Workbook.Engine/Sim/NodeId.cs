namespace Workbook.Sim;

/// <summary>
/// The name of a machine, such as <c>s1</c>, <c>coordinator</c>,
/// <c>client2</c>.
/// </summary>
public readonly record struct NodeId(string Name)
{
    public bool Equals(NodeId other) => Name == other.Name;

    // Unlike a string's own hash, FNV-1a is the same in every process, so hash order is
    // deterministic.
    public override int GetHashCode()
    {
        const uint FnvOffsetBasis = 0x811C9DC5;
        const uint FnvPrime = 0x01000193;

        var hash = FnvOffsetBasis;
        foreach (var letter in Name ?? "") hash = (hash ^ letter) * FnvPrime;
        return (int)hash;
    }

    public override string ToString() => Name ?? "nobody";

    public static implicit operator NodeId(string name) => new(name);
}
