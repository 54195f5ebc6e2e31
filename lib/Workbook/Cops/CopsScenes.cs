using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>Runs that show what each precaution is for.</summary>
public static class CopsScenes
{
    private static readonly TimeSpan Length = 400.Milliseconds();
    private static readonly string[] Keys = ["x", "y", "z", "u"];

    /// <summary>
    /// Six users in three datacenters read and write as they like, and sometimes travel. Some
    /// messages are lost, others are very late; clocks are wrong by up to 0.2 s.
    /// </summary>
    /// <param name="schedule">Decides the run. A plain seed works, too.</param>
    /// <param name="rules">The precautions.</param>
    public static SceneRun Users(Schedule schedule, CopsRules? rules = null)
    {
        var options = new CopsOptions { Far = Delay.Uniform(5.Milliseconds(), 150.Milliseconds()) };
        var cops = new CopsCluster(3, 2, 6, schedule, rules, options, new NetworkOptions { Loss = 0.01 });
        var random = new Rng(schedule.Seed).Fork("clocks");
        foreach (var server in cops.Places.All)
            cops.Run[server].Clock.SetOffset(random.Next(TimeSpan.Zero, 200.Milliseconds()));
        return cops.Play(_ =>
        {
            foreach (var client in cops.Clients) cops.Do(client, user => Work(user, cops));
            cops.RunFor(Length).EndInPeace();
        });
    }

    /// <summary>
    /// Three users change their albums as fast as they can, and three others read several keys at
    /// once. All are in one datacenter, whose message delays vary widely.
    /// </summary>
    /// <inheritdoc cref="Users"/>
    public static SceneRun Albums(Schedule schedule, CopsRules? rules = null)
    {
        var cops = new CopsCluster(
            1, 4, 6, schedule, rules, network: new NetworkOptions { Delay = Delay.LongTail(0.2.Milliseconds(), 1) });
        return cops.Play(_ =>
        {
            foreach (var (client, number) in cops.Clients.Select((client, number) => (client, number)))
                cops.Do(client, user => number < 3 ? Change(user, cops) : LookAtAll(user, cops));
            cops.RunFor(Length / 2).EndInPeace();
        });
    }

    private static async Task Change(CopsClient client, CopsCluster cops)
    {
        for (var count = 1; cops.Run.Now.SinceStart < Length / 2; count++)
        {
            await client.Get(client.Dice.Pick(Keys));
            await client.Put(client.Dice.Pick(Keys), $"{client.Self.Name[1..]}{count:00}");
        }
    }

    private static async Task LookAtAll(CopsClient client, CopsCluster cops)
    {
        while (cops.Run.Now.SinceStart < Length / 2) await client.GetTogether(Keys[client.Dice.Next(2)..]);
    }

    private static async Task Work(CopsClient client, CopsCluster cops)
    {
        var (dice, count) = (client.Dice, 0);
        while (cops.Run.Now.SinceStart < Length)
        {
            await client.Pause(dice.Next(TimeSpan.Zero, 15.Milliseconds()));
            var key = dice.Pick(Keys);
            switch (dice.Next(10))
            {
                case < 4:
                    await client.Put(key, $"{client.Self.Name[1..]}{++count:00}");
                    break;
                case < 7:
                    await client.Get(key);
                    break;
                case < 9:
                    await client.GetTogether([.. Keys.Where(other => other != key)]);
                    break;
                default:
                    if (dice.Chance(0.3)) await client.MoveTo(dice.Pick(cops.Places.Datacenters));
                    break;
            }
        }
    }
}
