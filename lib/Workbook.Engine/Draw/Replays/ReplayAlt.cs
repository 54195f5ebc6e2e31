namespace Workbook.Draw;

/// <summary>Replays in words.</summary>
internal static class ReplayAlt
{
    public static string Of(Replay replay) => Words.EndSentence(replay.Title) + " " + DescribeRun(replay);

    public static string Of(ReplayPair pair) => string.Join(
        ' ',
        Words.EndSentence(pair.Title),
        $"Two runs side by side. {Words.EndSentence(pair.Left.Name)} {DescribeRun(pair.Left.Run)}",
        $"{Words.EndSentence(pair.Right.Name)} {DescribeRun(pair.Right.Run)}",
        DescribeDifference(pair));

    /// <summary>The first and the last value of each field.</summary>
    public static Table TabulateStates(Replay replay, string? name = null)
    {
        var firstState = new ReplayState();
        firstState.Apply(replay.Steps[0]);
        var lastState = new ReplayState();
        foreach (var step in replay.Steps) lastState.Apply(step);

        var rows = new List<(string Node, string Field)>();
        foreach (var node in replay.Nodes)
        {
            var fields = firstState[node].Concat(lastState[node]).Select(entry => entry.Field).Distinct();
            foreach (var field in fields) rows.Add((node, field));
        }

        var caption = replay.IsTimed
            ? $"state at {Words.Time(replay.Steps[0].Time)} and {Words.Time(replay.Steps[^1].Time)}"
            : "state in the first and the last step";
        if (name is not null) caption = $"{name}: {caption}";

        var table = Table.Of(caption, rows,
            ("node", row => row.Node),
            ("field", row => row.Field),
            ("first", row => FormatValue(firstState, row.Node, row.Field)),
            ("last", row => FormatValue(lastState, row.Node, row.Field)));
        return table.WithMaxRows(400);
    }

    private static string FormatValue(ReplayState state, string node, string field) =>
        state[node].FirstOrDefault(entry => entry.Field == field).View?.ToString() ?? "";

    private static string DescribeRun(Replay replay)
    {
        var steps = replay.Steps;
        var nodes = $"{Words.Count(replay.Nodes.Count, "node")} ({Words.List(replay.Nodes)})";
        var text = $"{Words.Count(steps.Count, "step")} of {nodes}";
        if (replay.IsTimed) text += $" from {Words.Time(steps[0].Time)} to {Words.Time(steps[^1].Time)}";

        var sentCount = steps.Sum(step => step.Sent.Count);
        var lostCount = steps.Sum(step => step.Ended.Count(end => end.Lost is not null));
        text += $": {Words.Count(sentCount, "message")}, {Words.Number(lostCount)} lost.";
        if (replay.LeftOut > 0) text += $" The {Words.Number(replay.LeftOut)} steps before them are left out.";

        var landmarks = DescribeLandmarks(replay).ToList();
        if (landmarks.Count > 0) text += $" Landmarks: {Words.List(landmarks)}.";

        var violations = DescribeViolations(replay).ToList();
        if (violations.Count > 0) text += $" Broken: {Words.List(violations)}.";
        return text;
    }

    private static IEnumerable<string> DescribeLandmarks(Replay replay)
    {
        var landmarks = replay.Steps.SelectMany(
            (step, index) => step.Landmarks.Select(name => (Name: name, StepIndex: index)));
        foreach (var occurrences in landmarks.GroupBy(landmark => landmark.Name))
        {
            var firstStep = DescribeStepNumber(replay, occurrences.First().StepIndex);
            yield return $"{occurrences.Key} {FormatTimes(occurrences.Count())} (first in {firstStep})";
        }
    }

    private static IEnumerable<string> DescribeViolations(Replay replay)
    {
        foreach (var (index, step) in replay.Steps.Index())
        {
            foreach (var verdict in step.Verdicts.Where(verdict => !verdict.Holds))
                yield return $"{verdict.Property} in {DescribeStepNumber(replay, index)}";
        }
    }

    private static string DescribeStepNumber(Replay replay, int index)
    {
        var text = $"step {Words.Number(index + 1)}";
        return replay.IsTimed ? $"{text}, {Words.Time(replay.Steps[index].Time)}" : text;
    }

    private static string FormatTimes(int count) =>
        count switch { 1 => "once", 2 => "twice", _ => $"{Words.Number(count)} times" };

    private static string DescribeDifference(ReplayPair pair)
    {
        if (pair.FirstDifference is not { } index) return "The two runs are the same.";
        var left = DescribeEvent(pair.Left.Run, index);
        var right = DescribeEvent(pair.Right.Run, index);
        var opening = $"They first differ in step {Words.Number(index + 1)}";
        return left == right
            ? $"{opening}, where the same event has another effect: {left}."
            : $"{opening}: {pair.Left.Name}: {left}; {pair.Right.Name}: {right}.";
    }

    private static string DescribeEvent(Replay run, int index)
    {
        if (index >= run.Steps.Count) return "the run has ended";
        return run.IsTimed ? run.Steps[index].ToString() : run.Steps[index].Text;
    }
}
