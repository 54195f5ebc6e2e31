using System.Buffers.Binary;
using System.Security.Cryptography;
using Workbook.Bitcoin;
using Workbook.Data;
using Workbook.MapReduce;
using Workbook.Spark;
using Workbook.Spark.Apps;

namespace Workbook.Benchmarks;

/// <summary>A task that our programs and their peers solve from the same input file.</summary>
internal sealed record Contest(string Task, Action<string> WriteInput, Contestant[] Ours, Contestant[] Peers);

/// <summary>The tasks in the table of speed, with their inputs and their programs in C#.</summary>
internal static class Contests
{
    /// <summary>A header is mined when its hash begins with this many zero bytes.</summary>
    private const int ZeroBytes = 3;

    public static IReadOnlyList<Contest> All { get; } =
    [
        new(
            "count the words of 200 MB",
            input => ZipfText.Write(input, bytes: 200_000_000),
            [Contestant.CSharp("mapreduce-words"), Contestant.CSharp("spark-words")],
            [Contestant.Node("duckdb.js"), Contestant.Spark("word-count")]),
        new(
            "count the words of *Moby-Dick*, 160 times over",
            input => File.WriteAllLines(input, Enumerable.Repeat(File.ReadAllText(Datasets.MobyDick), 160)),
            [Contestant.CSharp("mapreduce-words")],
            [Contestant.Node("duckdb.js")]),
        new(
            "ten rounds of PageRank on 500,000 links",
            WriteLinks,
            [Contestant.CSharp("spark-ranks")],
            [Contestant.Spark("pagerank")]),
        new(
            "run four loops on the EVM",
            EvmLoops.Write,
            [Contestant.CSharp("evm")],
            [Contestant.Node("ethereumjs.js")]),
        new(
            "mine a header to 24 zero bits, on one core",
            WriteHeader,
            [Contestant.CSharp("vector-miner"), Contestant.CSharp("scalar-miner")],
            [Contestant.CSharp("platform-miner")]),
    ];

    /// <summary>Each program reads an input, writes an output, and returns its own name.</summary>
    public static Dictionary<string, Func<string, string, string>> Programs { get; } = new()
    {
        ["mapreduce-words"] = CountByMapReduce,
        ["spark-words"] = (input, output) => Save(WordCounts.Of(new SparkContext().TextFile(input)), output),
        ["spark-ranks"] = (input, output) =>
            Save(PageRank.Run(EdgeList.Read(input), iterations: 10, new() { KeepAllMass = false }).Result, output),
        ["evm"] = EvmLoops.Run,
        ["vector-miner"] = (input, output) => Mine(input, output, MiningPaths.Supported[^1]),
        ["scalar-miner"] = (input, output) => Mine(input, output, MiningPath.Scalar),
        ["platform-miner"] = MineByPlatform,
    };

    private static string CountByMapReduce(string input, string output)
    {
        Jobs.WordCount.Run([input], output);
        return "MapReduce";
    }

    private static string Save<TKey, TValue>(Rdd<(TKey Key, TValue Value)> pairs, string output)
    {
        pairs.Map(pair => $"{pair.Key} {pair.Value}").SaveAsTextFile(output);
        return "Spark";
    }

    /// <summary>Writes the large graph of lecture 15.</summary>
    private static void WriteLinks(string input) => File.WriteAllLines(
        input,
        Rmat.GenerateEdges(new SparkContext(), 1 << 16, 500_000, seed: 7).Collect()
            .Select(link => $"{link.From} {link.To}"));

    private static void WriteHeader(string input) => File.WriteAllBytes(
        input,
        new BitcoinHeader(
            1, Hash256.Zero, Hash256.DoubleSha256("one"u8), 1231006505, CompactTarget.DifficultyOne, 0).ToBytes());

    private static string Mine(string input, string output, MiningPath path)
    {
        var header = BitcoinHeader.Parse(File.ReadAllBytes(input));
        var mined = Miner.Mine(header, 8 * ZeroBytes, new MiningOptions { Path = path, Threads = 1 });
        File.WriteAllText(output, $"nonce {mined.Nonce}");
        return $"miner, `{path}`";
    }

    private static string MineByPlatform(string input, string output)
    {
        // One reused object is faster than SHA256.HashData, which sets itself up for every call.
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var (header, hash) = (File.ReadAllBytes(input), new byte[32]);
        for (var nonce = 0u; ; nonce++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(^4), nonce);
            sha256.AppendData(header);
            sha256.GetHashAndReset(hash);
            sha256.AppendData(hash);
            sha256.GetHashAndReset(hash);
            if (hash.AsSpan(^ZeroBytes).ContainsAnyExcept((byte)0)) continue;

            File.WriteAllText(output, $"nonce {nonce}");
            return $"SHA-256 of .NET {Environment.Version}";
        }
    }
}
