using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>
/// A link on the first page: an example, or a starting point for one kind of reader.
/// </summary>
/// <param name="Name">Its name: <c>Word count</c>.</param>
/// <param name="Text">A sentence or two about it.</param>
/// <param name="Href">Its address, relative to the site's folder.</param>
public sealed record CourseLink(string Name, string Text, string Href)
{
    /// <summary>The id of the section that it leads to; empty for a whole page.</summary>
    internal string Section => Href.Split('#') is [_, var section] ? Uri.UnescapeDataString(section) : "";

    /// <summary>The links of one list, without those whose target the site lacks.</summary>
    /// <param name="text">The first page's text.</param>
    /// <param name="heading">The list's heading.</param>
    /// <param name="lectures">The lectures of the site.</param>
    /// <param name="course">The course.</param>
    /// <param name="canPublish">Whether a file of the repository can get a page.</param>
    internal static IReadOnlyList<CourseLink> Of(
        CourseText text,
        string heading,
        IEnumerable<LectureCard> lectures,
        Course course,
        Func<string, bool> canPublish)
    {
        var lectureNames = lectures.Select(lecture => lecture.Name).ToHashSet(StringComparer.Ordinal);
        return
        [
            .. from part in text.Parts
               where part.Name == heading
               from item in part.Items
               let href = ResolveAddress(item.Address)
               where href.Length > 0
               select new CourseLink(item.Name, item.Text, href),
        ];

        string ResolveAddress(string address)
        {
            var links = new PageLinks(lectureNames, course) { Folder = "data/course" };
            var href = links.Rewrite(address);
            if (href == PageLinks.LeftOutHref) return "";
            // Rewrite has recorded the link. It has a File only if its target is no course page.
            if (links.All is not [{ File: { } file }]) return href;

            var hasPage = NotebookFile.IsMarkdown(file) && canPublish(file);
            return hasPage ? href : "";
        }
    }
}
