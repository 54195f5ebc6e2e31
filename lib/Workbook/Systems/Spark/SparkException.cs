namespace Workbook.Spark;

/// <summary>
/// A dataset could not be made or computed. The message is one sentence that says what to do about
/// it.
/// </summary>
public sealed class SparkException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>
    /// The partition whose task failed. Null if the failure did not happen in a task.
    /// </summary>
    public int? Partition { get; init; }

    /// <summary>
    /// The number of the record, from 0 within its partition, that a function failed on; null when
    /// there is none.
    /// </summary>
    public long? Record { get; init; }

    /// <summary>Creates the exception for a file or folder that cannot be used.</summary>
    internal static SparkException ForUnusablePath(string sentence, Exception? cause) => new(sentence, cause);

    /// <summary>
    /// An exception as the end of a sentence: on one line, without its full stop.
    /// </summary>
    internal static string Describe(Exception exception) => exception is SparkException
        ? exception.Message.TrimEnd('.')
        : $"{exception.GetType().Name}: {exception.Message.ReplaceLineEndings(" ").TrimEnd('.')}";
}
