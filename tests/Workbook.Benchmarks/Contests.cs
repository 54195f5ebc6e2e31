using System.Text;
using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Sim;
using Workbook.Spark;
using Workbook.Spark.Apps;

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
        yield return CountWords("100 MB of Cyrillic words", WriteCyrillicWords, runs: 1);
        yield return CountWords("100 MB of C#", RepeatLibrary, runs: 1);
        yield return CountWords("1 GB of *Moby-Dick*", input => RepeatBook(input, bytes: 1e9), runs: 1);
        yield return Replicate(writes: 1_000, runs: 3);
        yield return Replicate(writes: 10_000, runs: 1);

        var etcd = $"{Environment.GetEnvironmentVariable("WORKBOOK_PORCUPINE")}/test_data/jepsen";
        if (Directory.Exists(etcd))
            yield return CheckHistories("102 histories of etcd", input => CopyHistories(etcd, input), runs: 3);
        yield return CheckHistories("one history of 50,000 calls", input => WriteHistory(input, 50_000), runs: 1);

        yield return RankPages("1,000,000 links", () => DrawWeb(1_000_000), runs: 3);
        yield return RankPages("10,000,000 links", () => DrawWeb(10_000_000), runs: 1);
        yield return RankPages("3,000,000 links with names", DrawNamedLinks, runs: 1);
        yield return Mine(odds: 1_000, runs: 3);
        yield return Mine(odds: 10_000, runs: 1);
    }

    private static Contest CountWords(string text, Action<string> writeInput, int runs) =>
        new($"word count, {text}", writeInput, [Examples.WordCount], Contestant.DuckDb, runs);

    private static Contest Replicate(int writes, int runs) =>
        new($"Raft, {writes:N0} writes", input => File.WriteAllText(input, $"{writes}"), [Examples.Raft], null, runs);

    private static Contest CheckHistories(string histories, Action<string> writeInput, int runs) =>
        new($"linearizability, {histories}", writeInput, [Examples.Linearizability], Contestant.Porcupine, runs);

    private static Contest RankPages(string graph, Func<IEnumerable<string>> drawLinks, int runs) => new(
        $"PageRank, {graph}",
        input => File.WriteAllLines(input, drawLinks()),
        [Examples.PageRank],
        Contestant.SciPy,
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

    /// <summary>Respells random words, so that each letter has two bytes. Each line begins with a capital.</summary>
    private static void WriteCyrillicWords(string input)
    {
        ZipfText.Write(input, bytes: 55_000_000);
        var lines = File.ReadAllLines(input);
        File.WriteAllLines(input, lines.Select(line => string.Concat(line.Select(Respell))));

        static char Respell(char letter, int index) =>
            letter == ' ' ? ' ' : (char)(letter - 'a' + (index == 0 ? 'А' : 'а'));
    }

    /// <summary>Repeats the ASCII lines of the systems' source. The peer's query knows no rare letters.</summary>
    private static void RepeatLibrary(string input)
    {
        var lines = Directory.GetFiles($"{Examples.Root}/lib/Workbook/Systems", "*.cs", SearchOption.AllDirectories)
            .Order(StringComparer.Ordinal)
            .SelectMany(File.ReadLines)
            .Where(line => Ascii.IsValid(line))
            .ToList();
        var copies = (int)Math.Round(1e8 / lines.Sum(line => line.Length + 1));
        File.WriteAllLines(input, Enumerable.Repeat(lines, copies).SelectMany(copy => copy));
    }

    private static IEnumerable<string> DrawNamedLinks() => Rmat.GenerateEdges(new SparkContext(), edges: 3_000_000)
        .Collect()
        .Select(link => $"Page_{link.From:x}\tPage_{link.To:x}");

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
