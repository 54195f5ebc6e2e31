using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// Runs litmus tests on two servers and a coordinator. The keys alternate between the servers.
/// </summary>
internal sealed class TransactionLitmus : TransactionSystem
{
    public override string Name => "Two-phase commit";

    internal override IRuleTable RuleTable => TransactionRules.Table;

    internal override TimeSpan MaxLinkDelay => 25.Milliseconds();

    internal override TimeSpan RequestTime => 15.Milliseconds();

    internal override TimeSpan RecoveryTime => 100.Milliseconds();

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        foreach (var note in base.ListNotes(question)) yield return note;
        yield return "The two servers use two-phase locking. Two-phase commit alone would not keep transactions "
            + "apart.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var test = question.Test;
        var bank = new TransactionCluster(
            [.. test.Keys], initialValue: 0, servers: 2, clients: test.Programs.Count, schedule,
            question.CreateRules<TransactionRules>());
        bank.RunFor(10.Milliseconds());
        return new(bank.Run, bank.Clients, bank.Machines, new TransactionSteps(this, test).RunStep);
    }

    internal override Task<bool?> Transact(Process client, LitmusTransaction transaction, Func<Records, Task> code) =>
        ((TransactionClient)client).RunOnce(attempt => code(new Records(attempt.Get, attempt.Put)));
}
