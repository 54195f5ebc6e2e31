using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>A check's verdict, and one of its runs on a stage that needs no drawing code.</summary>
/// <remarks>
/// A check drives time itself, so its run can't be paused. Each move plays the whole check again,
/// and the player gets the whole run as one segment.
/// </remarks>
[TypeFormatterSource]
public sealed class CheckStage : IDisplay
{
    private const string Title = "A run of the protocol";
    private const string EmptyAtlasJson = """{"challenges":[]}""";

    private readonly Exploration _check;
    private readonly Schedule? _schedule;
    private readonly ScenarioRun? _counterexample;
    private readonly StageScript _script;
    private readonly CheckRecording? _firstRecording;

    internal CheckStage(Exploration check, string moves, Schedule? attack = null)
    {
        _check = check;
        var attackRun = attack is null ? null : PlayIfItShowsVerdict(check, attack);
        _schedule = attackRun is null ? Playback.ChooseSchedule(check) : attack;
        _counterexample = attackRun is { HasFinding: true } ? attackRun : check.Counterexample;
        var seed = _schedule?.Seed ?? 0;
        _script = StageScript.Read($"seed {seed}; {moves}");
        if (_schedule is not null) _firstRecording = Record(_script);
    }

    private CheckStage(Exploration check, Schedule schedule)
    {
        _check = check;
        _schedule = schedule;

        // The schedule comes from an exploration with more runs, which may have found another
        // counterexample. Ours applies only if it has the same schedule.
        if (check.Counterexample is { } counterexample && $"{Playback.ChooseSchedule(check)}" == $"{schedule}")
            _counterexample = counterexample;
        _script = StageScript.Read($"seed {schedule.Seed}");
    }

    /// <summary>
    /// Tests the stage with a few random clicks. Each is chosen from the run that the earlier
    /// clicks have led to.
    /// </summary>
    /// <param name="seed">It decides the clicks.</param>
    /// <returns>
    /// Null, unless faults that the check allows break a property or the check itself. Then it is
    /// the stage's last sentence, with the clicks.
    /// </returns>
    public string? Visit(ulong seed) =>
        _firstRecording is null ? null : new CheckVisit(this, new Rng(seed)).Play(_firstRecording);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var stage = _firstRecording is { Machines.Count: > 0 } ? WriteStage(_firstRecording) : "";
        var html = CheckHtml.Write(_check, _counterexample, stage, _firstRecording?.Result, $"{_schedule}");
        return new(html, ToString());
    }

    /// <summary>The verdict as text. A failure is told from the run that is shown.</summary>
    public override string ToString() => CheckSummary.WriteText(_check, _counterexample);

    /// <summary>
    /// A stage for the same check that plays this schedule. An exploration with more runs has
    /// chosen it.
    /// </summary>
    internal CheckStage WithSchedule(Schedule schedule) => new(_check, schedule);

    /// <exception cref="FormatException">The script does not fit the check.</exception>
    internal CheckRecording Record(StageScript script)
    {
        var isChosen = script.Moves.Count == 0 && script.Seed == _schedule!.Seed;
        var playback = CreatePlayback(script, until: null);
        return new(playback, script, isChosen, isChosen ? _counterexample : null);
    }

    internal Replay Replay(StageScript script, TimeSpan until) => CreatePlayback(script, until).Play().Replay();

    /// <summary>
    /// The attack's run, if it passes or fails as the whole check does; or null. An attack that
    /// breaks safety also counts if the random runs have all passed.
    /// </summary>
    private static ScenarioRun? PlayIfItShowsVerdict(Exploration check, Schedule attack)
    {
        if (!check.IsPlayable || check is { Counterexample: not null, ReproCode: null }) return null;

        var playback = new Playback(check, attack);
        var run = playback.Play();
        if (playback.Error is not null || playback.IsTooLong) return null;

        var showsVerdict = check.Counterexample is { } counterexample
            ? run.Violation is { } violation && violation.IsLiveness == counterexample.Violation?.IsLiveness
            : !run.HasFinding || run.Violation is { IsLiveness: false, IsInconclusive: false };
        return showsVerdict ? run : null;
    }

    /// <summary>
    /// The faults in our schedule fit only its own seed. A script with another seed gets the random
    /// faults of that seed.
    /// </summary>
    private Playback CreatePlayback(StageScript script, TimeSpan? until)
    {
        List<PlannedFault> moves = [.. script.Moves.Select(move => move.Fault)];
        if (script.DisabledRule != "" || script.Inputs.Count > 0 || moves.Exists(move => move is PlannedOperation))
        {
            throw new FormatException("A check takes only a seed and faults, such as “12ms crash s1”. "
                + "A machine's name must be one word.");
        }

        var schedule = script.Seed == _schedule!.Seed ? _schedule : Schedule.FromSeed(script.Seed);
        return new(_check, schedule with { Until = until }, moves);
    }

    private string WriteStage(CheckRecording recording)
    {
        var sentences = recording.ListSentences();
        var scriptAssembly = recording.Playback.Script.Method.Module.Assembly;
        var stageName = ShownChecks.Shared.Add(this, scriptAssembly);
        var json = WriteJson(stageName, recording);
        return StageHtml.Of(Title, sentences, json, EmptyAtlasJson, challenges: [], isSmall: false).Html;
    }

    private string WriteJson(string stageName, CheckRecording recording) => StageJson.Object(
        ("type", stageName),
        ("title", Title),
        ("invitation", CheckNarration.Invitation),
        ("pace", 10.Milliseconds()),
        ("playsAfterMove", true),
        ("onlyDelays", false),
        ("showsScore", false),
        ("people", StageJson.EmptyList),
        ("rules", StageJson.EmptyList),
        ("challenges", StageJson.EmptyList),
        ("scenarios", StageJson.EmptyList),
        ("runs", new[] { (StagePage.WriteScript(_script), recording.ToSegment()) })).Text;
}
