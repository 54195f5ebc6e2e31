using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>The place where a run without a rule parts from the same run with it.</summary>
/// <param name="Record">The event of the run without the rule.</param>
/// <param name="Otherwise">A sentence that says what happens there with the rule.</param>
internal sealed record Divergence(TraceRecord Record, string Otherwise)
{
    /// <summary>A shorter wait is a side effect, such as a message of another size.</summary>
    private static readonly TimeSpan Noticeable = TimeSpan.FromMilliseconds(0.5);

    private sealed record Step(TraceRecord Record, string Clause)
    {
        public bool IsAction => Record.Kind is TraceKind.Sent or TraceKind.State or TraceKind.Note;
    }

    /// <summary>
    /// Finds the first machine that has seen the same events in both runs, and yet acts
    /// differently. Where the rule only makes a machine wait, this is the first action that comes
    /// too early.
    /// </summary>
    /// <param name="without">The run without the rule.</param>
    /// <param name="with">The run with it.</param>
    /// <param name="matters">Picks the events at which a story may show the parting.</param>
    /// <returns>Null when the traces show no such difference.</returns>
    public static Divergence? Find(Simulation without, Simulation with, Func<TraceRecord, bool> matters)
    {
        var (ours, theirs) = (Steps(without), Steps(with));
        return First(Action) ?? First(Wait);

        Divergence? First(Func<List<Step>, List<Step>, Divergence?> compare) => ours
            .Select(node => compare([.. node], [.. theirs[node.Key]]))
            .OfType<Divergence>()
            .Where(divergence => matters(divergence.Record))
            .MinBy(divergence => divergence.Record.Index);
    }

    private static Divergence? Action(List<Step> ours, List<Step> theirs)
    {
        var same = ours.Zip(theirs).TakeWhile(pair => pair.First.Clause == pair.Second.Clause).Count();
        return (ours.ElementAtOrDefault(same), theirs.ElementAtOrDefault(same)) switch
        {
            // A remark that only one run makes describes the mistake itself.
            ({ Record.Kind: TraceKind.Note } our, var their)
                when their is not { IsAction: true } || their.Clause == ours.ElementAtOrDefault(same + 1)?.Clause =>
                new(our.Record, "The rule prevents this."),
            ({ IsAction: true } our, { IsAction: true } their) => new(our.Record, $"With the rule, {their.Clause}."),
            ({ Record.Kind: TraceKind.Sent } our, _) => new(
                our.Record,
                $"With the rule, {our.Record.Node} does not send this message"
                    + (theirs.Skip(same).Any(step => step.Clause == our.Clause) ? " yet." : ".")),
            ({ IsAction: true } our, _) => new(our.Record, $"With the rule, {our.Record.Node} stays as it was."),
            (_, { IsAction: true } their) when same > 0 && their.Record.Time == theirs[same - 1].Record.Time =>
                new(ours[same - 1].Record, $"With the rule, one more step follows: {their.Clause}."),
            _ => null,
        };
    }

    private static Divergence? Wait(List<Step> ours, List<Step> theirs) => ours.Zip(theirs)
        .TakeWhile(pair => pair.First.Clause == pair.Second.Clause)
        .Where(pair => pair.First.IsAction && pair.Second.Record.Time - pair.First.Record.Time >= Noticeable)
        .Select(pair => new Divergence(pair.First.Record,
            $"With the rule, this happens {Words.Time(pair.Second.Record.Time - pair.First.Record.Time)} later."))
        .FirstOrDefault();

    private static ILookup<NodeId, Step> Steps(Simulation run)
    {
        var words = new TraceWords(run);
        return (from record in run.Trace.Records
                where record is { Node.Name: not null, Kind: not TraceKind.Dropped }
                where record.Time.SinceStart >= run.View.Begins
                where record.Message is null || run.View.Shows(record.Message)
                let clause = words.Clause(record)
                where clause is not null
                select new Step(record, clause)).ToLookup(step => step.Record.Node);
    }
}
