namespace Workbook.Check;

/// <summary>
/// An immutable set of small numbers. Most sets store only their parent and the one element in
/// which they differ from it. Every 64th set in such a chain stores a full bitmap, so a lookup
/// stays short. Sets are compared by the exclusive or of a random 128-bit word for each element
/// (Zobrist 1970).
/// </summary>
internal sealed class PersistentSet : IEquatable<PersistentSet>
{
    private const int MaxToggles = 64;
    private const int BitsPerWord = 64;

    // A set has either a parent or a bitmap.
    private readonly PersistentSet? _parent;
    private readonly int _toggledElement;
    private readonly int _toggleCount;
    private readonly ulong[]? _bits;
    private readonly ulong _hashLow;
    private readonly ulong _hashHigh;

    private PersistentSet(ulong[] bits, ulong hashLow, ulong hashHigh)
    {
        _bits = bits;
        _hashLow = hashLow;
        _hashHigh = hashHigh;
    }

    private PersistentSet(PersistentSet parent, int element)
    {
        _parent = parent;
        _toggledElement = element;
        _toggleCount = parent._toggleCount + 1;
        _hashLow = parent._hashLow ^ HashElement(element, half: 0);
        _hashHigh = parent._hashHigh ^ HashElement(element, half: 1);
        if (_toggleCount < MaxToggles) return;

        _bits = BuildBitmap();
        _parent = null;
        _toggleCount = 0;
    }

    public static PersistentSet Of(IEnumerable<int> elements)
    {
        var members = elements.ToHashSet();
        var wordCount = members.Count == 0 ? 0 : WordOf(members.Max()) + 1;
        var bits = new ulong[wordCount];
        var hashLow = 0UL;
        var hashHigh = 0UL;
        foreach (var element in members)
        {
            bits[WordOf(element)] |= BitOf(element);
            hashLow ^= HashElement(element, half: 0);
            hashHigh ^= HashElement(element, half: 1);
        }

        return new(bits, hashLow, hashHigh);
    }

    public bool Contains(int element)
    {
        var isToggled = false;
        var set = this;
        while (set._bits is null)
        {
            if (set._toggledElement == element) isToggled = !isToggled;
            set = set._parent!;
        }

        var word = WordOf(element);
        var isInBitmap = word < set._bits.Length && (set._bits[word] & BitOf(element)) != 0;
        return isToggled ? !isInBitmap : isInBitmap;
    }

    /// <summary>
    /// The set with the element added if it is absent, or removed if it is present.
    /// </summary>
    public PersistentSet Toggle(int element) => new(this, element);

    public bool Equals(PersistentSet? other) =>
        other is not null && _hashLow == other._hashLow && _hashHigh == other._hashHigh;

    public override bool Equals(object? obj) => Equals(obj as PersistentSet);

    public override int GetHashCode() => (int)_hashLow;

    private static int WordOf(int element) => element / BitsPerWord;

    private static ulong BitOf(int element) => 1UL << (element % BitsPerWord);

    /// <summary>One half of an element's random word, from the generator SplitMix64.</summary>
    private static ulong HashElement(int element, int half)
    {
        var mixed = 0x9E37_79B9_7F4A_7C15 * (2 * (ulong)element + (ulong)half + 1);
        mixed = (mixed ^ (mixed >> 30)) * 0xBF58_476D_1CE4_E5B9;
        mixed = (mixed ^ (mixed >> 27)) * 0x94D0_49BB_1331_11EB;
        return mixed ^ (mixed >> 31);
    }

    private ulong[] BuildBitmap()
    {
        var toggledElements = new List<int>();
        var set = this;
        while (set._bits is null)
        {
            toggledElements.Add(set._toggledElement);
            set = set._parent!;
        }

        var wordCount = Math.Max(set._bits.Length, WordOf(toggledElements.Max()) + 1);
        var bits = new ulong[wordCount];
        set._bits.CopyTo(bits, 0);
        foreach (var element in toggledElements) bits[WordOf(element)] ^= BitOf(element);
        return bits;
    }
}
