using Workbook.Sim;

namespace Workbook.Spark.Storage;

/// <summary>
/// Spark may read a source, a cached partition or a shuffle's block again. So tasks get copies of
/// the records that a function could change. Immutable records are shared.
/// </summary>
internal static class RecordCopies<T>
{
    private static readonly bool IsImmutable = MessageLayout.IsAlwaysImmutable(typeof(T));

    /// <summary>Copies of a partition's stored records.</summary>
    public static IEnumerable<T> Of(IEnumerable<T> records) =>
        IsImmutable ? records : MessageCopier.CopyRecords(records);

    /// <summary>Copies of records that are made one by one, perhaps in one buffer.</summary>
    public static IEnumerable<T> OfStream(IEnumerable<T> records) =>
        IsImmutable ? records : records.SelectMany(record => Of([record]));

    public static T[] ToArray(T[] records) => IsImmutable ? records : [.. Of(records)];
}
