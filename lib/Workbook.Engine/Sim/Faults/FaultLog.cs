namespace Workbook.Sim;

/// <summary>Who has announced a fault.</summary>
internal enum FaultSource
{
    /// <summary>A <see cref="PlannedFault"/>, or a trigger that has fired.</summary>
    Plan,

    /// <summary>A step of the user's script, which may be a fault.</summary>
    Script,

    /// <summary>A move that a viewer has added by hand.</summary>
    Viewer,

    /// <summary>A move that repeats. It has no last end, so no wait may count on one.</summary>
    Repetition,
}

/// <summary>
/// The faults and repairs that a run has had, and the ends of those that are announced. Deadlines
/// take their start from here. A run without a trace keeps this log, too.
/// </summary>
internal sealed class FaultLog(Simulation run)
{
    private readonly List<(Instant At, NodeId Node, FaultEvent Fault)> _entries = [];
    private readonly Instant[] _endBySource = new Instant[Enum.GetValues<FaultSource>().Length];
    private int _stopCount;
    private bool _isInRepeatedMove;

    /// <summary>The faults and repairs so far, oldest first.</summary>
    public IReadOnlyList<(Instant At, NodeId Node, FaultEvent Fault)> Entries => _entries;

    /// <summary>The time of the latest repair; the start of the run if there was none.</summary>
    public Instant LastRepairTime { get; private set; }

    /// <summary>Logs a fault or a repair that happens now.</summary>
    public void Add(NodeId node, FaultEvent fault)
    {
        _entries.Add((run.Now, node, fault));
        if (fault.IsRepair) AddSilentRepair();
    }

    /// <summary>
    /// Logs a repair that no picture shows: the end of a hold, or the healing of a whole link.
    /// </summary>
    public void AddSilentRepair() => LastRepairTime = run.Now;

    /// <summary>Logs a fault ahead of its time, so that deadlines can wait for its end.</summary>
    public void Announce(FaultSource source, Instant end)
    {
        if (_isInRepeatedMove) source = FaultSource.Repetition;
        _endBySource[(int)source] = EndOf(source, end);
    }

    /// <summary>Makes a move after each interval, until <see cref="StopRepetitions"/>.</summary>
    public void Repeat(TimeSpan interval, Action move)
    {
        var stopCount = _stopCount;
        run.At(run.Now.SinceStart + interval, () =>
        {
            if (stopCount != _stopCount) return;
            Repeat(interval, move);
            _isInRepeatedMove = true;
            try
            {
                move();
            }
            finally
            {
                _isInRepeatedMove = false;
            }
        });
    }

    /// <summary>
    /// Ends all repetitions. Waits then outlast what their last moves have planned.
    /// </summary>
    public void StopRepetitions()
    {
        _stopCount++;
        Announce(FaultSource.Script, EndOf(FaultSource.Repetition));
    }

    /// <summary>The end of the source's last fault, or the given time if that is later.</summary>
    public Instant EndOf(FaultSource source, Instant notBefore = default)
    {
        var end = _endBySource[(int)source];
        return end > notBefore ? end : notBefore;
    }
}
