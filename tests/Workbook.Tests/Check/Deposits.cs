using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Sim;

namespace Workbook.Tests.Check;

/// <summary>Customers who repeat a deposit after a timeout, and a bank that counts it.</summary>
internal sealed record Deposits
{
    public TimeSpan Timeout { get; init; } = 100.Milliseconds();

    /// <summary>Whether the bank recognizes a repeated deposit.</summary>
    public bool IsCorrect { get; init; }

    /// <summary>The number of times that the bank may count one deposit.</summary>
    public int Tolerance { get; init; } = 1;

    public int Customers { get; init; } = 1;

    /// <summary>The time that a customer waits between a timeout and the next attempt.</summary>
    public TimeSpan Backoff { get; init; }

    /// <summary>The period of an unrelated timer at each customer; null for none.</summary>
    public TimeSpan? Tick { get; init; }

    /// <summary>Lets time pass. The function says whether all customers have an answer.</summary>
    public Action<Simulation, Func<bool>>? Wait { get; init; }

    public ScenarioRun Play(Schedule schedule) => ScenarioRun.Play(schedule, Script);

    public void Script(Simulation run)
    {
        var total = 0;
        var answers = 0;
        var payers = new HashSet<NodeId>();
        run.Add("bank", () => new Script(_ => Task.CompletedTask, (_, _, from) =>
        {
            if (payers.Add(from.Node) || !IsCorrect) total++;
            from.Reply(new Pong(0));
        }));
        for (var number = 1; number <= Customers; number++) run.Add($"c{number}", () => new Script(Pay));

        run.Always("paid once", () => total <= Customers * Tolerance);
        if (Wait is null) run.RunFor(3.5 * Timeout);
        else Wait(run, () => answers == Customers);

        async Task Pay(Script me)
        {
            me.Spawn(() => TickForever(me));
            while (await me.Call<Pong>("bank", new Ping(0), Timeout) is null)
            {
                if (Backoff > TimeSpan.Zero) await me.Sleep(Backoff);
            }

            answers++;
        }
    }

    private async Task TickForever(Script me)
    {
        while (Tick is { } period) await me.Sleep(period);
    }
}
