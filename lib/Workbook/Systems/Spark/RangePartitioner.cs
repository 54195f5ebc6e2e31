using System.Diagnostics.CodeAnalysis;
using Workbook.Data;
using Workbook.Spark.Shuffle;

namespace Workbook.Spark;

/// <summary>
/// Partitions by key order, with the smallest keys in partition 0. Bounds drawn from a sample give
/// partitions of similar size.
/// </summary>
public sealed class RangePartitioner<TKey> : Partitioner, IEquatable<RangePartitioner<TKey>>
{
    private readonly TKey[] _bounds;
    private readonly IComparer<TKey> _order;

    /// <summary>Creates a partitioner from its bounds.</summary>
    /// <param name="bounds">The largest key of every partition but the last, in order.</param>
    /// <param name="order">The order of keys. The default is their natural order.</param>
    /// <exception cref="SparkException">The bounds are not in order.</exception>
    public RangePartitioner(IEnumerable<TKey> bounds, IComparer<TKey>? order = null)
        : this(CopyBounds(bounds), order ?? KeyOrder<TKey>.Ascending)
    {
    }

    private RangePartitioner(TKey[] bounds, IComparer<TKey> order)
        : base(bounds.Length + 1)
    {
        _bounds = bounds;
        _order = order;
        for (var index = 1; index < bounds.Length; index++)
        {
            if (order.Compare(bounds[index - 1], bounds[index]) > 0)
                throw new SparkException(
                    $"Bounds of ranges must ascend: '{bounds[index]}' comes after '{bounds[index - 1]}'.");
        }
    }

    /// <inheritdoc/>
    public override int PartitionOf<TOther>(TOther key)
    {
        if (key is null) throw RecordHash.CreateNullKeyError();
        if (key is not TKey typedKey)
            throw new SparkException(
                $"These ranges are of keys of type {TypeNames.Of(typeof(TKey))}; the key '{key}' has another type.");

        // A binary search finds the first bound that is not smaller than the key.
        var low = 0;
        var high = _bounds.Length;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_order.Compare(typedKey, _bounds[middle]) <= 0) high = middle;
            else low = middle + 1;
        }

        return low;
    }

    /// <inheritdoc/>
    public bool Equals([NotNullWhen(true)] RangePartitioner<TKey>? other) =>
        other is not null && ReferenceEquals(_order, other._order) && _bounds.AsSpan().SequenceEqual(other._bounds);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as RangePartitioner<TKey>);

    /// <inheritdoc/>
    public override int GetHashCode() => Partitions;

    /// <inheritdoc/>
    public override string ToString() => $"range({Partitions})";

    /// <summary>Bounds that cut a sample into parts of about the same size.</summary>
    internal static RangePartitioner<TKey> FromSample(TKey[] sample, int partitions, IComparer<TKey> order)
    {
        try
        {
            Array.Sort(sample, order);
        }
        catch (InvalidOperationException e)
        {
            var reason = (e.InnerException ?? e).Message.TrimEnd('.');
            throw new SparkException(
                $"Keys of type {TypeNames.Of(typeof(TKey))} cannot be sorted ({reason}): "
                    + "sort by a number, a text, or a tuple of these.",
                e);
        }

        var bounds = new List<TKey>();
        for (var part = 1; part < partitions && sample.Length > 0; part++)
        {
            var partEnd = (int)((long)part * sample.Length / partitions);
            var bound = sample[Math.Max(0, partEnd - 1)];
            if (bounds.Count == 0 || order.Compare(bounds[^1], bound) < 0) bounds.Add(bound);
        }

        return new RangePartitioner<TKey>([.. bounds], order);
    }

    private static TKey[] CopyBounds(IEnumerable<TKey> bounds)
    {
        ArgumentNullException.ThrowIfNull(bounds);
        return [.. bounds];
    }
}
