using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
public static class TransactionStories
{
    internal static readonly NetworkOptions SteadyNetwork = new() { Delay = Delay.Constant(1.Milliseconds()) };

    /// <summary>T1: moves 1 from y to x.</summary>
    public static Func<Transaction, Task> Transfer { get; } = async transaction =>
    {
        await transaction.Add("x", 1);
        await transaction.Add("y", -1);
    };

    /// <summary>If x has money, c1 empties y. If y has money, c2 empties x.</summary>
    internal static ScenarioRun Skew(TransactionRules? rules = null) => BootBank(rules).Play(bank =>
    {
        bank.DrawFromNow("c1", "A", "tc", "B", "c2").Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Note, _) => $"{record.Node} {record.Text}.",
            (TraceKind.Sent, Execute { Step: { Verb: Verb.Put } step }) =>
                $"{record.Node} has seen 10 dollars in the other account, so it empties {step.Key}.",
            _ => null,
        });
        bank.Do("c1", client => client.Run(transaction => TransactionScenarios.ClearIfPositive(transaction, "x", "y")));
        bank.RunFor(0.5.Milliseconds());
        bank.Do("c2", client => client.Run(transaction => TransactionScenarios.ClearIfPositive(transaction, "y", "x")));
        bank.RunFor(400.Milliseconds());
    });

    /// <summary>Both participants vote yes, but B never hears the decision.</summary>
    public static ScenarioRun LostDecision(TransactionRules? rules = null) => BootBank(rules).Play(bank =>
    {
        bank.Do("c1", client => client.RunOnce(Transfer)).RunFor(6.5.Milliseconds());
        bank.DrawFromNow("A", "tc", "B").Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Sent, "B", Vote) => "B votes yes, and so does A.",
            (TraceKind.Delivered, "A", Decide) => "A commits, and adds the dollar to x.",
            (TraceKind.Dropped, _, Decide) => "The decision does not reach B.",
            (TraceKind.Note, "B", _) => "B gives up and aborts, so the dollar also stays in y.",
            _ => null,
        });

        // The story highlights the last note, in which B gives up.
        bank.Run.View = bank.Run.View with { CanShowViolation = record => record.Kind == TraceKind.Note };

        bank.Run.RunUntil(() => bank.PromiseCount == 2, 1.Seconds());
        bank.CutOneWay("tc", "B");
        bank.RunFor(3.Milliseconds()).CutOneWay("B", "tc");
        var hasBGivenUp = bank.Run.RunUntil(() => bank.PromiseCount == 0, 50.Milliseconds());
        if (!hasBGivenUp) bank.Heal().RunFor(20.Milliseconds());

        var x = bank.StoredBalanceOf("x");
        var y = bank.StoredBalanceOf("y");
        if (x + y != 2 * TransactionCluster.InitialValue)
            bank.Run.Judge(TransactionProperties.Atomicity, $"x = {x} and y = {y}: the bank has invented a dollar.");
    });

    /// <summary>A transfer locks x first, and an audit locks y first.</summary>
    internal static ScenarioRun PlayDeadlock(TransactionRules? rules) => BootBank(rules, servers: 1).Play(bank =>
    {
        bank.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Executed { Request: var request }) => $"{request.Transaction} locks {request.Step.Key}.",
            (TraceKind.Note, _) => $"{record.Node} {record.Text}.",
            _ => null,
        });
        bank.Do("c1", client => client.Run(Transfer));
        bank.Do("c2", client => client.Run(async audit =>
        {
            await audit.Get("y");
            await audit.Get("x");
        }));
        bank.KeepsMoney = true;
        bank.Quiesce();
    });

    /// <summary>The network delivers the first step of a transfer twice.</summary>
    internal static ScenarioRun PlayDuplicate(TransactionRules? rules) => BootBank(rules).Play(bank =>
    {
        bank.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, Execute request) => $"c1 sends “{request.Step}” to {record.Peer}, once.",
            (TraceKind.Note, _) => $"The request arrives twice, and {record.Node} executes it twice.",
            (TraceKind.Delivered, Ended) => "The transfer commits.",
            _ => null,
        });
        bank.Do("c1", client => client.RunOnce(Transfer)).RunFor(1.5.Milliseconds());

        // For one millisecond, in which c1 sends its first step, every message is duplicated.
        bank.Run.Network.Options = SteadyNetwork with { Duplication = 1 };
        bank.RunFor(1.Milliseconds());
        bank.Run.Network.Options = SteadyNetwork;
        bank.KeepsMoney = true;
        bank.RunFor(10.Milliseconds()).Quiesce();
    });

    internal static TransactionCluster BootBank(TransactionRules? rules = null, int servers = 2) =>
        new TransactionCluster(servers, rules: rules, network: SteadyNetwork).RunFor(10.Milliseconds()).DrawFromNow();
}
