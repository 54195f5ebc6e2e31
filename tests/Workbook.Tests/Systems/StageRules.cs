using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>The rules that every stage keeps. Each method lists a stage's offenses.</summary>
internal static class StageRules
{
    private const int MaxBytes = 40_000;
    private const int MaxWords = 40;
    private const int MaxQuestionWords = 30;
    private const int LongestChoice = 22;
    private const int LongestSentence = 220;
    private const int LongestLabel = 26;

    public static StageRecording Opening(Type stage) => New(stage).Record();

    /// <summary>Plays the stage's script to its end, and records it.</summary>
    public static StageRecording Record(this SystemStage stage) =>
        StageRecording.Of(stage.GetType(), StageScript.Read(stage.Script ?? stage.OpeningScript));

    public static IEnumerable<string> OfOpening(Type stage)
    {
        var page = new StagePage(New(stage));
        var scenarios = New(stage).Scenarios.ToList();
        if (scenarios.Count == 0) yield return "The stage has no guided opening.";
        if (page.Recordings[0].Run.Stage.Score is null) yield return "The stage has no scoreboard.";
        var offenses = scenarios.SelectMany(scenario => OfScenario(stage, scenario));
        foreach (var offense in offenses.Concat(page.Recordings.SelectMany(OfAnyScript))) yield return offense;
        foreach (var recording in page.Recordings)
        {
            foreach (var button in recording.Run.Buttons.Where(button => !IsShown(recording, button.Client)))
                yield return $"The button “{button}” belongs to a machine that is not shown.";
        }

        if (CompressedSize(page.ToJson()) is > MaxBytes and var bytes)
            yield return $"The stage has {bytes} bytes of compressed data; {MaxBytes} is the most.";
    }

    /// <summary>More rules for the stage at the top of a lecture.</summary>
    public static IEnumerable<string> OfFirstStage(Type stage)
    {
        var steps = New(stage).Scenarios.First().ListSteps().ToList();
        var guesses = steps.Count(each => each.Step.Guess is not null);
        if (guesses != 1) yield return $"The first scenario has {guesses} guesses, and needs one.";
        foreach (var (step, script, _) in steps.Take(steps.FindIndex(each => each.Step.Guess is not null)))
        {
            if (StageRecording.Of(stage, script).Run.Stage is { Violation: not null } or { Score.Holds: false })
                yield return $"“{step.Headline}” shows the break before the reader has guessed.";
        }

        var shown = new StagePeople(Opening(stage).Run.Stage.PeopleAtMachines)
            .InsertNames(new StagePage(New(stage)).ToJson());
        foreach (var client in Regex.Matches(shown, @"\bc\d\b").Select(found => found.Value).Distinct())
            yield return $"The client {client} needs a name in People.";
    }

    public static IEnumerable<string> OfChallenges(Type stage)
    {
        var challenges = Opening(stage).Run.Challenges;
        if (challenges.Count is not (3 or 4)) yield return "A stage has three or four challenges.";
        if (New(stage).Rules.Any() && challenges.All(challenge => challenge.HowRulePrevents is null))
            yield return "No challenge needs a rule to be off.";
        foreach (var (place, challenge) in challenges.Index())
        {
            foreach (var offense in OfChallenge(stage, place, challenge))
                yield return $"“{challenge.Goal}”: {offense}";
        }
    }

    private static SystemStage New(Type stage) => (SystemStage)Activator.CreateInstance(stage)!;

    private static IEnumerable<string> OfScenario(Type stage, StageScenario scenario)
    {
        var before = TimeSpan.Zero;
        foreach (var (place, (step, script, since)) in scenario.ListSteps().Index())
        {
            var name = $"“{step.Headline}”";
            if (place == 0 && !step.StartsRun) yield return $"{name} is a first step, but starts no run.";
            if ((place == 0) != (step.ButtonLabel == ""))
                yield return $"{name}: all steps but the first need a button.";
            if (step.Text.Split(' ').Length > MaxWords) yield return $"{name} has more than {MaxWords} words.";
            if (step.Guess?.Question.Split(' ').Length > MaxQuestionWords)
                yield return $"{name} has a question of more than {MaxQuestionWords} words.";
            if (step.Guess?.Choices.Max(choice => choice.Length) > LongestChoice)
                yield return $"{name} has a choice of more than {LongestChoice} characters.";
            if (since > step.Until) yield return $"{name} ends before it begins.";
            // The step before shares this recording, and would show such a move too early.
            if (!step.StartsRun && StageScript.Read(step.Script).Moves.Any(move => move.Fault.At <= before))
                yield return $"{name} has a move at a time that the step before has shown already.";
            if (script.Moves.Any(move => move.Cue != "")) yield return $"{name} has a cue, but its button asks.";
            if (StageRecording.Of(stage, script).Run is { Stage.Violation: { } broken, Stage.Score.Holds: true })
                yield return $"{name}: the scoreboard says “holds”, but the run has ended: {broken.Message}";
            before = step.Until;
        }
    }

