using Workbook.Draw;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// A snapshot of a page's file, taken on first use. Its key, its run, its page and its download
/// all come from this text, even if an editor or a cell changes the file meanwhile.
/// </summary>
internal sealed class NotebookText
{
    private readonly Course _course;
    private readonly Lazy<byte[]> _bytes;
    private readonly Lazy<IReadOnlyList<Cell>> _writtenCells;
    private readonly Lazy<PublicCells> _publicCells;

    /// <param name="file">A notebook, or a Markdown file, which counts as one text cell.</param>
    /// <param name="course">The course of the page.</param>
    public NotebookText(string file, Course course)
    {
        File = file;
        _course = course;
        _bytes = new(() => NotebookFile.ReadConverted(file));
        _writtenCells = new(ReadCells);
        _publicCells = new(() => PublicCells.Of(_writtenCells.Value, file, course));
    }

    public string File { get; }

    /// <inheritdoc cref="Course.NameOf"/>
    public string Name => _course.NameOf(File);

    /// <inheritdoc cref="Course.LabelOf"/>
    public string Label => _course.LabelOf(File);

    public bool IsMarkdown => NotebookFile.IsMarkdown(File);

    /// <summary>
    /// Changes with the file, with the code that it loads, and with the cells that are private.
    /// Empty if it can't be opened.
    /// </summary>
    public string Hash => field ??= ReadOr("", () => TextHash.OfUtf8(_bytes.Value))
        + ReadOr("", StampLoadedCode)
        + ReadOr("", () => $" {_publicCells.Value.Cells.Count(cell => cell.IsWithheld || cell.IsPrivateCode)}");

    /// <inheritdoc cref="PublicCells.WithheldSolutions"/>
    public int WithheldSolutions => ReadOr(0, () => _publicCells.Value.WithheldSolutions);

    /// <summary>Whether it has code that isn't ours, so that nobody knows what its cells read.</summary>
    public bool HasAuthorCode => ReadOr(false, () => _writtenCells.Value.Any(cell => cell.IsFilledCode)
        && !_course.Policy.WorkbookFiles.HasOurCode(_course.PublicPathOf(File), _writtenCells.Value));

    /// <summary>The notebook as a render runs it: see <see cref="PublicCells"/>.</summary>
    /// <exception cref="NotebookException">The file can't be read, or must not be published.</exception>
    public Notebook Read() => new(File, MarkdownText.EnsureTitle(_publicCells.Value.Cells));

    /// <summary>The notebook as readers get it.</summary>
    /// <exception cref="NotebookException">The file can't be read, or must not be published.</exception>
    public byte[] CreateDownload()
    {
        var cells = ShownCells.RemoveCode(new Notebook(File, _publicCells.Value.Cells)).Cells;
        return KernelSecret.RemoveFrom(NotebookDownload.Create(File, _bytes.Value, cells));
    }

    /// <summary>The code that doesn't run, because it is private, above one of the cells.</summary>
    public IEnumerable<string> ListWithheldCode(string cellId) =>
        from cell in _writtenCells.Value.Zip(Read().Cells).TakeWhile(cell => cell.First.Id != cellId)
        where cell.Second is { IsWithheld: true, Kind: CellKind.Code }
        select cell.First.Source;

    /// <summary>One sentence if removed code takes Run away from other cells; or null.</summary>
    public string? DescribeLostRuns()
    {
        var count = ReadOr(0, () => _publicCells.Value.Cells.Count(
            cell => cell.NeedsPrivateCode && !cell.HasTag(CellTag.RemoveCell, CellTag.RemoveInput)));
        if (count == 0) return null;

        return $"{Label}: readers can't run {Words.Count(count, "cell")} without your removed code; "
            + $"to publish it in a fold, use {CellTag.Describe(File, CellTag.HideCell, CellTag.HideInput)}, "
            + "or move any #r and using lines into a separate cell without comments, if only those are needed.";
    }

    public DraftState ReadDraftState()
    {
        try
        {
            return PublicCells.FindFrontMatter(_writtenCells.Value)?.Draft ?? DraftState.None;
        }
        catch (NotebookException)
        {
            // A broken file could still be published by a link, or as data.
            var text = ReadOr("", ReadRawText);
            if (IsMarkdown) return FrontMatter.Read(text)?.Draft ?? DraftState.None;
            return FrontMatter.HasDraftKey(text) ? DraftState.Unclear : DraftState.None;
        }
    }

    private static T ReadOr<T>(T valueIfUnreadable, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (NotebookException)
        {
            // Its page reports the reason.
            return valueIfUnreadable;
        }
    }

    private string StampLoadedCode()
    {
        if (!HasAuthorCode) return "";

        var named = new NamedFiles(Read());
        return string.Concat(
            from path in named.Scripts.Concat(named.Libraries.Where(library => !LibraryFiles.IsWorkbook(library)))
            select $" {System.IO.File.GetLastWriteTimeUtc(path).Ticks}");
    }

    private string ReadRawText()
    {
        using var reader = new StreamReader(new MemoryStream(NotebookFile.ReadBytes(File)));
        return reader.ReadToEnd();
    }

    private IReadOnlyList<Cell> ReadCells()
    {
        if (!IsMarkdown) return NotebookFile.Read(File, _bytes.Value).Cells;

        var text = NotebookFile.Decode(File, _bytes.Value).ReplaceLineEndings("\n");
        return [new Cell("text", CellKind.Markdown, text, Tags: [])];
    }
}
