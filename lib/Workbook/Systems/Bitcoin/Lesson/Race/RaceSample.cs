using System.Globalization;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// Races that were run block by block, and how many of them the attacker has won.
/// </summary>
/// <param name="Attacker">q, the attacker's share of the hashing.</param>
/// <param name="Confirmations">z, the blocks that the payee waited for.</param>
/// <param name="Races">The number of races.</param>
/// <param name="Wins">The number of races in which the attacker drew level.</param>
[TypeFormatterSource]
public sealed record RaceSample(double Attacker, int Confirmations, int Races, int Wins) : IDisplay
{
    /// <summary>
    /// The largest share that can be simulated. Closer to one half, a losing attacker takes too
    /// long to fall so far behind that it gives up.
    /// </summary>
    internal const double MaxAttackerShare = 0.49;

    /// <summary>
    /// An attacker gives up once its chance to catch up is below this value. So the simulation
    /// underestimates the chance of a win by at most this much.
    /// </summary>
    private const double GiveUpProbability = 1e-9;

    /// <summary>
    /// The number of races per random stream. Fixed batches make the result independent of the
    /// number of cores.
    /// </summary>
    private const int BatchSize = 10_000;

    /// <summary>
    /// A normal distribution has 99 % of its mass within this many standard deviations of its mean.
    /// </summary>
    private const double Quantile = 2.5758293035489;

    /// <summary>The share of races that the attacker has won.</summary>
    public double Share => Wins / (double)Races;

    /// <summary>The 99 % confidence interval for the probability (Wilson's interval).</summary>
    public (double Low, double High) Interval
    {
        get
        {
            var quantileSquared = Quantile * Quantile;
            var middle = (Wins + (quantileSquared / 2)) / (Races + quantileSquared);
            var halfWidth =
                Quantile / (Races + quantileSquared) * Math.Sqrt((Wins * (1 - Share)) + (quantileSquared / 4));
            return (Math.Max(0, middle - halfWidth), Math.Min(1, middle + halfWidth));
        }
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>
    /// <c>q = 0.1, z = 2: 55,973 of 1,000,000 races won, 0.05597 (99 %: 0.05538 to 0.05657)</c>
    /// </summary>
    public override string ToString() => string.Create(
        CultureInfo.InvariantCulture,
        $"q = {Attacker}, z = {Confirmations}: {Wins:N0} of {Races:N0} races won, {Share:0.0000000} (99 %: {Interval.Low:0.0000000} to {Interval.High:0.0000000})");

    internal static RaceSample Of(double attacker, int confirmations, int races, ulong seed)
    {
        var rng = new Rng(seed);
        var giveUpDeficit = ComputeGiveUpDeficit(attacker);
        var batchCount = (races + BatchSize - 1) / BatchSize;
        var winsPerBatch = Explore.Measure(batchCount, CountWins);
        return new RaceSample(attacker, confirmations, races, winsPerBatch.Sum());

        int CountWins(int batch)
        {
            var batchRng = rng.Fork(batch);
            var racesInBatch = Math.Min(BatchSize, races - (batch * BatchSize));
            var wins = 0;
            for (var race = 0; race < racesInBatch; race++)
            {
                if (TryToCatchUp(batchRng, attacker, confirmations, giveUpDeficit)) wins++;
            }

            return wins;
        }
    }

    /// <summary>
    /// The number of blocks behind at which the attacker gives up. From n blocks behind, it catches
    /// up with probability (q/p)^n, where p = 1 − q. This method solves that for n.
    /// </summary>
    private static int ComputeGiveUpDeficit(double attacker)
    {
        if (attacker == 0) return 1;
        var odds = attacker / (1 - attacker);
        return (int)Math.Ceiling(Math.Log(GiveUpProbability) / Math.Log(odds));
    }

    private static bool TryToCatchUp(Rng rng, double attacker, int confirmations, int giveUpDeficit)
    {
        var deficit = 0;
        var honestBlocks = 0;
        while (honestBlocks < confirmations)
        {
            if (rng.Chance(attacker))
            {
                deficit--;
            }
            else
            {
                deficit++;
                honestBlocks++;
            }
        }

        // The payee has delivered. The race goes on until the attacker draws level or gives up.
        while (deficit > 0 && deficit < giveUpDeficit) deficit += rng.Chance(attacker) ? -1 : 1;
        return deficit <= 0;
    }
}
