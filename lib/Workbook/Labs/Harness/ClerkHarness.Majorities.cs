using Workbook.Sim;

namespace Workbook.Labs;

// A majority of each group must be enough to answer every request.
public abstract partial class ClerkHarness
{
    /// <summary>A request gets more time, because each silent server costs it a timeout.</summary>
    private static TimeSpan MinorityTimeout => 2 * RequestTimeout;

    /// <summary>The servers that <see cref="RunOnMajorities"/> leaves out at present.</summary>
    internal IReadOnlyList<NodeId> Minority { get; private set; } = [];

    /// <summary>
    /// The last healing of a test, in two steps. At first, only the clients and a random majority
    /// of each group work, and the requests must be answered. Then all faults end.
    /// </summary>
    /// <remarks>
    /// The other servers are down or cut off in both directions. None is deaf, because a Raft that
    /// follows Figure 2 stalls under a leader that sends but hears nothing.
    /// </remarks>
    /// <param name="requests">Waits for the open requests, and makes new ones.</param>
    /// <param name="turn">
    /// All tests draw the same numbers from one seed. With consecutive turns, they leave out one
    /// server after another.
    /// </param>
    internal async Task RunOnMajorities(Func<Task> requests, int turn = 0)
    {
        var random = Random.Fork("majorities");
        List<NodeId> dead = [];
        List<NodeId> isolated = [];
        foreach (var group in _groups)
        {
            NodeId[] servers = [.. group];
            random.Shuffle<NodeId>(servers);
            for (var place = 0; place < (servers.Length - 1) / 2; place++)
                (random.Chance(0.5) ? dead : isolated).Add(servers[(turn + place) % servers.Length]);
        }

        Crash(dead);
        Disconnect(isolated);
        UseNetwork(ReliableNetwork);
        EndPartition();
        Restart(Servers.Except(dead).Where(server => !Run[server].IsUp));
        Minority = [.. Servers.Where(server => !IsConnected(server))];
        await requests();
        Minority = [];
        EndFaults();
    }

    /// <summary>Ends the divisions that this lab's tests make among the servers.</summary>
    private protected virtual void EndPartition()
    {
    }

    private string DescribeMinority()
    {
        var faults = Minority.Select(server => Run[server].IsUp ? $"{server} is cut off" : $"{server} is down");
        return $"although a majority must be enough ({string.Join(", ", faults)})";
    }
}
