using Workbook.Draw;

namespace Workbook.Frangipani;

/// <summary>A directory, or a file, as stored on the disk.</summary>
/// <param name="Number">The block number, which is also the number of its lock.</param>
/// <param name="Version">
/// Counts the changes to the metadata. A change to a file's text does not count (§4).
/// </param>
/// <param name="Names">A directory's entries: name and number; null for a file.</param>
/// <param name="Text">A file's contents, which are not logged.</param>
public sealed record Inode(int Number, long Version, IReadOnlyDictionary<string, int>? Names, string Text = "")
{
    /// <summary>The block numbers of the two directories.</summary>
    internal const int Photos = 1;
    internal const int Trash = 2;

    /// <summary>A block's name in a sentence.</summary>
    internal static string NameOf(int number) => number switch
    {
        Photos => "photos",
        Trash => "trash",
        _ => "the file",
    };

    /// <summary>A file's text, or a directory's names, in a sentence.</summary>
    internal string DescribeContents() => Names switch
    {
        null => Text.Length == 0 ? "an empty file" : $"“{Text}”",
        { Count: 0 } => "nothing",
        var names => Words.List(names.Keys),
    };
}

/// <summary>
/// A log record with all changes of one operation, so that another workstation can redo it. The
/// record is atomic.
/// </summary>
public sealed record MetadataRecord(IReadOnlyList<Inode> Changes);
