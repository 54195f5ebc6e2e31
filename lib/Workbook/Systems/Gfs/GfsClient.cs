using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// The GFS library that every application links in (§2.4): it asks the master where chunks are,
/// caches the answer for a while, and talks to the servers directly. Its methods return the
/// requested result, or a <see cref="Refused"/> with the reason. Overlapping calls run side by
/// side, and may take effect in any order.
/// </summary>
public sealed partial class GfsClient(NodeId master, GfsRules rules, GfsOptions options) : ScriptedProcess<GfsClient>
{
    private const int MaxAttemptsPerPrimary = 3;

    private readonly Dictionary<(string File, int Index), CacheEntry> _locationCache = [];
    private readonly Dictionary<string, ChunkLocation> _primaryByFile = [];
    private int _pushCount;
    private int _orderCount;

    /// <summary>Counts how often a file was opened, so that a lookup notices that.</summary>
    private int _openCount;

    private readonly record struct CacheEntry(ChunkLocation Location, Instant ExpiresAt);

    /// <summary>The server that this client prefers for reads; null picks at random.</summary>
    public NodeId? Nearest { get; set; }

    private TimeSpan RetryPause => options.RpcTimeout / 10;

    private TimeSpan ReadTimeout => 10 * options.RpcTimeout;

    /// <summary>A read (§2.4, Figure 1) turns each offset into a chunk index.</summary>
    private async Task<Message> ReadParts(string file, long offset, int length)
    {
        var bytes = new List<byte>();
        while (bytes.Count < length)
        {
            var (index, offsetInChunk) = SplitOffset(offset + bytes.Count);
            var wantedLength = Math.Min(length - bytes.Count, options.ChunkSize - offsetInChunk);
            var reply = await ReadChunk(file, index, offsetInChunk, wantedLength);
            if (reply is Refused { Error: GfsError.EndOfFile }) break;
            if (reply is not ChunkData data) return reply;
            bytes.AddRange(data.Bytes);
            if (data.Bytes.Length == wantedLength) continue;

            // The chunk is short. Either the file ends here, or another chunk follows and the
            // missing bytes are padding.
            var nextChunkReply = await LocateChunk(file, index + 1);
            if (nextChunkReply is Refused { Error: GfsError.EndOfFile }) break;
            if (nextChunkReply is Refused) return nextChunkReply;
            bytes.AddRange(new byte[wantedLength - data.Bytes.Length]);
        }

        // The bytes may come from several chunks, so they have no one version.
        return new ChunkData([.. bytes], Version: 0);
    }

    /// <summary>Tries the nearest replica first. If all fail, it asks the master again.</summary>
    private async Task<Message> ReadChunk(string file, int index, int offset, int length)
    {
        Message? reply = null;
        var deadline = Now + ReadTimeout;
        while (Now < deadline)
        {
            var lookupReply = await LocateChunk(file, index);
            if (lookupReply is not ChunkLocation location) return lookupReply;

            NodeId[] servers = [.. location.Replicas];
            Random.Shuffle<NodeId>(servers);
            var request = new ReadChunk(location.Handle, location.Version, offset, length);
            var attempts = new AttemptGroup(answer => answer is ChunkData);
            var nearestFirst = servers.OrderBy(server => server == Nearest ? 0 : 1);
            foreach (var server in nearestFirst)
            {
                reply = await Call<Message>(server, request, options.RpcTimeout, attempts);
                if (reply is ChunkData) return reply;
            }

            _locationCache.Remove((file, index));
            await Sleep(RetryPause);
        }

        return reply as Refused ?? new Refused(GfsError.NotNow, $"Nobody who has chunk {index} of {file} answers.");
    }

    /// <summary>The chunk's handle and replicas come from the cache, or from the master.</summary>
    private async Task<Message> LocateChunk(string file, int index)
    {
        if (_locationCache.TryGetValue((file, index), out var entry))
        {
            var hasExpired = Now >= entry.ExpiresAt && rules.ForgetLocations;
            if (!hasExpired) return entry.Location;
        }

        var openCountBefore = _openCount;
        var lookupReply = await AskMaster(new FindLocation(file, index), ReadTimeout);

        // Another program may have opened the file meanwhile, and must not use this older answer.
        if (lookupReply is ChunkLocation location && openCountBefore == _openCount)
            _locationCache[(file, index)] = new(location, Now + options.CacheFor);
        return lookupReply;
    }

