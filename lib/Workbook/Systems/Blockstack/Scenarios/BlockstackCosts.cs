using Workbook.Bitcoin;
using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>Measures the costs that the table of rules quotes.</summary>
internal static class BlockstackCosts
{
    public static string AllShortNames()
    {
        var letters = Enumerable.Range('a', 26).Select(letter => (char)letter).ToList();
        var all = from a in letters from b in letters from c in letters select NameOperation.PriceOf($"{a}{b}{c}.id");
        return
            $"All {26 * 26 * 26:N0} names of three letters cost {all.Sum() / Satoshis.PerBitcoin:N0} bitcoins; without, next to nothing.";
    }

    /// <summary>
    /// Counts the usable names after ten years. Owners register in the first year, and renew every
    /// year until they lose their keys.
    /// </summary>
    public static string LostNames()
    {
        const int names = 1000, years = 10;
        return $"After {years} years {Usable(BlockstackRules.All):N0} of {names:N0} names can be used, when each year one key in 20 is lost; "
            + $"without {Usable(BlockstackRules.All with { ExpireNames = false }):N0}.";

        static int Usable(BlockstackRules rules)
        {
            var random = new Rng(1);
            return Enumerable.Range(0, names).Count(_ =>
            {
                var taken = random.NextDouble();
                var kept = random.NextExponential(20);
                var renewed = (int)((taken + Math.Floor(kept)) * NameRecord.LifetimeBlocks);
                return taken + kept >= years
                    || new NameRecord("", NameTable.Burn, "", renewed).IsOver(years * NameRecord.LifetimeBlocks, rules);
            });
        }
    }

    public static string Rubbish()
    {
        return $"A stranger sends an Atlas peer 100 files of 4 kB. It stores {Stored(BlockstackRules.All):N0} bytes; "
            + $"without {Stored(BlockstackRules.All with { OnlyAnnouncedZoneFiles = false }):N0}.";

        static long Stored(BlockstackRules rules)
        {
            var names = new BlockstackCluster(1, rules, peers: 2);
            names.AddUser("stranger", "p1");
            for (var file = 0; file < 100; file++)
                names.Ask("stranger", user => user.Push($"{file:000}".PadRight(4000, '.')));
            return names.Run.Process<AtlasPeer>("a1").Bytes;
        }
    }
}
