using Workbook.Benchmarks;

switch (args)
{
    case ["table", .. var names]:
        return SpeedTable.Run(names);
    case ["mine", var miner, var input, var output]:
        ChainMiner.Run(miner, input, output);
        return 0;
    case ["soak", .. var rest]:
        return Soak.Run(rest);
    case ["explore"]:
        ExploreBenchmark.Run();
        return 0;
    case ["sweep"]:
        SweepBenchmark.Run();
        return 0;
    case ["trace"]:
        TraceBenchmark.Run();
        return 0;
    case ["states"]:
        return StateBenchmark.Run();
    case ["scale", .. var names]:
        new ScaleBenchmark(names).Run();
        return 0;
    case ["page"]:
        return PageBenchmark.Run();
    case ["fork"]:
        return ForkBenchmark.Run();
    case ["live"]:
        await LiveBenchmark.Run();
        return 0;
    case ["chain", .. var rest]:
        return ChainBenchmark.Run(rest);
    default:
        Console.Error.WriteLine(
            "Name a benchmark after `--`: table, page, fork, sweep, trace, states, scale, soak, explore, live or chain.");
        return 2;
}
