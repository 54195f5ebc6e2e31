using System.Collections;
using Workbook.Draw;

namespace Workbook.Bitcoin;

/// <summary>
/// The data that unlocks a witness program (BIP 141): a list of byte strings, with the top of the
/// stack last. The transaction's id does not cover it.
/// </summary>
[TypeFormatterSource]
public sealed class Witness : IReadOnlyList<ReadOnlyMemory<byte>>, IEquatable<Witness>, IDisplay
{
    private readonly ReadOnlyMemory<byte>[] _items;

    /// <summary>A witness of its items, from the bottom of the stack to the top.</summary>
    public Witness(params IEnumerable<ReadOnlyMemory<byte>> items) => _items = [.. items];

    private Witness(ReadOnlyMemory<byte>[] items) => _items = items;

    /// <summary>No items: the witness of an input that needs none.</summary>
    public static Witness Empty { get; } = new([]);

    /// <summary>The number of items.</summary>
    public int Count => _items.Length;

    /// <summary>The size in a transaction, in bytes.</summary>
    internal int Size =>
        CompactSize.LengthOf((ulong)_items.Length) + _items.Sum(item => CompactSize.SizeWithLengthPrefix(item.Length));

    /// <summary>The item with a number, from 0 at the bottom.</summary>
    public ReadOnlyMemory<byte> this[int index] => _items[index];

    /// <inheritdoc/>
    public IEnumerator<ReadOnlyMemory<byte>> GetEnumerator() => _items.AsEnumerable().GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>Whether the items are the same, byte for byte.</summary>
    public bool Equals(Witness? other) =>
        other is not null
        && Count == other.Count
        && _items.Zip(other._items).All(pair => pair.First.Span.SequenceEqual(pair.Second.Span));

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as Witness);

    /// <inheritdoc/>
    public override int GetHashCode() => _items.Aggregate(_items.Length, (hash, item) => (hash * 31) + item.Length);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>Items in hexadecimal, a blank between them; an empty one is <c>0</c>.</summary>
    public override string ToString() =>
        string.Join(' ', _items.Select(item => item.Length == 0 ? "0" : Hex.Of(item.Span)));

    internal static Witness Read(ref ByteReader reader)
    {
        var count = reader.ReadCount(minItemSize: 1, "a witness");
        if (count == 0) return Empty;
        var items = new ReadOnlyMemory<byte>[count];
        for (var index = 0; index < count; index++)
            items[index] = reader.ReadLengthPrefixed("an item of a witness").ToArray();
        return new Witness(items);
    }

    internal void Write(ref ByteWriter writer)
    {
        writer.WriteCount(_items.Length);
        foreach (var item in _items) writer.WriteLengthPrefixed(item.Span);
    }
}
