namespace Workbook.Draw;

/// <summary>Replays in words.</summary>
internal static class ReplayAlt
{
    public static string Of(Replay replay) => EndSentence(replay.Title) + " " + DescribeRun(replay);

    public static string Of(ReplayPair pair) => string.Join(
        ' ',
        EndSentence(pair.Title),
        $"Two runs side by side. {EndSentence(pair.Left.Name)} {DescribeRun(pair.Left.Run)}",
        $"{EndSentence(pair.Right.Name)} {DescribeRun(pair.Right.Run)}",
        DescribeDifference(pair));

    /// <summary>The first and the last value of each field.</summary>
    public static Table TabulateStates(Replay replay, string? name = null)
    {
        var first = new ReplayState();
        var last = new ReplayState();
        first.Apply(replay.Steps[0]);
        foreach (var step in replay.Steps) last.Apply(step);
        var rows = replay.Nodes.SelectMany(
            node => first[node].Concat(last[node]).Select(field => field.Field).Distinct().Select(field =>
                (Node: node, Field: field, First: FormatValue(first, node, field), Last: FormatValue(last, node, field))));
        var when = replay.IsTimed
            ? $"at {Words.Time(replay.Steps[0].Time)} and {Words.Time(replay.Steps[^1].Time)}"
            : "in the first and the last step";
        return Table.Of(
            $"{(name is null ? "" : $"{name}: ")}state {when}", rows, ("node", row => row.Node),
            ("field", row => row.Field), ("first", row => row.First), ("last", row => row.Last)).Rows(400);
    }

    private static string FormatValue(ReplayState state, string node, string field) =>
        state[node].FirstOrDefault(entry => entry.Field == field).View?.ToString() ?? "";

    private static string EndSentence(string text) => text[^1] is '.' or '?' or '!' ? text : text + ".";

    private static string DescribeRun(Replay replay)
    {
        var first = replay.Steps[0];
        var last = replay.Steps[^1];
        var lost = replay.Steps.Sum(step => step.Ended.Count(end => end.Lost is not null));
        var text =
            $"{Words.Count(replay.Steps.Count, "step")} of {Words.Count(replay.Nodes.Count, "node")} ({Words.List(replay.Nodes)})"
                + $"{(replay.IsTimed ? $" from {Words.Time(first.Time)} to {Words.Time(last.Time)}" : "")}: {Words.Count(replay.Steps.Sum(step => step.Sent.Count), "message")}, "
                + $"{Words.Number(lost)} lost.";
        if (replay.LeftOut > 0) text += $" The {Words.Number(replay.LeftOut)} steps before them are left out.";
        var marks = replay.Steps.Index()
            .SelectMany(step => step.Item.Landmarks.Select(name => (Name: name, step.Index)))
            .GroupBy(mark => mark.Name)
            .Select(group => $"{group.Key} {FormatTimes(group.Count())} (first in {DescribeStepNumber(replay, group.First().Index)})")
            .ToList();
        if (marks.Count > 0) text += $" Landmarks: {Words.List(marks)}.";
        var broken = replay.Steps.Index().SelectMany(step => step.Item.Verdicts.Where(verdict => !verdict.Holds)
            .Select(verdict => $"{verdict.Property} in {DescribeStepNumber(replay, step.Index)}")).ToList();
        return broken.Count > 0 ? $"{text} Broken: {Words.List(broken)}." : text;
    }

    private static string DescribeStepNumber(Replay replay, int index) =>
        $"step {Words.Number(index + 1)}{(replay.IsTimed ? $", {Words.Time(replay.Steps[index].Time)}" : "")}";

    private static string FormatTimes(int count) =>
        count switch { 1 => "once", 2 => "twice", _ => $"{Words.Number(count)} times" };

    private static string DescribeDifference(ReplayPair pair)
    {
        if (pair.FirstDifference is not { } index) return "The two runs are the same.";
        var left = DescribeEvent(pair.Left.Run, index);
        var right = DescribeEvent(pair.Right.Run, index);
        return $"They first differ in step {Words.Number(index + 1)}" + (left == right
            ? $", where the same event has another effect: {left}."
            : $": {pair.Left.Name}: {left}; {pair.Right.Name}: {right}.");
    }

    private static string DescribeEvent(Replay run, int index) =>
        index >= run.Steps.Count ? "the run has ended" : run.IsTimed ? run.Steps[index].ToString() : run.Steps[index].Text;
}
