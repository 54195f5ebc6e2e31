using System.Diagnostics;
using Workbook.Site.Tests.Running;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

public sealed class NewCommandTests
{
    [Fact, Slow]
    public async Task The_workflow_takes_no_warning_for_an_error_and_uses_the_same_actions_as_ours()
    {
        using var folder = new TemporaryFolder();
        await CommandLine.RunAsync(folder.Path, "new", ".");

        var theirs = File.ReadAllText(Path.Combine(folder.Path, ".github/workflows/pages.yml"));
        var ours = File.ReadAllText(Path.Combine(Grading.Classroom.Root, ".github/workflows/pages.yml"));

        Assert.Contains("CI: false", theirs);
        Assert.Equal(ListActions(ours), ListActions(theirs));

        static IEnumerable<string> ListActions(string workflow) =>
            workflow.Split('\n').Where(line => line.Contains("uses:")).Select(line => line.Trim()).Distinct();
    }

    [Fact, Slow]
    public async Task Git_takes_a_new_course_without_submissions_grades_and_keys()
    {
        using var folder = new TemporaryFolder();
        string[] privateFiles =
            ["submissions.zip", "CS425-Lab 2.zip", "Lab2-Submissions/1001.ipynb", "grades/lab-2/grades.csv", ".env"];
        foreach (var file in privateFiles.Append("submissions.ipynb")) folder.Write(file, "text");
        await CommandLine.RunAsync(folder.Path, "new", ".");

        await CommandLine.RunAsync(new ProcessStartInfo("git", ["-C", folder.Path, "init"]));
        var added = await CommandLine.RunAsync(new ProcessStartInfo("git", ["-C", folder.Path, "add", "--all", "-v"]));

        Assert.All(["course.yml", "submissions.ipynb"], file => Assert.Contains(file, added.Output));
        Assert.All(privateFiles, file => Assert.DoesNotContain(file, added.Output));
    }
}
