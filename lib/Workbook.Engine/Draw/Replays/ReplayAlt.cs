namespace Workbook.Draw;

/// <summary>Replays in words.</summary>
internal static class ReplayAlt
{
    public static string Of(Replay replay) => Sentence(replay.Title) + " " + Run(replay);

    public static string Of(ReplayPair pair) => string.Join(
        ' ',
        Sentence(pair.Title),
        $"Two runs side by side. {Sentence(pair.Left.Name)} {Run(pair.Left.Run)}",
        $"{Sentence(pair.Right.Name)} {Run(pair.Right.Run)}",
        Difference(pair));

    /// <summary>The first and the last value of each field.</summary>
    public static Table States(Replay replay, string? name = null)
    {
        var (first, last) = (new ReplayState(), new ReplayState());
        first.Apply(replay.Steps[0]);
        foreach (var step in replay.Steps) last.Apply(step);
        var rows = replay.Nodes.SelectMany(
            node => first[node].Concat(last[node]).Select(field => field.Field).Distinct().Select(field =>
                (Node: node, Field: field, First: Value(first, node, field), Last: Value(last, node, field))));
        var when = replay.IsTimed
            ? $"at {Words.Time(replay.Steps[0].Time)} and {Words.Time(replay.Steps[^1].Time)}"
            : "in the first and the last step";
        return Table.Of(
            $"{(name is null ? "" : $"{name}: ")}state {when}", rows, ("node", row => row.Node),
            ("field", row => row.Field), ("first", row => row.First), ("last", row => row.Last)).Rows(400);
    }

    private static string Value(ReplayState state, string node, string field) =>
        state[node].FirstOrDefault(own => own.Field == field).View?.ToString() ?? "";

    private static string Sentence(string text) => text[^1] is '.' or '?' or '!' ? text : text + ".";

    private static string Run(Replay replay)
    {
        var (first, last) = (replay.Steps[0], replay.Steps[^1]);
        var lost = replay.Steps.Sum(step => step.Ended.Count(end => end.Lost is not null));
        var text =
            $"{Words.Count(replay.Steps.Count, "step")} of {Words.Count(replay.Nodes.Count, "node")} ({Words.List(replay.Nodes)})"
                + $"{(replay.IsTimed ? $" from {Words.Time(first.Time)} to {Words.Time(last.Time)}" : "")}: {Words.Count(replay.Steps.Sum(step => step.Sent.Count), "message")}, "
                + $"{Words.Number(lost)} lost.";
        if (replay.LeftOut > 0) text += $" The {Words.Number(replay.LeftOut)} steps before them are left out.";
        var marks = replay.Steps.Index()
            .SelectMany(step => step.Item.Landmarks.Select(name => (Name: name, step.Index)))
            .GroupBy(mark => mark.Name)
            .Select(group => $"{group.Key} {Times(group.Count())} (first in {Step(replay, group.First().Index)})")
            .ToList();
        if (marks.Count > 0) text += $" Landmarks: {Words.List(marks)}.";
        var broken = replay.Steps.Index().SelectMany(step => step.Item.Verdicts.Where(verdict => !verdict.Holds)
            .Select(verdict => $"{verdict.Property} in {Step(replay, step.Index)}")).ToList();
        return broken.Count > 0 ? $"{text} Broken: {Words.List(broken)}." : text;
    }

    private static string Step(Replay replay, int at) =>
        $"step {Words.Number(at + 1)}{(replay.IsTimed ? $", {Words.Time(replay.Steps[at].Time)}" : "")}";

    private static string Times(int count) =>
        count switch { 1 => "once", 2 => "twice", _ => $"{Words.Number(count)} times" };

    private static string Difference(ReplayPair pair)
    {
        if (pair.FirstDifference is not { } at) return "The two runs are the same.";
        var (left, right) = (Event(pair.Left.Run, at), Event(pair.Right.Run, at));
        return $"They first differ in step {Words.Number(at + 1)}" + (left == right
            ? $", where the same event has another effect: {left}."
            : $": {pair.Left.Name}: {left}; {pair.Right.Name}: {right}.");
    }

    private static string Event(Replay run, int at) =>
        at >= run.Steps.Count ? "the run has ended" : run.IsTimed ? run.Steps[at].ToString() : run.Steps[at].Text;
}
