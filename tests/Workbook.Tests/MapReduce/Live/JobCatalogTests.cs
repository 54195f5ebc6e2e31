using Workbook.MapReduce;

namespace Workbook.Tests.MapReduce.Live;

public sealed class JobCatalogTests
{
    private static string Refused(Action action) => Assert.Throws<MapReduceException>(action).Message;

    [Fact]
    public void Jobs_of_a_library_are_known_by_the_names_of_its_members()
    {
        var jobs = JobCatalog.BuiltIn.With(typeof(OwnJobs).Assembly.Location);
        Assert.Same(OwnJobs.LineLengths, jobs.Find("line-lengths"));
        Assert.NotSame(jobs.Find("lines-with salt"), jobs.Find("lines-with salt"));
        Assert.Contains("lines-with WORD", jobs.Names);
        Assert.Same(Jobs.WordCount, jobs.Find("wc"));
        Assert.DoesNotContain("line-lengths", JobCatalog.BuiltIn.Names);
    }

    [Fact]
    public void An_unknown_or_broken_job_is_refused_in_one_sentence()
    {
        var jobs = JobCatalog.BuiltIn;
        Assert.Equal(
            "The job grep wants its PATTERN behind a space: 'grep PATTERN'.", Refused(() => jobs.Find("grep")));
        Assert.Equal(
            "The job wc takes nothing behind its name; it was given 'now'.", Refused(() => jobs.Find("wc now")));
        Assert.StartsWith("The job 'grep (' cannot be made: RegexParseException", Refused(() => jobs.Find("grep (")));
    }

    [Fact]
    public void A_file_that_is_not_a_library_with_jobs_is_refused()
    {
        Assert.StartsWith(
            "The jobs of nowhere.dll cannot be loaded", Refused(() => JobCatalog.BuiltIn.With("nowhere.dll")));
        var text = Path.ChangeExtension(typeof(OwnJobs).Assembly.Location, ".deps.json");
        Assert.StartsWith($"The jobs of {text} cannot be loaded", Refused(() => JobCatalog.BuiltIn.With(text)));
        Assert.StartsWith(
            "There is no job in", Refused(() => JobCatalog.BuiltIn.With(typeof(FactAttribute).Assembly.Location)));
    }
}
