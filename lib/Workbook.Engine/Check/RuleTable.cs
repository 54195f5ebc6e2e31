using System.Collections;
using System.Runtime.CompilerServices;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>A rule of a system, and the scenario that goes wrong without it.</summary>
/// <param name="Name">
/// The name of the property that switches it off, or a few words if there is no such property.
/// </param>
/// <param name="Source">Its place in the paper or the specification: <c>§5.4.2</c>.</param>
/// <param name="Prevents">The harm that it prevents, as the end of a sentence.</param>
public sealed record Rule<TRules>(string Name, string Source, string Prevents)
{
    /// <summary>All rules but this one; null where it is not one of the system's own.</summary>
    public TRules? Without { get; init; }

    /// <summary>
    /// The scenario, a function of its schedule and of whether the rule is on. It is null for a
    /// rule that only saves a cost.
    /// </summary>
    public Func<Schedule, bool, ScenarioRun>? Scenario { get; init; }

    /// <summary>
    /// The minimum number of seeds to explore, for an anomaly that is rare; 1 by default.
    /// </summary>
    public int MinSeeds { get; init; } = 1;

    /// <summary>
    /// The scenario without the rule as a reader would write it: a function of its schedule.
    /// </summary>
    internal string CodeWithoutRule { get; init; } = "";

    /// <summary>
    /// The scenario as its table names it: <c>RaftScenarios.Figure8</c>, or a lambda.
    /// </summary>
    internal string ScenarioCode { get; init; } = "";

    internal Func<string>? Cost { get; init; }
}

