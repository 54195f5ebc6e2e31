using System.Security.Cryptography;
using Workbook.Data;

namespace Workbook.Spark.Storage;

/// <summary>The records of one partition, kept in memory or on disk.</summary>
internal abstract class Block(long bytes)
{
    /// <summary>The size of the records in bytes, by <see cref="RecordSize"/>.</summary>
    public long Bytes => bytes;

    /// <summary>Writes the records to a file.</summary>
    /// <param name="create">Opens the file for writing.</param>
    /// <param name="open">Opens the file for reading.</param>
    /// <param name="name">The file's name in error messages.</param>
    /// <returns>A block that reads the same records from the file.</returns>
    public abstract Block ToFile(Func<Stream> create, Func<Stream> open, string name);
}

/// <inheritdoc/>
internal sealed class Block<T> : Block
{
    private readonly Func<T[]> _read;

    public Block(T[] records)
        : base(RecordSize.Of<T>(records)) => _read = () => records;

    private Block(Func<T[]> read, long bytes)
        : base(bytes) => _read = read;

    /// <summary>The records, from memory or from the file.</summary>
    /// <exception cref="SparkException">The file was cut or changed.</exception>
    public T[] Records => _read();

    public override Block ToFile(Func<Stream> create, Func<Stream> open, string name)
    {
        using (var file = create()) RecordFile.Write(file, Records);
        var checksum = ComputeChecksum();
        return new Block<T>(ReadRecords, Bytes);

        byte[] ComputeChecksum()
        {
            using var file = open();
            return SHA256.HashData(file);
        }

        T[] ReadRecords()
        {
            if (!ComputeChecksum().SequenceEqual(checksum))
                throw new SparkException(
                    $"{name} is damaged: remove it, and compute the dataset again in a new context.");
            using var file = open();
            return RecordFile.Read<T>(file);
        }
    }
}
