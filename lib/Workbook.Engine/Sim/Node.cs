namespace Workbook.Sim;

/// <summary>
/// A machine in a run: its name, clock, disk, and the process on it while it is up.
/// </summary>
public sealed class Node
{
    private readonly Simulation _simulation;
    private readonly Func<Process> _program;

    /// <summary>The events that came due during the pause; null unless it is paused.</summary>
    private List<SimEvent>? _heldEvents;
    private int _bootCount;
    private long _lastCallNumber;

    internal Node(Simulation simulation, NodeId id, Func<Process> program)
    {
        _simulation = simulation;
        _program = program;
        Id = id;
        Random = simulation.Random.Fork(id.Name);
        Clock = new Clock(this);
        Links = new Links(this);
        Disk = new SimulatedDisk(this, Random.Fork("disk"));
    }

    /// <summary>The node's name.</summary>
    public NodeId Id { get; }

    /// <summary>The node's own clock.</summary>
    public Clock Clock { get; }

    /// <summary>The node's disk, with its faults.</summary>
    public SimulatedDisk Disk { get; }

    /// <summary>Whether a process runs on it.</summary>
    public bool IsUp => Host is not null;

    /// <summary>Whether its process is paused (<see cref="Simulation.Pause"/>).</summary>
    public bool IsPaused => _heldEvents is not null;

    /// <summary>
    /// The reason why its process halted; null if it did not halt, or has restarted since.
    /// </summary>
    public string? Halted => HaltEvent?.Why;

    /// <summary>The event behind <see cref="Halted"/>, even if the run keeps no trace.</summary>
    public NodeHalted? HaltEvent { get; private set; }

    /// <summary>The running process, for inspection; null while the node is down.</summary>
    public Process? Process => Host?.Process;

    /// <summary>The disk's speed in bytes per second; with null, transfers take no time.</summary>
    public double? DiskBytesPerSecond { get; set; }

    /// <summary>The extra time that each disk transfer takes, apart from faults; 0 by default.</summary>
    public TimeSpan DiskDelay { get; set; }

    internal TimeSpan DiskDelayOfFaults { get; set; }

    internal TimeSpan TotalDiskDelay => DiskDelay + DiskDelayOfFaults;

    /// <summary>One object for each pause that holds now.</summary>
    internal List<object> PauseCauses { get; } = [];

    /// <summary>Whether the script has crashed it. No random fault restarts it then.</summary>
    internal bool IsCrashedByScript { get; set; }

    internal int BootCount => _bootCount;

    /// <summary>
    /// The time of its client's last answer, or the end of a script's long sleep.
    /// </summary>
    internal Instant ProgressTime { get; private set; }

    internal Rng Random { get; }

    internal SimulatedHost? Host { get; private set; }

    /// <summary>The class of the process that booted last.</summary>
    internal Type? ProcessType { get; private set; }

    /// <summary>The reader's classes that have run on it, in any boot and in any layer.</summary>
    internal Type[] UserClasses { get; set; } = [];

    /// <summary>The code that builds the process.</summary>
    internal Func<Process> ProcessFactory => _program;

    /// <summary>The number of the run's event in which it last sent a message.</summary>
    internal long EventOfLastSend { get; set; } = -1;

    internal Links Links { get; }

    /// <summary>Holds the priority of this node's timers, under a priority schedule.</summary>
    internal Lane Lane { get; } = new();

    internal ServiceQueue Processor { get; } = new();

    internal ServiceQueue DiskQueue { get; } = new();

    internal ServiceQueue NicSendQueue { get; } = new();

    internal ServiceQueue NicReceiveQueue { get; } = new();

    internal Simulation Simulation => _simulation;

    /// <summary>
    /// The next call number. Numbers continue across restarts, so that a new process can't mistake
    /// a late reply to the old one for its own.
    /// </summary>
    internal long TakeCallNumber() => ++_lastCallNumber;

    internal void Boot()
    {
        _bootCount++;
        var host = new SimulatedHost(this, Random.Fork(_bootCount), incarnation: _bootCount);
        Host = host;
        HaltEvent = null;
        IsCrashedByScript = false;
        host.RunCode(() => host.Boot(_program()));
        ProcessType = host.Process?.GetType();
    }

    internal void Crash()
    {
        Host?.End();
        Host = null;

        // A crash also ends a pause.
        Resume();
        _simulation.Crashed?.Invoke(Id);
        Processor.Clear();
        DiskQueue.Clear();
        NicSendQueue.Clear();
        NicReceiveQueue.Clear();
        Disk.Crash();
    }

    /// <summary>
    /// Whether the last request of a client on this node has ended without success. A load and the
    /// hard scenario then don't count its answer.
    /// </summary>
    public bool HasLastRequestFailed { get; set; }

    /// <summary>The requests and the attempts at a transaction that were aborted on this node.</summary>
    internal int AbortCount { get; set; }

    /// <param name="ahead">The time from now for which its client is known to be occupied.</param>
    internal void MarkProgress(TimeSpan ahead = default)
    {
        _simulation.AnswerCount++;
        if (_simulation.Now + ahead > ProgressTime) ProgressTime = _simulation.Now + ahead;
    }

    internal void Pause() => _heldEvents = [];

    /// <summary>Keeps an event that came due during the pause.</summary>
    internal void Hold(SimEvent simEvent) => _heldEvents!.Add(simEvent);

    /// <summary>
    /// Ends a pause, if there is one. The held events happen now, in their order.
    /// </summary>
    internal void Resume()
    {
        if (_heldEvents is { Count: > 0 }) _simulation.PlanFirst(this, _heldEvents);
        _heldEvents = null;
        PauseCauses.Clear();
    }

    internal void Halt(NodeHalted reason)
    {
        if (_simulation.OpenScripts.Nodes.Contains(Id))
        {
            var clause = $"{Id} has halted before it finished";
            _simulation.Failures.Add(new(Id, FailureKind.GaveUp, clause, Start: default, _simulation.Now));
        }

        Crash();
        HaltEvent = reason;
        _simulation.RecordFault(Id, reason);
    }

    public override string ToString()
    {
        if (IsPaused) return $"{Id} (paused)";
        return IsUp ? $"{Id}" : $"{Id} (down)";
    }
}
