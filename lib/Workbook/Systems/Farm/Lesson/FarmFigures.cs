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
        var sent = farm.Run.Trace.Records.Where(record => record.Kind == TraceKind.Sent)
            .Select(record => record.Message)
            .ToList();
        return new Comparison(Paper, "§4, Figure 4",
            "one-sided operations of a commit, two objects written and one read, one backup each")
            .Row("writes", 8, sent.Count(message => message is WriteRecord { Record: not Truncate } or LockReply))
            .Row("reads", 1, sent.Count(message => message is ReadObject) - 3);
    }

    /// <summary>
    /// Compares optimistic transactions with locking ones as the number of objects grows. Four
    /// processors run 32 transactions at a time; each transaction reads four objects and writes one
    /// of them.
    /// </summary>
    public static Figure AgainstLocking()
    {
        double[] objects = [8, 16, 32, 64, 256, 1024];
        double[] locking = [.. objects.Select(count => Contest.Rate((int)count, isOptimistic: false))];
        return new Figure("Optimism wins when conflicts are rare")
            .XAxis("objects", log: true)
            .YAxis("thousand transactions per second")
            .Layout("yaxis.rangemode", "tozero")
            .Line(
                objects, objects.Select(count => Contest.Rate((int)count, isOptimistic: true)), "validate at the end")
            .Line(objects, locking, "lock at first use")
            .Note(objects[1], locking[1], "many conflicts: locks win");
    }
}

/// <summary>
/// Clients that compete for the same objects. A transaction works for 5 µs, a processor handles a
/// request in 2 µs, and a round trip takes 5 µs. A lock needs a processor, but a read does not.
/// </summary>
internal sealed class Contest(int objects, bool isOptimistic) : Process
{
    private const int Clients = 32, Reads = 4;

    private static readonly TimeSpan Working =
        5.Microseconds(), Look = 2.Microseconds(), Trip = 5.Microseconds(), Length = 20.Milliseconds();

    private readonly ServiceQueue[] _processors = [new(), new(), new(), new()];
    private readonly int[] _versions = new int[objects];
    private readonly Queue<TaskCompletionSource>?[] _locks = new Queue<TaskCompletionSource>?[objects];
    private int _done;

    /// <summary>Thousand transactions per second.</summary>
    public static double Rate(int objects, bool isOptimistic)
    {
        var run = new Simulation(Schedule.FromSeed(1) with { Trace = TraceLimit.Off });
        var contest = new Contest(objects, isOptimistic);
        run.Add("all", () => contest);
        run.RunFor(Length);
        return contest._done / Length.TotalMilliseconds;
    }

    protected override void Start()
    {
        for (var client = 0; client < Clients; client++)
        {
            Spawn(async () =>
            {
                while (true)
                {
                    int[] wanted = [.. Enumerable.Range(0, objects)];
                    Random.Shuffle<int>(wanted);
                    wanted = [.. wanted.Take(Reads)];
                    if (isOptimistic) await LookAgain(wanted);
                    else await LockAll([.. wanted.Order()]);
                }
            });
        }
    }

    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task LookAgain(int[] wanted)
    {
        await Sleep(Trip);
        int[] seen = [.. wanted.Select(address => _versions[address])];
        await Compute(Working);
        var (written, isLocked) = (wanted[0], false);
        await Sleep(Trip / 2);
        await Compute(Look);
        if (_locks[written] is null && _versions[written] == seen[0]) (_locks[written], isLocked) = ([], true);
        await Sleep(Trip / 2);
        if (isLocked)
        {
            await Sleep(Trip);
            var isSame = wanted.Skip(1)
                .Zip(seen.Skip(1))
                .All(read => _locks[read.First] is null && _versions[read.First] == read.Second);
            if (isSame) await Sleep(2 * Trip);
            await Compute(Look);
            if (isSame) _versions[written]++;
            if (isSame) _done++;
            _locks[written] = null;
            if (isSame) return;
        }

        await Sleep(Random.Next(TimeSpan.Zero, 2 * Trip));
    }

    /// <summary>Takes the locks in the order of their addresses, which prevents deadlock.</summary>
    private async Task LockAll(int[] wanted)
    {
        foreach (var address in wanted)
        {
            await Sleep(Trip / 2);
            await Compute(Look);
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

            await Sleep(Trip / 2);
        }

        await Compute(Working);
        await Sleep(2 * Trip);
        foreach (var address in wanted)
        {
            await Compute(Look);
            if (_locks[address]!.TryDequeue(out var next)) next.SetResult();
            else _locks[address] = null;
        }

        _done++;
    }

    private Task Compute(TimeSpan cost) => Sleep(_processors[Random.Next(_processors.Length)].Serve(Now, cost) - Now);
}
