using Workbook.Check;
using Workbook.MapReduce.Cluster;

namespace Workbook.Tests.MapReduce.Cluster;

public sealed class RulesTests
{
    [Fact]
    public void With_all_rules_on_nothing_goes_wrong_whatever_fails()
    {
        var found = Explore.Seeds(Seeds.Count(400), seed => MapReduceScenarios.WordCount(seed, MapReduceRules.All));
        if (found.Violations.Count > 0) Assert.Fail($"{found}");
        foreach (var sometimes in new[]
        {
            "a backup of a map task", "a backup of a reduce task", "a map task finished twice",
            "a reduce task finished twice", "a worker died during a map", "a worker died during a reduce",
            "a finished map's output was lost",
        })
        {
            Assert.True(found.SometimesReached.GetValueOrDefault(sometimes) > 0, $"No run met “{sometimes}”.");
        }
    }

    public static TheoryData<string, string> RulesOff => new()
    {
        { nameof(MapReduceRules.AtomicRename), "is garbled" },
        { nameof(MapReduceRules.FirstCompletionOnly), "A count is too large" },
        { nameof(MapReduceRules.RerunCompletedMaps), "not done" },
        { nameof(MapReduceRules.ReduceWaitsForAllMaps), "A count is too small" },
        { nameof(MapReduceRules.SamePartitionEverywhere), "One word gets two results" },
    };

    [Theory]
    [MemberData(nameof(RulesOff))]
    public void With_the_rule_off_its_anomaly_is_found(string rule, string anomaly)
    {
        var without = MapReduceRules.All with { };
        typeof(MapReduceRules).GetProperty(rule)!.SetValue(without, false);
        var found = Explore.Seeds(Seeds.Count(80), seed => MapReduceScenarios.WordCount(seed, without));
        Assert.Contains(found.Violations, run => run.Violation.Contains(anomaly));
        TestContext.Current.TestOutputHelper!.WriteLine(found.ToString());
        Assert.NotNull(found.Counterexample!.Message);
        Assert.Null(MapReduceScenarios.WordCount(found.Counterexample.Run.Schedule).Message);
    }

    [Fact]
    public void A_job_whose_workers_all_stay_down_is_not_blamed_on_a_rule()
    {
        var run = MapReduceScenarios.WordCount("seed 40 faults 2-4", new() { RerunCompletedMaps = false });

        Assert.Single(run.Run.Nodes, node => node.IsUp);
        Assert.Null(run.Message);
    }

    [Fact]
    public void A_map_that_is_not_a_function_shows_two_inputs_at_once()
    {
        Assert.Empty(
            Explore.Seeds(Seeds.Count(80), seed => MapReduceScenarios.NondeterministicMap(seed, deterministic: true))
                .Violations);
        var found =
            Explore.Seeds(Seeds.Count(80), seed => MapReduceScenarios.NondeterministicMap(seed, deterministic: false));
        TestContext.Current.TestOutputHelper!.WriteLine(found.ToString());
        Assert.Contains(found.Violations, run => run.Violation.Contains("mixes two runs"));
    }

    [Fact]
    public void A_combiner_that_is_not_associative_gives_wrong_means()
    {
        Assert.Empty(
            Explore.Seeds(Seeds.Count(40), seed => MapReduceScenarios.MeanLength(seed, associative: true)).Violations);
        Assert.NotEmpty(
            Explore.Seeds(Seeds.Count(40), seed => MapReduceScenarios.MeanLength(seed, associative: false)).Violations);
    }
}
