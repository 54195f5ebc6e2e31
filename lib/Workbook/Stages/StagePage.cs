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
    private readonly List<string> _words = [];
    private readonly bool _isSmall;
    private readonly bool _showsScore;
    private readonly StagePeople _people;

    /// <exception cref="FormatException">A script does not fit the stage.</exception>
    public StagePage(SystemStage stage)
    {
        List<StageScript> scripts = [];
        var scenarios = stage.Caption is { } caption ? [Captioned(stage, caption)]
            : stage.Script is null ? stage.Scenarios
            : [];
        _scenarios.AddRange(scenarios.Select(scenario => Add(scenario, scripts)));
        _isSmall = stage.Caption is not null;
        _showsScore = !_isSmall || stage.ShowsScore;
        if (scripts.Count == 0) scripts.Add(StageScript.Read(stage.Script ?? stage.Opening));
        Recordings = [.. scripts.Select(script => StageRecording.Of(stage.GetType(), script))];
        _people = new(_isSmall ? "" : First.Stage.People);
        if (_scenarios.Count > 0) return;

        _words.AddRange(First.Lines.Select(line => $"{Words.Time(line.At)}: {line.Text}"));
        if (First.Stage.Broken is { } broken) _words.Add($"{Words.Time(First.Now)}: {broken.Message}");
    }

    public IReadOnlyList<StageRecording> Recordings { get; }

    private StageRun First => Recordings[0].Run;

    /// <summary>The names under which <c>stage-challenges.js</c> remembers wins.</summary>
    private IEnumerable<string> ChallengeKeys =>
        _isSmall ? [] : First.Challenges.Select(challenge => $"{First.Stage.GetType().Name}: {challenge.Goal}");

    /// <summary>The player with the recordings, and words for where no script runs.</summary>
    public MimeBundle ToMimeBundle() => StageHtml.Of(
        First.Stage.Title,
        [.. _words.Select(words => _people.InText(words).Replace("**", "", StringComparison.Ordinal))],
        ToJson(), ForAtlas(), ChallengeKeys, _isSmall);

    /// <summary>Hands over the data. The recordings are empty afterwards.</summary>
    public string ToJson() => StageJson.Object(
        ("type", StageName.Of(First.Stage.GetType())),
        ("title", First.Stage.Title),
        ("invitation", First.Stage.FreePlayPrompt),
        ("pace", First.Stage.Pace),
        ("playsAfterMove", First.Stage.PlaysAfterMove),
        ("onlyDelays", First.Stage.OnlyDelays),
        ("showsScore", _showsScore),
        ("people", _people.Names),
        ("rules", First.Stage.Rules.Select(rule =>
            (rule.Name, First.Stage.NameOfRule(rule.Name), rule.Prevents, First.Stage.NameInAtlas(rule.Name)))),
        ("challenges", First.Challenges.Select(challenge => (
            challenge.Goal, challenge.Hint, challenge.Lesson, Json(StageScript.Read(challenge.Solution)),
            challenge.Start is { } start ? Json(StageScript.Read(start)) : null))),
        ("scenarios", _scenarios),
        ("runs", Recordings.Select(recording => (Json(recording.Run.Script), recording.TakeSegment())))).Text;

    /// <summary>The challenges that need a rule off. The atlas of failures links to them.</summary>
    private string ForAtlas() => StageJson.Object(("challenges",
        from challenge in First.Challenges
        let rule = StageScript.Read(challenge.Solution).Without
        where rule.Length > 0 && !_isSmall
        select StageJson.Object(
            ("rule", First.Stage.NameInAtlas(rule)), ("goal", _people.InText(challenge.Goal))))).Text;

    /// <summary>A small stage is a scenario of one step, which holds the whole run.</summary>
    private static StageScenario Captioned(SystemStage stage, string caption)
    {
        var text = stage.Script ?? stage.Opening;
        var end = new StageRun(stage.GetType(), StageScript.Read(text)).End;
        return new(caption, new GuidedStep("", caption) { Script = text, Until = end, Seconds = 10 });
    }

    public static StageJson Json(StageScript script) => StageJson.Object(
        ("seed", $"{script.Seed}"),
        ("without", script.Without),
        ("inputs", StageJson.Object(script.Inputs.Select(input => (input.Key, (object?)input.Value)))),
        ("moves", script.Moves.Select(move => (move.Fault.At, FaultText.Words(move.Fault), move.Cue))));

    /// <summary>Steps that continue each other share the recording of the last one.</summary>
    private StageJson Add(StageScenario scenario, List<StageScript> scripts)
    {
        List<StageJson> steps = [];
        foreach (var (step, script, since) in scenario.Unfold())
        {
            step.Guess?.Check(isFirstStep: steps.Count == 0);
            if (step.StartsRun || steps.Count == 0) scripts.Add(script);
            else scripts[^1] = script;
            _words.Add($"{step.Headline} {step.Text}".Trim());
            steps.Add(StageJson.Object(
                ("headline", step.Headline), ("text", step.Text), ("button", step.Button), ("run", scripts.Count - 1),
                ("since", since), ("until", step.Until), ("seconds", step.Seconds),
                ("showsControls", step.ShowsControls), ("move", step.Move),
                ("guess", step.Guess is { } guess ? StageJson.Object(StageJson.PropertiesOf(guess)) : null)));
        }

        return StageJson.Object(("title", scenario.Title), ("steps", steps));
    }
}
