using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>
/// 5,000 volumes, each a chain of three servers drawn at random; requests pass a dispatcher, which
/// takes 1 ms (§5.2 and §5.3).
/// </summary>
internal sealed class Volumes
{
    public const int Count = 5000;

    private static readonly TimeSpan DispatchDelay = 1.Milliseconds();

    private readonly IReadOnlyList<NodeId> _servers;
    private readonly IReadOnlyList<IReadOnlyList<int>> _chains;

    public Volumes(int servers, ulong seed)
    {
        _servers = Cost.NameReplicas(servers);
        _chains = new Placement(Spread.Random, servers, Count, seed: seed).Chains;
    }

    /// <summary>
    /// A query and an update for each volume, after the first <paramref name="removedCount"/>
    /// servers were removed from all chains.
    /// </summary>
    public IReadOnlyList<(Route Query, Route Update)> RouteRequests(int removedCount = 0)
    {
        var requests = new List<(Route Query, Route Update)>();
        foreach (var chain in _chains)
        {
            var survivors = chain.Where(server => server >= removedCount).Select(server => _servers[server]).ToList();
            if (survivors.Count == 0) continue;

            var query = Cost.RouteQuery(survivors[^1], DispatchDelay);
            var update = Cost.RouteUpdate(survivors, dispatchDelay: DispatchDelay);
            requests.Add((query, update));
        }

        return requests;
    }

    /// <summary>
    /// The same requests, before anybody has noticed that the first servers are dead. A request
    /// that needs a dead server times out after 3 s.
    /// </summary>
    public IReadOnlyList<(Route Query, Route Update)> RouteRequestsDuringFailure(int deadCount)
    {
        var timeout = new Route("given up").Wait(3.Seconds());
        var requests = new List<(Route Query, Route Update)>();
        foreach (var (request, chain) in RouteRequests().Zip(_chains))
        {
            var query = IsDead(chain[^1]) ? timeout : request.Query;
            var update = chain.Any(IsDead) ? timeout : request.Update;
            requests.Add((query, update));
        }

        return requests;

        bool IsDead(int server) => server < deadCount;
    }
}
