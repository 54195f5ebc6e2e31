using System.Text;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Tests.Systems;

/// <summary>The rules that every stage keeps. Each method lists a stage's offences.</summary>
internal static class StageRules
{
    private const int MostBytes = 15_000;
    private const int LongestSentence = 220;
    private const int LongestLabel = 26;

    public static StageRecording Record(Type stage, StageScript script)
    {
        var recording = new StageRecording(new StageRun(stage, script));
        recording.Run.PlayTo(recording.Run.End);
        return recording;
    }

    public static StageRecording Opening(Type stage) => ((SystemStage)Activator.CreateInstance(stage)!).Record();

    public static IEnumerable<string> OfOpening(Type stage)
    {
        var recording = Opening(stage);
        var run = recording.Run;
        foreach (var offence in OfAnyScript(recording)) yield return offence;
        if (run.IsOver) yield return $"The opening ends early: {run.Stage.Broken}";
        if (run.Met.Count > 0) yield return $"The opening already meets “{run.Challenges[run.Met.Keys.First()].Goal}”.";
        if (run.Lines.Count < 5) yield return "The opening explains fewer than four things.";
        var firstCue = run.Script.Moves.FirstOrDefault(move => move.Cue != "")?.Fault.At;
        if (!recording.Flights.Any(flight => run.OnClock(flight.Path.First().At) < firstCue))
            yield return "Nothing moves before the opening's first cue.";
        foreach (var button in run.Stage.Run.Operations.Where(button => !IsShown(recording, button.Client)))
            yield return $"The button “{button}” belongs to a machine that is not shown.";
        if (Encoding.UTF8.GetByteCount(recording.ToJson()) is > MostBytes and var bytes)
            yield return $"The stage has {bytes} bytes of data; {MostBytes} is the most.";
    }

    public static IEnumerable<string> OfChallenges(Type stage)
    {
        var challenges = Opening(stage).Run.Challenges;
        if (challenges.Count is not (3 or 4)) yield return "A stage has three or four challenges.";
        if (challenges.All(challenge => challenge.Stopped is null)) yield return "No challenge needs a rule to be off.";
        foreach (var (place, challenge) in challenges.Index())
        {
            foreach (var offence in OfChallenge(stage, place, StageScript.Read(challenge.Solution)))
                yield return $"“{challenge.Goal}”: {offence}";
        }
    }

    private static IEnumerable<string> OfChallenge(Type stage, int place, StageScript solution)
    {
        var solved = Record(stage, solution);
        foreach (var offence in OfAnyScript(solved)) yield return offence;
        if (!solved.Run.Met.TryGetValue(place, out var met)) yield return "Its solution does not meet it.";
        else if (met < solution.Moves[^1].Fault.At) yield return "It is met before the solution's last move.";
        var setting =
            solution with { Moves = [.. solution.Moves.TakeWhile(move => move.Cue == "")], Until = solved.Run.End };
        if (Record(stage, setting).Run.Met.ContainsKey(place))
            yield return "It is met without any move of the reader's.";
        if (solution.Without == "") yield break;
        var guarded = Record(stage, solution with { Without = "" }).Run;
        if (guarded.Met.ContainsKey(place)) yield return $"It is met although {solution.Without} is on.";
        if (!guarded.Stopped.ContainsKey(place)) yield return $"Nothing says how {solution.Without} stops the reader.";
        if (Record(stage, setting with { Without = "" }).Run.Stopped.ContainsKey(place))
            yield return "The reader is told to have been stopped without having moved.";
    }

    private static IEnumerable<string> OfAnyScript(StageRecording recording)
    {
        var run = recording.Run;
        var cues = run.Script.Moves.Where(move => move.Cue != "").Select(move => move.Fault.At).ToList();
        if (cues.Count == 0 || cues.Prepend(TimeSpan.Zero).Distinct().Count() <= cues.Count)
            yield return "A script needs cues, each at a time of its own after 0.";
        foreach (var (_, text) in run.Lines.Where(line => line.Text.Length > LongestSentence))
            yield return $"This takes too long to read: {text}";
        foreach (var label in recording.Flights.Select(flight => flight.Label).Distinct())
        {
            if (label.Length > LongestLabel) yield return $"The label “{label}” does not fit on a phone.";
        }

        foreach (var (fault, _) in run.Script.Moves.Where(move => move.Fault is LostMessageFault or HeldMessageFault))
        {
            var isHit = recording.Flights.Any(flight => flight is { Label: not "", Delivery: var sent }
                && $"{fault}".EndsWith($"message {sent.Number} from {sent.From.Id} to {sent.To.Id}")
                && run.OnClock(flight.Path.First().At) < fault.At
                && flight.Path.Any(point => run.OnClock(point.At) == fault.At));
            if (!isHit) yield return $"No labelled message is under way for “{fault}”.";
        }
    }

    private static bool IsShown(StageRecording recording, NodeId node) =>
        recording.Machines.Exists(machine => machine.Id == node);
}
