using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>Runs litmus tests with each program in its own datacenter of two servers.</summary>
internal sealed class CopsLitmus : LitmusSystem
{
    public override string Name => "COPS";

    public override IReadOnlyList<LitmusVerb> Verbs => [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.After];

    internal override IRuleTable RuleTable => CopsRules.Table;

    internal override IReadOnlyList<string> UnusedRules =>
    [
        nameof(CopsRules.CheckContextAfterMove), nameof(CopsRules.SecondRound), nameof(CopsRules.ExactVersion),
    ];

    internal override TimeSpan ReplicationTime => 70.Milliseconds();

    internal override TimeSpan MaxLinkDelay => 250.Milliseconds();

    internal override TimeSpan RecoveryTime => 300.Milliseconds();

    internal override ConsistencyModel ModelFor(LitmusQuestion question) => ConsistencyModel.Causal;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        yield return "Each client stays in its own data center, and uses one context for all steps. Every get is a "
            + "plain one, not a get transaction. Of two concurrent puts, the higher version wins.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var cops = new CopsCluster(
            datacenters: question.Test.Programs.Count,
            servers: 2,
            seed: schedule,
            rules: question.CreateRules<CopsRules>());
        return new(cops.Run, cops.Clients, [.. cops.Placement.AllServers], RunStep);
    }

    private static async Task<string?> RunStep(Process process, LitmusStep step)
    {
        var client = (CopsClient)process;
        if (step.Verb == LitmusVerb.Get) return await client.Get(step.Key) ?? "";
        await client.Put(step.Key, step.Value);
        return "";
    }
}
