using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Conventions;

/// <summary>A render treats each file that the list of our files lacks as a reader's private one.</summary>
[Slow]
public sealed class WorkbookFilesTests
{
    [Fact]
    public void The_list_has_our_pages_texts_and_data_as_they_are_now()
    {
        var lines = Repository.Files.Where(MayBePublished).Select(file => NotebookFile.IsNotebook(file)
            ? WorkbookFiles.Describe(file, NotebookFile.Read(Repository.FullPath(file)).Cells)
            : file);

        Golden.Check(
            WorkbookFiles.ListFile,
            string.Concat(lines.Select(line => line + "\n")),
            "Accept the change, unless a new file is private.");
    }

    [Fact]
    public void Our_course_lists_all_our_notebooks_and_each_sample_by_its_name()
    {
        var course = CourseFolder.Read(new() { Root = Repository.Root });

        Assert.Empty(course.LeftOut);
        Assert.All(ListedFiles.Find(course), file => Assert.True(ListedFiles.IsNamed(course, file), file));
        Assert.Equal(course.FilePatterns.Count, ListedFiles.FindSamples(course).Count());
    }

    private static bool MayBePublished(string file) => file.Split('/') switch
    {
        ["data", "course" or "recordings", ..] or ["tests", "frozen", ..] or [['.', ..], ..] => false,
        ["notebooks" or "data", ..] => true,
        ["lib", ..] => Path.GetExtension(file) is ".md" or ".tsv",
        _ => NotebookFile.IsMarkdown(file),
    };
}
