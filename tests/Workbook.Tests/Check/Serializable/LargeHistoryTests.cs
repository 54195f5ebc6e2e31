using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check.Serializable;

/// <summary>Long histories: limits, memory of the stack, pictures.</summary>
public sealed class LargeHistoryTests
{
    [Fact]
    public void One_wrong_read_among_thousands_is_found_and_drawn()
    {
        var random = new Rng(1);
        var lists = Enumerable.Range(0, 50).Select(_ => new List<string>()).ToList();
        var recorder = new TransactionRecorder();
        for (var number = 0; number < 5_000; number++)
        {
            var (transaction, key) = (recorder.Begin($"c{number % 10}"), random.Next(lists.Count));
            transaction.ReadList($"{key}", number == 4_000 ? lists[key].SkipLast(1) : lists[key]);
            lists[key].Add($"{number}");
            transaction.Append($"{key}", $"{number}");
            transaction.Commit();
        }

        var verdict = recorder.ToHistory().IsSerializable();
        Assert.Equal("lost update", verdict.Anomaly);
        Assert.Contains("T4001", verdict.Core.Select(transaction => transaction.Name));
        Assert.Equal(2, verdict.Drawing().Bars.Count);
        Assert.Contains("Drawn: 2 of 5,000 transactions.", verdict.Drawing().Note);
    }

    [Theory]
    [InlineData(false, "")]
    [InlineData(true, "lost update")]
    public void Values_written_unread_are_put_in_order_by_a_search(bool losesOne, string anomaly)
    {
        var random = new Rng(7);
        var registers = new string[10];
        Array.Fill(registers, "0");
        var recorder = new TransactionRecorder();
        var open = new List<TransactionRecorder.Open>();
        for (var number = 1; number <= 3_000; number++)
        {
            while (open.Count < 20) open.Add(recorder.Begin($"c{number}-{open.Count}"));
            // Any of those that are open is done now, so neither calls nor returns tell the order.
            var transaction = open[random.Next(open.Count)];
            open.Remove(transaction);
            var (read, write) = (random.Next(10), random.Next(10));
            transaction.Read($"{read}", registers[read]);
            if (losesOne && number == 2_000)
            {
                open[0].Read($"{read}", registers[read]);
                open[0].Write($"{read}", "lost");
                open[0].Commit();
                open.RemoveAt(0);
                write = read;
            }

            registers[write] = $"{number}";
            transaction.Write($"{write}", registers[write]);
            transaction.Commit();
        }

        open.ForEach(transaction => transaction.Abort());
        var history = recorder.ToHistory();
        Assert.Equal(anomaly, history.IsStrictlySerializable().Anomaly);
        Assert.Equal(
            (losesOne ? Verdict.No : Verdict.Yes, anomaly),
            (history.IsSerializable().Verdict, history.IsSerializable().Anomaly));
    }

    [Fact]
    public void A_search_that_reaches_its_limit_names_it()
    {
        // T3 and T4 read what T1 and T2 wrote, so one of these two must wait for a reader of the
        // other: the first order tried fails.
        var history = TransactionHistory.Parse("T1: w x 1\nT2: w x 2, w y 2\nT3: r x 1, r y 2");
        Assert.Equal("yes: T2 T1 T3", history.IsSerializable().ToString());
        Assert.Equal(
            "unknown: The search for an order of the values that were written to registers unread took all of its 1 steps and had not decided.",
            history.IsSerializable(new() { Steps = 1 }).ToString());
    }

    [Fact]
    public void A_register_that_is_also_a_list_is_refused() =>
        Assert.Equal("unknown: line 2: x is a list to T2 and a register to T1: give them names of their own.",
            TransactionHistory.Parse("T1: w x 1\nT2: a x 2").IsSerializable().ToString());
}
