using System.Buffers.Binary;
using System.Diagnostics;
using System.Globalization;
using System.Numerics;
using System.Security.Cryptography;
using Workbook.Bitcoin;

namespace Workbook.Benchmarks;

/// <summary>Mines the example's chain on one core, with other ways to find a nonce.</summary>
internal static class ChainMiner
{
    public const int Blocks = 300;

    private const string LibraryName = "our `Miner`";

    public static Contestant Library { get; } = CreateContestant(LibraryName);

    public static Contestant Platform { get; } = CreateContestant(".NET's SHA-256");

    /// <param name="input">A file with the odds: one hash in that many meets the target.</param>
    public static void Run(string miner, string input, string output)
    {
        var start = Environment.CpuUsage.TotalTime;
        var odds = int.Parse(File.ReadAllText(input), CultureInfo.InvariantCulture);
        List<NBitcoin.BlockHeader> chain = [NBitcoin.Network.Main.GetGenesis().Header];
        for (var height = 1; height <= Blocks; height++)
        {
            var header = NBitcoin.Consensus.Main.ConsensusFactory.CreateBlockHeader();
            header.HashPrevBlock = chain[^1].GetHash();
            header.Bits = new NBitcoin.Target((BigInteger.Pow(2, 256) - 1) / odds);
            var bytes = NBitcoin.BitcoinSerializableExtensions.ToBytes(header);
            header.Nonce = miner == LibraryName ? MineByLibrary(bytes) : MineByPlatform(bytes, header.Bits.ToUInt256());
            chain.Add(header);
        }

        var seconds = (Environment.CpuUsage.TotalTime - start).TotalSeconds;
        using var process = Process.GetCurrentProcess();
        Console.WriteLine($"cost: {seconds} {process.PeakWorkingSet64} {miner}");
        File.WriteAllLines(output, chain.Skip(1).Select(header => $"{header.GetHash()} {header.Nonce}"));
    }

    private static Contestant CreateContestant(string miner) =>
        new((input, output) => ["dotnet", typeof(ChainMiner).Assembly.Location, "mine", miner, input, output]);

    private static uint MineByLibrary(byte[] header) =>
        Miner.Mine(BitcoinHeader.Parse(header), new MiningOptions { Threads = 1 }).Header.Nonce;

    private static uint MineByPlatform(byte[] header, NBitcoin.uint256 target)
    {
        // One reused object is faster than SHA256.HashData, which sets itself up for every call.
        using var sha256 = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        var hash = new byte[SHA256.HashSizeInBytes];
        for (var nonce = 0u; ; nonce++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(header.AsSpan(^4), nonce);
            sha256.AppendData(header);
            sha256.GetHashAndReset(hash);
            sha256.AppendData(hash);
            sha256.GetHashAndReset(hash);
            if (new NBitcoin.uint256(hash) <= target) return nonce;
        }
    }
}
