using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>A random visitor of a check's stage, who causes faults and undoes some.</summary>
internal sealed class CheckVisit(CheckStage stage, Rng random)
{
    private const int Clicks = 5;

    private readonly List<PlannedFault> _repairs = [];

    /// <inheritdoc cref="CheckStage.Visit" path="/returns"/>
    public string? Play(CheckRecording shown)
    {
        // One move beyond the check's faults excuses all others, so most visitors take it back.
        var staysInModel = random.Chance(0.7);
        for (var click = 0; click < Clicks && !shown.Ending.IsFinal; click++)
        {
            var script = shown.Script with { Moves = [.. shown.Script.Moves, new(DrawMove(shown), "")] };
            var next = stage.Record(script);
            next.ToSegment();
            var isInModel = next.Playback.ExcessMoves.Count == 0;
            if (next.Ending.IsAccusation || (isInModel && next.Ending.IsFinal))
                return $"{next.Ending.Headline} {next.Ending.Text} Clicks: {script}";
            if (isInModel || !staysInModel) shown = next;
        }

        return null;
    }

    private PlannedFault DrawMove(CheckRecording shown)
    {
        var since = shown.Script.Moves is [.., var last] ? last.Fault.At : TimeSpan.Zero;
        var flights = shown.Flights.FindAll(later => later.Sent.SinceStart >= since);
        var flight = flights.Count > 0 && random.Chance(0.85) ? flights[random.Next(1 + flights.Count / 2)] : null;
        var at = (flight?.Sent.SinceStart ?? shown.End) + TimeSpan.FromTicks(1);
        if (_repairs.Count > 0 && random.Chance(0.4))
        {
            var undo = random.Pick(_repairs);
            _repairs.Remove(undo);
            return undo with { At = at };
        }

        var node = random.Pick(shown.Machines).Id;
        PlannedFault move = (random.Next(6), flight?.Delivery) switch
        {
            (0, { } sent) => new LostMessageFault(at, sent.From.Id, sent.To.Id, sent.Number),
            (1, { } sent) => new HeldMessageFault(at, sent.From.Id, sent.To.Id, sent.Number),
            (2, { } sent) => new LinkFault(at, sent.From.Id, sent.To.Id),
            (3, _) => new LinkFault(at, node, null),
            _ => new CrashFault(at, node),
        };
        if (move is HeldMessageFault held) _repairs.Add(held with { IsHeld = false });
        if (move is LinkFault link) _repairs.Add(link with { IsCut = false });
        if (move is CrashFault) _repairs.Add(new RestartFault(at, node));
        return move;
    }
}
