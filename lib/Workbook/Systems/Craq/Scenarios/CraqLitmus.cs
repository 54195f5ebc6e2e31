using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Craq;

/// <summary>Runs litmus tests on a chain of three servers. Its master never fails.</summary>
internal sealed class CraqLitmus : LitmusSystem
{
    public override string Name => "CRAQ";

    public override IReadOnlyList<LitmusVerb> Verbs =>
        [LitmusVerb.Put, LitmusVerb.Get, LitmusVerb.Append, LitmusVerb.After];

    internal override IRuleTable RuleTable => CraqRules.Table;

    internal override IReadOnlyList<string> UnusedRules => [nameof(CraqRules.TestAndSetOnlyWhenClean)];

    internal override TimeSpan MaxLinkDelay => 30.Milliseconds();

    internal override TimeSpan RecoveryTime => 100.Milliseconds();

    internal override ConsistencyModel ModelFor(LitmusQuestion question) => ConsistencyModel.Linearizable;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        yield return "The chain has three servers, and its master never fails. Every get is a strongly consistent "
            + "read; the paper also has weaker ones.";
        if (question.Failures)
            yield return "A client repeats a request until it gets an answer, and our head detects the repetition.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        // The servers answer once their first heartbeats have brought them a lease.
        var clients = question.Test.Programs.Count;
        var chain = new CraqCluster(servers: 3, clients, schedule, question.CreateRules<CraqRules>())
            .RunFor(5.Milliseconds());
        return new(chain.Run, chain.Clients, chain.Servers, RunStepOnStore);
    }
}
