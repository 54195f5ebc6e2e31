using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Does what a render tells the author of a course without a list of pages.</summary>
internal static class SuggestedPages
{
    /// <summary>Pastes the suggested list into <c>course.yml</c>, unless that has a list.</summary>
    public static void Accept(RenderOptions options)
    {
        try
        {
            CourseFolder.Read(options);
        }
        catch (CommandException error) when (error.Message.Split("\n\n") is [_, var list])
        {
            File.AppendAllText(Path.Combine(options.EmptyCourse.CourseFileFolder, CourseFile.Name), $"\n{list}\n");
        }
    }
}
