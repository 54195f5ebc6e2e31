using Workbook.Clusters;
using Workbook.Farm;
using Workbook.Sim;
using Workbook.Spanner;
using Workbook.Transactions;

namespace Workbook.Tests.Systems;

/// <summary>A transaction stays atomic, however its code makes its calls.</summary>
public sealed class TransactionCallTests
{
    public static TheoryData<string> Systems => ["one server", "two servers", "Spanner", "FaRM"];

    /// <summary>Runs a transaction, and returns whether it committed.</summary>
    private delegate Task<bool> Transact(Func<Records, Task> code);

    [Theory, MemberData(nameof(Systems))]
    public void Overlapping_calls_and_transactions_lose_no_write(string system) => Play(system, async transact =>
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => transact(async records =>
        {
            var values = await Task.WhenAll(records.Get("x"), records.Get("y"), records.Get("x"));
            Assert.Equal(values[0], values[2]);
            await Task.WhenAll(records.Put("x", 99), records.Put("x", values[0] - 1), records.Put("y", values[1] + 1));
        })));

        var commits = outcomes.Count(isCommitted => isCommitted);
        await AssertValues(transact, 10 - commits, 10 + commits);
    });

    [Theory, InlineData("one server"), InlineData("FaRM")]
    public void Overlapping_calls_take_effect_in_order(string system) => Play(system, transact =>
        transact(async records =>
        {
            var before = records.Get("x");
            var write = records.Put("x", 1);
            var after = records.Get("x");
            await Task.WhenAll(before, write, after);
            Assert.Equal((10, 1), (await before, await after));
        }));

    [Theory, MemberData(nameof(Systems))]
    public void A_forgotten_await_aborts_the_transaction(string system) => Play(system, async transact =>
    {
        await Assert.ThrowsAsync<InvalidOperationException>(() => transact(async records =>
        {
            await records.Put("x", 5);
            _ = Deposit(records);
        }));

        await AssertValues(transact, 10, 10);

        static async Task Deposit(Records records) => await records.Put("y", await records.Get("y") + 5);
    });

    [Theory, MemberData(nameof(Systems))]
    public void A_call_after_the_end_is_refused_even_without_an_await(string system) => Play(system, async transact =>
    {
        Records ended = null!;
        await transact(records =>
        {
            ended = records;
            return records.Get("x");
        });

        Assert.Throws<InvalidOperationException>(() => { _ = ended.Get("x"); });
        Assert.Throws<InvalidOperationException>(() => { _ = ended.Put("x", 1); });
        await AssertValues(transact, 10, 10);
    });

    [Theory, MemberData(nameof(Systems))]
    public void A_transaction_may_go_on_after_a_wrong_key(string system) => Play(system, async transact =>
    {
        await transact(async records =>
        {
            await Assert.ThrowsAsync<ArgumentException>(() => records.Get("missing"));
            await records.Put("x", 1);
        });

        await AssertValues(transact, 1, 10);
    });

    [Fact]
    public void A_failed_read_prevents_the_commit_even_if_the_code_catches_it()
    {
        var bank = new SpannerCluster().RunUntilLeaders();
        var attempts = 0;
        foreach (var member in bank.MembersOf(bank.GroupOf("y"))) bank.Crash(member);

        bank.Do("c1", client => client.Run(async transaction =>
        {
            attempts++;
            transaction.Put("x", 5);
            await Record.ExceptionAsync(async () => transaction.Put("y", await transaction.Get("y") + 5));
        }));
        bank.RunFor(2 * new SpannerOptions().ClientTimeout);

        Assert.True(attempts > 1);
        Assert.Equal([10], bank.ReadSnapshot(["x"]));
    }

    [Fact]
    public void A_late_call_of_a_helper_that_nobody_awaits_is_not_hidden()
    {
        var run = new TransactionCluster().Play(bank => bank.Do("c1", client => client.Run(async transaction =>
        {
            _ = Move();
            await transaction.Get("y");

            async Task Move()
            {
                await transaction.Add("x", -1);
                await client.Sleep(10.Milliseconds());
                await transaction.Add("y", 1);
            }
        })).RunFor(1.Seconds()));

        Assert.Contains("This transaction has ended", $"{run}");
    }

    private static async Task AssertValues(Transact transact, params long[] expected)
    {
        long[] values = [];
        Assert.True(await transact(async records => values = [await records.Get("x"), await records.Get("y")]));
        Assert.Equal(expected, values);
    }

    /// <summary>Runs a script with several seeds. Both x and y begin at 10.</summary>
    private static void Play(string system, Func<Transact, Task> script)
    {
        for (var seed = 1UL; seed <= (ulong)Seeds.Count(5); seed++)
        {
            if (system == "FaRM") PlayFarm(seed, script);
            else if (system == "Spanner") PlaySpanner(seed, script);
            else PlayTwoPhaseCommit(system == "one server" ? 1 : 2, seed, script);
        }
    }

    private static void PlayTwoPhaseCommit(int servers, ulong seed, Func<Transact, Task> script) =>
        AssertPasses(new TransactionCluster(servers, seed: seed).DoAndWait("c1", client => script(async code =>
            await client.Run(transaction => code(new(transaction.Get, transaction.Put))) == true)));

    private static void PlaySpanner(ulong seed, Func<Transact, Task> script)
    {
        AssertPasses(new SpannerCluster(seed: seed).RunUntilLeaders().DoAndWait("c1", client => script(async code =>
            await client.Run(transaction => code(ToRecords(transaction))) == true)));

        static Records ToRecords(SpannerTransaction transaction) => new(transaction.Get, (key, value) =>
        {
            transaction.Put(key, value);
            return Task.CompletedTask;
        });
    }

    private static void PlayFarm(ulong seed, Func<Transact, Task> script)
    {
        var farm = new FarmCluster(seed: seed);
        farm.Transact("C1", transaction => Task.WhenAll(transaction.Write("x", 10), transaction.Write("y", 10)));
        AssertPasses(farm.DoAndWait("C1", machine => script(code =>
            machine.Run(transaction => code(new(transaction.Read, transaction.Write))))));
    }

    private static void AssertPasses<T>(T cluster)
        where T : Cluster<T> => Assert.Null(cluster.Play(_ => cluster.Quiesce()).Message);

    private sealed record Records(Func<string, Task<long>> Get, Func<string, long, Task> Put);
}
