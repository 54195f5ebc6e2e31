using Workbook.Benchmarks;

switch (args.FirstOrDefault())
{
    case "sim":
        SimBenchmark.Run();
        return 0;
    case "explore":
        ExploreBenchmark.Run();
        return 0;
    case "live":
        await LiveBenchmark.Run();
        return 0;
    case "wordcount":
        return WordCountBenchmark.Run(args[1..]);
    case "spark":
        return SparkBenchmark.Run(args[1..]);
    case "linearizability":
        return LinearizabilityBenchmark.Run(args[1..]);
    case "serializability":
        return SerializabilityBenchmark.Run(args[1..]);
    case "mining":
        return MiningBenchmark.Run(args[1..]);
    case "bitcoin-year":
        return BitcoinYearBenchmark.Run(args[1..]);
    case "chain":
        return ChainBenchmark.Run(args[1..]);
    case "memcache":
        return MemcacheBenchmark.Run();
    case "proofs":
        return ProofBenchmark.Run();
    case "evm":
        return EvmBenchmark.Run(args[1..]);
    case "soak":
        return Soak.Run(args[1..]);
    default:
        Console.Error.WriteLine(
            "Say which: wordcount, spark, sim, explore, live, linearizability, serializability, mining, bitcoin-year, chain, memcache, proofs, evm, soak.");
        return 2;
}
