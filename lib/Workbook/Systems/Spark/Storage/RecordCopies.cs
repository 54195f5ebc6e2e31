using Workbook.Sim;

namespace Workbook.Spark.Storage;

/// <summary>
/// Spark may read a source, a cached partition or a shuffle's block again. So tasks get copies of
/// the records that a function could change. Immutable records are shared.
/// </summary>
internal static class RecordCopies<T>
{
    private static readonly bool IsImmutable = MessageLayout.IsAlwaysImmutable(typeof(T));

    public static IEnumerable<T> Of(IEnumerable<T> records) =>
        IsImmutable ? records : records.Select(MessageCopier.CopyRecord);

    public static T[] ToArray(T[] records) =>
        IsImmutable ? records : Array.ConvertAll(records, MessageCopier.CopyRecord);
}
