using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// The GFS library that every application links in (§2.4): it asks the master where chunks are,
/// caches the answer for a while, and talks to the servers directly. Its methods return the
/// requested result, or a <see cref="Refused"/> with the reason.
/// </summary>
/// <param name="options">Sizes and times.</param>
public sealed class GfsClient(NodeId master, GfsRules rules, GfsOptions options) : ScriptedProcess<GfsClient>
{
    private const int AttemptsAtOnePlace = 3;

    private readonly Dictionary<(string File, int Index), (ChunkLocation Place, Instant Until)> _places = [];
    private readonly Dictionary<string, ChunkLocation> _leaders = [];
    private int _records;
    private int _pushed;
    private int _orders;
    private int _opens;

    /// <summary>
    /// The server that this client reads from if it can; null picks one at random.
    /// </summary>
    public NodeId? Nearest { get; set; }

    /// <summary>The number of duplicate records that this client has found.</summary>
    public int Duplicates { get; private set; }

    /// <summary>Hears of this client's operations; null if nobody watches.</summary>
    internal IGfsObserver? Observer { get; init; }

    /// <summary>
    /// Appends a record, at least once: <see cref="Written"/> with its place in the file.
    /// </summary>
    /// <param name="text">The record's text. The default is the record's id.</param>
    public async Task<Message> Append(string file, string? text = null)
    {
        // A client forgets its counter in a crash, so each boot has a new unique name.
        var id = $"{UniqueName}.{++_records}";
        var record = new GfsRecord(id, text ?? id);
        return await ReportOutcome(Observer?.BeginAppend(file, record), Append(file, record.ToBytes()));
    }

    /// <summary>Appends bytes as they are, at least once and in one piece.</summary>
    public Task<Message> Append(string file, byte[] bytes) =>
        ReportOutcome(Observer?.BeginMutation(file, null, bytes), AppendBytes(file, bytes));

    private Task<Message> AppendBytes(string file, byte[] bytes) => bytes.Length <= options.MaxRecordSize
        ? Change(file, null, null, bytes)
        : Task.FromResult<Message>(new Refused(
            GfsError.Never, $"A record may fill a quarter of a chunk, {options.MaxRecordSize} bytes with its id "
                + $"and checksum; this one has {bytes.Length}. Make several of it, or write it at an offset."));

    /// <summary>
    /// Writes at an offset in a file. A write that is long, or crosses the end of a chunk, becomes
    /// several operations, and other writes may come between them.
    /// </summary>
    public Task<Message> Write(string file, long offset, byte[] bytes) =>
        ReportOutcome(Observer?.BeginMutation(file, offset, bytes), WriteParts(file, offset, bytes));

    private async Task<Message> WriteParts(string file, long offset, byte[] bytes)
    {
        for (var at = 0; at < bytes.Length;)
        {
            var (index, place) = ((int)((offset + at) / options.ChunkSize), (int)((offset + at) % options.ChunkSize));
            var length = Math.Min(Math.Min(options.MaxWriteSize, options.ChunkSize - place), bytes.Length - at);
            if (await Change(file, index, place, bytes[at..(at + length)]) is not Written and var problem)
                return problem;
            at += length;
        }

        return new Written(offset);
    }

    /// <summary>
    /// Forgets the cached locations of the file's chunks, so that the next access asks the master.
    /// </summary>
    public void Open(string file)
    {
        if (!rules.ForgetLocations) return;
        _opens++;
        _leaders.Remove(file);
        foreach (var place in _places.Keys.Where(place => place.File == file).ToList()) _places.Remove(place);
    }

    /// <summary>Reads a part of a file, as far as the file goes: <see cref="ChunkData"/>.</summary>
    public Task<Message> Read(string file, long offset, int length)
    {
        var ends = _places.Keys.Any(cached => cached.File == file) ? null : Observer?.BeginRead(file, offset, length);
        return ReportOutcome(ends, ReadParts(file, offset, length));
    }

