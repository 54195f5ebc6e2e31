using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>A random visitor of a check's stage, who causes faults and undoes some.</summary>
internal sealed class CheckVisit(CheckStage stage, Rng random)
{
    private const int MaxClicks = 5;

    private readonly List<PlannedFault> _repairs = [];

    /// <inheritdoc cref="CheckStage.Visit" path="/returns"/>
    public string? Play(CheckRecording recording)
    {
        // After one fault that the protocol is not built for, no failure counts against it. So most
        // visitors take such a move back.
        var staysInFaultModel = random.Chance(0.7);
        for (var click = 0; click < MaxClicks && !recording.Ending.IsFinal; click++)
        {
            var move = new StageMove(PickMove(recording), Cue: "");
            var script = recording.Script with { Moves = [.. recording.Script.Moves, move] };
            var next = stage.Record(script);
            next.ToSegment(); // Writing the JSON must not throw either.

            var isInFaultModel = next.Playback.ExcessMoves.Count == 0;
            if (next.Ending.BlamesProtocol || (isInFaultModel && next.Ending.IsFinal))
                return $"{next.Ending.Headline} {next.Ending.Text} Clicks: {script}";
            if (isInFaultModel || !staysInFaultModel) recording = next;
        }

        return null;
    }

    private PlannedFault PickMove(CheckRecording recording)
    {
        var flight = PickFlight(recording);
        var at = (flight?.SentAt.SinceStart ?? recording.End) + TimeSpan.FromTicks(1);
        if (_repairs.Count > 0 && random.Chance(0.4))
        {
            var repair = random.Pick(_repairs);
            _repairs.Remove(repair);
            return repair with { At = at };
        }

        var node = random.Pick(recording.Machines).Id;

        // A die picks the kind of fault. If that kind needs a message and there is none, a node
        // crashes.
        PlannedFault move = (random.Next(6), flight?.Delivery) switch
        {
            (0, { } message) => new LostMessageFault(at, message.From.Id, message.To.Id, message.NumberOnLink),
            (1, { } message) => new HeldMessageFault(at, message.From.Id, message.To.Id, message.NumberOnLink),
            (2, { } message) => new LinkFault(at, message.From.Id, message.To.Id),
            (3, _) => new LinkFault(at, node, Other: null),
            _ => new CrashFault(at, node),
        };
        if (move is HeldMessageFault held) _repairs.Add(held with { IsHeld = false });
        if (move is LinkFault link) _repairs.Add(link with { IsCut = false });
        if (move is CrashFault) _repairs.Add(new RestartFault(at, node));
        return move;
    }

    /// <summary>A message after the last move, early enough to leave room for more moves.</summary>
    private StageFlight? PickFlight(CheckRecording recording)
    {
        var flights = recording.Flights.FindAll(flight => flight.SentAt.SinceStart >= recording.Script.LastMoveTime);
        if (flights.Count == 0 || !random.Chance(0.85)) return null;

        var firstHalfCount = 1 + flights.Count / 2;
        return flights[random.Next(firstHalfCount)];
    }
}
