using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Sim;

namespace Workbook.Benchmarks;

/// <summary>A task that our programs and a peer solve from the same input.</summary>
/// <param name="Runs">How often each program runs. The run with the median time counts.</param>
/// <param name="Tolerance">The relative difference that two answers' numbers may have.</param>
internal sealed record Contest(
    string Task, Action<string> WriteInput, Contestant[] Ours, Contestant? Peer, int Runs, double Tolerance = 0);

/// <summary>The tasks in the table of speed, with their inputs.</summary>
internal static class Contests
{
    public static IEnumerable<Contest> CreateAll()
    {
        yield return CountWords("10 MB of *Moby-Dick*", input => RepeatBook(input, bytes: 10_000_000), runs: 3);
        var largeBook = CountWords("100 MB of *Moby-Dick*", input => RepeatBook(input, bytes: 100_000_000), runs: 1);
        yield return largeBook;
        yield return largeBook with { Peer = Contestant.ObviousDuckDb };
        yield return CountWords("100 MB of random words", input => ZipfText.Write(input, bytes: 100_000_000), runs: 1);
        yield return Replicate(writes: 1_000, runs: 3);
        yield return Replicate(writes: 10_000, runs: 1);

        var etcd = $"{Environment.GetEnvironmentVariable("WORKBOOK_PORCUPINE")}/test_data/jepsen";
        if (Directory.Exists(etcd))
            yield return CheckHistories("102 histories of etcd", input => CopyHistories(etcd, input), runs: 3);
        yield return CheckHistories("one history of 50,000 calls", input => WriteHistory(input, 50_000), runs: 1);

        yield return RankPages(links: 1_000_000, runs: 3);
        yield return RankPages(links: 10_000_000, runs: 1);
        yield return Mine(odds: 1_000, runs: 3);
        yield return Mine(odds: 10_000, runs: 1);
    }

    private static Contest CountWords(string text, Action<string> writeInput, int runs) =>
        new($"word count, {text}", writeInput, [Examples.WordCount], Contestant.DuckDb, runs);

    private static Contest Replicate(int writes, int runs) =>
        new($"Raft, {writes:N0} writes", input => File.WriteAllText(input, $"{writes}"), [Examples.Raft], null, runs);

    private static Contest CheckHistories(string histories, Action<string> writeInput, int runs) =>
        new($"linearizability, {histories}", writeInput, [Examples.Linearizability], Contestant.Porcupine, runs);

    private static Contest RankPages(int links, int runs) => new(
        $"PageRank, {links:N0} links",
        input => File.WriteAllLines(input, DrawWeb(links)),
        [Examples.PageRank],
        Contestant.Igraph,
        runs,
        Tolerance: 1e-6);

    private static Contest Mine(int odds, int runs) => new(
        $"mining, {ChainMiner.Blocks} blocks at odds of {odds:N0}",
        input => File.WriteAllText(input, $"{odds}"),
        [Examples.Mining, ChainMiner.Library],
        ChainMiner.Platform,
        runs);

    private static void RepeatBook(string input, double bytes)
    {
        var copies = (int)Math.Round(bytes / new FileInfo(Datasets.MobyDick).Length);
        File.WriteAllLines(input, Enumerable.Repeat(File.ReadAllText(Datasets.MobyDick), copies));
    }

    /// <summary>
    /// Draws about that many links, most of them within a site. Some sites link only to themselves.
    /// They make the ranks settle as slowly as those of the real web.
    /// </summary>
    private static IEnumerable<string> DrawWeb(int links)
    {
        const int PagesPerSite = 50;
        const int MeanLinksPerPage = 6;
        var random = new Rng(6824);
        var pages = links / MeanLinksPerPage;
        for (var page = 0; page < pages; page++)
        {
            var site = page / PagesPerSite;
            var isClosedSite = site % 20 == 10;
            var linkCount = random.Next((2 * MeanLinksPerPage) + 1);
            for (var link = 0; link < linkCount; link++)
            {
                var target = isClosedSite || random.Chance(0.8)
                    ? (site * PagesPerSite) + (int)(PagesPerSite * Math.Pow(random.NextDouble(), 2))
                    : (int)(pages * Math.Pow(random.NextDouble(), 3));
                yield return $"{page}\t{target}";
            }
        }
    }

    /// <summary>One of Porcupine's histories is empty, and its tests skip it, too.</summary>
    private static void CopyHistories(string source, string folder)
    {
        Directory.CreateDirectory(folder);
        foreach (var file in new DirectoryInfo(source).GetFiles().Where(file => file.Length > 0))
            file.CopyTo(Path.Combine(folder, file.Name));
    }

    /// <summary>
    /// Writes Jepsen's log of a correct register. In each round, all clients call at once, and
    /// their calls take effect in a random order.
    /// </summary>
    private static void WriteHistory(string folder, int calls)
    {
        const int Clients = 5;
        Directory.CreateDirectory(folder);
        using var log = File.CreateText(Path.Combine(folder, "register.log"));
        var random = new Rng(6824);
        var register = "nil";
        for (var round = 0; round < calls / Clients; round++)
        {
            var operations = Enumerable.Range(0, Clients).Select(DrawOperation).ToArray();
            foreach (var (client, function, value) in operations) Log(client, "invoke", function, value);

            random.Shuffle(operations.AsSpan());
            var results = new string[Clients];
            foreach (var (client, function, value) in operations)
            {
                if (function == "write") register = value;
                results[client] = register;
            }

            random.Shuffle(operations.AsSpan());
            foreach (var (client, function, _) in operations) Log(client, "ok", function, results[client]);
        }

        (int Client, string Function, string Value) DrawOperation(int client) =>
            random.Chance(0.5) ? (client, "read", "nil") : (client, "write", $"{random.Next(5)}");

        void Log(int client, string type, string function, string value) =>
            log.WriteLine($"INFO  jepsen.util - {client}\t:{type}\t:{function}\t{value}");
    }
}
