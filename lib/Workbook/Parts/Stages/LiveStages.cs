using System.Globalization;

namespace Workbook.Parts;

/// <summary>
/// Answers the stages of a page, inside the reader's browser. There is no live protocol: a stage
/// sends its whole script and a time, and gets the run from that time on. Neither a cell nor the
/// compiler is involved, so a script can't run code.
/// </summary>
internal sealed class LiveStages
{
    /// <summary>A reel ends after about this many messages, so that it comes quickly.</summary>
    private const int EnoughMessages = 40;
    private const int QuarterSeconds = 16;

    private (string Stage, string Script, StageRecording Recording)? _last;

    /// <summary>The next reel of a run, as JSON.</summary>
    /// <param name="question">Three lines: the stage's type, a time in ticks, a script.</param>
    /// <exception cref="FormatException">The script does not fit the stage.</exception>
    public string Reel(string question)
    {
        var (stage, from, script) = Read(question);
        var goesOn = _last is { } last
            && (last.Stage, last.Script, last.Recording.Run.Now.Ticks + 1) == (stage.Name, script, from.Ticks);
        var recording = goesOn
            ? _last!.Value.Recording
            : new StageRecording(new StageRun(stage, StageScript.Read(script)), from);
        _last = (stage.Name, script, recording);

        var run = recording.Run;
        run.PlayTo(from);
        var enough = recording.Flights.Count + EnoughMessages;
        for (var step = 0; step < QuarterSeconds && recording.Flights.Count < enough; step++)
            run.PlayTo(run.Now + run.Stage.Pace / 4);
        return recording.TakeReel().Text;
    }

    private static (Type Stage, TimeSpan Time, string Script) Read(string question) =>
        question.Split('\n', 3) is [var name, var ticks, var script]
        && typeof(SystemStage).Assembly.GetType(name) is { IsAbstract: false } stage
        && stage.IsSubclassOf(typeof(SystemStage))
            ? (stage, new TimeSpan(long.Parse(ticks, CultureInfo.InvariantCulture)), script)
            : throw new FormatException("The library has no such stage: load the page again.");
}
