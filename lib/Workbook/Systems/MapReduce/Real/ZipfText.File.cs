namespace Workbook.MapReduce;

public static partial class ZipfText
{
    /// <summary>
    /// Like <see cref="Write(Stream, long, int, ulong)"/>, but writes to a file, replacing it if it
    /// exists.
    /// </summary>
    /// <returns>The file's name, to hand to a job.</returns>
    public static string Write(string file, long bytes, int words = 100_000, ulong seed = 1)
    {
        using var stream = File.Create(file);
        Write(stream, bytes, words, seed);
        return file;
    }
}