    private async Task<Message> ReadParts(string file, long offset, int length)
    {
        var bytes = new List<byte>();
        while (bytes.Count < length)
        {
            var (index, place) =
                ((int)((offset + bytes.Count) / options.ChunkSize), (int)((offset + bytes.Count) % options.ChunkSize));
            var wanted = Math.Min(length - bytes.Count, options.ChunkSize - place);
            var reply = await ReadChunk(file, index, place, wanted);
            if (reply is Refused { Error: GfsError.EndOfFile }) break;
            if (reply is not ChunkData data) return reply;
            bytes.AddRange(data.Bytes);
            if (data.Bytes.Length == wanted) continue;

            // A short chunk that has a successor only lacks padding.
            var next = await Find(file, index + 1);
            if (next is Refused { Error: GfsError.EndOfFile }) break;
            if (next is Refused) return next;
            bytes.AddRange(new byte[wanted - data.Bytes.Length]);
        }

        return new ChunkData([.. bytes], 0);
    }

    /// <summary>Reads all records of a file.</summary>
    /// <param name="filter">Whether to drop duplicate records (§2.7.2).</param>
    /// <param name="open">
    /// Whether to open the file first, and so ask the master where the chunks are.
    /// </param>
    /// <returns>The records, or null and a reason if a part cannot be read.</returns>
    public async Task<(IReadOnlyList<GfsRecord>? Records, Refused? Why)> Records(
        string file, bool filter = true, bool open = true)
    {
        if (open) Open(file);
        var ends = filter && open ? Observer?.BeginRead(Self, file) : null;
        var (records, seen) = (new List<GfsRecord>(), new HashSet<string>());
        for (var index = 0; ; index++)
        {
            var reply = await ReadChunk(file, index, 0, options.ChunkSize);
            if (reply is Refused { Error: GfsError.EndOfFile }) break;
            if (reply is Refused { Error: GfsError.NoSuchFile }) ends?.Invoke(records);
            if (reply is not ChunkData data) return (null, (Refused)reply);
            foreach (var record in GfsRecord.FindAll(data.Bytes))
            {
                var isNew = seen.Add(record.Id);
                if (isNew || !filter || !rules.FilterRecords) records.Add(record);
                if (!isNew) Duplicates++;
            }
        }

        ends?.Invoke(records);
        return (records, null);
    }

    /// <summary>
    /// Asks the master for an operation on metadata: <see cref="Snapshot"/>, <see cref="Delete"/>
    /// or <see cref="Undelete"/>.
    /// </summary>
    public async Task<Message> Ask(FileOrder order)
    {
        order = order with { Id = new DataId(UniqueName, ++_orders) };
        return await ReportOutcome(Observer?.BeginOrder(order), AskMaster(order, options.MutationTimeout));
    }

    private static async Task<Message> ReportOutcome(Action<Message>? ends, Task<Message> operation)
    {
        var reply = await operation;
        ends?.Invoke(reply);
        return reply;
    }

    /// <summary>
    /// “Not now” and “not here” are not final, because an earlier attempt may still succeed.
    /// </summary>
    private static bool Settles(Message answer) =>
        answer is not Refused { Error: GfsError.NotNow or GfsError.NotHere };

    /// <summary>
    /// Retries a request at the master until it gets a final answer or times out.
    /// </summary>
    private async Task<Message> AskMaster(Message request, TimeSpan atMost)
    {
        var (why, attempts) = (new Refused(GfsError.NotNow, "The master does not answer."), new RetriedCall(Settles));
        for (var end = Now + atMost; Now < end; await Sleep(options.RpcTimeout / 10))
        {
            var reply = await Call<Message>(master, request, options.RpcTimeout, attempts);
            if (reply is not null && Settles(reply)) return reply;
            why = reply as Refused ?? why;
        }

        return why;
    }

