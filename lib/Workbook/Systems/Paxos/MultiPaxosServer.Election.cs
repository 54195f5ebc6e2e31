using Workbook.Sim;

namespace Workbook.Paxos;

// When to campaign, which the paper leaves open (§2.4). A server leads or campaigns only while it
// hears a majority. Otherwise a deaf leader would keep the others from campaigning with its
// heartbeats, and a deaf follower would depose one leader after another.
public sealed partial class MultiPaxosServer
{
    private readonly Dictionary<NodeId, Instant> _heardAtByServer = [];
    private TimerHandle? _timer;

    /// <summary>
    /// Whether it has missed its leader, and waits for the answers to its roll call.
    /// </summary>
    private bool _wantsToLead;

    private void Follow(NodeId leader)
    {
        Assert(ProposalNumber == 0);
        _leader = leader;
        AwaitLeader();
    }

    /// <summary>The random timeout makes a duel between two servers unlikely (§2.4).</summary>
    private void AwaitLeader()
    {
        _wantsToLead = false;
        SetTimer(Random.Next(_options.LeaderTimeout, 2 * _options.LeaderTimeout), OnLeaderMissed);
    }

    private void OnLeaderMissed()
    {
        AwaitLeader();
        _wantsToLead = true;
        foreach (var server in _servers) Send(server, new RollCall());
    }

    private void OnPresent(NodeId from)
    {
        _heardAtByServer[from] = Now;
        if (_wantsToLead && HearsMajority(within: _options.LeaderTimeout)) Campaign();
    }

    private bool HearsMajority(TimeSpan within)
    {
        var heardCount = _heardAtByServer.Count(heard => heard.Key != Self && Now - heard.Value < within);
        return heardCount + 1 >= Majority;
    }

    private void SetTimer(TimeSpan delay, Action action)
    {
        _timer?.Cancel();
        _timer = After(delay, action);
    }
}
