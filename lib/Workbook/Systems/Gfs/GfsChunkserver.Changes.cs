using Workbook.Sim;

namespace Workbook.Gfs;

// Mutations (§3.1 to §3.3). The data first flows to all replicas, and then the primary decides
// where it goes.
public sealed partial class GfsChunkserver
{
    private const int MostMisses = 3;
    private static readonly TimeSpan ShortWait = 20.Milliseconds();

    /// <summary>
    /// The number of orders that this server has refused since it booted, because their version was
    /// wrong or the chunk was gone.
    /// </summary>
    public int OrdersRefused { get; private set; }

    private async Task PassOn(PushData data, Caller caller)
    {
        if (_pushed.TryAdd(data.Id, data.Bytes)) _oldest.Enqueue(data.Id);
        if (_oldest.Count > MostPushed) _pushed.Remove(_oldest.Dequeue());
        var rest = data with { Chain = [.. data.Chain.Skip(1)] };
        if (data.Chain.Count > 0 && await Call<Done>(data.Chain[0], rest, options.Patience) is null) return;
        Reply(caller, new Done());
    }

    /// <summary>
    /// The primary gives a mutation the next serial number, applies it, and forwards it to the
    /// secondaries. The client hears “done” when all have it.
    /// </summary>
    private async Task Lead(Mutate change, Caller client)
    {
        if (!_chunks.TryGetValue(change.Handle, out var chunk)
            || chunk.File.Version != change.Version
            || Now >= chunk.LeaseEnds)
        {
            Reply(client, new Refused(
                Obstacle.NotHere, $"{Self} does not lead on chunk {change.Handle} under version {change.Version}."));
            return;
        }

        // The data is removed, so that a duplicate message has no effect.
        if (!_pushed.Remove(change.Data, out var bytes))
        {
            Reply(client, new Refused(Obstacle.NotNow, $"{Self} does not have the data."));
            return;
        }

        var offset = change.Offset ?? chunk.File.Length;
        var fits = offset + bytes.Length <= options.ChunkSize;
        if (change.Offset is null ? bytes.Length > options.LargestRecord : !fits)
        {
            Reply(client, new Refused(Obstacle.Never,
                $"{bytes.Length} bytes are too many for {(fits ? "one record" : "this place in a chunk")}."));
            return;
        }

        if (!Write(change.Handle, chunk, offset, fits ? bytes : Padding(offset)))
        {
            Reply(client, new Refused(Obstacle.NotNow, $"{Self} has damaged bytes in chunk {change.Handle}."));
            return;
        }

        Believe(_isRuleOff || chunk.File.Length <= options.ChunkSize);
        (chunk.IsInUse, chunk.Last) = (true, (chunk.Last.Serial + 1, change.Data));
        var order = new Apply(change.Handle, change.Version, chunk.Last.Serial, offset, fits ? change.Data : null);
        Message done = fits ? new Written(offset) : new NextChunk();
        if (!rules.WaitForAllReplicas) Reply(client, done);
        chunk.UnderWay++;
        var followed = await Task.WhenAll(chunk.Secondaries.Select(secondary => Tell(secondary, order, chunk)));
        chunk.UnderWay--;

        // Missing padding does no harm, because readers treat a short chunk with a successor as
        // padded.
        Reply(client, !fits || Array.TrueForAll(followed, hasFollowed => hasFollowed) ? done : new Refused(
            Obstacle.NotNow, "Not all replicas have it."));
    }

    /// <summary>
    /// Returns a lease. The primary accepts no more mutations, and waits until the pending ones
    /// have finished or failed.
    /// </summary>
    private async Task GiveBack(RevokeLease revoke, Caller master)
    {
        if (!_chunks.TryGetValue(revoke.Handle, out var chunk) || chunk.File.Version < revoke.Version) return;
        if (chunk.File.Version == revoke.Version) chunk.LeaseEnds = default;
        while (chunk.UnderWay > 0) await Sleep(ShortWait);
        Reply(master, new Done());
    }

    private async Task<bool> Tell(NodeId secondary, Apply order, Replica chunk)
    {
        var isDone = await Call<Done>(secondary, order, options.Patience) is not null;
        var misses = chunk.Misses[secondary] = isDone ? 0 : chunk.Misses.GetValueOrDefault(secondary) + 1;
        if (misses >= MostMisses && chunk.File.Version == order.Version)
            _failures.Add(new Failing(order.Handle, secondary));
        return isDone;
    }

    /// <summary>
    /// A secondary applies mutations in the primary's order, at the primary's offsets. A missed
    /// mutation leaves a hole.
    /// </summary>
    private async Task Follow(Apply order, Caller primary)
    {
        // An early order waits for its predecessors, but not forever, because they may be lost.
        for (var waits = 0;
            waits < 5 && rules.FollowSerialOrder && Find(order)?.Last.Serial < order.Serial - 1;
            waits++)
        {
            await Sleep(ShortWait);
        }

        if (Find(order) is not { } chunk)
        {
            OrdersRefused++;
            return;
        }

        var (last, isOrdered) = (chunk.Last, rules.FollowSerialOrder && chunk.File.Version == order.Version);
        if (isOrdered && order.Serial <= last.Serial)
        {
            if (order.Serial == last.Serial && order.Data == last.Data) Reply(primary, new Done());
            return;
        }

        byte[]? bytes = null;
        if (order.Data is { } data && !_pushed.Remove(data, out bytes)) return;
        if (!Write(order.Handle, chunk, order.Offset, bytes ?? Padding(order.Offset))) return;
        Believe(_isRuleOff || (order.Version == chunk.File.Version && order.Serial > last.Serial));
        chunk.Last = (order.Serial, order.Data);
        Reply(primary, new Done());
    }

    /// <summary>
    /// Finds an order's chunk. Returns null if the chunk is gone or has another version.
    /// </summary>
    private Replica? Find(Apply order) =>
        _chunks.TryGetValue(order.Handle, out var chunk)
        && (chunk.File.Version == order.Version || !rules.OrdersCarryVersion) ? chunk : null;

    private bool Write(long handle, Replica chunk, int offset, byte[] bytes)
    {
        var isDone = false;
        OnDisk(() => isDone = chunk.File.Write(offset, bytes));
        if (!isDone) _failures.Add(new Failing(handle, Self));
        return isDone;
    }

    private byte[] Padding(int offset) => new byte[Math.Max(0, options.ChunkSize - offset)];
}
