using Workbook.Check;
using Workbook.Labs;
using Workbook.Rpc;
using Workbook.Sim;
using Workbook.Tests.Labs.Students;

namespace Workbook.Tests.Labs;

/// <summary>The lock lab passes right solutions, and tells wrong ones what happened.</summary>
public sealed class LockLabTests
{
    [Fact]
    public void The_librarys_classes_pass()
    {
        var report = LabReport.Of("All", LockLab.A.Run(seeds: 3), LockLab.B.Run(seeds: 3), LockLab.C.Run(seeds: 3));

        Assert.True(report.Passed, report.ToString());
        Assert.Equal(3, report["TestUnreliableNet"].SometimesReached["a put returns Maybe"]);
    }

    /// <summary>With 10 ms, most replies come after the clerk has given up on them.</summary>
    [Theory]
    [InlineData(10)]
    [InlineData(60)]
    [InlineData(1000)]
    public void A_students_solution_passes_with_any_timeout(int milliseconds) => Assert.Empty(
        SubjectSolutions.Failures(SubjectSolutions.TestsOn(LockMutant.None, milliseconds), Seeds.Count(3)));

    [Theory]
    [InlineData(nameof(LockMutant.NeverSaysMaybe), "TestLostReply", "A put that happened is reported as failed",
        "The server answers c1's put with Done, but the reply is lost.")]
    [InlineData(nameof(LockMutant.RetriesWithNewVersion), "TestLostReply", "A put is sent with another version",
        "c1 then sends a put for version 1, and the server answers Done.")]
    [InlineData(nameof(LockMutant.TakesMaybeAsYes), "TestMaybeTheirs", "Two clients hold the lock",
        "c1's put is lost on its way to the server.")]
    [InlineData(nameof(LockMutant.TakesMaybeAsNo), "TestMaybeMine", "c1 waits for itself",
        "c1 reads door, and gets “c1”, version 3.")]
    [InlineData(nameof(LockMutant.ReleasesAgainAfterMaybe), "TestMaybeReleased", "Two clients hold the lock",
        "c1 puts “” into door, which now has version 4.")]
    [InlineData(nameof(LockMutant.WaitsUntilFreeAfterMaybe), "TestMaybeReleased", "Release never returns",
        "c1 reads door, and gets “c2”, version 3.")]
    public void The_headline_says_what_happened_and_the_picture_shows_why(
        string name, string test, string headline, string cause)
    {
        var run = SubjectSolutions.Named(name).Tests.Single(each => each.Name == test).Run(0);

        Assert.Equal(headline, run.Scenario.Headline);
        Assert.Contains($"<li>{cause}</li>", System.Net.WebUtility.HtmlDecode(run.ToMimeBundle().Html));
    }

    /// <summary>Each answer alone is possible, because either put may have succeeded.</summary>
    [Fact]
    public void The_checker_finds_one_version_with_two_values()
    {
        var order = 0;
        List<VersionCall> calls =
        [
            Call("c1", new("k", "a", 0), new(VersionResult.Maybe)),
            Call("c2", new("k", "b", 0), new(VersionResult.Maybe)),
            Call("c1", null, new(VersionResult.Done, "b", 1)),
        ];
        Assert.Equal(Verdict.Yes, VersionJudge.CheckLinearizability(calls).Verdict);

        calls.Add(Call("c2", null, new(VersionResult.Done, "a", 1)));

        var verdict = VersionJudge.CheckLinearizability(calls);
        Assert.Equal(Verdict.No, verdict.Verdict);
        Assert.Equal("Not linearizable", VersionJudge.ExplainViolation(verdict, calls).Kind);

        VersionCall Call(NodeId client, PutVersion? put, VersionReply answer) =>
            new(client, "k", put, new(++order, 0, default)) { ReturnedAt = new(++order, 0, default), Answer = answer };
    }

    [Fact]
    public void A_class_that_does_nothing_fails_every_test_and_gets_no_hint()
    {
        foreach (var report in new[] { LockLab.A.Run(() => new Mute(), 2), LockLab.B.Run(() => new Mute(), 2) })
        {
            Assert.DoesNotContain(report.Outcomes, outcome => outcome.Passed);
            Assert.Null(report.Diagnosis);
        }
    }

    [Fact]
    public void A_replay_shows_the_fields_of_a_students_lock() => Assert.Contains(
        "door._version",
        LockLab.C.Test(
            "TestMaybeMine", (clerk, name) => new StudentLock(clerk, name, LockMutant.None, 20.Milliseconds()))
            .Run(0).Replay().ToMimeBundle().Html);

    /// <summary>As a server it never answers, and as a clerk it never asks.</summary>
    private sealed class Mute : VersionClerk
    {
        public override Task<VersionReply> Get(string key) => Task.FromResult(new VersionReply(VersionResult.NoKey));

        public override Task<VersionResult> Put(string key, string value, long version) =>
            Task.FromResult(VersionResult.Maybe);
    }
}
