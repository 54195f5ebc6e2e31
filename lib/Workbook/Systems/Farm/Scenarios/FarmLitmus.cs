using Workbook.Check;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// Runs litmus tests on up to two regions, each with a primary and a backup. The configuration
/// manager never fails.
/// </summary>
internal sealed class FarmLitmus : TransactionSystem
{
    public override string Name => "FaRM";

    internal override IRuleTable RuleTable => FarmRules.Table;

    internal override TimeSpan ReplicationTime => 20.Microseconds();

    internal override TimeSpan MaxLinkDelay => 60.Microseconds();

    internal override TimeSpan RequestTime => 30.Microseconds();

    internal override TimeSpan RecoveryTime => 20.Milliseconds();

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        foreach (var note in base.ListNotes(question)) yield return note;
        if (question.Failures)
            yield return "The configuration manager never fails. Each client coordinates its own transactions, so no "
                + "coordinator crashes.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var test = question.Test;
        var farm = new FarmCluster(
            regions: Math.Min(2, test.Keys.Count),
            clients: test.Programs.Count,
            schedule,
            question.CreateRules<FarmRules>(),
            objects: test.Keys);
        farm.KeepRestartingExpelledMachines();
        var servers = farm.Run.Nodes.Select(node => node.Id).Except([FarmCluster.Manager, .. farm.Clients]);
        return new(farm.Run, farm.Clients, [.. servers], new TransactionSteps(this, test).RunStep);
    }

    internal override async Task<bool?> Transact(
        Process client, LitmusTransaction transaction, Func<Records, Task> code) =>
        await ((FarmMachine)client).Run(attempt => code(new Records(attempt.Read, attempt.Write)));
}
