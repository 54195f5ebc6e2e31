namespace Workbook.Site.Pages;

/// <summary>One searchable place in the site: a section's text, or one piece of code.</summary>
/// <param name="Page">The page's address, relative to the site's folder.</param>
/// <param name="Title">The page's title.</param>
/// <param name="Section">The heading above the place; empty above the first heading.</param>
/// <param name="Id">The id of the element to lead to; empty for the top of the page.</param>
/// <param name="Text">Plain text; empty for code.</param>
/// <param name="Code">Code; empty for text.</param>
public sealed record SearchRecord(string Page, string Title, string Section, string Id, string Text, string Code)
{
    /// <summary>
    /// A type's methods and properties, each with its line: <c>Start:40 Crash:52</c>. There are
    /// thousands, so they have no records of their own.
    /// </summary>
    public string Members { get; init; } = "";
}

/// <summary>Gathers the records of one page while it is read from top to bottom.</summary>
/// <param name="page">The page's address, relative to the site's folder.</param>
/// <param name="title">The page's title.</param>
internal sealed class SearchRecords(string page, string title)
{
    private readonly List<SearchRecord> _records = [];
    private readonly List<string> _paragraphs = [];
    private string _section = "";
    private string _id = "";

    /// <summary>Whether the page has reached a solution, which a search must not give away.</summary>
    public bool IsInSolution { get; set; }

    /// <summary>A new section begins.</summary>
    public void BeginSection(string section, string id)
    {
        if (IsInSolution) return;

        EndSection();
        _section = section;
        _id = id;
    }

    /// <summary>Text of the section.</summary>
    public void AddText(string text)
    {
        if (!IsInSolution && !string.IsNullOrWhiteSpace(text)) _paragraphs.Add(text.Trim());
    }

    /// <summary>A piece of code in the section.</summary>
    public void AddCode(string code, string id)
    {
        if (IsInSolution || SolutionMarks.FindLine(code) is not null) return;
        _records.Add(new SearchRecord(page, title, _section, id, Text: "", code.Trim()));
    }

    /// <summary>All records so far.</summary>
    public IReadOnlyList<SearchRecord> ToArray()
    {
        EndSection();
        return [.. _records];
    }

    private void EndSection()
    {
        if (_paragraphs.Count > 0 || _section.Length > 0)
            _records.Add(new SearchRecord(page, title, _section, _id, string.Join('\n', _paragraphs), Code: ""));
        _paragraphs.Clear();
        _section = "";
        _id = "";
    }
}
