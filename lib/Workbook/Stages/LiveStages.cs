using System.Globalization;
using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// Answers stages, in the reader's browser or in a kernel. There is no live protocol: a stage
/// sends its whole script and a time, and gets the run from that time on. Neither a cell nor the
/// compiler is involved, so a script can't run code.
/// </summary>
internal sealed class LiveStages
{
    /// <summary>A segment ends after about this many messages, so that it comes quickly.</summary>
    private const int EnoughMessages = 40;
    private const int QuarterSeconds = 16;

    private (Type Stage, string Script, StageRecording Recording)? _last;

    /// <summary>The next segment of a run, as JSON. It reaches at least the script's end.</summary>
    /// <param name="question">Three lines: the stage's name, a time in ticks, a script.</param>
    /// <exception cref="FormatException">The script does not fit the stage.</exception>
    public string Segment(string question)
    {
        var (name, from, script) = Read(question);
        if (ShownChecks.Shared.Find(name) is { } check) return check.Record(StageScript.Read(script)).ToSegment().Text;
        var stage = StageName.Find(name);
        var goesOn = _last is { } last
            && (last.Stage, last.Script, last.Recording.Run.Now.Ticks + 1) == (stage, script, from.Ticks);
        var recording = goesOn
            ? _last!.Value.Recording
            : new StageRecording(new StageRun(stage, StageScript.Read(script)), from);
        _last = (stage, script, recording);

        var run = recording.Run;
        run.PlayTo(run.Script.Until is { } until && until > from ? until : from);
        var enough = recording.Flights.Count + EnoughMessages;
        for (var step = 0; step < QuarterSeconds && recording.Flights.Count < enough; step++)
            run.PlayTo(run.Now + run.Stage.Pace / 4);
        return recording.TakeSegment().Text;
    }

    /// <summary>
    /// The run up to a time as a replay, event by event. If a rule is off, the same moves with the
    /// rule on stand beside it. The JSON holds the markup, and the stage's start in the replay.
    /// </summary>
    /// <inheritdoc cref="Segment"/>
    public static string ReplayOf(string question)
    {
        var (name, until, text) = Read(question);
        var script = StageScript.Read(text);
        if (ShownChecks.Shared.Find(name) is { } check)
            return StageJson.Of((check.Replay(script, until).ToMimeBundle().Html, TimeSpan.Zero)).Text;
        var stage = StageName.Find(name);
        var (replay, start) = Replayed(stage, script, until);
        IDisplay shown = script.Without == "" ? replay : Replay.Beside(
            replay.Title,
            ($"without {script.Without}", replay),
            ("all rules on", Replayed(stage, script with { Without = "" }, until).Replay));
        return StageJson.Of((shown.ToMimeBundle().Html, start)).Text;
    }

    /// <summary>A cluster that records no fields of its own is shown by its looks.</summary>
    private static (Replay Replay, TimeSpan Start) Replayed(Type stage, StageScript script, TimeSpan until)
    {
        var run = new StageRun(stage, script, script.Seed);
        var shown = run.Stage.Machines.Select(machine => machine.Id).ToList();
        var recorder = run.Stage.Booted.Recorder ?? new ReplayRecorder(
            run.Stage.Run, process => shown.Contains(process.Self) ? run.Stage.AppearanceOf(process).ToFields() : []);
        run.PlayTo(until);
        return (recorder.ToReplay("Replay"), -run.OnClock(Instant.Start));
    }

    private static (string Name, TimeSpan Time, string Script) Read(string question) =>
        question.Split('\n', 3) is [var name, var ticks, var script]
        && long.TryParse(ticks, NumberStyles.None, CultureInfo.InvariantCulture, out var time)
            ? (name, new TimeSpan(time), script)
            : throw new FormatException("This is no question about a stage: load the page again.");
}
