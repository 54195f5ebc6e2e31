using Workbook.Stages;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Conventions;

/// <summary>
/// Each rule of the library prevents one kind of mistake, and data/course/mistakes.md says which.
/// </summary>
public sealed class MistakesTests
{
    private const string File = "data/course/mistakes.md";

    [Fact]
    public void Each_rule_of_each_system_has_one_kind_of_mistake()
    {
        var rules = GoldenStoryTests.Tables.Values
            .SelectMany(table => table.Names.Select(rule => $"{table.System}: {rule}")).ToHashSet();
        var sorted = Sorted().Select(entry => entry.Rule).ToList();

        Assert.True(rules.Count > 200);
        Complaints.None(
        [
            .. rules.Except(sorted)
                .Select(rule => $"“{rule}” is missing in {File}: enter it under the mistake that it prevents."),
            .. sorted.Except(rules).Select(rule =>
                $"“{rule}” stands in {File}, and no system has that rule: take it out, or write it as the rule table does."),
            .. sorted.CountBy(rule => rule)
                .Where(rule => rule.Value > 1)
                .Select(rule => $"“{rule.Key}” stands in {File} {rule.Value} times; keep one."),
        ]);
    }

    /// <summary>The atlas invites its reader to cause them all.</summary>
    [Fact]
    public void Each_kind_of_mistake_can_be_caused_in_a_challenge()
    {
        var switchedOff = (from type in Scenarios.Stages.Values
                           let run = new StageRun(type, StageScript.Read(""))
                           from challenge in run.Challenges
                           select run.Stage.NameInAtlas(StageScript.Read(challenge.SolutionScript).DisabledRule))
                               .ToHashSet();

        Complaints.None(
            from kind in Sorted().GroupBy(entry => entry.Kind, entry => entry.Rule)
            where !switchedOff.Overlaps(kind)
            select $"No challenge switches off a rule of “{kind.Key}”, so no reader can light that dot of the atlas.");
    }

    /// <summary>Proof of work and Redis's <c>WAIT</c> are in no table, and have no dot.</summary>
    [Fact]
    public void Each_rule_on_a_stage_has_its_dot_in_the_atlas() => Complaints.None(
        Scenarios.Stages.Keys.Select(name => Scenarios.Stage(name))
            .SelectMany(stage => stage.Rules.Select(rule => stage.NameInAtlas(rule.Name)))
            .Except([.. Sorted().Select(entry => entry.Rule), "Bitcoin: CheckProofOfWork", "WaitForReplica"])
            .Select(rule => $"“{rule}” is not in {File}: override NameInAtlas in its stage."));

    private static IEnumerable<(string Kind, string Rule)> Sorted() =>
        from section in System.IO.File.ReadAllText(Repository.FullPath(File)).Split("\n## ")
        let lines = section.Split('\n')
        from line in lines
        where line.StartsWith("- ", StringComparison.Ordinal)
        let parts = line[2..].Split(": ", 2)
        from rule in parts[1].Split(',', StringSplitOptions.TrimEntries)
        select (lines[0], $"{parts[0]}: {rule}");
}
