using Workbook.Data;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The coordinator and the worker of lab 1. Each defaults to the library's own, but both must use
/// the same messages.
/// </summary>
/// <example><code>
/// Lab1.All.Run(new()
/// {
///     Coordinator = (files, reducers) => new MyCoordinator(files, reducers),
///     Worker = () => new MyWorker(),
/// })
/// </code></example>
public sealed record LabMapReduce
{
    /// <summary>Both parts are the library's.</summary>
    public static readonly LabMapReduce Library = new();

    /// <summary>
    /// The library's coordinator, and a worker that appends to the output line by line.
    /// </summary>
    public static readonly LabMapReduce WithoutAtomicRename = new() { Worker = () => new CarelessWorker() };

    internal static readonly StudentClass<LabMapReduce>[] Classes =
    [
        new("MyCoordinator", (job, standIn) => job with
        {
            Coordinator = (files, reducers) =>
                standIn.Inspect(job.Coordinator, job.Coordinator(files, reducers), files, reducers),
        }),
        new("MyWorker", (job, standIn) => job with { Worker = () => standIn.Inspect(job.Worker, job.Worker()) }),
    ];

    /// <summary>
    /// Creates the coordinator, given the names of the input files and the number of reduce tasks.
    /// </summary>
    public Func<IReadOnlyList<string>, int, LabCoordinator> Coordinator { get; init; } =
        (files, reducers) => new LibraryCoordinator(files, reducers);

    /// <summary>Creates a worker.</summary>
    public Func<LabWorker> Worker { get; init; } = () => new LibraryWorker();
}

/// <summary>
/// Lab 1's coordinator, on the node <c>coordinator</c>: it hands out tasks. You define the messages
/// that workers send to it.
/// </summary>
public abstract class LabCoordinator : Process
{
    /// <summary>
    /// Whether all output is there: the lab's <c>Done()</c>. The program ends then.
    /// </summary>
    public abstract bool IsDone { get; }
}

/// <summary>
/// Lab 1's worker: it asks the coordinator for tasks, and calls <see cref="Map"/> and
/// <see cref="Reduce"/>. All workers see the same files.
/// </summary>
public abstract class LabWorker : Process
{
    private MapReduceHarness? _harness;

    /// <summary>The coordinator's node.</summary>
    protected static NodeId Coordinator => MapReduceHarness.Coordinator;

    /// <summary>Whether its work is over.</summary>
    internal bool HasExited { get; private set; }

    private MapReduceHarness Harness =>
        _harness ?? throw new InvalidOperationException(
            "A worker works in a test of lab 1, and has no files elsewhere.");

    /// <summary>The worker's whole life: it exits when this completes.</summary>
    protected abstract Task Work();

    /// <summary>Returns the file's text, or an empty string if the file does not exist.</summary>
    protected string Read(string file) => Harness.Files.GetValueOrDefault(file, "");

    /// <summary>Appends to a file, and creates the file if necessary.</summary>
    protected void Append(string file, string text)
    {
        if (!MayAct()) return;
        Harness.JobMonitor?.OnAppend(Self, file, text);
        Harness.Files[file] = Read(file) + text;
    }

    /// <summary>
    /// Renames a file atomically, and replaces any file that has the new name.
    /// </summary>
    protected void Rename(string file, string newName)
    {
        if (!MayAct()) return;
        if (!Harness.Files.Remove(file, out var text))
            throw new ArgumentException($"{Self} renames {file}, and there is no such file.");
        Harness.Files[newName] = text;
        Harness.JobMonitor?.OnRename(file, newName);
    }

    /// <summary>
    /// The job's map function, which returns key/value pairs. It may take some time, and the worker
    /// may crash while running it.
    /// </summary>
    /// <param name="file">The name of an input file.</param>
    /// <param name="text">The file's contents.</param>
    protected async Task<IReadOnlyList<(string Key, string Value)>> Map(string file, string text)
    {
        await SimulateCall(isMap: true, file);
        return Harness.App.Map(file, text);
    }

    /// <summary>
    /// The job's reduce function, for one key with all of its values; an output line is <c>key
    /// result</c>.
    /// </summary>
    protected async Task<string> Reduce(string key, IReadOnlyList<string> values)
    {
        await SimulateCall(isMap: false, key);
        return Harness.App.Reduce(key, values);
    }

    /// <summary>The reduce task that gets a key: the lab's <c>ihash(key) % nReduce</c>.</summary>
    protected static int Bucket(string key, int reducers) => StableHash.BucketOf(StableHash.Of(key), reducers);

    /// <inheritdoc/>
    protected sealed override void Start() => Spawn(async () =>
    {
        await Work();
        HasExited = true;
        RecordEvent(new LabWorkerExited());
        Harness.RecordExit($"{Self}");
    });

    /// <summary>
    /// A message that is not the answer to a <c>Call</c>: nobody waits for it, and it is dropped.
    /// </summary>
    protected override void Receive(Message message, Sender from)
    {
    }

    internal LabWorker AttachTo(MapReduceHarness harness)
    {
        _harness = harness;
        return this;
    }

    /// <summary>Like any other wait, this never ends for a worker that may no longer act.</summary>
    private Task SimulateCall(bool isMap, string item) =>
        MayAct() ? Harness.SimulateCall(Self, isMap, item, Sleep) : new TaskCompletionSource().Task;
}

/// <summary>A worker's loop has returned.</summary>
internal sealed record LabWorkerExited : TraceEvent
{
    public override string Text => "exits";
}
