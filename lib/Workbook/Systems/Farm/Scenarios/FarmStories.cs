using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>Short scripted runs, which show what goes wrong without a rule.</summary>
public static class FarmStories
{
    /// <summary>Adds 1 to x.</summary>
    public static Func<FarmTransaction, Task> Increment { get; } =
        async transaction => await transaction.Write("x", await transaction.Read("x") + 1);

    /// <summary>
    /// If x is 0, C1 sets y to 1. If y is 0, C2 sets x to 1. Both start together.
    /// </summary>
    public static ScenarioRun Skew(FarmRules? rules = null) => new FarmCluster(rules: rules).Play(farm =>
    {
        farm.DrawFromNow("C1", "P1", "P2", "C2").Do("C1", SetIfZero("x", "y")).Do("C2", SetIfZero("y", "x"));
        farm.RunFor(40.Microseconds()).Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, WriteRecord { Record: LockObjects { Changes: [var change] } }) =>
                $"{record.Node} has found both objects at 0, so it locks {change.Key}.",
            (TraceKind.Delivered, ObjectRead { Object.LockedBy: not null } read) =>
                $"{record.Node} validates {read.Key}, and finds it locked.",
            _ when record.Event is ValidationSkipped => $"{record.Node} {record.Text}.",
            _ => null,
        });

        static Func<FarmMachine, Task> SetIfZero(string testedKey, string writtenKey) =>
            client => client.Run(async transaction =>
            {
                if (await transaction.Read(testedKey) == 0) await transaction.Write(writtenKey, 1);
            });
    });

    /// <summary>C1 adds 1 to x. C2 reads x before P1's busy CPU has installed the value.</summary>
    internal static ScenarioRun EarlyRead(FarmRules? rules = null) => RunUntilLocked(rules).Play(farm =>
    {
        farm.DrawFromNow("B1", "C1", "P1", "C2");
        farm["P1"].OccupyCpu(30.Microseconds());
        farm.RunFor(16.Microseconds()).TryTransact("C2", transaction => transaction.Read("x"));

        var reaction = rules is { RereadLocked: false } ? "ignores the lock" : "reads again";
        farm.Explain(record => (record.Kind, record.Node.Name, record.Message) switch
        {
            (TraceKind.Delivered, "P1", WriteRecord { Record: CommitPrimary }) =>
                "P1's card stores the commit record and acknowledges it. P1's CPU is busy.",
            (TraceKind.Note, "C1", _) => "C1 reports that x = 1 is committed.",
            (TraceKind.Delivered, "C2", ObjectRead { Object.LockedBy: not null }) =>
                $"C2 finds the old x, and {reaction}.",
            _ => null,
        });
    });

    /// <summary>C1's commit record never reaches P1. C1 and B1 crash, and C2 reads x.</summary>
    internal static ScenarioRun LostCommit(FarmRules? rules = null) => RunUntilLocked(rules).Play(farm =>
    {
        farm.RunFor(4.Microseconds()).CutOneWay("C1", "P1");
        farm.RunFor(10.Microseconds()).Crash("C1").Crash("B1").RunFor(40.Milliseconds());
        farm.TryTransact("C2", transaction => transaction.Read("x"));

        farm.Explain(record => (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, WriteRecord { Record: CommitBackup }) => "P1 has locked x, and B1 gets x = 1.",
            (TraceKind.Dropped, WriteRecord { Record: CommitPrimary }) => "The commit record is lost on its way to P1.",
            _ when record.Event is OutcomeReported("C1.1", IsCommitted: true) => "C1 reports success anyway.",
            (TraceKind.Fault, _) when record.Node == "B1" => "C1 and B1 crash.",
            (TraceKind.Delivered, Known { Transactions.Count: 1 }) =>
                "Recovery finds only P1's lock, so it aborts C1.1.",
            _ => null,
        });
    });

    /// <summary>Runs C1's increment until P1 has locked x.</summary>
    private static FarmCluster RunUntilLocked(FarmRules? rules)
    {
        var farm = new FarmCluster(regions: 1, clients: 2, rules: rules).DrawFromNow("B1", "C1", "P1", "cm", "C2");
        farm.Do("C1", client => client.Run(Increment));
        farm.Run.RunUntil(() => farm["P1"].Objects["x"].LockedBy is not null, 1.Seconds());
        return farm;
    }
}