/// <summary>
/// A system's rules, each with the scenario that shows its purpose. <see cref="Explore"/> switches
/// them off one at a time, and finds, shrinks and draws a run that goes wrong.
/// </summary>
/// <typeparam name="TRules">The system's rules: a record with a flag for each. All are on
/// in a new record.</typeparam>
/// <param name="system">The system's name: <c>Raft</c>.</param>
/// <param name="allOn">A scenario that is explored with all rules on as well, to show that it
/// breaks nothing by itself; none when left out.</param>
/// <param name="isShrunk">
/// Whether failing runs are shrunk. Otherwise the first one is shown as it is, which suits runs
/// that are always long.
/// </param>
/// <param name="scripted">Gives a rule's story as scripted by hand, or null to tell the
/// counterexample that was found.</param>
/// <param name="allOnText">The compiler fills it in.</param>
/// <example><code>
/// public static RuleTable&lt;ChainRules> Table { get; } = new("Chain replication")
/// {
///     { nameof(ReplyFromTail), "§3", "a client is told “done” and then reads the old value",
///         ChainScenarios.TheQuestion },
/// };
/// </code></example>
public sealed class RuleTable<TRules>(
    string system,
    Func<Schedule, TRules, ScenarioRun>? allOn = null,
    bool isShrunk = true,
    Func<string, Story?>? scripted = null,
    [CallerArgumentExpression(nameof(allOn))] string allOnText = "")
    : IEnumerable<Rule<TRules>>, IRuleTable where TRules : class, new()
{
    private readonly List<Rule<TRules>> _rules = [];
    private readonly Dictionary<string, RuleExplanation> _explanationByRule = [];

    string IRuleTable.System => system;

    IEnumerable<string> IRuleTable.Names => _rules.Select(rule => rule.Name);

    IEnumerable<(string Name, Func<Schedule, bool, ScenarioRun> Scenario, string Text)> IRuleTable.Scenarios =>
        _rules.Where(rule => rule.Scenario is not null).Select(rule => (rule.Name, rule.Scenario!, rule.ScenarioCode));

    Story? IRuleTable.FindScriptedStory(string name) => FindScriptedStory(name);

    /// <summary>The rule with that name.</summary>
    /// <exception cref="ArgumentException">There is none.</exception>
    public Rule<TRules> this[string name]
    {
        get
        {
            if (_rules.Find(rule => rule.Name == name) is { } match) return match;
            var knownNames = string.Join(", ", _rules.Select(rule => rule.Name));
            throw new ArgumentException($"{system} has no rule {name}; it has {knownNames}.");
        }
    }

    /// <summary>Adds one of the system's own rules.</summary>
    /// <param name="name">The name of the member: <c>nameof(RaftRules.PersistVote)</c>.</param>
    /// <param name="source">Its place in the paper or the specification.</param>
    /// <param name="prevents">The harm that it prevents, as the end of a sentence.</param>
    /// <param name="scenario">The scenario that finds the anomaly.</param>
    /// <param name="seeds">The minimum number of seeds to explore.</param>
    /// <exception cref="ArgumentException">The rules have no member of that name.</exception>
    public void Add(
        string name, string source, string prevents, Func<Schedule, TRules, ScenarioRun> scenario, int seeds = 1,
        [CallerArgumentExpression(nameof(scenario))] string text = "")
    {
        var allRules = new TRules();
        var otherRules = SwitchOffRule(name)
            ?? throw new ArgumentException($"{typeof(TRules).Name} has no rule {name}; name one of its members.");
        _rules.Add(new(name, source, prevents)
        {
            Without = otherRules,
            Scenario = (schedule, isOn) => scenario(schedule, isOn ? allRules : otherRules),
            MinSeeds = seeds,
            ScenarioCode = text,
            CodeWithoutRule = FormatScenarioCode(text, $"{typeof(TRules).Name}.All with {{ {name} = false }}"),
        });
    }

    /// <summary>Adds a rule that belongs to the system below this one, or to its users.</summary>
    /// <param name="name">Its name, or a few words.</param>
    /// <param name="source">Its place in the paper or the specification.</param>
    /// <param name="prevents">The harm that it prevents, as the end of a sentence.</param>
    /// <param name="scenario">The scenario that finds the anomaly, a function of its schedule and
    /// of whether the rule is on.</param>
    /// <param name="seeds">The minimum number of seeds to explore.</param>
    /// <param name="text">The scenario as it is written; the compiler fills it in.</param>
    public void Add(
        string name, string source, string prevents, Func<Schedule, bool, ScenarioRun> scenario, int seeds = 1,
        [CallerArgumentExpression(nameof(scenario))] string text = "") =>
        _rules.Add(new(name, source, prevents)
        {
            Scenario = scenario,
            MinSeeds = seeds,
            ScenarioCode = text,
            CodeWithoutRule = FormatScenarioCode(text, "false"),
        });

    /// <summary>Adds a rule that only saves a cost. Nothing goes wrong without it.</summary>
    /// <param name="name">Its name, or a few words.</param>
    /// <param name="source">Its place in the paper or the specification.</param>
    /// <param name="prevents">The cost that it saves, as the end of a sentence.</param>
    /// <param name="cost">Measures it, and says so in one sentence.</param>
    public void Add(string name, string source, string prevents, Func<string> cost) =>
        _rules.Add(new(name, source, prevents) { Without = SwitchOffRule(name), Cost = cost });

    /// <summary>
    /// Says what a rule does, in place of the sentence that its story would find.
    /// </summary>
    /// <exception cref="ArgumentException">The rule has not been added yet.</exception>
    public void Add(RuleExplanation explanation)
    {
        var rule = this[explanation.Rule];
        _explanationByRule[rule.Name] = explanation;
    }

    /// <summary>
    /// Switches off each rule in turn and explores the given number of seeds, or more if an anomaly
    /// is too rare to show up in them.
    /// </summary>
    public RuleFindings Explore(int seeds) => ReplayOrExplore(seeds, recordedSeeds: []);

    /// <summary>
    /// Switches off each rule in turn and runs its recorded seed, which is much quicker than a
    /// search. A rule is explored if it has no such seed, or if that run no longer fails as it did.
    /// </summary>
    /// <param name="seeds">The number of seeds for those rules, and for all rules on.</param>
    /// <remarks>The seeds of <c>GfsRules</c> are its assembly's resource <c>seeds-GfsRules.tsv</c>.
    /// The engine's <c>Check/README.md</c> describes the format.</remarks>
    public RuleFindings ReplayOrExplore(int seeds) => ReplayOrExplore(seeds, RecordedSeed.Of(typeof(TRules)));

    internal RuleFindings ReplayOrExplore(int seeds, IReadOnlyList<RecordedSeed> recordedSeeds)
    {
        List<RuleFinding> rows = [];
        if (allOn is not null)
        {
            var baseline = new RuleFinding("(all rules on)", Source: "", Prevents: "") { AllOn = true };
            var scenarioCode = FormatScenarioCode(allOnText, $"{typeof(TRules).Name}.All");
            rows.Add(baseline.FromScenario(seeds, schedule => allOn(schedule, new TRules()), scenarioCode));
        }

        foreach (var rule in _rules)
        {
            var recordedSeed = recordedSeeds.FirstOrDefault(seed => seed.Rule == rule.Name);
            rows.Add(EvaluateRule(rule, seeds, recordedSeed));
        }

        return RuleFindings.Of(system, rows);
    }

    /// <summary>
    /// Switches one rule off, and tells the story of the counterexample that is then found.
    /// </summary>
    /// <param name="name">The rule's name.</param>
    /// <param name="seeds">The minimum number of seeds to explore.</param>
    /// <exception cref="ArgumentException">There is no such rule, or no run goes wrong.</exception>
    public Story Story(string name, int seeds = 10) =>
        FindScriptedStory(name)
        ?? EvaluateRule(this[name], seeds).Story()
        ?? throw new ArgumentException($"No run went wrong without {name}; try more seeds, or another rule.");

    /// <summary>
    /// Plays a scripted scenario without a rule and with it, and tells the difference.
    /// </summary>
    internal Story TellStory(string name, Func<TRules?, ScenarioRun> scenario)
    {
        var withoutRule = scenario(this[name].Without);
        var withRule = scenario(new TRules());
        return withoutRule.Story(withRule);
    }

    /// <inheritdoc/>
    public IEnumerator<Rule<TRules>> GetEnumerator() => _rules.GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private Story? FindScriptedStory(string name)
    {
        if (scripted?.Invoke(name) is not { } story) return null;
        return _explanationByRule.TryGetValue(name, out var explanation) ? explanation.AddTo(story) : story;
    }

    private RuleFinding EvaluateRule(Rule<TRules> rule, int seeds, RecordedSeed? recordedSeed = null)
    {
        var story = FindScriptedStory(rule.Name);
        var row = new RuleFinding(rule.Name, rule.Source, rule.Prevents)
        {
            // With a scripted story, nobody sees the counterexample. So it is not shrunk, which
            // also keeps its schedule a plain seed that is easy to type.
            IsShrunk = isShrunk && story is null,
            ScriptedStory = story,
            RuleExplanation = _explanationByRule.GetValueOrDefault(rule.Name),
            WithRule = PlayWithRule,
        };
        if (rule.Cost is { } cost) return row.WithCost(cost());

        if (recordedSeed is not null)
        {
            var replayedRow = row.ReplaySeed(recordedSeed, PlayWithoutRule, rule.CodeWithoutRule);
            if (replayedRow is not null) return replayedRow;
        }

        return row.FromScenario(Math.Max(seeds, rule.MinSeeds), PlayWithoutRule, rule.CodeWithoutRule);

        ScenarioRun PlayWithRule(Schedule schedule) => rule.Scenario!(schedule, true);

        ScenarioRun PlayWithoutRule(Schedule schedule) => rule.Scenario!(schedule, false);
    }

    private static string FormatScenarioCode(string scenario, string rules) =>
        $"schedule => {Check.Explore.FormatReproCode(scenario, "schedule", rules)}";

    /// <summary>All rules on but that one; null where there is none of that name.</summary>
    /// <param name="name">The rule's name.</param>
    /// <param name="rules">A record that is changed in place, instead of a new one.</param>
    internal static TRules? SwitchOffRule(string name, TRules? rules = null)
    {
        var property = typeof(TRules).GetProperty(name);
        if (property is null || property.PropertyType != typeof(bool)) return null;
        rules ??= new TRules();
        property.SetValue(rules, false);
        return rules;
    }
}

/// <summary>The members of a rule table that do not depend on its type of rules.</summary>
internal interface IRuleTable
{
    /// <summary>The system's name.</summary>
    string System { get; }

    /// <summary>The names of its rules.</summary>
    IEnumerable<string> Names { get; }

    /// <summary>
    /// The rules that have a scenario, each with that scenario and its text in the table.
    /// </summary>
    IEnumerable<(string Name, Func<Schedule, bool, ScenarioRun> Scenario, string Text)> Scenarios { get; }

    /// <summary>The story that is scripted for a rule; null where there is none.</summary>
    Story? FindScriptedStory(string name);
}
