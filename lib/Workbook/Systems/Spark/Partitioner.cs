using System.Diagnostics.CodeAnalysis;
using Workbook.Data;

namespace Workbook.Spark;

/// <summary>
/// Assigns each key to a partition. Two datasets with equal partitioners have each key in the same
/// partition number, so a join moves no records (§3.2.2, §5.1).
/// </summary>
public abstract class Partitioner
{
    private protected Partitioner(int partitions)
    {
        if (partitions < 1)
            throw new SparkException($"A dataset needs at least 1 partition; it was given {partitions}.");
        Partitions = partitions;
    }

    /// <summary>The number of partitions.</summary>
    public int Partitions { get; }

    /// <summary>The partition of a key, from 0.</summary>
    public abstract int PartitionOf<TKey>(TKey key);

    /// <summary>Creates a partitioner from your own function. It equals only itself.</summary>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="place">
    /// Returns a key's partition, from 0. A number out of range fails the job.
    /// </param>
    /// <param name="name">The partitioner's name in pictures.</param>
    public static Partitioner By<TKey>(int partitions, Func<TKey, int> place, string name = "custom")
    {
        ArgumentNullException.ThrowIfNull(place);
        return new CustomPartitioner<TKey>(partitions, place, name);
    }

    private sealed class CustomPartitioner<T>(int partitions, Func<T, int> place, string name) : Partitioner(partitions)
    {
        public override int PartitionOf<TKey>(TKey key)
        {
            if (key is null) throw RecordHash.CreateNullKeyError();
            if (key is not T typedKey)
                throw new SparkException(
                    $"The partitioner {name} is for keys of type {TypeNames.Of(typeof(T))}; "
                    + $"the key '{key}' has another type.");
            var partition = place(typedKey);
            if (partition >= 0 && partition < Partitions) return partition;
            throw new SparkException(
                $"The partitioner {name} put the key '{key}' in partition {partition}; there are 0 to {Partitions - 1}.");
        }

        public override string ToString() => $"{name}({Partitions})";
    }
}

/// <summary>
/// Partitions by a hash of the key that is the same in every process. Keys spread evenly and lose
/// their order.
/// </summary>
public sealed class HashPartitioner(int partitions) : Partitioner(partitions), IEquatable<HashPartitioner>
{
    /// <inheritdoc/>
    public override int PartitionOf<TKey>(TKey key) => BucketOf(key);

    /// <inheritdoc/>
    public bool Equals([NotNullWhen(true)] HashPartitioner? other) => other?.Partitions == Partitions;

    /// <inheritdoc/>
    public override bool Equals(object? obj) => Equals(obj as HashPartitioner);

    /// <inheritdoc/>
    public override int GetHashCode() => Partitions;

    /// <inheritdoc/>
    public override string ToString() => $"hash({Partitions})";

    internal int BucketOf<TKey>(TKey key) => StableHash.BucketOf(RecordHash.Of(key), Partitions);
}
