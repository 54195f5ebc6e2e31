using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Memcache;

/// <summary>Runs litmus tests on the web servers of three clusters in two regions.</summary>
internal sealed class MemcacheLitmus : LitmusSystem
{
    /// <summary>
    /// The lag between the regions is about as short as the delays within one. So the pauses
    /// between a test's steps can hit both kinds of race.
    /// </summary>
    private static readonly MemcacheOptions Options = new() { ReplicationLag = 30.Milliseconds() };

    public override string Name => "Memcache";

    public override IReadOnlyList<LitmusVerb> Verbs => [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.After];

    internal override IRuleTable RuleTable => MemcacheRules.Table;

    internal override TimeSpan ReplicationTime => 120.Milliseconds();

    internal override TimeSpan MaxLinkDelay => 120.Milliseconds();

    internal override TimeSpan RecoveryTime => 200.Milliseconds();

    /// <summary>
    /// A cache that is cut off misses the writer's delete, and one that crashes loses its markers.
    /// So with failures, a client may miss its own write.
    /// </summary>
    internal override ConsistencyModel ModelFor(LitmusQuestion question) =>
        question.Failures ? ConsistencyModel.Eventual : ConsistencyModel.OwnWrites;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        yield return "Each client stays at one web server, in one of two regions. Caches may start with old values, "
            + "and never run out of memory.";
        if (IsCold(question))
            yield return "One cluster is cold, so that the missing hold-off can matter.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var site = new MemcacheCluster(
            east: true,
            isCold: IsCold(question),
            seed: schedule,
            rules: question.CreateRules<MemcacheRules>(),
            options: Options);
        NodeId[] servers = [.. site.Run.Nodes.Select(node => node.Id).Except(site.WebServers)];
        return new(site.Run, site.WebServers, servers, RunStep)
        {
            HasCaches = true,
            ReadTimeout = 3 * Options.GetTimeout,
        };
    }

    /// <summary>
    /// A cluster is cold only if the question switches off the rule for cold clusters.
    /// </summary>
    private static bool IsCold(LitmusQuestion question) => !question.CreateRules<MemcacheRules>().HoldOffInColdCluster;

    private static async Task<string?> RunStep(Process process, LitmusStep step)
    {
        var server = (WebServer)process;
        if (step.Verb == LitmusVerb.Get) return await server.Read(step.Key);
        await server.Write(step.Key, step.Value);
        return "";
    }
}