    /// <summary>A write that is large, or spans chunks, becomes several mutations (§3.1).</summary>
    private async Task<Message> WriteParts(string file, long offset, byte[] bytes)
    {
        var bytesWritten = 0;
        while (bytesWritten < bytes.Length)
        {
            var (index, offsetInChunk) = SplitOffset(offset + bytesWritten);
            var maxLength = Math.Min(options.MaxWriteSize, options.ChunkSize - offsetInChunk);
            var length = Math.Min(maxLength, bytes.Length - bytesWritten);
            var part = bytes[bytesWritten..(bytesWritten + length)];

            var reply = await MutateChunk(file, index, offsetInChunk, part);
            if (reply is not Written) return reply;
            bytesWritten += length;
        }

        return new Written(offset);
    }

    /// <summary>In a record append (§3.3), the primary picks the offset.</summary>
    private Task<Message> AppendBytes(string file, byte[] bytes)
    {
        if (bytes.Length <= options.MaxRecordSize) return MutateChunk(file, index: null, offset: null, bytes);

        var reason = $"A record may fill a quarter of a chunk, {options.MaxRecordSize} bytes with its id "
            + $"and checksum; this one has {bytes.Length}. Make several of it, or write it at an offset.";
        return Task.FromResult<Message>(new Refused(GfsError.Never, reason));
    }

    /// <summary>A mutation (§3.1, Figure 2). Without an index, it uses the last chunk.</summary>
    private async Task<Message> MutateChunk(string file, int? index, int? offset, byte[] bytes)
    {
        Message? reply = null;
        HeldChunk? failedVersion = null;
        var current = (Handle: 0L, Attempts: new AttemptGroup(IsFinalReply));
        var deadline = Now + options.MutationTimeout;
        while (Now < deadline)
        {
            // Steps 1 and 2: the master names the primary and the secondaries, which are cached.
            var lookupReply = FindCachedPrimary(file, index)
                ?? await AskForPrimary(new FindLeaseHolder(file, index, failedVersion), deadline);
            if (lookupReply is not ChunkLocation location) return lookupReply;
            _primaryByFile[file] = location;

            // Steps 3 to 7. A late reply to an earlier attempt counts, but only for the same chunk.
            if (location.Handle != current.Handle) current = (location.Handle, new AttemptGroup(IsFinalReply));
            reply = await TryMutateAtPrimary(location, offset, bytes, current.Attempts);
            var chunkStart = (long)location.Index * options.ChunkSize;
            if (reply is Written written) return new Written(chunkStart + written.Offset);
            if (reply is Refused { Error: GfsError.Never }) return reply;

            // The client starts again at step 1: in the next chunk, if the record did not fit.
            _primaryByFile.Remove(file);
            if (reply is NextChunk)
            {
                index = location.Index + 1;
                continue;
            }

            if (reply is null or Refused { Error: GfsError.NotHere })
                failedVersion = new(location.Handle, location.Version);
            await Sleep(RetryPause);
        }

        return reply as Refused ?? new Refused(GfsError.NotNow, $"Nobody who leads on {file} answers.");
    }

    /// <summary>The servers treat each attempt as new, so a record may be stored twice.</summary>
    private async Task<Message?> TryMutateAtPrimary(
        ChunkLocation location, int? offset, byte[] bytes, AttemptGroup attempts)
    {
        Message? reply = null;
        for (var attempt = 0; attempt < MaxAttemptsPerPrimary; attempt++)
        {
            // Step 3: push the data to all replicas.
            _pushCount++;
            var data = new DataId(UniqueName, _pushCount);
            await PushToReplicas(data, bytes, location.Replicas);

            // Step 4: send the write request to the primary. Its reply is step 7.
            var order = new Mutate(location.Handle, location.Version, data, offset);
            reply = await Call<Message>(location.Primary!.Value, order, 2 * options.RpcTimeout, attempts);

            var isWorthRetrying = reply is null or Refused { Error: GfsError.NotNow };
            if (!isWorthRetrying) break;
        }

        return reply;
    }

