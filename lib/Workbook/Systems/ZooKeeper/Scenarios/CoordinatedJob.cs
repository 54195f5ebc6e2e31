using System.Text;
using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Writes a whole file.</summary>
/// <param name="Bytes">Its contents.</param>
/// <param name="Epoch">
/// The coordinator's epoch; 0 for a file that is the same no matter who writes it.
/// </param>
public sealed record WriteFile(string Name, byte[] Bytes, long Epoch = 0) : Message;

/// <summary>Reads a file.</summary>
public sealed record ReadFile(string Name) : Message;

/// <summary>The contents of a file, or whether a write succeeded.</summary>
public sealed record FileReply(bool IsOk, byte[]? Bytes = null) : Message;

/// <summary>
/// A file system next to ZooKeeper, like GFS in the lecture. It knows nothing about sessions, but
/// it can refuse a coordinator whose epoch is older than one that it has seen.
/// </summary>
/// <param name="isFencing">Whether it refuses older epochs.</param>
public sealed class FileServer(bool isFencing = true) : Process
{
    private readonly Dictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    private long _newestEpoch;

    /// <summary>An older coordinator has written after a newer one; null when none has.</summary>
    public Violation? FencingViolation { get; private set; }

    /// <summary>A file as text; null where there is none.</summary>
    public string? this[string name] => _files.TryGetValue(name, out var bytes) ? Encoding.UTF8.GetString(bytes) : null;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is ReadFile read)
            from.Reply(new FileReply(_files.ContainsKey(read.Name), _files.GetValueOrDefault(read.Name)));
        if (message is not WriteFile write) return;

        var isStale = write.Epoch > 0 && write.Epoch < _newestEpoch;
        var isAccepted = !isStale || !isFencing;
        from.Reply(new FileReply(isAccepted));
        if (!isAccepted) return;

        if (isStale)
            FencingViolation = new(ZooKeeperProperties.Fencing,
                $"The file server accepts {from.Node}'s write, although it has already seen epoch {_newestEpoch}.");
        _files[write.Name] = write.Bytes;
        _newestEpoch = Math.Max(_newestEpoch, write.Epoch);
    }
}

/// <summary>
/// A word count whose coordinator has no state of its own (lecture 9). ZooKeeper holds the workers,
/// their assignments and the finished tasks, so any machine can take over. The workers write their
/// output to a separate file server.
/// </summary>
public static class CoordinatedJob
{
    /// <summary>The machine with the files.</summary>
    public const string FileServer = "files";

    private const int Reducers = 2;
    private static readonly string[] Texts =
    [
        "the quick brown fox",
        "jumps over the lazy dog",
        "the dog sleeps",
        "the fox does not",
    ];

    /// <summary>Creates the znodes of the job and its tasks.</summary>
    internal static void Submit(ZooKeeperCluster cluster)
    {
        cluster.Create("/mr", "word count").Create("/mr/workers").Create("/mr/tasks");
        for (var map = 0; map < Texts.Length; map++) cluster.Create($"/mr/tasks/map-{map}");
        for (var reduce = 0; reduce < Reducers; reduce++) cluster.Create($"/mr/tasks/reduce-{reduce}");
    }

    /// <summary>Says how the output differs from a single machine's; null if it does not.</summary>
    internal static string? FindOutputDifference(FileServer files)
    {
        var inputs = Texts.Select((text, number) => new InputFile($"{number}", Encoding.UTF8.GetBytes(text)));
        var expectedOutput = Jobs.WordCount.RunSequentially(inputs, Reducers);
        var outputs = Enumerable.Range(0, Reducers).Select(part => files[$"out-{part}"] ?? "");
        return expectedOutput.DifferenceFrom([.. outputs.Select(text => Encoding.UTF8.GetBytes(text))]);
    }

