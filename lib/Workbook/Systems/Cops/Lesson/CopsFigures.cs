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
        double[] rates = [1, 10, 50, 100];
        return new PaperFigure(Paper, "Figure 9b", "dependencies per write")
        {
            Axis = "writes per second and client",
            Quantity = "dependencies",
            Decimals = 0,
            Reason =
                "The paper multiplies the rate by the 6 s. But of each key only the latest version counts, and some keys come twice.",
        }
        .Curve("with get transactions", rates, rates.Select(rate => Distinct(rate * 6, keys)), [null, null, null, 600])
        .Curve("without", rates, rates.Select(_ => 1.0), [null, null, null, 1]);
    }

    /// <summary>The expected number of distinct keys among so many writes to random keys.</summary>
    internal static double Distinct(double writes, int keys) => keys * (1 - Math.Pow(1 - (1.0 / keys), writes));
}