    /// <summary>
    /// Retries a mutation at the chunk's primary until it succeeds. Without an index, it uses the
    /// last chunk. The client asks the master whenever it knows no working primary.
    /// </summary>
    private async Task<Message> Change(string file, int? index, int? offset, byte[] bytes)
    {
        Message? reply = null;
        HeldChunk? doubted = null;
        var (asked, attempts) = (0L, new RetriedCall(Settles));
        for (var end = Now + options.MutationTimeout; Now < end;)
        {
            var isKnown = _leaders.TryGetValue(file, out var place) && (index ?? place.Index) == place.Index;
            var found = isKnown ? place! : await AskMaster(new FindLeaseHolder(file, index, doubted), end - Now);
            if (found is not ChunkLocation leader) return found;
            _leaders[file] = leader;

            // Replies about another chunk do not apply to this one.
            if (leader.Handle != asked) (asked, attempts) = (leader.Handle, new RetriedCall(Settles));
            reply = await Try(leader, offset, bytes, attempts);
            if (reply is Written written) return new Written(((long)leader.Index * options.ChunkSize) + written.Offset);
            if (reply is Refused { Error: GfsError.Never }) return reply;
            _leaders.Remove(file);
            if (reply is NextChunk)
            {
                index = leader.Index + 1;
                continue;
            }

            if (reply is null or Refused { Error: GfsError.NotHere }) doubted = new(leader.Handle, leader.Version);
            await Sleep(options.RpcTimeout / 10);
        }

        return reply as Refused ?? new Refused(GfsError.NotNow, $"Nobody who leads on {file} answers.");
    }

    /// <summary>
    /// Pushes the data to all replicas, and then asks the primary to write it. The servers treat
    /// each attempt as new, so a record may be stored twice.
    /// </summary>
    private async Task<Message?> Try(ChunkLocation place, int? offset, byte[] bytes, RetriedCall attempts)
    {
        Message? reply = null;
        for (var count = 0; count < AttemptsAtOnePlace && reply is null or Refused { Error: GfsError.NotNow }; count++)
        {
            var data = new DataId(UniqueName, ++_pushed);
            await Push(data, bytes, place.Replicas);
            var order = new Mutate(place.Handle, place.Version, data, offset);
            reply = await Call<Message>(place.Primary!.Value, order, 2 * options.RpcTimeout, attempts);
        }

        return reply;
    }

    /// <summary>
    /// Pushes data along the chain of replicas, or to each one if the chain is broken. The primary
    /// will notice any replica that lacks the data.
    /// </summary>
    private async Task Push(DataId data, byte[] bytes, IReadOnlyList<NodeId> replicas)
    {
        if (await Call<Done>(
            replicas[0], new PushData(data, bytes, [.. replicas.Skip(1)]), options.RpcTimeout) is not null)
        {
            return;
        }

        await Task.WhenAll(
            replicas.Select(server => Call<Done>(server, new PushData(data, bytes, []), options.RpcTimeout)));
    }

    /// <summary>
    /// Tries each replica of a chunk, the nearest first. If all fail, it asks the master again.
    /// </summary>
    private async Task<Message> ReadChunk(string file, int index, int offset, int length)
    {
        Message? reply = null;
        for (var end = Now + (10 * options.RpcTimeout); Now < end; await Sleep(options.RpcTimeout / 10))
        {
            var found = await Find(file, index);
            if (found is not ChunkLocation place) return found;
            NodeId[] servers = [.. place.Replicas];
            Random.Shuffle<NodeId>(servers);
            var part = new ReadChunk(place.Handle, place.Version, offset, length);
            var attempts = new RetriedCall(answer => answer is ChunkData);
            foreach (var server in servers.OrderBy(server => server == Nearest ? 0 : 1))
            {
                reply = await Call<Message>(server, part, options.RpcTimeout, attempts);
                if (reply is ChunkData) return reply;
            }

            _places.Remove((file, index));
        }

        return reply as Refused ?? new Refused(GfsError.NotNow, $"Nobody who has chunk {index} of {file} answers.");
    }

    private async Task<Message> Find(string file, int index)
    {
        if (_places.TryGetValue((file, index), out var known) && (Now < known.Until || !rules.ForgetLocations))
            return known.Place;
        var opens = _opens;
        var found = await AskMaster(new FindLocation(file, index), 10 * options.RpcTimeout);

        // Another program may have opened the file meanwhile, and must not use this older answer.
        if (found is ChunkLocation place && opens == _opens) _places[(file, index)] = (place, Now + options.CacheFor);
        return found;
    }
}
