using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// All that a page gets of a stage: its words, its rules and challenges, and the recorded runs.
/// The page's side of this format is <c>Player/stage-data.d.ts</c>.
/// </summary>
internal sealed class StagePage
{
    private readonly List<StageJson> _scenarios = [];
    private readonly List<string> _lines = [];
    private readonly bool _isSmall;
    private readonly bool _showsScore;
    private readonly StagePeople _people;

    /// <exception cref="FormatException">A script does not fit the stage.</exception>
    public StagePage(SystemStage stage)
    {
        List<StageScript> scripts = [];
        foreach (var scenario in ChooseScenarios(stage)) AddScenario(scenario, scripts);

        _isSmall = stage.Caption is not null;
        _showsScore = !_isSmall || stage.ShowsScore;
        if (scripts.Count == 0) scripts.Add(StageScript.Read(stage.Script ?? stage.OpeningScript));
        Recordings = [.. scripts.Select(script => StageRecording.Of(stage.GetType(), script))];
        _people = new(_isSmall ? "" : FirstRun.Stage.PeopleAtMachines);

        // Scenarios have put their steps' texts into _lines. Without any, we use the run's
        // sentences.
        if (_scenarios.Count == 0) _lines.AddRange(NarrateRun());
    }

    public IReadOnlyList<StageRecording> Recordings { get; }

    private StageRun FirstRun => Recordings[0].Run;

    /// <summary>The names under which <c>stage-challenges.js</c> remembers wins.</summary>
    private IEnumerable<string> ChallengeKeys =>
        _isSmall ? [] : FirstRun.Challenges.Select(challenge => $"{FirstRun.Stage.GetType().Name}: {challenge.Goal}");

    /// <summary>The player with the recordings, and words for where no script runs.</summary>
    public MimeBundle ToMimeBundle()
    {
        var plainLines = _lines.ConvertAll(ToPlainText);

        // A caption is written by hand, and may not fit an edited script. The run's sentences do.
        List<string> narration = _isSmall ? [.. NarrateRun().Select(ToPlainText)] : [];
        var page = StageHtml.Of(FirstRun.Stage.Title, plainLines, ToJson(), WriteAtlasJson(), ChallengeKeys, _isSmall);
        return page with { Plain = string.Join('\n', narration.Prepend(page.Plain)) };
    }

    private string ToPlainText(string line) => _people.InsertNames(line).Replace("**", "", StringComparison.Ordinal);

    private IEnumerable<string> NarrateRun()
    {
        foreach (var line in FirstRun.Lines) yield return $"{Words.Time(line.At)}: {line.Text}";
        if (FirstRun.Stage.Violation is { } broken) yield return $"{Words.Time(FirstRun.Now)}: {broken.Message}";
    }

    /// <summary>Hands over the data. The recordings are empty afterwards.</summary>
    public string ToJson() => StageJson.Object(
        ("type", StageName.Of(FirstRun.Stage.GetType())),
        ("title", FirstRun.Stage.Title),
        ("invitation", FirstRun.Stage.FreePlayPrompt),
        ("pace", FirstRun.Stage.VirtualTimePerSecond),
        ("playsAfterMove", FirstRun.Stage.PlaysAfterMove),
        ("onlyDelays", FirstRun.Stage.AllowsOnlyDelays),
        ("showsScore", _showsScore),
        ("people", _people.Names),
        ("rules", FirstRun.Stage.Rules.Select(WriteRule)),
        ("challenges", FirstRun.Challenges.Select(WriteChallenge)),
        ("scenarios", _scenarios),
        ("runs", Recordings.Select(WriteRun))).Text;

    private StageJson WriteRule((string Name, string Prevents) rule)
    {
        var stage = FirstRun.Stage;
        return StageJson.Of((rule.Name, stage.NameOfRule(rule.Name), rule.Prevents, stage.NameInAtlas(rule.Name)));
    }

    private static StageJson WriteChallenge(Challenge challenge)
    {
        var solution = WriteScript(StageScript.Read(challenge.SolutionScript));
        var start = challenge.StartingScript is null ? null : WriteScript(StageScript.Read(challenge.StartingScript));
        return StageJson.Of((challenge.Goal, challenge.Hint, challenge.Lesson, solution, start));
    }

    private static StageJson WriteRun(StageRecording recording)
    {
        var script = WriteScript(recording.Run.Script);
        var segment = recording.TakeSegment();
        return StageJson.Of((script, segment));
    }

    /// <summary>The challenges that need a rule off. The atlas of failures links to them.</summary>
    private string WriteAtlasJson()
    {
        List<StageJson> challenges = [];
        foreach (var challenge in FirstRun.Challenges)
        {
            var rule = StageScript.Read(challenge.SolutionScript).DisabledRule;
            if (rule == "" || _isSmall) continue;

            var goal = _people.InsertNames(challenge.Goal);
            challenges.Add(StageJson.Object(("rule", FirstRun.Stage.NameInAtlas(rule)), ("goal", goal)));
        }

        return StageJson.Object(("challenges", challenges)).Text;
    }

    private static IEnumerable<StageScenario> ChooseScenarios(SystemStage stage)
    {
        if (stage.Caption is { } caption) return [CreateCaptionScenario(stage, caption)];
        return stage.Script is null ? stage.Scenarios : [];
    }

    /// <summary>A small stage is a scenario of one step, which holds the whole run.</summary>
    private static StageScenario CreateCaptionScenario(SystemStage stage, string caption)
    {
        var text = stage.Script ?? stage.OpeningScript;
        var script = StageScript.Read(text);
        if (script.LastMoveTime > script.Until)
            throw new ArgumentException("The script's last move comes after its end: raise the time after “until”.");

        var end = new StageRun(stage.GetType(), script).End;
        return new(
            caption, new GuidedStep(Headline: "", caption) { Script = text, Until = end, MaxPlaybackSeconds = 10 });
    }

    public static StageJson WriteScript(StageScript script) => StageJson.Object(
        ("seed", $"{script.Seed}"),
        ("without", script.DisabledRule),
        ("inputs", StageJson.Object(script.Inputs.Select(input => (input.Key, (object?)input.Value)))),
        ("moves", script.Moves.Select(move => (move.Fault.At, FaultText.Describe(move.Fault), move.Cue))));

    /// <summary>Steps that continue each other share the recording of the last one.</summary>
    private void AddScenario(StageScenario scenario, List<StageScript> scripts)
    {
        List<StageJson> steps = [];
        foreach (var (step, script, since) in scenario.ListSteps())
        {
            step.Guess?.Validate(isFirstStep: steps.Count == 0);
            if (step.StartsRun || steps.Count == 0) scripts.Add(script);
            else scripts[^1] = script;
            _lines.Add($"{step.Headline} {step.Text}".Trim());

            var guess = step.Guess is null ? null : StageJson.Object(StageJson.PropertiesOf(step.Guess));
            steps.Add(StageJson.Object(
                ("headline", step.Headline), ("text", step.Text), ("button", step.ButtonLabel), (
                    "run", scripts.Count - 1),
                ("since", since), ("until", step.Until), ("seconds", step.MaxPlaybackSeconds),
                ("showsControls", step.ShowsControls), ("move", step.EquivalentPictureMove),
                ("guess", guess)));
        }

        _scenarios.Add(StageJson.Object(("title", scenario.Title), ("steps", steps)));
    }
}
