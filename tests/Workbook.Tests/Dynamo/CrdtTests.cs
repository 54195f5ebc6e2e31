using Workbook.Dynamo;
using Workbook.Sim;

namespace Workbook.Tests.Dynamo;

/// <summary>
/// Every merge is commutative, associative and idempotent, on replicas that diverge.
/// </summary>
public sealed class CrdtTests
{
    private static readonly string[] Items = ["milk", "eggs"];

    [Fact]
    public void The_set_obeys_the_three_laws() => AssertLaws(
        ObservedRemoveSet.Empty, (one, other) => one.Merge(ObservedRemoveSet.Parse($"{other}")),
        (set, _, random) => random.Chance(0.5)
            ? set.Add(random.Pick(Items), $"{random.NextUInt64()}")
            : set.Remove(random.Pick(Items)));

    [Fact]
    public void The_counter_obeys_the_three_laws() => AssertLaws(
        PnCounter.Zero, (one, other) => one.Merge(PnCounter.Parse($"{other}")),
        (counter, writer, random) => counter.Add(writer, random.Next(-3, 4)));

    [Fact]
    public void Siblings_obey_the_three_laws() => AssertLaws(
        Siblings.None, (one, other) => one.Merge(other, DynamoRules.All),
        (siblings, node, random) =>
        {
            var context = random.Chance(0.5) ? siblings.Context : VectorClock.Empty;
            var version = new DataVersion("v", context, new(node, siblings.Context[node] + 1), "", default);
            return siblings.Merge(new([version]), DynamoRules.All);
        });

    [Fact]
    public void An_add_wins_over_a_concurrent_remove()
    {
        var cart = ObservedRemoveSet.Empty.Add("milk", "1");

        Assert.Empty(cart.Remove("milk").Merge(cart).Items);
        Assert.Equal(["milk"], cart.Remove("milk").Merge(cart.Add("milk", "2")).Items);
    }

    [Fact]
    public void Both_sides_of_a_partition_can_spend_the_last_dollar()
    {
        var bank = new DynamoCluster();
        bank.AddToCounter("x", 1);
        bank.RunFor(1.Seconds()).Partition("A", "B", "c1");

        Assert.Equal([0, 0], bank.Clients.Select(client => bank.AddToCounter("x", -1, client)).ToList());
        Assert.Equal(-1, bank.Heal().AwaitConvergence().AddToCounter("x"));
    }

    [Fact]
    public void A_writer_that_misses_its_own_put_still_counts_on()
    {
        var dynamo = new DynamoCluster().Partition("A", "B", "c1");
        dynamo.AddToCounter("x", 1);
        dynamo.Heal().Partition("A", "B").AddToCounter("x", 1, via: "C");

        Assert.Equal(2, dynamo.Heal().AwaitConvergence().AddToCounter("x", client: "c2"));
    }

    private static void AssertLaws<T>(T empty, Func<T, T, T> merge, Func<T, NodeId, Rng, T> change)
    {
        var random = new Rng(1);
        T[] replicas = [empty, empty, empty];
        for (var step = 0; step < 100; step++)
        {
            var place = random.Next(3);
            replicas[place] = random.Chance(0.3)
                ? merge(replicas[place], random.Pick(replicas))
                : change(replicas[place], $"n{place}", random);
            var (a, b, c) = (replicas[0], replicas[1], replicas[2]);
            Assert.Equal($"{a}", $"{merge(a, a)}");
            Assert.Equal($"{merge(a, b)}", $"{merge(b, a)}");
            Assert.Equal($"{merge(merge(a, b), c)}", $"{merge(a, merge(b, c))}");
        }
    }
}