    /// <summary>
    /// Waits until this client is the coordinator. Then gives open tasks to idle workers until none
    /// is left. It reads all its state from ZooKeeper.
    /// </summary>
    public static async Task RunCoordinator(ZooKeeperClient client)
    {
        // The client that creates /mr/c is the coordinator.
        var epoch = await client.WinElection("/mr/c");
        while (client.State != SessionState.Expired)
        {
            var watch = new Watch();
            var taskByWorker = await ReadChildren(client, "/mr/workers", watch);
            var statusByTask = await ReadChildren(client, "/mr/tasks");
            var openTasks = statusByTask.Keys.Where(task => statusByTask[task] != "done").ToList();
            if (client.State == SessionState.Connected && openTasks.Count == 0)
            {
                await client.CallFileServer(new WriteFile("done", Encoding.UTF8.GetBytes(client.Self.Name), epoch));
                return;
            }

            // A reduce task needs the output of every map task.
            if (openTasks.Exists(IsMap)) openTasks.RemoveAll(task => !IsMap(task));

            // An idle worker's znode is empty.
            var idleWorkers = taskByWorker.Keys.Where(worker => taskByWorker[worker] == "");
            var unassignedTasks = openTasks.Except(taskByWorker.Values);
            var assignments = new List<Task<ZooKeeperReply>>();
            foreach (var (worker, task) in idleWorkers.Zip(unassignedTasks))
                assignments.Add(client.SetData($"/mr/workers/{worker}", task));
            await Task.WhenAll(assignments);
            await watch.Event;
        }
    }

    /// <summary>
    /// Registers a worker with an ephemeral znode. Then runs each task that the coordinator writes
    /// into that znode, and marks it as done.
    /// </summary>
    public static async Task RunWorker(ZooKeeperClient client)
    {
        var workerPath = $"/mr/workers/{client.Self}";
        await client.Join("/mr/workers", "");
        while (client.State != SessionState.Expired)
        {
            var watch = new Watch();
            var reply = await client.GetData(workerPath, watch);
            if (reply.Data is not { } task) continue;
            if (task == "")
            {
                await watch.Event;
                continue;
            }

            await client.Sleep(client.ScriptRandom.Next(50.Milliseconds(), 100.Milliseconds()));
            await RunTask(client, task);
            _ = client.SetData($"/mr/tasks/{task}", "done");
            await client.SetData(workerPath, "");
        }
    }

    /// <summary>Sends a request to the file server, and retries until it answers.</summary>
    internal static Task<FileReply> CallFileServer(this ZooKeeperClient client, Message request) =>
        client.CallOutside<FileReply>(FileServer, request);

    private static bool IsMap(string task) => task.StartsWith("map", StringComparison.Ordinal);

    private static async Task RunTask(ZooKeeperClient client, string task)
    {
        var number = int.Parse(task.AsSpan(task.IndexOf('-') + 1), System.Globalization.CultureInfo.InvariantCulture);
        if (IsMap(task))
        {
            var text = Encoding.UTF8.GetBytes(Texts[number]);
            var segments = Jobs.WordCount.RunMapTask(Split.Whole($"{number}", text.Length), text, Reducers).Segments;
            for (var part = 0; part < Reducers; part++)
                await client.CallFileServer(new WriteFile($"map-{number}-{part}", segments[part]));
            return;
        }

        var inputs = new List<ReadOnlyMemory<byte>>();
        for (var map = 0; map < Texts.Length; map++)
        {
            var file = await client.CallFileServer(new ReadFile($"map-{map}-{number}"));
            inputs.Add(file.Bytes);
        }

        await client.CallFileServer(new WriteFile($"out-{number}", Jobs.WordCount.RunReduceTask(inputs).Output));
    }

    /// <summary>
    /// Reads a znode's children and their data, with the requests in parallel. The watch fires if
    /// any of them changes.
    /// </summary>
    private static async Task<SortedDictionary<string, string>> ReadChildren(
        ZooKeeperClient client, string path, Watch? watch = null)
    {
        var listing = await Recipes.Retry(() => client.GetChildren(path, watch));
        var names = listing.Children ?? [];
        var reads = names.Select(name => Recipes.Retry(() => client.GetData($"{path}/{name}", watch)));
        var replies = await Task.WhenAll(reads);

        var dataByName = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, reply) in names.Zip(replies))
        {
            if (reply.Data is { } data) dataByName[name] = data;
        }

        return dataByName;
    }
}
