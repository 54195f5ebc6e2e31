using System.Text;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// The operations that clients can be asked to do. <see cref="GfsProperties"/> judges their
/// answers. Only the write to a region of its own checks itself.
/// </summary>
internal sealed class GfsWorkload(GfsCluster gfs)
{
    private const string Log = "/log", Copy = "/copy", Data = "/data";
    private const int RegionSize = 24;

    // Most changes go to one file, so that it grows, and most orders to the other. One name begins
    // with the other, and the master must keep them apart.
    private static readonly string[] Files = ["/a", "/ab"];
    private static readonly string[] Originals = ["/ab", "/ab", "/ab", "/a"];
    private static readonly string[] Copies = ["/a", "/a", "/a", "/a", "/ab"];

    private int _snapshots;
    private int _regions;

    /// <summary>Appends once more, and reads the file from each server.</summary>
    public ClientOperation LastCheck => Operation(gfs.Clients[0], "append, and read every replica", async client =>
    {
        var refused = await client.Append(Log) as Refused;
        foreach (var server in gfs.Servers)
        {
            client.Nearest = server;
            refused ??= (await client.Records(Log)).Why;
        }

        if (refused is not null)
            gfs.Run.Break(new(Property.Answered, $"All faults are healed, and yet: {refused.Why}"));
        return "done";
    });

    /// <summary>The operations of every cluster.</summary>
    public static IEnumerable<ClientOperation> Basic(NodeId name) =>
    [
        Operation(name, $"append to {Log}", async client => Answer(await client.Append(Log))),
        Operation(name, $"snapshot {Log} as {Copy}", async client =>
        {
            // An older snapshot may exist.
            await client.Ask(new Delete(Copy));
            return Answer(await client.Ask(new Snapshot(Log, Copy)));
        }),
        Read(name, Log),
        Read(name, Copy),
    ];

    /// <summary>The operations of the hard scenario in a run with faults.</summary>
    public IEnumerable<ClientOperation> All(NodeId name) =>
    [
        .. Basic(name),
        Operation(name, "append five records", async client =>
            Answer((await Task.WhenAll(Enumerable.Range(0, 5).Select(_ => client.Append(Log))))[^1])),
        Operation(name, "append after a snapshot", AppendAfterSnapshot),
        Operation(name, "write and read back", WriteAndReadBack),
        .. OnRecords(name),
    ];

    /// <summary>Lets clients take turns with all verbs, so that each answer is defined.</summary>
    public void TakeTurns(GfsOptions options, Rng random)
    {
        var operations = gfs.Clients.SelectMany(name => OnRecords(name).Concat(OnBytes(name, options))).ToList();
        // A new master waits for more servers to report.
        gfs.RunFor(options.Silence);
        foreach (var operation in gfs.Run.Script([.. Enumerable.Range(0, 300).Select(_ => random.Pick(operations))]))
        {
            if (gfs.Run.IsTruncated) return;
            gfs.Run.Ask(operation);
            gfs.Run.Eventually(Property.Answered, gfs.Run.Unanswered, 1.Minutes()).RunToDeadlines();
        }
    }

    private static IEnumerable<ClientOperation> OnRecords(NodeId name) =>
    [
        OnAnyFile(name, "append", Originals, (client, file) =>
            client.Append(file, client.ScriptRandom.Pick([null, null, "é"]))),
        OnAnyFile(name, "delete", Copies, (client, file) => client.Ask(new Delete(file))),
        OnAnyFile(name, "undelete", Copies, (client, file) => client.Ask(new Undelete(file))),
        OnAnyFile(name, "snapshot", Copies, async (client, file) =>
        {
            if (client.ScriptRandom.Chance(0.5)) await client.Ask(new Delete(file));
            return await client.Ask(new Snapshot(client.ScriptRandom.Pick([Log, .. Originals, .. Originals]), file));
        }),
        .. Files.Select(file => Read(name, file)),
    ];

    /// <summary>The offsets and lengths meet or cross the ends of blocks and chunks.</summary>
    private static IEnumerable<ClientOperation> OnBytes(NodeId name, GfsOptions options)
    {
        int[] offsets = [0, options.BlockSize - 1, options.ChunkSize - 1, options.ChunkSize];
        int[] lengths = [0, 1, options.MaxRecordSize, options.MaxRecordSize + 1];
        var write = OnAnyFile(name, "write", Originals, (client, file) =>
            client.Write(file, client.ScriptRandom.Pick(offsets), DrawBytes(client.ScriptRandom)));
        var read = OnAnyFile(name, "read bytes", Files, (client, file) =>
        {
            client.Open(file);
            var dice = client.ScriptRandom;
            return dice.Chance(0.7)
                ? client.Read(file, 0, 10 * options.ChunkSize)
                : client.Read(file, dice.Pick(offsets), dice.Pick(lengths));
        });
        var append = OnAnyFile(name, "append bytes", Originals, (client, file) =>
            client.Append(file, DrawBytes(client.ScriptRandom)));
        return [write, write, write, read, read, read, append];

        byte[] DrawBytes(Rng dice) =>
            [.. Enumerable.Range(0, dice.Pick(lengths)).Select(_ => (byte)dice.Next('a', 'z'))];
    }

    private static ClientOperation OnAnyFile(
        NodeId name, string verb, string[] files, Func<GfsClient, string, Task<Message>> ask) =>
        Operation(name, verb, async client => Answer(await ask(client, client.ScriptRandom.Pick(files))));

    private async Task<string> AppendAfterSnapshot(GfsClient client)
    {
        var (snapshot, text) = ($"/snapshot{++_snapshots}", $"after{_snapshots}");
        if (await client.Ask(new Snapshot(Log, snapshot)) is Refused refused) return refused.Why;
        await client.Append(Log, text);
        await client.Records(snapshot);
        return Answer(await client.Ask(new Delete(snapshot)));
    }

    /// <summary>Each write has a region of its own, so its outcome is defined (§2.7.1).</summary>
    private async Task<string> WriteAndReadBack(GfsClient client)
    {
        var offset = RegionSize * _regions++;
        var bytes = Encoding.UTF8.GetBytes($"at {offset}".PadRight(RegionSize, '.'));
        if (await client.Write(Data, offset, bytes) is Refused refused) return refused.Why;
        client.Open(Data);
        var reply = await client.Read(Data, 0, offset + 2 * RegionSize);
        if (reply is ChunkData read && !read.Bytes.Skip(offset).Take(RegionSize).SequenceEqual(bytes))
            gfs.Run.Break(
                new(GfsProperties.Defined, $"{client.Self} misses its own write at byte {offset} of {Data}."));
        return Answer(reply);
    }

    /// <summary>A read retries until every chunk of the file has a replica that is up.</summary>
    private static ClientOperation Read(NodeId name, string file) => Operation(name, $"read {file}", async client =>
    {
        while (true)
        {
            var (records, why) = await client.Records(file);
            if (records is { Count: 0 }) return "nothing yet";
            if (records is not null) return string.Join(", ", records.Select(record => record.Text));
            if (why is not { Error: GfsError.NotNow }) return why!.Why;
        }
    }) with
    { IsRead = true };

    private static ClientOperation Operation(NodeId client, string name, Func<GfsClient, Task<string>> program) =>
        new(client, name, process => program((GfsClient)process));

    private static string Answer(Message reply) => reply switch
    {
        Refused refused => refused.Why,
        Written written => $"done, at {written.Offset}",
        _ => "done",
    };
}
