using Workbook.Bitcoin;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>Measures the costs that the table of rules quotes.</summary>
internal static class BlockstackCosts
{
    public static string PriceAllShortNames()
    {
        var letters = Enumerable.Range('a', 26).Select(letter => (char)letter).ToList();
        var prices =
            from first in letters
            from second in letters
            from third in letters
            select NameOperation.PriceOf($"{first}{second}{third}.id");
        var bitcoins = prices.Sum() / Satoshis.PerBitcoin;
        return $"All {26 * 26 * 26:N0} names of three letters cost {bitcoins:N0} bitcoins; without, next to nothing.";
    }

    /// <summary>
    /// Counts the usable names after ten years. Owners register in the first year, and renew every
    /// year until they lose their keys.
    /// </summary>
    public static string MeasureLostNames()
    {
        const int nameCount = 1000;
        const int years = 10;

        // A name lasts one year, so its owner renews it yearly until the key is lost.
        const int blocksPerYear = NameRecord.LifetimeBlocks;
        var withRule = CountUsableNames(BlockstackRules.All);
        var withoutRule = CountUsableNames(BlockstackRules.All with { ExpireNames = false });
        return $"After {years} years {withRule:N0} of {nameCount:N0} names can be used, "
            + $"when each year one key in 20 is lost; without {withoutRule:N0}.";

        static int CountUsableNames(BlockstackRules rules)
        {
            var random = new Rng(1);
            return Enumerable.Range(0, nameCount).Count(_ =>
            {
                var registrationYear = random.NextDouble();

                // One key in 20 is lost per year, so a key lasts 20 years on average.
                var keyLifetimeYears = random.NextExponential(20);
                if (registrationYear + keyLifetimeYears >= years) return true;

                var lastRenewalYear = registrationYear + Math.Floor(keyLifetimeYears);
                var lastRenewalHeight = (int)(lastRenewalYear * blocksPerYear);
                var record = new NameRecord(Name: "", NameTable.BurnAddress, ZoneFileHash: "", lastRenewalHeight);

                // A name whose key is lost is usable only after it expires: then it is free again.
                return record.IsExpired(years * blocksPerYear, rules);
            });
        }
    }

    public static string MeasureRubbish()
    {
        var withRule = CountStoredBytes(BlockstackRules.All);
        var withoutRule = CountStoredBytes(BlockstackRules.All with { OnlyAnnouncedZoneFiles = false });
        return $"A stranger sends an Atlas peer 100 files of 4 kB. It stores {withRule:N0} bytes; "
            + $"without {withoutRule:N0}.";

        static long CountStoredBytes(BlockstackRules rules)
        {
            var cluster = new BlockstackCluster(seed: 1, rules, peers: 2);
            cluster.AddUser("stranger", "p1");
            for (var file = 0; file < 100; file++)
                cluster.Ask("stranger", user => user.SendZoneFile($"{file:000}".PadRight(4000, '.')));
            return cluster.Run.Process<AtlasPeer>("a1").StoredBytes;
        }
    }
}
