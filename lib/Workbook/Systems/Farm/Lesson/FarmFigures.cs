using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>Figures that show what FaRM's transactions cost, and when they pay off.</summary>
public static class FarmFigures
{
    private const string Paper = "FaRM (SOSP 2015)";

    /// <summary>
    /// Counts the writes and reads of one commit (§4) by running the transaction of Figure 4, which
    /// writes to two regions and reads a third. As in the paper, reads during execution and the
    /// truncation of records are not counted.
    /// </summary>
    public static Comparison Figure4()
    {
        var farm = new FarmCluster(regions: 3, clients: 1).Transact("C1", async transaction =>
        {
            await transaction.Read("z");
            await transaction.Write("x", await transaction.Read("x") + 1);
            await transaction.Write("y", await transaction.Read("y") + 1);
        });
        var sentMessages = farm.Run.Trace.Records.Where(record => record.Kind == TraceKind.Sent)
            .Select(record => record.Message)
            .ToList();
        var writes = sentMessages.Count(message => message is WriteRecord { Record: not Truncate } or LockReply);
        var reads = sentMessages.Count(message => message is ReadObject);
        const int ReadsBeforeCommit = 3;
        const int WritesInPaper = 8;
        const int ReadsInPaper = 1;

        return new Comparison(Paper, "§4, Figure 4",
            "one-sided operations of a commit, two objects written and one read, one backup each")
            .Row("writes", WritesInPaper, writes)
            .Row("reads", ReadsInPaper, reads - ReadsBeforeCommit);
    }

    /// <summary>
    /// Measures a small model, in thousands of commits per second. Each transaction reads four
    /// random objects and writes one of them, and four processors do all the work.
    /// </summary>
    /// <param name="objects">The number of objects, 4 to 1,000,000.</param>
    /// <param name="clients">The number of transactions that run at a time, 1 to 1,000.</param>
    /// <param name="isOptimistic">True for FaRM's way, and false for two-phase locking.</param>
    /// <exception cref="ArgumentException">A number is out of its range.</exception>
    public static double MeasureThroughput(int objects, int clients, bool isOptimistic)
    {
        if (objects is < ContentionModel.ReadsPerTransaction or > 1_000_000)
            throw new ArgumentException("Each transaction reads four objects: give 4 to 1,000,000.");
        if (clients is < 1 or > 1000) throw new ArgumentException("Give 1 to 1,000 clients.");
        return ContentionModel.MeasureThroughput(objects, clients, isOptimistic);
    }
}

/// <summary>
/// Clients that compete for the same objects. A transaction works for 5 µs, a processor handles a
/// request in 2 µs, and a round trip takes 5 µs. A lock needs a processor, but a read does not.
/// </summary>
internal sealed class ContentionModel(int objects, int clients, bool isOptimistic) : Process
{
    public const int ReadsPerTransaction = 4;

    private static readonly TimeSpan WorkTime = 5.Microseconds();
    private static readonly TimeSpan RequestTime = 2.Microseconds();
    private static readonly TimeSpan RoundTrip = 5.Microseconds();
    private static readonly TimeSpan RunDuration = 20.Milliseconds();

    private readonly ServiceQueue[] _processors = [new(), new(), new(), new()];
    private readonly int[] _versions = new int[objects];

    /// <summary>The waiters for each object's lock, or null while the lock is free.</summary>
    private readonly Queue<TaskCompletionSource>?[] _locks = new Queue<TaskCompletionSource>?[objects];
    private int _commitCount;

    /// <summary>Thousand transactions per second.</summary>
    public static double MeasureThroughput(int objects, int clients, bool isOptimistic)
    {
        var run = new Simulation(Schedule.FromSeed(1) with { Trace = TraceLimit.Off });
        var model = new ContentionModel(objects, clients, isOptimistic);
        run.Add("all", () => model);
        run.RunFor(RunDuration);
        return model._commitCount / RunDuration.TotalMilliseconds;
    }

    protected override void Start()
    {
        for (var client = 0; client < clients; client++)
        {
            Spawn(async () =>
            {
                while (true)
                {
                    var addresses = PickAddresses();
                    if (isOptimistic) await RunOptimistically(addresses);
                    else await RunWithLocks([.. addresses.Order()]);
                }
            });
        }
    }

    protected override void Receive(Message message, Sender from)
    {
    }

    private int[] PickAddresses()
    {
        List<int> addresses = [];
        while (addresses.Count < ReadsPerTransaction)
        {
            var address = Random.Next(objects);
            if (!addresses.Contains(address)) addresses.Add(address);
        }

        return [.. addresses];
    }

    private async Task RunOptimistically(int[] addresses)
    {
        await Sleep(RoundTrip);
        int[] readVersions = [.. addresses.Select(address => _versions[address])];
        await UseProcessor(WorkTime);

        // Lock the one object that the transaction writes.
        var writtenAddress = addresses[0];
        await Sleep(RoundTrip / 2);
        await UseProcessor(RequestTime);
        var winsLock = IsUnchanged(index: 0);
        if (winsLock) _locks[writtenAddress] = [];
        await Sleep(RoundTrip / 2);

        if (winsLock)
        {
            // Validate the others. A commit then takes one round trip to the backup, and one to
            // the primary.
            await Sleep(RoundTrip);
            var isValid = Enumerable.Range(1, addresses.Length - 1).All(IsUnchanged);
            if (isValid) await Sleep(2 * RoundTrip);
            await UseProcessor(RequestTime);
            _locks[writtenAddress] = null;
            if (isValid)
            {
                _versions[writtenAddress]++;
                _commitCount++;
                return;
            }
        }

        // The transaction has aborted, so its client backs off.
        await Sleep(Random.Next(TimeSpan.Zero, 2 * RoundTrip));

        bool IsUnchanged(int index) =>
            _locks[addresses[index]] is null && _versions[addresses[index]] == readVersions[index];
    }

    /// <summary>Takes the locks in the order of their addresses, which prevents deadlock.</summary>
    private async Task RunWithLocks(int[] addresses)
    {
        foreach (var address in addresses)
        {
            await Sleep(RoundTrip / 2);
            await UseProcessor(RequestTime);
            if (_locks[address] is { } queue)
            {
                var turn = new TaskCompletionSource();
                queue.Enqueue(turn);
                await turn.Task;
            }
            else
            {
                _locks[address] = new();
            }

            await Sleep(RoundTrip / 2);
        }

        await UseProcessor(WorkTime);
        await Sleep(2 * RoundTrip);
        foreach (var address in addresses)
        {
            await UseProcessor(RequestTime);
            if (_locks[address]!.TryDequeue(out var next)) next.SetResult();
            else _locks[address] = null;
        }

        _commitCount++;
    }

    private Task UseProcessor(TimeSpan cost)
    {
        var processor = _processors[Random.Next(_processors.Length)];
        var finishesAt = processor.Serve(Now, cost);
        return Sleep(finishesAt - Now);
    }
}
