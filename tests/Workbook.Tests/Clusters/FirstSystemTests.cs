using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Clusters.FirstSystem;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Clusters;

/// <summary>
/// The page that takes a newcomer from nothing to a system of their own: its code compiles, and
/// does what the page says.
/// </summary>
public sealed partial class FirstSystemTests
{
    [Fact]
    public void The_code_on_the_page_is_the_code_that_is_compiled()
    {
        var source = Repository.Text("tests/Workbook.Tests/Clusters/FirstSystem.cs").ReplaceLineEndings("\n");
        var blocks = Code()
            .Matches(Repository.Text("data/guides/own-protocol.md").ReplaceLineEndings("\n").Split("\n## ")[1])
            .Select(block => block.Groups[1].Value)
            .ToList();

        Assert.Equal(6, blocks.Count);
        Assert.All(blocks.SkipLast(1), block => Assert.Contains(block, source, StringComparison.Ordinal));
    }

    [Fact]
    public void An_acknowledged_write_survives_the_first_server() =>
        Assert.Equal("1", new PairCluster().Put("x", "1").Crash("s1").Get("x"));

    [Fact]
    public void Both_servers_keep_two_simultaneous_appends() => Assert.All(Enumerable.Range(0, 20), seed =>
    {
        var pair = new PairCluster((ulong)seed);

        pair.Do("c2", client => client.Append("x", "b")).Append("x", "a").RunFor(1.Seconds());

        Assert.Matches("^(ab|ba)$", pair.Get("x"));
        Assert.Equal(pair.Get("x"), pair.Crash("s1").Get("x"));
    });

    [Fact]
    public void The_primary_confirms_no_write_that_the_backup_lacks() =>
        Assert.Equal("1", new PairCluster().Cut("s1", "s2").Put("x", "1").Crash("s1").Get("x", client: "c2"));

    [Fact, Slow]
    public void The_pair_is_linearizable_under_concurrent_clients_and_faults() =>
        Explore.Seeds(50, seed => PairScenarios.Failover(seed)).AssertYes();

    [Fact, Slow]
    public void The_table_finds_the_lost_write_by_the_rules_name()
    {
        var row = Assert.Single(PairRules.Table.Explore(50).Rows);

        Assert.Equal("CopyFirst", row.Rule);
        Assert.Matches(
            @"^PairScenarios\.Failover\(.*, PairRules\.All with \{ CopyFirst = false \}\)$", row.ReproCode);
        Assert.Contains(
            "no rule Copy; it has CopyFirst", Assert.Throws<ArgumentException>(() => PairRules.Table["Copy"]).Message);
    }

    [Fact]
    public void A_cluster_without_a_recorder_says_why_it_has_no_replay() => Assert.Contains(
        "sets no Recorder", Assert.Throws<InvalidOperationException>(() => new PairCluster().Replay()).Message);

    [GeneratedRegex("```csharp\n(.*?)```", RegexOptions.Singleline)]
    private static partial Regex Code();
}
