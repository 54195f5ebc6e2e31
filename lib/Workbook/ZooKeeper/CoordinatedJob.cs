using System.Text;
using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Sim;

namespace Workbook.ZooKeeper;

/// <summary>Writes a file, all of it.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Bytes">What is in it.</param>
/// <param name="Epoch">Which coordinator wants it; 0 for what is the same whoever writes
/// it.</param>
public sealed record WriteFile(string Name, byte[] Bytes, long Epoch = 0) : Message;

/// <summary>Reads a file.</summary>
public sealed record ReadFile(string Name) : Message;

/// <summary>What is in a file, or whether it was written.</summary>
public sealed record FileReply(bool IsOk, byte[]? Bytes = null) : Message;

/// <summary>
/// A file system beside ZooKeeper, as GFS is in the lecture. It knows nothing of sessions; what it
/// can do is to refuse a coordinator that is older than one it has seen.
/// </summary>
/// <param name="isFencing">Whether it does.</param>
public sealed class FileServer(bool isFencing = true) : Process
{
    private readonly Dictionary<string, byte[]> _files = new(StringComparer.Ordinal);
    private long _newest;

    /// <summary>An older coordinator has written after a newer one; null when none has.</summary>
    public Violation? Overwritten { get; private set; }

    /// <summary>A file as text; null where there is none.</summary>
    public string? this[string name] => _files.TryGetValue(name, out var bytes) ? Encoding.UTF8.GetString(bytes) : null;

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is ReadFile read)
            from.Reply(new FileReply(_files.ContainsKey(read.Name), _files.GetValueOrDefault(read.Name)));
        if (message is not WriteFile write) return;
        var isOld = write.Epoch > 0 && write.Epoch < _newest;
        var isTaken = !isOld || !isFencing;
        from.Reply(new FileReply(isTaken));
        if (!isTaken) return;
        if (isOld)
            Overwritten = new(Promises.Fencing,
                $"The file server accepts {from.Node}'s write, although it has already seen epoch {_newest}.");
        _files[write.Name] = write.Bytes;
        _newest = Math.Max(_newest, write.Epoch);
    }
}

/// <summary>
/// A word count whose coordinator keeps nothing to itself (lecture 9): who works, on what, and
/// which tasks are done stands in ZooKeeper, so any machine can go on with it. What workers write
/// is in files elsewhere.
/// </summary>
public static class CoordinatedJob
{
    /// <summary>The machine with the files.</summary>
    public const string Files = "files";

    private const int Reducers = 2;
    private static readonly string[] Texts =
    [
        "the quick brown fox",
        "jumps over the lazy dog",
        "the dog sleeps",
        "the fox does not",
    ];

    /// <summary>Writes down what there is to do.</summary>
    internal static void Submit(ZooKeeperCluster zk)
    {
        zk.Create("/mr", "word count").Create("/mr/workers").Create("/mr/tasks");
        for (var map = 0; map < Texts.Length; map++) zk.Create($"/mr/tasks/map-{map}");
        for (var reduce = 0; reduce < Reducers; reduce++) zk.Create($"/mr/tasks/reduce-{reduce}");
    }

    /// <summary>What is wrong with the answer; null when it is that of one machine.</summary>
    internal static string? Difference(FileServer files)
    {
        var right = Jobs.WordCount.RunSequentially(
            Texts.Select((text, number) => new InputFile($"{number}", Encoding.UTF8.GetBytes(text))), Reducers);
        return right.DifferenceFrom(
            [.. Enumerable.Range(0, Reducers).Select(part => Encoding.UTF8.GetBytes(files[$"out-{part}"] ?? ""))]);
    }

    /// <summary>
    /// Waits until it is the coordinator; then gives open tasks to idle workers until none is left.
    /// All it knows it has read.
    /// </summary>
    public static async Task Coordinate(ZooKeeperClient client)
    {
        var epoch = await client.Win("/mr/c");
        while (client.State != SessionState.Expired)
        {
            var changed = new Watch();
            var work = await Read(client, "/mr/workers", changed);
            var open = (await Read(client, "/mr/tasks"))
                .Where(task => task.Value != "done")
                .Select(task => task.Key)
                .ToList();
            if (client.State == SessionState.Connected && open.Count == 0)
            {
                await client.Call(Files, new WriteFile("done", Encoding.UTF8.GetBytes(client.Self.Name), epoch));
                return;
            }

            // A reduce task needs the output of every map task.
            if (open.Exists(IsMap)) open.RemoveAll(task => !IsMap(task));
            var idle = work.Where(one => one.Value == "").Select(one => one.Key);
            await Task.WhenAll(idle.Zip(open.Except(work.Values))
                .Select(one => client.SetData($"/mr/workers/{one.First}", one.Second)));
            await changed.Event;
        }
    }

    /// <summary>
    /// Says that it is there, by a znode that goes with it; does the task that stands in it, and
    /// says that it is done.
    /// </summary>
    public static async Task Work(ZooKeeperClient client)
    {
        var place = $"/mr/workers/{client.Self}";
        await client.Join("/mr/workers", "");
        while (client.State != SessionState.Expired)
        {
            var told = new Watch();
            if (await client.GetData(place, told) is not { Data: { } task }) continue;
            if (task == "")
            {
                await told.Event;
                continue;
            }

            await client.Pause(client.Dice.Next(50.Milliseconds(), 100.Milliseconds()));
            await Do(client, task);
            _ = client.SetData($"/mr/tasks/{task}", "done");
            await client.SetData(place, "");
        }
    }

    private static bool IsMap(string task) => task.StartsWith("map", StringComparison.Ordinal);

    private static async Task Do(ZooKeeperClient client, string task)
    {
        var number = int.Parse(task.AsSpan(task.IndexOf('-') + 1), System.Globalization.CultureInfo.InvariantCulture);
        if (IsMap(task))
        {
            var text = Encoding.UTF8.GetBytes(Texts[number]);
            var segments = Jobs.WordCount.RunMapTask(Split.Whole($"{number}", text.Length), text, Reducers).Segments;
            for (var part = 0; part < Reducers; part++)
                await client.Call(Files, new WriteFile($"map-{number}-{part}", segments[part]));
            return;
        }

        var inputs = new List<ReadOnlyMemory<byte>>();
        for (var map = 0; map < Texts.Length; map++)
            inputs.Add((await client.Call(Files, new ReadFile($"map-{map}-{number}"))).Bytes);
        await client.Call(Files, new WriteFile($"out-{number}", Jobs.WordCount.RunReduceTask(inputs).Output));
    }

    /// <summary>
    /// The children of a znode and what they hold, asked for all at once; the watch sees a change
    /// of any of them.
    /// </summary>
    private static async Task<SortedDictionary<string, string>> Read(
        ZooKeeperClient client, string path, Watch? changed = null)
    {
        var names = (await Recipes.Surely(() => client.GetChildren(path, changed))).Children ?? [];
        var replies =
            await Task.WhenAll(names.Select(name => Recipes.Surely(() => client.GetData($"{path}/{name}", changed))));
        var found = new SortedDictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, reply) in names.Zip(replies))
        {
            if (reply.Data is { } data) found[name] = data;
        }

        return found;
    }
}
