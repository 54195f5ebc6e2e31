using System.Net;
using Workbook.Live;
using Workbook.MapReduce.Cluster;

namespace Workbook.MapReduce.Real;

/// <summary>The options of a worker process.</summary>
/// <param name="Coordinator">The coordinator's address, such as <c>127.0.0.1:4711</c>.</param>
public sealed record WorkerNodeOptions(string Coordinator)
{
    /// <summary>
    /// The parent of the worker's folder for map output; by default, the folder for temporary
    /// files.
    /// </summary>
    public string? Folder { get; init; }

    /// <summary>The jobs that the worker can run.</summary>
    public JobCatalog Jobs { get; init; } = JobCatalog.BuiltIn;

    /// <summary>The timeouts.</summary>
    public LiveTimes Times { get; init; } = new();

    /// <summary>Gets a line when a task is done or a connection fails.</summary>
    public Action<string>? Log { get; init; }
}

/// <summary>
/// A real worker. It asks a coordinator on this machine for tasks until the job is over.
/// </summary>
public sealed class WorkerNode : IDisposable
{
    private readonly WorkerNodeOptions _options;
    private readonly string _coordinator;
    private readonly LiveNode _node;

    /// <summary>Creates the worker's folder, and opens a free port.</summary>
    /// <exception cref="ArgumentException">
    /// The coordinator's address is not an address on this machine.
    /// </exception>
    public WorkerNode(WorkerNodeOptions options)
    {
        if (!AddressBook.TryParse(options.Coordinator, out var coordinator)
            || !IPAddress.IsLoopback(coordinator.Address))
        {
            throw new ArgumentException(
                $"'{options.Coordinator}' is no address on this machine; give the one that the coordinator prints, such as 127.0.0.1:4711.");
        }

        _options = options;
        _coordinator = coordinator.ToString();
        Folder = WorkerFolder.Create(options.Folder);
        _node = new LiveNode(new LiveOptions { Folder = Folder.Path, Log = options.Log });
    }

    /// <summary>The worker's address, which is also its name.</summary>
    public IPEndPoint Address => _node.Address;

    private WorkerFolder Folder { get; }

    /// <summary>Runs until the job is over.</summary>
    /// <exception cref="MapReduceException">The coordinator cannot be reached (any more), or the
    /// worker does not have the job's functions.</exception>
    /// <exception cref="LiveNodeException">
    /// The worker can't continue, for example because its disk is full.
    /// </exception>
    /// <exception cref="OperationCanceledException">It was cancelled.</exception>
    public async Task RunAsync(CancellationToken cancellation = default)
    {
        using var _ = this;
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        var settings =
            new WorkerSettings(_coordinator, _options.Jobs.Find, FilesOf) { PollEvery = _options.Times.PollEvery };
        var worker = new LiveDataWorker(settings, _options.Times) { Left = over.Cancel };
        try
        {
            await _node.RunAsync(worker, over.Token).ConfigureAwait(false);
        }
        catch (LiveNodeException e) when (e.InnerException is MapReduceException reason)
        {
            throw reason;
        }

        if (worker.IsForsaken) throw new MapReduceException(WhyForsaken(worker.KnowsJob));
        if (!worker.HasLeft) cancellation.ThrowIfCancellationRequested();
    }

    /// <summary>Closes the port, and removes the folder.</summary>
    public void Dispose()
    {
        _node.Dispose();
        Folder.Dispose();
    }

    private string WhyForsaken(bool knewJob) => knewJob
        ? $"The coordinator {_coordinator} has not been heard for {_options.Times.GiveUpAfter.TotalSeconds:0.#} s, so the job is lost; start it again."
        : $"Nobody answers at {_coordinator}; start the coordinator first, and give the address that it prints.";

    private static GlobalFilesInFolder FilesOf(JobDescription job) => new(job.Folders ?? throw new MapReduceException(
        "The coordinator does not say where its files are; start it with 'workbook node coordinator'."));
}
