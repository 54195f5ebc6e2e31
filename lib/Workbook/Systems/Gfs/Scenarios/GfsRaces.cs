using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Runs in which a message or a fault comes at the worst moment, which random faults rarely hit.
/// The seed draws only the delays of messages, and the primaries.
/// </summary>
public static class GfsRaces
{
    private const string LogPath = "/log";

    private static readonly GfsOptions ShortLeases = new() { Lease = 5.Seconds() };
    private static readonly GfsOptions SmallChunks = ShortLeases with { ChunkSize = 64 };

    /// <summary>A bit flips in a block, and the next record is appended to that block.</summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    public static ScenarioRun AppendToDamagedBlock(Schedule schedule) => PlayStory(schedule, ShortLeases, gfs =>
    {
        gfs.Append(LogPath, "a");
        var disk = gfs.Run["s1"].Disk;
        var lastByte = disk.Read("chunk-1")!.Length - 1;
        disk.FlipBit("chunk-1", bit: 8 * lastByte);
        gfs.Append(LogPath, "b");
        gfs.QuiesceWithAppend("/log");
    });

    /// <summary>s1 loses power in a write, so a block lacks its last byte.</summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun TornBlock(Schedule schedule) => PlayStory(schedule, ShortLeases, gfs =>
    {
        gfs.Append(LogPath, "a");
        gfs.Run.Network.Hold(held => held.Message is Written);
        gfs.Do("c1", client => client.Append(LogPath, "b")).RunFor(20.Milliseconds());
        gfs.Crash("c1").Crash("s1");

        var disk = gfs.Run["s1"].Disk;
        disk.Write("chunk-1", disk.Read("chunk-1").AsSpan()[..^1]);
        disk.Flush();
        gfs.Run.Network.Hold(null);
        gfs.QuiesceWithAppend("/log");
    });

    /// <summary>
    /// The primary reboots, and gets a late copy of its lease. So it uses a serial number again.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun LateGrant(Schedule schedule) => PlayStory(schedule, ShortLeases, gfs =>
    {
        gfs.Append(LogPath, "a");
        var primary = gfs.PrimaryOf(LogPath)!.Value;
        var secondaries = gfs.Servers.Where(server => server != primary);
        var grant = new GrantLease(Handle: 1, Version: 1, [.. secondaries], ShortLeases.Lease);

        gfs.Crash(primary).Restart(primary);
        gfs.Run.Call(GfsCluster.Master, primary, grant);
        gfs.Append(LogPath, "b");
        gfs.QuiesceWithAppend("/log");
    });

    /// <summary>
    /// A reader has cached the location of a replica that becomes stale. It never opens the file
    /// again, but its cache expires.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun CacheExpires(Schedule schedule) =>
        PlayStory(schedule, ShortLeases with { CacheFor = 2.Seconds() }, gfs =>
        {
            gfs.Write(LogPath, 0, "old");
            gfs.Invoke<GfsClient>("c2", reader => reader.Nearest = "s3");
            ExpectText(gfs, offset: 0, length: 3, "old");

            gfs.Cut("s3", GfsCluster.Master, "s1", "s2", "c1");
            gfs.Write(LogPath, 0, "new").RunFor(20.Seconds());
            ExpectText(gfs, offset: 0, length: 3, "new");
        });

    /// <summary>The servers report a new chunk before the master has added it to a file.</summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun ReportDuringCreation(Schedule schedule) => PlayStory(schedule, ShortLeases, gfs =>
    {
        gfs.RunFor(0.9 * ShortLeases.HeartbeatInterval);
        gfs.Run.Network.Hold(held => held.Message is Done);
        gfs.Do("c1", client => client.Append(LogPath, "a")).RunFor(0.3 * ShortLeases.HeartbeatInterval);
        gfs.Run.Network.ReleaseAll();
        gfs.QuiesceWithAppend("/log");
    });

    /// <summary>
    /// A copy of a deletion arrives after the master has rebooted, and a new file has that name.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun LateDelete(Schedule schedule) => PlayStory(schedule, ShortLeases, gfs =>
    {
        var network = gfs.Run.Network;
        gfs.Append(LogPath, "a");

        // Only the first Delete is held, so the client's retry gets through.
        network.Hold(held => held.Message is Delete && network.Held.Count == 0);
        gfs.Delete(LogPath).Append(LogPath, "b");
        gfs.Crash(GfsCluster.Master).Restart(GfsCluster.Master).RunFor(2.Seconds());
        network.ReleaseAll();
        gfs.RunFor(2 * ShortLeases.Lease).QuiesceWithAppend("/log");
    });

    /// <summary>
    /// A chunk's location is on its way to c1 while the chunk is copied on write. It arrives after
    /// another program on c1 has opened the file.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun LateLocation(Schedule schedule) => PlayStory(schedule, SmallChunks, gfs =>
    {
        var network = gfs.Run.Network;

        // Five records are more than one small chunk can hold.
        foreach (var letter in "abcde") gfs.Append(LogPath, $"{letter}", "c2");
        network.Hold(held => held is { To.Name: "c1", Message: ChunkLocation { Index: 1 } });
        gfs.Do("c1", client => client.ReadRecords(LogPath)).RunFor(10.Milliseconds());
        gfs.Snapshot(LogPath, "/copy").Append(LogPath, "f", "c2");
        network.ReleaseAll();
        gfs.ReadRecords(LogPath, "c1");
    });

    /// <summary>
    /// The answer to an append is late. It arrives when the client tries again in the next chunk.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun LateOffset(Schedule schedule) => PlayStory(schedule, SmallChunks, gfs =>
    {
        var network = gfs.Run.Network;
        Message? reply = null;
        network.Hold(held => held.Message is Written);
        gfs.Do("c1", async client => reply = await client.Append(LogPath, [.. "mine"u8]));
        gfs.RunFor(100.Milliseconds());

        // c2 fills the chunk while c1's retries are held, so the master sends c1 to the next one.
        network.Hold(held =>
            held is { From.Name: "c1", Message: Mutate } or { To.Name: "c1", Message: ChunkLocation });
        for (var record = 0; record < 4; record++) gfs.Append(LogPath, SmallChunks.MaxRecordSize, "c2");
        gfs.Run.RunUntil(() => network.Held[^1].Message is ChunkLocation, 10.Seconds());

        network.Hold(null);
        var lateReplies = network.Held.Where(held => held.Message is not Mutate).ToList();
        foreach (var lateReply in lateReplies) network.Release(lateReply);
        gfs.Run.RunUntil(() => reply is not null, 10.Seconds());
        ExpectText(gfs, ((Written)reply!).Offset, length: 4, "mine");
    });

    /// <summary>
    /// A client reads beyond the end of a file, which ends inside a chunk and then at a chunk's
    /// end. Nothing fails.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun ReadBeyondTheEnd(Schedule schedule) => PlayStory(schedule, SmallChunks, gfs =>
    {
        foreach (var length in new[] { 1, SmallChunks.ChunkSize, SmallChunks.ChunkSize + 1 })
        {
            var letter = (char)('a' + (length % 26));
            var text = new string(letter, length);
            gfs.Write(LogPath, 0, text);
            ExpectText(gfs, offset: 0, length: 3 * SmallChunks.ChunkSize, text);
        }
    });

    /// <summary>
    /// A client writes far beyond the end of a file, and to an invalid name. The master must
    /// survive both.
    /// </summary>
    /// <inheritdoc cref="AppendToDamagedBlock"/>
    public static ScenarioRun ImpossibleRequests(Schedule schedule) => PlayStory(schedule, ShortLeases, gfs =>
    {
        gfs.Do("c1", client => client.Write(LogPath, 3L * ShortLeases.ChunkSize, [1]));
        gfs.Do("c2", client => client.Append("/two\tcolumns", "a")).RunFor(100.Milliseconds());
        gfs.QuiesceWithAppend("/log");
    });

    private static ScenarioRun PlayStory(Schedule schedule, GfsOptions options, Action<GfsCluster> story) =>
        new GfsCluster(chunkservers: 3, clients: 2, schedule, options: options).Play(story);

    /// <summary>Reads a range of the file, which must hold the text that was written.</summary>
    private static void ExpectText(GfsCluster gfs, long offset, int length, string text)
    {
        Message? reply = null;
        gfs.Do("c2", async client => reply = await client.Read(LogPath, offset, length));
        gfs.Run.RunUntil(() => reply is not null, gfs.Run.ScaleTimeout(SmallChunks.MutationTimeout));
        gfs.Run.Judge(Property.Answered, reply is null ? $"c2 can't read {LogPath}." : null);

        var expectedBytes = text.Select(letter => (byte)letter);
        var isFound = reply is ChunkData data && data.Bytes.SequenceEqual(expectedBytes);
        var problem = isFound ? null : $"c2 does not find “{text}” at byte {offset} of {LogPath}.";
        gfs.Run.Judge(GfsProperties.DefinedRegion, problem);
    }
}
