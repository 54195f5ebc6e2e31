using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Workbook.Labs;

namespace Workbook.GoLab;

/// <summary>Chooses the tests, and plays them on all cores.</summary>
internal static class GoSuite
{
    /// <summary>In each part, our scripted tests follow those of the course.</summary>
    private static readonly string[] FirstScriptedTests =
        ["TestLateVotes", "TestLateAppend", "TestPersistVote", "TestSnapshotLate"];

    private static readonly string[] ScriptedTests =
        [.. Lab2.Parts.SelectMany(part => part.Tests.SkipWhile(test => !FirstScriptedTests.Contains(test)))];

    /// <summary>All tests. The scripted ones come first: they are short, and find most.</summary>
    private static readonly string[] AllTests = [.. ScriptedTests.Union(Lab2.Parts.SelectMany(part => part.Tests))];

    public static string PartOf(string test) => Lab2.Parts.Single(part => part.Tests.Contains(test)).Name;

    /// <summary>The tests that have these names, or all tests if there are no names.</summary>
    public static string[] ChooseTests(string[] names)
    {
        foreach (var name in names)
        {
            if (!AllTests.Any(test => IsSelectedBy(test, name)))
                throw new BadInputException($"There is no test “{name}”: name one such as TestRejoin, or 2A to 2D.");
        }

        if (names.Length == 0) return [.. AllTests];
        return [.. AllTests.Where(test => names.Any(name => IsSelectedBy(test, name)))];
    }

    /// <summary>
    /// A name is that of the test, of its part, or both, as in the course: <c>TestRejoin2B</c>.
    /// Raft is lab 3 since 2024, so <c>3B</c> means <c>2B</c>.
    /// </summary>
    private static bool IsSelectedBy(string test, string name)
    {
        const string NotEmpty = "(?=.)";
        var partLetter = PartOf(test)[1];
        return Regex.IsMatch(name, $"^{NotEmpty}({test})?([23]{partLetter})?$", RegexOptions.IgnoreCase);
    }

    /// <summary>Returns the exit code.</summary>
    public static int Run(GoProgram program, string[] tests, ulong firstSeed, int seeds, GoReport report)
    {
        // A Raft that can't get through a calm election would fail every test in the same way.
        var probe = new GoRun(program, "TestInitialElection", seed: 0);
        var messagesSent = probe.Play().Scenario.Run.Network.Sent;
        if (probe.HasCrashed)
        {
            report.Add([probe]);
            return report.Finish("No other test was run, because a server fails even without faults.");
        }

        if (messagesSent == 0)
            throw new BadInputException("Your Raft sends no RPC in 5 s, like the skeleton: write its election first.");

        const string NoSnapshots = "Part 2D was not run: it needs the Snapshot and ApplyMsg of a skeleton since 2021.";
        var runnableTests = tests.Where(test => probe.HasSnapshots || PartOf(test) != "2D").ToList();
        if (runnableTests is []) throw new BadInputException(NoSnapshots);

        var finishedRunsByTest = runnableTests.ToDictionary(test => test, _ => new List<GoRun>());
        var runs =
            from test in runnableTests
            from offset in Enumerable.Range(0, seeds)
            select new GoRun(program, test, firstSeed + (ulong)offset);
        try
        {
            Parallel.ForEach(
                Partitioner.Create(runs, EnumerablePartitionerOptions.NoBuffering),
                new() { MaxDegreeOfParallelism = Environment.ProcessorCount },
                run =>
                {
                    run.Play();
                    lock (finishedRunsByTest)
                    {
                        finishedRunsByTest[run.Test].Add(run);
                        if (finishedRunsByTest[run.Test].Count == seeds) report.Add(finishedRunsByTest[run.Test]);
                    }
                });
        }
        catch (AggregateException error) when (error.InnerException is BadInputException refusal)
        {
            throw refusal;
        }

        return report.Finish(runnableTests.Count < tests.Length ? NoSnapshots : null);
    }
}