    private static IEnumerable<string> OfChallenge(Type stage, int place, Challenge challenge)
    {
        var solution = StageScript.Read(challenge.SolutionScript);
        if (challenge.StartingScript is null && solution.Moves.All(move => move.Cue == ""))
            yield return "Its solution needs a cue, or the challenge needs a start.";
        var solved = StageRecording.Of(stage, solution);
        foreach (var offense in OfAnyScript(solved)) yield return offense;
        if (!solved.Run.MetChallenges.TryGetValue(place, out var met)) yield return "Its solution does not meet it.";
        else if (solution.Moves is [.., var last] && met < last.Fault.At)
            yield return "It is met before the solution's last move.";
        if (solved.Run.MissedChances.Any(missed => missed.Challenge == place))
            yield return "Its own solution is called too late.";
        var setting = challenge.StartingScript is { } start
            ? StageScript.Read(start)
            : solution with { Moves = [.. solution.Moves.TakeWhile(move => move.Cue == "")] };
        setting = setting with { Until = solved.Run.End };
        if (StageRecording.Of(stage, setting).Run.MetChallenges.ContainsKey(place))
            yield return "It is met without any move of the reader's.";
        if (solution.DisabledRule == "") yield break;
        var guarded = StageRecording.Of(stage, solution with { DisabledRule = "" }).Run;
        if (guarded.MetChallenges.ContainsKey(place)) yield return $"It is met although {solution.DisabledRule} is on.";
        if (!guarded.PreventedChallenges.ContainsKey(place))
            yield return $"Nothing says how {solution.DisabledRule} stops the reader.";
        if (StageRecording.Of(stage, setting with { DisabledRule = "" }).Run.PreventedChallenges.ContainsKey(place))
            yield return "The reader is told to have been stopped without having moved.";
    }

    private static IEnumerable<string> OfAnyScript(StageRecording recording)
    {
        var run = recording.Run;
        var cues = run.Script.Moves.Where(move => move.Cue != "").Select(move => move.Fault.At).ToList();
        if (cues.Prepend(TimeSpan.Zero).Distinct().Count() <= cues.Count)
            yield return "Each cue needs a time of its own after 0.";
        foreach (var (_, text) in run.Lines.Where(line => line.Text.Length > LongestSentence))
            yield return $"This takes too long to read: {text}";
        foreach (var label in recording.Flights.Select(flight => flight.Label).Distinct())
        {
            if (label.Length > LongestLabel) yield return $"The label “{label}” does not fit on a phone.";
        }

        foreach (var (fault, _) in run.Script.Moves.Where(move => move.Fault is LostMessageFault or HeldMessageFault))
        {
            var isHit = recording.Flights.Any(flight => flight is { Label: not "", Delivery: var sent }
                && $"{fault}".EndsWith($"message {sent.NumberOnLink} from {sent.From.Id} to {sent.To.Id}")
                && run.ToStageTime(flight.Path.First().At) < fault.At
                && flight.Path.Any(point => run.ToStageTime(point.At) == fault.At));
            if (!isHit) yield return $"No labeled message is under way for “{fault}”.";
        }
    }

    private static long CompressedSize(string text)
    {
        using var packed = new MemoryStream();
        using (var packer = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
            packer.Write(Encoding.UTF8.GetBytes(text));
        return packed.Length;
    }

    private static bool IsShown(StageRecording recording, NodeId node) =>
        recording.Machines.Exists(machine => machine.Id == node);
}
