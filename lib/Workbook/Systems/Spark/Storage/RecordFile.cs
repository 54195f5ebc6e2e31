using Workbook.Data;

namespace Workbook.Spark.Storage;

/// <summary>
/// The records of a partition on disk, as a JSON array. A record comes back as it was, or writing
/// it fails with a sentence that says why.
/// </summary>
internal static class RecordFile
{
    /// <summary>Refuses a type that cannot be written, before any record is computed.</summary>
    /// <exception cref="SparkException">Some part of the type is not plain data.</exception>
    public static void CheckType<T>()
    {
        if (RecordJson.FindProblem(typeof(T)) is { } reason) throw CreateWriteError<T>(reason);
    }

    /// <exception cref="SparkException">A record would not come back as it is.</exception>
    public static void Write<T>(Stream file, T[] records) => RecordJson.Write(file, records, CreateWriteError<T>);

    public static T[] Read<T>(Stream file) => RecordJson.Read<T[]>(file);

    private static SparkException CreateWriteError<T>(string reason) => new(
        $"Values of type {TypeNames.Of(typeof(T))} cannot be written to disk: {reason}. "
            + "Map the dataset to plain data first: numbers, texts, tuples, records, and arrays of these.");
}
