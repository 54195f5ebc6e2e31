using Workbook.Draw;

namespace Workbook.Cops;

/// <summary>The price of get transactions, computed by a formula.</summary>
public static class CopsFigures
{
    private const string Paper = "COPS (SOSP 2011)";

    /// <summary>
    /// Figure 9b: the number of dependencies of a write that follows many others from the same
    /// client. With get transactions, this includes every version that may not be everywhere yet:
    /// those from the last 6 s, one per key.
    /// </summary>
    /// <param name="keys">The number of keys.</param>
    public static PaperFigure Figure9(int keys = 512)
    {
        const int DependencyLifetimeSeconds = 6;
        double[] rates = [1, 10, 50, 100];
        var withTransactions = rates.Select(rate => EstimateDistinctKeys(rate * DependencyLifetimeSeconds, keys));
        var withoutTransactions = rates.Select(_ => 1.0);

        // We have the paper's numbers only for the highest rate.
        double?[] paperWithTransactions = [null, null, null, 600];
        double?[] paperWithoutTransactions = [null, null, null, 1];

        var figure = new PaperFigure(Paper, "Figure 9b", "dependencies per write")
        {
            Axis = "writes per second and client",
            Quantity = "dependencies",
            Decimals = 0,
            Reason = "The paper multiplies the rate by the 6 s. But of each key only the latest version counts, "
                + "and some keys come twice.",
        };
        return figure
            .Curve("with get transactions", rates, withTransactions, paperWithTransactions)
            .Curve("without", rates, withoutTransactions, paperWithoutTransactions);
    }

    /// <summary>The expected number of distinct keys among so many writes to random keys.</summary>
    internal static double EstimateDistinctKeys(double writes, int keys)
    {
        var chanceOfNoWrite = Math.Pow(1 - (1.0 / keys), writes);
        return keys * (1 - chanceOfNoWrite);
    }
}
