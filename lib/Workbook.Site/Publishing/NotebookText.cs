using Workbook.Site.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// A notebook's file as it is when it is first looked at. Its key, its run, its page and the copy
/// that readers can have are all made of this text, whatever an editor or a cell does to the file
/// meanwhile.
/// </summary>
/// <param name="file">The notebook.</param>
internal sealed class NotebookText(string file)
{
    private readonly Lazy<byte[]> _bytes = new(() => NotebookFile.ReadBytes(file));

    public string File => file;

    /// <exception cref="NotebookException">The file is missing, too large, or can't be
    /// read.</exception>
    public byte[] Bytes => _bytes.Value;

    /// <exception cref="NotebookException">The file can't be read, or holds no
    /// notebook.</exception>
    public Notebook Read() => NotebookFile.Read(file, Bytes);
}
