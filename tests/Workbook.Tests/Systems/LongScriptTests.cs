using Workbook.Check;
using Workbook.Clusters;
using Workbook.Cops;
using Workbook.KeyValue;
using Workbook.Memcache;
using Workbook.Sim;
using Workbook.Spanner;
using Workbook.Transactions;

namespace Workbook.Tests.Systems;

/// <summary>The end of a scenario tells a script that is still at work from a stuck one.</summary>
public sealed class LongScriptTests
{
    private static readonly TimeSpan Length = 4.Seconds();

    [Fact]
    public void A_script_that_keeps_getting_answers_is_not_stuck()
    {
        AssertFinishes(new TransactionCluster().Do("c1", client => Repeat(client, () => AddOne(client))));
        AssertFinishes(new SpannerCluster().Do("c1", client => Repeat(client, () => client.ReadSnapshot(["x"]))));
        AssertFinishes(new CopsCluster().Do("c1", client => Repeat(client, () => client.Get("x"))));
        AssertFinishes(new MemcacheCluster().Do("c1", client => Repeat(client, () => client.Read("k"))));
    }

    [Fact]
    public void A_store_waits_for_a_busy_script_before_it_reads_the_keys()
    {
        var store = new KeyValueCluster().Do("c1", client => Repeat(client, () => client.Get("x")));

        Assert.Null(store.Play(_ => store.Quiesce(["x"])).Message);
    }

    [Fact]
    public void A_stuck_client_is_reported_although_another_one_is_busy()
    {
        var bank = new TransactionCluster(clients: 2)
            .Do("c1", client => Repeat(client, () => AddOne(client)))
            .Do("c2", client => client.Run(_ => new TaskCompletionSource().Task));

        var result = Finish(bank);

        Assert.True(result.Violation is { IsLiveness: true });
        Assert.Contains("c2 is still waiting", result.Message);
    }

    [Fact]
    public void An_endless_script_makes_the_run_inconclusive()
    {
        var site = new MemcacheCluster().Do("c1", async client =>
        {
            while (true) await client.Read("k");
        });

        Assert.True(Finish(site).Violation is { IsInconclusive: true });
    }

    private static Task<bool?> AddOne(TransactionClient client) => client.Run(transaction => transaction.Add("x", 1));

    private static async Task Repeat<T>(ScriptedProcess<T> client, Func<Task> operation) where T : ScriptedProcess<T>
    {
        while (client.Time.SinceStart < Length) await operation();
    }

    private static ScenarioRun Finish<T>(T cluster) where T : Cluster<T> => cluster.Play(_ => cluster.Quiesce());

    private static void AssertFinishes<T>(T cluster) where T : Cluster<T>
    {
        Assert.Null(Finish(cluster).Message);
        Assert.True(cluster.Run.Now.SinceStart >= Length);
    }
}
