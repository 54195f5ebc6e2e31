using System.Net;
using System.Reflection;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.DotNet.Interactive.Formatting;
using Workbook.Bitcoin;
using Workbook.Check;
using Workbook.KeyValue;
using Workbook.MapReduce.Cluster;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Check;

public sealed partial class RuleFindingTests
{
    private static readonly RuleFinding Rule = new("checking", "§1", "numbers become odd");

    [Fact]
    public void A_row_says_how_many_seeds_it_took_and_how_to_repeat_the_counterexample()
    {
        var row = Rule.FromScenario(20, schedule => Odd(schedule, 7));

        Assert.Equal((8, "13 of 20"), (row.SeedsNeeded, row.FailureRate));
        Assert.Matches(@"^Odd\(\d+, 7\)$", row.ReproCode);
        Assert.Equal($"It was {Regex.Match(row.ReproCode!, @"\d+").Value}.", row.Observed);
    }

    [Fact]
    public void A_row_that_is_not_made_smaller_shows_the_first_that_went_wrong()
    {
        var row = (Rule with { IsShrunk = false }).FromScenario(20, schedule => Odd(schedule, 7));

        Assert.Equal("It was 7.", row.Observed);
        Assert.Equal("Odd(7, 7)", row.ReproCode);
        Assert.Null(row.Faults);
    }

    [Fact]
    public void Where_nothing_goes_wrong_the_row_has_nothing_to_repeat()
    {
        var row = Rule.FromScenario(3, schedule => Odd(schedule, 7));

        Assert.Equal(("nothing", "0 of 3"), (row.Observed, row.FailureRate));
        Assert.Null(row.ReproCode);
        Assert.Null(row.SeedsNeeded);
        Assert.Null(row.Events);
    }

    [Fact]
    public void A_recorded_seed_is_run_in_place_of_a_search_and_the_row_says_so()
    {
        HashSet<ulong> tried = [];
        var table = TableOf(schedule =>
        {
            tried.Add(schedule.Seed);
            return Odd(schedule, 7);
        });

        var found = table.ReplayOrExplore(20, [new("checking", "", 42)]);

        Assert.StartsWith("An earlier search found seed 42 and shrank", RuleRow.FormatSubtitle(found.Rows[0]));
        Assert.Equal("It was 42.", found.Rows[0].Observed);
        Assert.Contains("\"seeds\":null,\"replayed\":42,", found.ToJson());
        Assert.Equal(42UL, Assert.Single(tried));
    }

    [Theory]
    [InlineData("another rule", "", "seed 42")]
    [InlineData("checking", "another property", "seed 42")]
    [InlineData("checking", "", "seed 3")]
    [InlineData("checking", "", "seed 99")]
    public void A_missing_or_stale_seed_falls_back_to_the_search(string rule, string property, string seed)
    {
        var table = TableOf(schedule => schedule.Seed == 99 ? throw new TimeoutException() : Odd(schedule, 7));

        var found = table.ReplayOrExplore(20, [new(rule, property, seed)]);

        Assert.StartsWith("13 of 20 runs went wrong. It took 8 seeds", RuleRow.FormatSubtitle(found.Rows[0]));
    }

    [Fact]
    public void Findings_show_themselves_as_a_table_and_as_facts()
    {
        var found = new RuleFindings(
            "A <system>", [Rule.FromScenario(20, schedule => Odd(schedule, 7)), Rule.WithCost("Twice the time.")]);

        Assert.Equal(
            ["application/vnd.workbook.rules+json", "text/html", "text/plain"],
            Formatter.GetPreferredMimeTypesFor(typeof(RuleFindings)).Order());
        var facts = JsonNode.Parse(found.ToDisplayString("application/vnd.workbook.rules+json"))!;
        Assert.Equal("A <system>", (string?)facts["system"]);
        var first = facts["rules"]![0]!;
        Assert.Equal(
            ("checking", 20, 13, 8L),
            ((string?)first["rule"], (int)first["runs"]!, (int)first["wrong"]!, (long)first["seeds"]!));
        Assert.Equal(found.Rows[0].ReproCode, (string?)first["repeat"]);
        Assert.Equal("Twice the time.", (string?)facts["rules"]![1]!["cost"]);
        Assert.Contains("A &lt;system&gt;", found.ToDisplayString("text/html"));
        Assert.Contains(found.Rows[0].ReproCode!, found.ToDisplayString("text/plain"));
    }

    [Theory]
    [InlineData("OneConfigurationAtATime", "One configuration at a time")]
    [InlineData("OwnClientId", "Own client ID")]
    [InlineData("a check by GFS", "A check by GFS")]
    public void The_table_has_two_columns_and_names_a_rule_in_words(string rule, string words) => Assert.Matches(
        $@"\n{words} +numbers become odd$",
        new RuleFindings("Numbers", [Rule with { Rule = rule }]).ToTable().ToText());

