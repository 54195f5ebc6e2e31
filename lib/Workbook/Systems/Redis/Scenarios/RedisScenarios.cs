using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Redis;

/// <summary>Runs in which the simulated Redis must act like a single server.</summary>
public static class RedisScenarios
{
    private const int Rounds = 6;

    /// <summary>Clients add and read orders, and the primary restarts once.</summary>
    /// <param name="schedule">Decides who calls when.</param>
    public static ScenarioRun Restart(Schedule schedule) => new RedisTrial(schedule, waitsForReplica: false)
        .Play(trial => TakeTurns(trial, () => trial.Crash(RedisTrial.R1).Restart(RedisTrial.R1)));

    /// <summary>With <c>WAIT</c>, the replica takes over and has every confirmed order.</summary>
    /// <inheritdoc cref="Restart" path="/param"/>
    public static ScenarioRun Failover(Schedule schedule) => new RedisTrial(schedule, waitsForReplica: true)
        .Play(trial =>
        {
            trial.SetLinkSlow(true);
            TakeTurns(trial, () => trial.Cut(RedisTrial.R1, RedisTrial.R2).Crash(RedisTrial.R1).FailOver());
        });

    /// <summary>In each round, one client adds an order, and then another reads them all.</summary>
    private static void TakeTurns(RedisTrial trial, Action fault)
    {
        var random = trial.Run.Random;
        var faultRound = random.Next(Rounds);
        for (var round = 0; round < Rounds && trial.LastCheck?.Verdict != Verdict.No; round++)
        {
            trial.Ask(random.Pick(RedisTrial.Clients), RedisTrial.AddOperation).RunUntilDone();
            if (round == faultRound) fault();
            var read = trial.Run.Ask(random.Pick(RedisTrial.Clients), RedisTrial.ReadOperation);
            trial.RunUntilDone();
            trial.Run.Judge(Property.Answered, read.Answer == RedisTrial.NoAnswer ? "A read gets no answer" : null);
            if (read.Answer is not null) trial.CheckHistory();
        }
    }
}
