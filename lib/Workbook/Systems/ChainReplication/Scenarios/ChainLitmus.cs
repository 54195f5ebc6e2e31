using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.ChainReplication;

/// <summary>Runs litmus tests on a chain of three servers. Its master never fails.</summary>
internal sealed class ChainLitmus : LitmusSystem
{
    public override string Name => "Chain replication";

    public override IReadOnlyList<LitmusVerb> Verbs =>
        [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.Append, LitmusVerb.After];

    internal override IRuleTable RuleTable => ChainRules.Table;

    internal override TimeSpan MaxLinkDelay => 30.Milliseconds();

    internal override TimeSpan RecoveryTime => 100.Milliseconds();

    internal override ConsistencyModel ModelFor(LitmusQuestion question) => ConsistencyModel.Linearizable;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        yield return "The chain has three servers, and its master never fails.";
        if (question.Failures)
            yield return "A client repeats a request until it gets an answer. Our rules add two things to the paper: "
                + "the head detects a repeated request, and the tail needs a lease.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var clients = question.Test.Programs.Count;

        // The servers answer once their first heartbeats have brought them a lease.
        var chain = new ChainCluster(servers: 3, clients, schedule, question.CreateRules<ChainRules>())
            .RunFor(5.Milliseconds());
        return new(chain.Run, chain.Clients, chain.Servers, RunStepOnStore);
    }
}