    /// <summary>
    /// Pushes data along the chain of replicas (§3.2), or to each one if the chain is broken. The
    /// primary will notice any replica that lacks the data.
    /// </summary>
    private async Task PushToReplicas(DataId data, byte[] bytes, IReadOnlyList<NodeId> replicas)
    {
        var chainedPush = new PushData(data, bytes, Chain: [.. replicas.Skip(1)]);
        var reply = await Call(replicas[0], chainedPush, options.RpcTimeout);
        if (reply is not null) return;

        await Task.WhenAll(
            replicas.Select(server => Call(server, new PushData(data, bytes, Chain: []), options.RpcTimeout)));
    }

    private ChunkLocation? FindCachedPrimary(string file, int? index)
    {
        if (!_primaryByFile.TryGetValue(file, out var location)) return null;
        var isWantedChunk = index is null || index == location.Index;
        return isWantedChunk ? location : null;
    }

    /// <summary>If the file was deleted, the client asks again, and so gets a new file.</summary>
    private async Task<Message> AskForPrimary(FindLeaseHolder request, Instant deadline)
    {
        while (true)
        {
            var reply = await AskMaster(request, deadline - Now);
            if (reply is not FileDeleted deletion) return reply;
            request = request with { DeletedAt = deletion.At };
        }
    }

    /// <summary>Reads all records, and drops duplicates if asked to (§2.7.2).</summary>
    private async Task<(IReadOnlyList<GfsRecord>? Records, Refused? Why)> ScanRecords(string file, bool filter)
    {
        var records = new List<GfsRecord>();
        var seenIds = new HashSet<string>();
        for (var index = 0; ; index++)
        {
            var reply = await ReadChunk(file, index, offset: 0, options.ChunkSize);
            if (reply is Refused { Error: GfsError.EndOfFile }) break;
            RecordOutcome($"read of {file}", reply);
            if (reply is not ChunkData data) return (null, (Refused)reply);
            foreach (var record in GfsRecord.FindAll(data.Bytes))
            {
                var isNew = seenIds.Add(record.Id);
                if (isNew || !filter || !rules.FilterRecords) records.Add(record);
                if (!isNew) DuplicatesFound++;
            }
        }

        return (records, null);
    }

    /// <summary>Opening a file purges its chunks from the cache (§2.7.1).</summary>
    private void ForgetLocations(string file)
    {
        if (!rules.ForgetLocations) return;
        _openCount++;
        _primaryByFile.Remove(file);
        var cachedChunks = _locationCache.Keys.Where(chunk => chunk.File == file).ToList();
        foreach (var chunk in cachedChunks) _locationCache.Remove(chunk);
    }

    /// <summary>An order has an id, so that the master carries it out only once.</summary>
    private Task<Message> AskMasterOnce(FileOrder order)
    {
        _orderCount++;
        return AskMaster(order with { Id = new DataId(UniqueName, _orderCount) }, options.MutationTimeout);
    }

    /// <summary>Retries a request at the master until the answer is final, or time is up.</summary>
    private async Task<Message> AskMaster(Message request, TimeSpan timeout)
    {
        var lastRefusal = new Refused(GfsError.NotNow, "The master does not answer.");
        var attempts = new AttemptGroup(IsFinalReply);
        var deadline = Now + timeout;
        while (Now < deadline)
        {
            var reply = await Call<Message>(master, request, options.RpcTimeout, attempts);
            if (reply is not null && IsFinalReply(reply)) return reply;
            if (reply is Refused refusal) lastRefusal = refusal;
            await Sleep(RetryPause);
        }

        return lastRefusal;
    }

    /// <summary>After “not now” or “not here”, an earlier attempt may still succeed.</summary>
    private static bool IsFinalReply(Message answer) =>
        answer is not Refused { Error: GfsError.NotNow or GfsError.NotHere };

    private (int ChunkIndex, int OffsetInChunk) SplitOffset(long offsetInFile) =>
        ((int)(offsetInFile / options.ChunkSize), (int)(offsetInFile % options.ChunkSize));

    // For checks and pictures.

    /// <summary>The number of duplicate records that this client has found.</summary>
    public int DuplicatesFound { get; private set; }

    private void RecordOutcome(string operation, Message reply)
    {
        if (reply is not Refused refusal)
        {
            RecordAnswer();
            return;
        }

        var reason = refusal.Why.TrimEnd('.');
        if (IsFinalReply(reply)) RecordFailure(FailureKind.Refused, $"can't do its {operation}. {reason}");
        else RecordFailure(FailureKind.GaveUp, $"has given up its {operation}. {reason}");
    }
}
