using Workbook.Benchmarks;

switch (args)
{
    case ["table"]:
        return SpeedTable.Run();
    case ["compete", var name, var input, var output] when Contests.Programs.TryGetValue(name, out var program):
        Console.WriteLine(program(input, output));
        return 0;
    case ["soak", .. var rest]:
        return Soak.Run(rest);
    case ["explore"]:
        ExploreBenchmark.Run();
        return 0;
    case ["live"]:
        await LiveBenchmark.Run();
        return 0;
    case ["chain", .. var rest]:
        return ChainBenchmark.Run(rest);
    default:
        Console.Error.WriteLine("Name a benchmark after `--`: table, soak, explore, live or chain.");
        return 2;
}
