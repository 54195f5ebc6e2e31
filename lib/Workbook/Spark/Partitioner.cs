using System.Diagnostics.CodeAnalysis;
using Workbook.Data;
using Workbook.Parts;

namespace Workbook.Spark;

/// <summary>
/// Which partition a key belongs to. Two datasets with equal partitioners have a key in partitions
/// of the same number, so that they can be joined without moving a record (§3.2.2, §5.1).
/// </summary>
public abstract class Partitioner
{
    private protected Partitioner(int partitions)
    {
        if (partitions < 1)
            throw new SparkException($"A dataset needs at least 1 partition; it was given {partitions}.");
        Partitions = partitions;
    }

    /// <summary>How many partitions there are.</summary>
    public int Partitions { get; }

    /// <summary>The partition of a key, from 0.</summary>
    public abstract int PartitionOf<TKey>(TKey key);

    /// <summary>
    /// The partitions of many keys at once, so that the shuffle's inner loop has no virtual call.
    /// </summary>
    internal virtual void Place<TKey, TValue>(ReadOnlySpan<(TKey Key, TValue Value)> records, Span<int> places)
    {
        for (var at = 0; at < records.Length; at++) places[at] = PartitionOf(records[at].Key);
    }

    /// <summary>
    /// A partitioner by a function of the reader's own, which is only ever equal to itself.
    /// </summary>
    /// <param name="partitions">How many partitions there are.</param>
    /// <param name="place">The partition of a key, from 0; one that is too large or negative stops
    /// the job.</param>
    /// <param name="name">What it is called in pictures.</param>
    public static Partitioner By<TKey>(int partitions, Func<TKey, int> place, string name = "custom")
    {
        ArgumentNullException.ThrowIfNull(place);
        return new CustomPartitioner<TKey>(partitions, place, name);
    }

    private sealed class CustomPartitioner<T>(int partitions, Func<T, int> place, string name) : Partitioner(partitions)
    {
        public override int PartitionOf<TKey>(TKey key)
        {
            if (key is null) throw RecordHash.NullKey();
            if (key is not T its)
                throw new SparkException(
                    $"The partitioner {name} is for keys of type {TypeNames.Of(typeof(T))}; the key '{key}' is none.");
            var partition = place(its);
            if ((uint)partition < (uint)Partitions) return partition;
            throw new SparkException(
                $"The partitioner {name} put the key '{key}' in partition {partition}; there are 0 to {Partitions - 1}.");
        }

        public override string ToString() => $"{name}({Partitions})";
    }
}

/// <summary>
/// By a hash of the key that is the same in every process: keys spread evenly, and their order is
/// lost.
/// </summary>
public sealed class HashPartitioner(int partitions) : Partitioner(partitions), IEquatable<HashPartitioner>
{
    /// <inheritdoc/>
    public override int PartitionOf<TKey>(TKey key) => StableHash.Bucket(RecordHash.Of(key), Partitions);

    /// <inheritdoc/>
    public bool Equals([NotNullWhen(true)] HashPartitioner? other) => other?.Partitions == Partitions;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as HashPartitioner);

    /// <inheritdoc/>
    public override int GetHashCode() => Partitions;

    /// <inheritdoc/>
    public override string ToString() => $"hash({Partitions})";

    internal override void Place<TKey, TValue>(ReadOnlySpan<(TKey Key, TValue Value)> records, Span<int> places)
    {
        var partitions = Partitions;
        for (var at = 0; at < records.Length; at++)
            places[at] = StableHash.Bucket(RecordHash.Of(records[at].Key), partitions);
    }
}
