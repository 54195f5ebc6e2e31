using Workbook.Check;

namespace Workbook.Tests.Check.Serializable;

/// <summary>The checker and the definition agree on thousands of small histories.</summary>
public sealed class SerialOrderTests
{
    [Theory, Slow]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(true, true)]
    public void The_verdict_is_that_of_every_order(bool withLists, bool withRegisters)
    {
        var (yes, no) = (0, 0);
        for (var seed = 1UL; seed <= (ulong)Seeds.Count(2_000); seed++)
        {
            var history = RandomTransactions.Draw(seed, withLists, withRegisters);
            foreach (var isStrict in (bool[])[false, true])
            {
                var found = isStrict ? history.IsStrictlySerializable() : history.IsSerializable();
                if (history.Transactions.All(transaction => transaction.Outcome != TransactionOutcome.Committed))
                {
                    Assert.Equal(Verdict.Unknown, found.Verdict);
                    continue;
                }

                var expected = SerialOrders.HasOne(history, isStrict) ? Verdict.Yes : Verdict.No;
                Assert.True(found.Verdict == expected,
                    $"seed {seed}, strict {isStrict}: {expected}, but the checker says {found}\n{history}");
                if (expected == Verdict.Yes)
                    Assert.True(SerialOrders.IsOne(history, found.Order, isStrict),
                        $"seed {seed}, strict {isStrict}: {found} is no order of\n{history}");
                else
                    Assert.True(found.Cycle.Count == 0 || IsCircle(found.Cycle), $"seed {seed}: {found}");
                if (expected == Verdict.Yes) yes++;
                else no++;
            }
        }

        Assert.True(yes > no / 4 && no > yes / 4,
            $"{yes} histories are serializable and {no} are not: too few of one kind to tell anything.");
    }

    private static bool IsCircle(IReadOnlyList<Precedence> cycle) =>
        cycle.Index().All(step => step.Item.Second == cycle[(step.Index + 1) % cycle.Count].First);
}
