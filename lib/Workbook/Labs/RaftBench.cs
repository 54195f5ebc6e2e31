using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The bench of lab 2: a group of Raft peers, a service above each that records applied commands,
/// and the labs' checks. After every event, it checks that no index has two commands, and that
/// commands are applied once and in order.
/// </summary>
public sealed partial class RaftBench : GroupBench
{
    private readonly Func<IReadOnlyList<NodeId>, RaftPeer> _make;
    private readonly Func<RaftBench, Task> _script;

    /// <summary>A bench whose servers have not booted yet.</summary>
    internal RaftBench(
        BenchSetting setting,
        int servers,
        Func<IReadOnlyList<NodeId>, RaftPeer> make,
        Func<RaftBench, Task> script,
        bool snapshots)
        : base(setting, servers)
    {
        (_make, _script, Snapshots) = (make, script, snapshots);

        // If the test's own check finds the failure, no earlier message is to blame.
        Run.View = Run.View with { IsFatal = record => record.Time == Run.Now };
    }

    /// <summary>Whether the services take a snapshot after every tenth command (lab 2D).</summary>
    public bool Snapshots { get; }

    /// <summary>Gives the server a command. A server that is down is not called.</summary>
    public (long Index, long Term, bool IsLeader) Start(NodeId server, string command)
    {
        _given.Add(command);
        var started = Ask(server, peer => peer.Start(command));
        if (started is { IsLeader: true, Index: < 1 })
        {
            Fail(
                "Impossible index",
                $"{server} leads and gave “{Short(command)}” the index {started.Index}; indices begin at 1.",
                isCertain: true);
        }

        return started;
    }

    private protected override Replica Make(NodeId server)
    {
        var peer = Made(_make(Servers), "peer");
        if (Setting.GuardMessages && peer is not RaftServer) Traffic.Guard();
        return new Replica(peer, new LabService(this, server));
    }

    /// <inheritdoc/>
    protected override Task Script() => _script(this);
}
