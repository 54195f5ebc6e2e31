namespace Workbook.Sim;

/// <summary>
/// A machine in a run: its name, clock, disk, and the process on it while it is up.
/// </summary>
public sealed class Node
{
    private readonly Simulation _simulation;
    private readonly Func<Process> _program;
    private List<SimEvent>? _held;
    private int _boots;
    private long _lastCall;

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
    public bool IsPaused => _held is not null;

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

    /// <summary>The extra time that each disk transfer takes; 0 by default.</summary>
    public TimeSpan DiskDelay { get; set; }

    internal Rng Random { get; }

    internal SimulatedHost? Host { get; private set; }

    /// <summary>The class of the process that booted last.</summary>
    internal Type? Program { get; private set; }

    /// <summary>The code that builds the process.</summary>
    internal Func<Process> Factory => _program;

    /// <summary>The number of the run's event in which it last sent a message.</summary>
    internal long EventOfLastSend { get; set; } = -1;

    internal Links Links { get; }

    internal Lane Lane { get; } = new();

    internal ServiceQueue Processor { get; } = new();

    internal ServiceQueue DiskArm { get; } = new();

    internal ServiceQueue CardOut { get; } = new();

    internal ServiceQueue CardIn { get; } = new();

    internal Simulation Simulation => _simulation;

    /// <summary>
    /// The next call number. Numbers continue across restarts, so that a new process can't mistake
    /// a late reply to the old one for its own.
    /// </summary>
    internal long NextCall() => ++_lastCall;

    internal void Boot()
    {
        var life = new SimulatedHost(this, Random.Fork(++_boots), _boots);
        (Host, HaltEvent) = (life, null);
        life.Enter(() => life.Boot(_program()));
        Program = life.Process?.GetType();
    }

    internal void Crash()
    {
        Host?.End();
        Host = null;
        Resume();
        _simulation.Crashed?.Invoke(Id);
        Processor.Clear();
        DiskArm.Clear();
        CardOut.Clear();
        CardIn.Clear();
        Disk.Crash();
    }

    internal void Pause() => _held = [];

    /// <summary>Keeps an event that came due during the pause.</summary>
    internal void Hold(SimEvent simEvent) => _held!.Add(simEvent);

    /// <summary>
    /// Ends a pause, if there is one. The held events happen now, in their order.
    /// </summary>
    internal void Resume()
    {
        if (_held is { Count: > 0 }) _simulation.PlanFirst(this, _held);
        _held = null;
    }

    internal void Halt(NodeHalted why)
    {
        Crash();
        HaltEvent = why;
        _simulation.Fault(Id, why);
    }

    public override string ToString() => IsPaused ? $"{Id} (paused)" : IsUp ? $"{Id}" : $"{Id} (down)";
}
