using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// One life of a store (§5.4). Servers fail and come back empty at once, and their data is copied
/// again. The life ends when a volume has no copy left. The paper does not say what happens to a
/// failed server, or where copies go. Here they go to the same server on a ring, and otherwise to
/// any server without a copy.
/// </summary>
/// <param name="spread">The way to place volumes.</param>
/// <param name="servers">The number of servers, each with 100 copies.</param>
/// <param name="replicas">Copies of each volume.</param>
/// <param name="links">The number of copies that can be made at the same time.</param>
/// <param name="random">Decides which server fails when.</param>
internal sealed class StoreLife(Spread spread, int servers, int replicas, int links, Rng random)
{
    private const int OnEach = 100;

    private static readonly TimeSpan OneFails = 24.Hours();
    private static readonly TimeSpan OneCopy = 4.Hours() / OnEach;

    private readonly List<int>[] _holders =
        [.. new Placement(spread, servers, OnEach * servers / replicas, replicas, random.Seed).Chains
            .Select(chain => chain.ToList())];

    private readonly List<int>[] _held = [.. Enumerable.Range(0, servers).Select(_ => new List<int>())];
    private readonly int[] _failures = new int[servers];
    private readonly Queue<(Instant Done, int Volume, int Server, int Failures)> _copies = [];
    private readonly ServiceQueue[] _links = [.. Enumerable.Range(0, links).Select(_ => new ServiceQueue())];
    private int _begun;

    /// <summary>Simulates the life, and returns its length. Call it only once.</summary>
    public TimeSpan Live()
    {
        for (var volume = 0; volume < _holders.Length; volume++)
        {
            foreach (var server in _holders[volume]) _held[server].Add(volume);
        }

        var now = Instant.Start;
        do
        {
            now += random.NextExponential(OneFails.TotalSeconds / servers).Seconds();
            FinishCopies(now);
        }
        while (Survives(random.Next(servers), now));
        return now.SinceStart;
    }

    /// <summary>Fails a server. Returns false if it had the last copy of a volume.</summary>
    private bool Survives(int failed, Instant now)
    {
        _failures[failed]++;
        foreach (var volume in _held[failed])
        {
            _holders[volume].Remove(failed);
            if (_holders[volume].Count == 0) return false;
            BeginCopy(volume, failed, now);
        }

        _held[failed].Clear();
        return true;
    }

    /// <summary>
    /// Begins a copy as soon as a link is free. All take equally long, so links become free in
    /// turn.
    /// </summary>
    private void BeginCopy(int volume, int lost, Instant now)
    {
        var to = lost;
        if (spread == Spread.Random)
        {
            do to = random.Next(servers);
            while (_holders[volume].Contains(to));
        }

        _copies.Enqueue((_links[_begun++ % links].Serve(now, OneCopy), volume, to, _failures[to]));
    }

    private void FinishCopies(Instant by)
    {
        while (_copies.TryPeek(out var copy) && copy.Done <= by)
        {
            _copies.Dequeue();
            if (_failures[copy.Server] != copy.Failures || _holders[copy.Volume].Contains(copy.Server))
            {
                // The target has failed meanwhile, or already has this volume, so the copy starts
                // again.
                BeginCopy(copy.Volume, copy.Server, copy.Done);
                continue;
            }

            _holders[copy.Volume].Add(copy.Server);
            _held[copy.Server].Add(copy.Volume);
        }
    }
}
