namespace Workbook.Site;

/// <summary>The words in which a site says who has made it.</summary>
/// <param name="Footer">HTML for the foot of every page; may be empty.</param>
/// <param name="License">Markdown for the top of the license.</param>
public sealed record SiteNotices(string Footer, string License)
{
    /// <summary>The notices of our own course.</summary>
    public static SiteNotices OfWorkbook { get; } = new(
        "<p>This site is not MIT's own. If you are enrolled in a course, you must follow that course's rules.</p>",
        """
        The workbook follows MIT's course 6.824. It is not MIT's own, and MIT has not endorsed it.
        It contains solutions to the labs: if you are enrolled in a course, you must follow that course's rules.
        """);

    /// <summary>The notices of anybody else's pages.</summary>
    public static SiteNotices OfAuthor { get; } = new(
        Footer: "",
        """
        This was made with the program `workbook`.
        These licenses cover the parts that come with that program, and not the author's own pages.
        """);
}
