using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// A database on shared storage: one of them writes, the others answer reads (§4.2). All that it
/// has is in memory. It changes pages there, and sends storage nothing but log records.
/// </summary>
/// <param name="control">Who says which database writes.</param>
/// <param name="storage">The six storage nodes.</param>
/// <param name="others">The other databases.</param>
/// <param name="rules">The precautions.</param>
/// <param name="options">How long things take.</param>
public sealed partial class AuroraDatabase(
    NodeId control,
    IReadOnlyList<NodeId> storage,
    IReadOnlyList<NodeId> others,
    AuroraRules rules,
    AuroraOptions options) : Process
{
    private readonly Dictionary<int, Page> _cache = [];
    private readonly List<int> _used = [];
    private Instant _leaseUntil;
    private int _forgotten;

    /// <summary>Which writer of the volume it follows, or is.</summary>
    public int Epoch { get; private set; }

    /// <summary>Whether it is the one that writes, and has finished its recovery.</summary>
    public bool IsWriter { get; private set; }

    /// <summary>Up to where it reads.</summary>
    public ReadPoint Point { get; private set; } = new(0, new long[LogRecord.Groups]);

    /// <summary>The pages that it has in memory.</summary>
    public IReadOnlyDictionary<int, Page> Cache => _cache;

    /// <inheritdoc/>
    protected override void Start() => After(options.Beat / 10, Beat);

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case KeyValueRequest request when IsWriter:
                Spawn(() => InTurn(() => Do(request, from.Caller)));
                break;
            case Transfer transfer when IsWriter:
                Spawn(() => InTurn(() => Do(transfer)));
                break;
            case LogStream stream when !IsWriter && stream.Epoch >= Epoch:
                Follow(stream, from);
                break;
            case OldestRead oldest:
                _oldest[from] = oldest.Lsn;
                break;
            case Look look when !IsWriter && Point.Lsn > 0:
                Spawn(() => Answer(look, from.Caller));
                break;
        }
    }

    private void Beat()
    {
        After(options.Beat, Beat);
        Spawn(async () =>
        {
            var asked = Now;
            if (await Call<WriterIs>(control, new WhoWrites(Incarnation), options.Silence) is not { } writer
                || writer.Epoch < Epoch)
            {
                return;
            }

            if (writer.Epoch == Epoch)
            {
                _leaseUntil = asked + options.Lease;
                AnswerThoseWhoWait();
                return;
            }

            StepDown(writer.Epoch);
            if (writer.Node == Self) await Recover();
        });
        if (IsWriter) SendAgain();
    }

    /// <summary>What an old writer has in memory may never have happened.</summary>
    private void StepDown(int epoch)
    {
        Epoch = epoch;
        if (!IsWriter) return;
        IsWriter = false;
        _marks = new LogMarks(0, Point);
        _waiting.Clear();
        Forget();
    }

    /// <summary>
    /// Begins with no page in memory; those that are on their way do not get there any more.
    /// </summary>
    private void Forget()
    {
        _cache.Clear();
        _used.Clear();
        _coming.Clear();
        _forgotten++;
    }

    /// <summary>The page as it is now, for whoever writes; null when that is over.</summary>
    private async Task<Page?> Fetch(int number) =>
        _cache.TryGetValue(number, out var cached) ? Keep(number, cached) : await Ask(number, Point) is { } found
            ? Keep(number, found) : null;

    /// <summary>
    /// The page as it was at that point, for whoever reads; null when nobody has that version.
    /// </summary>
    private async Task<Page?> Fetch(int number, ReadPoint point)
    {
        if (_cache.TryGetValue(number, out var cached) && cached.Lsn <= point.Lsn) return Keep(number, cached);
        var found = await Ask(number, point);

        // When this database has gone on since, or has missed what comes next, the page would soon
        // be old.
        return found is not null && !IsWriter && point.Lsn == Point.Lsn && point.Lsn >= _missed
            ? Keep(number, found)
            : found;
    }

    /// <summary>
    /// Asks one copy after the other, until one has all that belongs to the page (§4.2.3). No
    /// quorum is needed: whoever writes knows how far each group has come. What was asked for
    /// before the memory was emptied comes to nothing.
    /// </summary>
    private async Task<Page?> Ask(int number, ReadPoint point)
    {
        var (forgotten, first) = (_forgotten, Random.Next(storage.Count));
        var tries = new Tries(answer => answer is ReadPageReply { Page: not null });
        for (var attempt = 0; attempt < 3 * storage.Count && _forgotten == forgotten; attempt++)
        {
            var reply = await Call<ReadPageReply>(
                storage[(first + attempt) % storage.Count], new ReadPage(number, point), options.Beat, tries);
            if (_forgotten == forgotten && reply?.Page is { } found) return found;
        }

        return null;
    }

    private Page Keep(int number, Page page)
    {
        _cache[number] = page;
        _used.Remove(number);
        _used.Add(number);
        return page;
    }

    /// <summary>
    /// Drops the pages that were not used for longest. None is ever written out: storage makes it
    /// again.
    /// </summary>
    private void Evict()
    {
        foreach (var number in _used.ToList())
        {
            if (_cache.Count <= options.CachedPages) return;
            if (IsWriter && rules.EvictOnlyDurablePages && _cache[number].Lsn > Point.Lsn) continue;
            if (IsWriter && _cache[number].Lsn > Point.Lsn) Note($"evicts page {number} before its change is durable");
            _cache.Remove(number);
            _used.Remove(number);
        }
    }

    /// <summary><c>db1, writer 2, durable up to 14, 3 pages in memory</c></summary>
    public override string ToString() =>
        $"{Self}, {(IsWriter ? "writer" : "replica")} {Epoch}, durable up to {Point.Lsn}, {_cache.Count} pages in memory";

    private void NoteRecovery(List<LogState> states, ReadPoint end, List<LogRecord> records)
    {
        if (Epoch > 1) Note($"recovers from {states.Count} nodes, and ends the log at {end.Lsn}");
        if (records is not [.., var last]) return;
        if (!last.IsCpl) Note("keeps half of a mini-transaction");
        var copies = states.Count(state => state.Copies[last.Group].Records.Any(record => record.Lsn == last.Lsn));
        if (!rules.RepairBeforeServing && copies < states.Count) Note($"leaves record {last.Lsn} on too few nodes");
    }
}
