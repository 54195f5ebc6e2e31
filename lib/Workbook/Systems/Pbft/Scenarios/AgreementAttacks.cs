using Workbook.Check;
using Workbook.Sim;
using static Workbook.Pbft.SeatSale;

namespace Workbook.Pbft;

/// <summary>
/// Attacks that sell the last seat twice if one rule is off. Alice's and Bob's requests compete for
/// number 1. With all rules on, each attack fails and both clients get their answers. A step that
/// names a rule has two sentences: the first is told if the rule is off, and the second if it is
/// on.
/// </summary>
public static class AgreementAttacks
{
    private static readonly ViewChange EmptyViewChange = new(View: 1, StableCheckpoint.Initial, Certificates: []);

    /// <summary>The primary tells two stories.</summary>
    /// <param name="schedule">The seed, or a whole schedule.</param>
    /// <param name="rules">The rules; all by default.</param>
    public static ScenarioRun TwoStories(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules);
        return attack
            .Step("Alice and Bob ask for the last seat. The primary, r0, is a liar.")
            .Step(
                attack.Rules.WaitForVotes,
                "r0 tells r1 that Alice has number 1. r1 obeys, and sells her the seat.",
                "r1 waits for matching votes, and nobody else has heard of Alice.",
                sale => sale.Propose(Alice, "r1"))
            .Step("r2 and r3 know nothing of that sale, because backups don't talk to each other.")
            .Step("r0 tells r2 and r3 that Bob has number 1.", sale => sale.Propose(Bob, "r2", "r3"))
            .End();
    }

    /// <summary>The primary backs each of its two stories with its own vote.</summary>
    /// <inheritdoc cref="TwoStories"/>
    public static ScenarioRun TwoQuorums(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules);
        return attack
            .Step(
                attack.Rules.LargeQuorums,
                "The liar r0 proposes Alice to r1. Those two are a quorum, so r1 is prepared.",
                "r1 needs a third vote for Alice, and never gets it.",
                sale => sale.Propose(Alice, "r1"))
            .Step("r0 sends its commit, and r1 sells the seat to Alice.", sale => sale.VoteFor(Alice, "r1"))
            .Step("r0 proposes Bob to r2. These two are a quorum as well.", sale => sale.Propose(Bob, "r2"))
            .Step("r0 sends r2 a commit for Bob. Only the liar is in both quorums.", sale => sale.VoteFor(Bob, "r2"))
            .End();
    }

    /// <summary>The primary asks one backup to vote for both requests.</summary>
    /// <inheritdoc cref="TwoStories"/>
    public static ScenarioRun SecondProposal(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules);
        return attack
            .Step("The liar r0 proposes Alice to r1 and r2.", sale => sale.Propose(Alice, "r1", "r2"))
            .Step("r0 sends its commit only to r1, which sells the seat to Alice.", sale => sale.VoteFor(Alice, "r1"))
            .Step(
                attack.Rules.OneRequestPerNumber,
                "r0 proposes Bob to r2 and r3. r2 votes a second time, so both are prepared for Bob.",
                "r2 has accepted Alice, so it ignores the second proposal.",
                sale => sale.Propose(Bob, "r2", "r3"))
            .Step("r0 sends r3 a commit for Bob.", sale => sale.VoteFor(Bob, "r3"))
            .End();
    }

    /// <summary>Only one replica is prepared, and the next view forms without it.</summary>
    /// <inheritdoc cref="TwoStories"/>
    public static ScenarioRun LoneCertificate(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules).HoldMessages(
            held => held.From == "r3" && held.Message is (Prepare { View: 0 } or ViewChange));
        return attack
            .Step("The liar r0 proposes Alice to r2.", sale => sale.Propose(Alice, "r2"))
            .Step(
                attack.Rules.CommitPhase,
                "r0 proposes Alice to r3, whose messages are slow. Only r3 is prepared, and it sells her the seat.",
                "r3 waits for three commits, but no other honest replica is prepared.",
                sale => sale.Propose(Alice, "r3").VoteFor(Alice, "r3"))
            .Step(
                "Bob complains, and r0, r1 and r2 form view 1. None of them has a certificate, so r1 proposes Bob.",
                sale =>
                {
                    sale.BroadcastRequest(Bob).SendAsLiar(EmptyViewChange, "r1");
                    attack.AwaitView("r1", view: 1);
                })
            .Step("The backups accept that, and r1 is prepared for Bob.", sale => sale.DeliverMessages())
            .End();
    }

    /// <summary>Only one replica has executed the request when the view changes.</summary>
    /// <inheritdoc cref="TwoStories"/>
    public static ScenarioRun ForgetfulView(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules);
        return attack
            .Step("The liar r0 proposes Alice to r2 and r3.", sale => sale.Propose(Alice, "r2", "r3"))
            .Step("r0 sends its commit only to r3, which sells the seat to Alice.", sale => sale.VoteFor(Alice, "r3"))
            .Step(
                attack.Rules.CarryCertificates,
                "Bob complains, and r1 becomes primary. Nobody tells it about Alice, so it proposes Bob.",
                "The view changes carry Alice's certificate, so r1 proposes her again.",
                sale =>
                {
                    sale.BroadcastRequest(Bob);
                    attack.AwaitView("r1", view: 1);
                })
            .Step("It is a new view, so the backups vote again.", sale => sale.DeliverMessages())
            .End();
    }

    /// <summary>The next primary is the liar, and it ignores the certificates.</summary>
    /// <inheritdoc cref="TwoStories"/>
    public static ScenarioRun FalseNewView(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules, liar: "r1").HoldMessages(held => held.Message switch
        {
            Vote { View: 0, Number: 2 } => true,
            Commit { View: 0 } => held.To != "r3",
            _ => false,
        });
        var liar = attack.Pbft.Run.Process<Puppet>("r1");
        return attack
            .Step("r0 is honest, and proposes Alice. The network is slow, so only r3 gets the commits.")
            .Step("Bob gets no answer, and complains to all. Their timers start.", sale => sale.BroadcastRequest(Bob))
            .Step(
                "All three time out, and send their certificates for Alice to the next primary, the liar r1.",
                sale => sale.Wait(500.Milliseconds(), () => liar.GetReceived<ViewChange>().Count() == 3))
            .Step(
                attack.Rules.CheckNewView,
                "r1 starts view 1 with Bob at number 1. The backups trust it, and vote for Bob.",
                "The backups see that the certificates call for Alice, and reject the new view.",
                sale =>
                {
                    var proposal = liar.Sign(new PrePrepare(View: 1, Number: 1, sale.RequestOf(Bob)));
                    var newView = new NewView(View: 1, [.. liar.GetReceived<ViewChange>()], [proposal]);
                    sale.SendAsLiar(newView, "r0", "r2", "r3");
                })
            .End();
    }

    /// <summary>A new primary finds certificates for both requests, from two views.</summary>
    /// <inheritdoc cref="TwoStories"/>
    public static ScenarioRun TwoCertificates(Schedule schedule, PbftRules? rules = null)
    {
        var attack = new SeatAttack(schedule, rules).HoldMessages(held => held.From == "r3");
        return attack
            .Step(
                "The liar r0 proposes Alice to r2 and r3. The messages of r3 are slow, so only r3 is prepared.",
                sale => sale.Propose(Alice, "r2", "r3"))
            .Step("View 1 forms without r3, and its primary r1 proposes Bob. r1 and r2 are prepared.", sale =>
            {
                attack.HoldMessages(held => held.From == "r3" || held.To == "r3");
                sale.BroadcastRequest(Bob).SendAsLiar(EmptyViewChange, "r1");
                attack.AwaitView("r1", view: 1);
                sale.SendAsLiar(new Prepare(View: 1, Number: 1, sale.RequestOf(Bob)), "r1", "r2");
            })
            .Step(
                "r0 sends its commit only to r1, which sells the seat to Bob.",
                sale => sale.SendAsLiar(new Commit(View: 1, Number: 1, sale.RequestOf(Bob)), "r1"))
            .Step(
                attack.Rules.HighestViewWins,
                "View 2 forms without r1. Its primary r2 sees both certificates, and picks the older one.",
                "r2 picks the certificate from view 1, and proposes Bob again.",
                sale =>
                {
                    attack.HoldMessages(held => held.From == "r1" || held.To == "r1");
                    sale.SendAsLiar(EmptyViewChange with { View = 2 }, "r2", "r3");
                    attack.AwaitView("r3", view: 2);
                })
            .Step("r0 votes for Alice, and so do r2 and r3.", sale => sale
                .SendAsLiar(new Prepare(View: 2, Number: 1, sale.RequestOf(Alice)), "r2", "r3")
                .SendAsLiar(new Commit(View: 2, Number: 1, sale.RequestOf(Alice)), "r2", "r3"))
            .End();
    }
}