    [Fact]
    public void A_row_opens_its_story_and_then_its_small_print()
    {
        var found = new RuleFindings("Numbers", [Rule.FromScenario(20, schedule => Odd(schedule, 7))]);

        Assert.Matches(
            @"(?s)odd</span></summary>\s*<!--later-->.*It was \d+.*<!--/later--><small>13 of 20 .*8 seeds.*§1.*Odd\(",
            WebUtility.HtmlDecode(found.ToMimeBundle().Html));
    }

    [Fact]
    public void A_story_is_told_once_for_all_MIME_types()
    {
        var told = 0;
        var row = Rule.FromScenario(20, schedule => Odd(schedule, 7)) with { WithRule = Counted };
        var found = new RuleFindings("Numbers", [row]);

        foreach (var type in Formatter.GetPreferredMimeTypesFor(typeof(RuleFindings))) found.ToDisplayString(type);

        Assert.Equal(1, told);

        ScenarioRun Counted(Schedule schedule)
        {
            told++;
            return Odd(schedule, ulong.MaxValue);
        }
    }

    [Fact]
    public void A_picture_of_the_counterexample_is_among_the_facts()
    {
        var rules = MapReduceRules.All with { FirstCompletionOnly = false };
        var found = MapReduceRules.Table.Explore(30);

        var facts = JsonNode.Parse(found.ToJson())!["rules"]!
            .AsArray()
            .Single(rule => (string?)rule!["rule"] == "FirstCompletionOnly")!;
        Assert.Contains("<svg", (string?)facts["picture"]);
        Assert.Contains("<svg", (string?)facts["overview"]);
        var schedule = Regex.Match((string)facts["repeat"]!,
            @"^MapReduceScenarios\.WordCount\(""(.+)"", MapReduceRules\.All with \{ FirstCompletionOnly = false \}\)$");
        Assert.Equal((string?)facts["seen"], MapReduceScenarios.WordCount(schedule.Groups[1].Value, rules).Message);
    }

    /// <summary>
    /// The lines name scenarios and rules as they are written; a renamed one must not be left
    /// behind in a text.
    /// </summary>
    [Fact, Slow]
    public void Every_line_names_a_scenario_and_a_rule_that_exist()
    {
        RuleFinding[] rows =
        [
            .. RaftRules.Table.Explore(2).Rows,
            .. KeyValueRules.Table.Explore(2).Rows,
            .. BitcoinRules.Table.Explore(1).Rows,
        ];
        var lines = rows.Select(row => row.ReproCode).OfType<string>().ToList();

        // A rule with a scripted story is not shrunk, so a plain seed repeats its run.
        Assert.Contains(rows, row => row is { ScriptedStory: not null, ReproCode: not null });
        Assert.All(
            rows.Where(row => row.ScriptedStory is not null), row => Assert.DoesNotContain("\"", row.ReproCode ?? ""));
        var scripted = new RuleRow(rows.First(row => row is { ScriptedStory: not null, ReproCode: not null }));
        Assert.DoesNotContain("To repeat that run", scripted.ToHtml());
        Assert.Contains("scripted", $"{scripted.ToFacts()["caveat"]}");
        Assert.True(lines.Count > 15, string.Join('\n', lines));
        Assert.All(lines, line =>
        {
            var scenario = ScenarioCall().Match(line);
            var methods = Find(scenario.Groups["type"].Value).GetMethods(BindingFlags.Public | BindingFlags.Static)
                .Select(method => method.Name);
            Assert.Contains(scenario.Groups["method"].Value, methods);
            Assert.All(RuleOff().Matches(line), off =>
                Assert.Equal(
                    typeof(bool), Find(off.Groups["type"].Value).GetProperty(off.Groups["rule"].Value)?.PropertyType));
            Assert.DoesNotContain("rule.", line);
        });
    }

    private static Type Find(string name) =>
        Library.PublicTypes.Single(type => type.Name == name);

    private static RuleTable<object> TableOf(Func<Schedule, ScenarioRun> scenario) =>
        new("Numbers") { { "checking", "§1", "numbers become odd", (Schedule seed, bool _) => scenario(seed) } };

    private static ScenarioRun Odd(Schedule schedule, ulong least)
    {
        var run = new Simulation(schedule);
        run.RunFor(1.Seconds());
        return new ScenarioRun(schedule.Seed >= least ? $"It was {schedule.Seed}." : null, run);
    }

    [GeneratedRegex(@"^(?<type>\w+)\.(?<method>\w+)\(")]
    private static partial Regex ScenarioCall();

    [GeneratedRegex(@"(?<type>\w+Rules)\.All with \{ (?<rule>\w+) = false \}")]
    private static partial Regex RuleOff();
}
