using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Four races in which an old value comes back, for the table of rules.</summary>
internal static class MemcacheStories
{
    private static readonly NetworkOptions SteadyNetwork = new() { Delay = Delay.Constant(0.5.Milliseconds()) };

    /// <summary>c1 reads "old", but its fill reaches the cache only after c2's write.</summary>
    public static ScenarioRun LateFill(MemcacheRules? rules = null) =>
        new MemcacheCluster(network: SteadyNetwork, rules: rules, judgesOwnWrites: false).Play(site =>
        {
            site.Write("k", "old", client: "c1").RunFor(50.Milliseconds()).DrawFromNow("c1", "X", "west", "c2");
            var hasLeases = (rules ?? MemcacheRules.All).CheckTokenOnSet;
            var leaseClause = hasLeases ? ", holds a lease" : "";
            var deleteEffect = hasLeases ? " That cancels c1's lease." : "";
            var fillOutcome = hasLeases ? "Its lease is void, so X refuses it." : "X stores it.";
            site.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, Answer { Row.Value: "old" }) =>
                    $"c1 has missed{leaseClause}, and reads “old” in the database.",
                (TraceKind.Delivered, Delete) =>
                    $"c2 has written “new”, and deletes k from the empty cache.{deleteEffect}",
                (TraceKind.Delivered, Fill) => $"c1's slow fill arrives after both deletes. {fillOutcome}",
                _ => null,
            });
            site.Do("c1", server => server.Read("k")).RunFor(3.Milliseconds());
            site.Run.Network.SetDelay("c1", "X", Delay.Constant(40.Milliseconds()));
            site.RunFor(5.Milliseconds()).Write("k", "new", client: "c2").RunFor(50.Milliseconds()).Quiesce();
        });

    /// <summary>c1 writes "old" and c2 writes "new". c1's message to the cache is slow.</summary>
    public static ScenarioRun TwoWriters(MemcacheRules? rules = null) =>
        new MemcacheCluster(network: SteadyNetwork, rules: rules).DrawFromNow("c1", "X", "west", "c2").Play(site =>
        {
            site.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Delivered, Write write) => $"The database stores {write.Client}'s “{write.Value}”.",
                (TraceKind.Delivered, Replace set) => $"The cache stores {record.Peer}'s “{set.Row.Value}”.",
                (TraceKind.Delivered, Delete) when rules is { DeleteRatherThanSet: false } =>
                    "The database's own deletes come too early to help.",
                _ => null,
            });
            site.Run.Network.SetDelay("c1", "X", Delay.Constant(40.Milliseconds()));
            site.Do("c1", server => server.Write("k", "old")).RunFor(5.Milliseconds());
            site.Write("k", "new", client: "c2").RunFor(50.Milliseconds()).Quiesce();
        });

    /// <summary>The cold cluster X copies k from Y before Y has heard of c1's write.</summary>
    public static ScenarioRun ColdCopy(MemcacheRules? rules = null) =>
        new MemcacheCluster(isCold: true, network: SteadyNetwork, rules: rules, judgesOwnWrites: false).Play(site =>
        {
            site.Write("k", "old", client: "c1").RunFor(3.Seconds()).Read("k", client: "c3");
            site.Run.Network.SetDelay(MemcacheCluster.West, "Y", Delay.Constant(40.Milliseconds()));
            site.RunFor(10.Milliseconds()).DrawFromNow("c1", "X", "Y", "west");
            site.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
            {
                (TraceKind.Delivered, "X", Delete) => "c1 has written “new”, and deletes k in the cold cache X.",
                (TraceKind.Sent, "Y", Hit) => "c1 misses in X and asks the warm cache Y, which still has “old”.",
                (TraceKind.Delivered, "X", Fill { Token: null }) when rules is { HoldOffInColdCluster: false } =>
                    "c1 copies “old” into X, after both of X's deletes.",
                (TraceKind.Sent, _, Filled { IsStored: false }) => "X refuses the copy, because k was just deleted.",
                (TraceKind.Delivered, "Y", Delete) => "Only now does the delete reach Y.",
                _ => null,
            });
            site.Write("k", "new", client: "c1").RunFor(25.Milliseconds()).Read("k", client: "c1");
            site.RunFor(60.Milliseconds()).Quiesce();
        });

    /// <summary>c5 writes k and reads it in the east, whose database is a second behind.</summary>
    public static ScenarioRun FromAfar(MemcacheRules? rules = null) =>
        new MemcacheCluster(east: true, network: SteadyNetwork, rules: rules).Play(site =>
        {
            site.Write("k", "old", client: "c1").RunFor(2.Seconds()).DrawFromNow("Z", "c5", "east", "west");
            site.SetTitle("A write and a read in the east");
            site.Explain(record => (record.Kind, record.Message) switch
            {
                (TraceKind.Sent, SetMarker) => "c5 marks k in its cache.",
                (TraceKind.Sent, Write) => "c5 writes “new” in the west. The east will have it in a second.",
                (TraceKind.Sent, Query) => $"c5 misses in its cache, and asks the {record.Peer} database.",
                (TraceKind.Delivered, Answer answer) => $"c5 gets “{answer.Row.Value}”.",
                _ => null,
            });
            site.Write("k", "new", client: "c5").Read("k", client: "c5");
        });
}
