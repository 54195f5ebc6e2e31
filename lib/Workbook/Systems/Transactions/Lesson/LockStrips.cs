using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>Draws which transaction holds or waits for which lock, as time passes.</summary>
internal static class LockStrips
{
    private const double StepMilliseconds = 0.5;
    private const int Steps = 60;

    /// <summary>Runs a bank that has one record per server for 30 ms.</summary>
    public static StripDiagram Watch(TransactionCluster bank, List<string> transactions)
    {
        var rows = transactions
            .SelectMany(name => bank.Accounts.Select(key => (name, key, cells: new List<StripCell>()))).ToList();
        for (var step = 0; step < Steps; step++)
        {
            var (from, to) = (step * StepMilliseconds, (step + 1) * StepMilliseconds);
            foreach (var (name, key, cells) in rows)
            {
                var hue = transactions.IndexOf(name) + 4;
                if (bank.Held.Contains((key, name))) Extend(cells, new(from, to, "holds", hue));
                else if (bank.WaitingAt(bank.ServerOf(key)).Contains(name))
                    Extend(cells, new(from, to, "waits", hue, Accent.Pale));
            }

            bank.RunFor(StepMilliseconds.Milliseconds());
        }

        var outcomes = bank.History.Transactions
            .Select(ended => $"{ended.Name} {$"{ended.Outcome}".ToLowerInvariant()}");
        return new("Who holds which lock?", rows.Select(row => new Strip($"{row.name}: {row.key}", row.cells)))
        {
            Ticks = [(0, "0"), (10, "10 ms"), (20, "20 ms")],
            Note = $"{Words.List(outcomes)}.",
        };
    }

    private static void Extend(List<StripCell> cells, StripCell next)
    {
        if (cells is [.., var last] && (last.To, last.Label) == (next.From, next.Label))
            cells[^1] = last with { To = next.To };
        else
            cells.Add(next);
    }
}
