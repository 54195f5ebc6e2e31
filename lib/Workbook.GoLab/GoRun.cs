using Workbook.Labs;
using Workbook.Sim;

namespace Workbook.GoLab;

/// <summary>One test with one seed. It keeps the findings, but not the large simulation.</summary>
internal sealed class GoRun(GoProgram program, string test, ulong seed)
{
    public GoProgram Program => program;

    public string Test => test;

    public ulong Seed => seed;

    /// <summary>The monitor needs servers that act at once, so only odd seeds stall.</summary>
    public bool HasStalls => seed % 2 == 1;

    /// <summary>The Persister of each server, as its last life has left it.</summary>
    public Dictionary<NodeId, (byte[] State, byte[] Snapshot)> Disks { get; } = [];

    /// <summary>The services' snapshots, by their last index. Go gets only that index.</summary>
    public Dictionary<long, string> Snapshots { get; } = [];

    /// <summary>Whether the Raft has the interface of part D.</summary>
    public bool HasSnapshots { get; set; }

    /// <summary>Whether the failure is a panic, a deadlock or another end of a program.</summary>
    public bool HasCrashed { get; set; }

    /// <summary>The end of the first Call whose entries have changed meanwhile.</summary>
    public Instant? EntriesChangedAt { get; set; }

    public GobWarnings GobWarnings { get; } = new();

    /// <summary>Whether GetState had to wait, so that the test saw an old answer.</summary>
    public bool HasStaleState { get; set; }

    /// <summary>
    /// The reason why this Raft can't be tested at all, if the run has found one.
    /// </summary>
    public BadInputException? Refusal { get; set; }

    /// <summary>A reason why a correct Raft may be too slow in this run.</summary>
    public string? ReasonForDoubt { get; set; }

    /// <inheritdoc cref="RuleMonitor.MonitoringObstacle"/>
    public string? Obstacle { get; set; }

    public LabFailure? Failure { get; private set; }

    /// <inheritdoc cref="LabRun.Warning"/>
    public Breach? Warning { get; private set; }

    public long Events { get; private set; }

    /// <summary>Whether the run has failed, and the Raft is to blame.</summary>
    public bool IsRaftAtFault => Failure is not null && (Failure.IsCertain || ReasonForDoubt is null);

    /// <summary>Plays the run. Fuel ends endless loops, so it needs no watchdog.</summary>
    /// <param name="isRecorded">Whether to keep a replay, and to monitor to the very end.</param>
    public LabRun Play(bool isRecorded = false)
    {
        var part = Lab2.Parts.Single(part => part.Tests.Contains(test));
        var options = new HarnessOptions(seed)
        {
            LooksForWarnings = !HasStalls,
            ExplainsFailure = isRecorded && !HasStalls,
            TraceLimit = isRecorded ? TraceLimit.Unlimited : TraceLimit.Off,
        };
        var result = part.Test(test, _ => new GoPeer(this)).Play(options);
        Disks.Clear();
        Snapshots.Clear();
        if (Refusal is not null) throw Refusal;

        if (HasStaleState) ReasonForDoubt ??= "GetState had to wait, so the test saw its last answer";
        if (HasStalls) ReasonForDoubt ??= "goroutines stall in odd seeds";
        Failure = result.Failure is { } failure ? failure with { Verdict = null } : null;

        // These two scripts take a vote's term from GetState.
        if (HasStaleState && Failure is { Kind: RaftFailures.LateVotes or RaftFailures.VotesAddUp })
            Failure = Failure with { IsCertain = false };

        Warning = result.Warning;
        Events = result.Scenario.Run.Events;
        Obstacle ??= result.MonitoringObstacle;
        return result;
    }
}
