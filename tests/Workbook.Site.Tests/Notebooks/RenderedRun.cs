using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Publishing;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Notebooks;

/// <summary>The outputs of the course's notebooks.</summary>
internal static class RenderedRun
{
    /// <summary>Takes the last render's run, unless its code has changed.</summary>
    internal static async Task<(Notebook, NotebookRun)> ReadAsync(string lecture)
    {
        var options = new RenderOptions { Root = Repository.Root };
        var course = CourseFolder.Read(options);
        var cache = new ContentCache(Repository.FullPath(".workbook/cache"), ignoresOldEntries: false);
        var text = new NotebookText(course.Pages.Single(page => page.Name == lecture).File, course);
        var rendered = await new LectureSource(options, course, cache, NotebookRunner.RunAsync)
            .RunAsync(text, new Progress<CellProgress>(), TestContext.Current.CancellationToken);
        Assert.Empty(rendered.Failures);
        return rendered.ReadContent!();
    }
}
