namespace Workbook.Check;

/// <summary>
/// The elements of a set, by number. A set knows the one it was made from and the element that made
/// the difference; every 64th knows all of its elements, so that neither space nor time grows with
/// the number of elements for each state. Sets are told apart by the exclusive or of a random
/// 128-bit word for each element (Zobrist 1970).
/// </summary>
internal sealed class PersistentSet : IEquatable<PersistentSet>
{
    private const int MaxToggles = 64;

    private readonly PersistentSet? _parent;
    private readonly int _toggledElement;
    private readonly int _toggleCount;
    private readonly ulong[]? _bits;
    private readonly ulong _hashLow, _hashHigh;

    private PersistentSet(ulong[] bits, ulong hashLow, ulong hashHigh) => (_bits, _hashLow, _hashHigh) = (bits, hashLow, hashHigh);

    private PersistentSet(PersistentSet parent, int toggled)
    {
        (_parent, _toggledElement, _toggleCount) = (parent, toggled, parent._toggleCount + 1);
        (_hashLow, _hashHigh) = (parent._hashLow ^ HashElement(toggled, 0), parent._hashHigh ^ HashElement(toggled, 1));
        if (_toggleCount < MaxToggles) return;
        _bits = BuildBitmap(toggled);
        _parent = null;
        _toggleCount = 0;
    }

    public static PersistentSet Of(IEnumerable<int> elements)
    {
        var distinct = elements.ToHashSet();
        var bits = new ulong[distinct.Count == 0 ? 0 : (distinct.Max() >> 6) + 1];
        var hashLow = 0UL;
        var hashHigh = 0UL;
        foreach (var element in distinct)
        {
            bits[element >> 6] |= 1UL << element;
            (hashLow, hashHigh) = (hashLow ^ HashElement(element, 0), hashHigh ^ HashElement(element, 1));
        }

        return new(bits, hashLow, hashHigh);
    }

    public bool Contains(int element)
    {
        var flips = false;
        var set = this;
        for (; set._bits is null; set = set._parent!) flips ^= set._toggledElement == element;
        return flips ^ (element >> 6 < set._bits.Length && ((set._bits[element >> 6] >> element) & 1) != 0);
    }

    /// <summary>
    /// The set with the element added if it is absent, or removed if it is present.
    /// </summary>
    public PersistentSet Toggle(int element) => new(this, element);

    public bool Equals(PersistentSet? other) => other is not null && _hashLow == other._hashLow && _hashHigh == other._hashHigh;

    public override bool Equals(object? obj) => Equals(obj as PersistentSet);

    public override int GetHashCode() => (int)_hashLow;

    private static ulong HashElement(int element, int half)
    {
        var mixed = 0x9E37_79B9_7F4A_7C15 * (2 * (ulong)element + (ulong)half + 1);
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58_476D_1CE4_E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D0_49BB_1331_11EB;
        return mixed ^ (mixed >> 31);
    }

    private ulong[] BuildBitmap(int toggled)
    {
        var toggledElements = new List<int> { toggled };
        var set = _parent!;
        for (; set._bits is null; set = set._parent!) toggledElements.Add(set._toggledElement);
        var bits = new ulong[Math.Max(set._bits.Length, (toggledElements.Max() >> 6) + 1)];
        set._bits.CopyTo(bits, 0);
        foreach (var element in toggledElements) bits[element >> 6] ^= 1UL << element;
        return bits;
    }
}
