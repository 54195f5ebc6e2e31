using System.Diagnostics;

namespace Workbook.Benchmarks;

/// <summary>
/// Times the way from a saved edit of a fork to the verdict “unsafe” with its picture. Each time is
/// that of a whole <c>workbook run</c>, so it includes the start of the kernel.
/// </summary>
internal static class ForkBenchmark
{
    private const int Runs = 3;

    private const string Notebook = """
        #!csharp
        #r "Workbook.dll"
        Workbook.Mutants.Mutant.From(".").Judge()
        """;

    private static readonly (string Change, string File, string Old, string New)[] Edits =
    [
        ("Raft forgets a vote", "Raft/RaftServer.RequestVote.cs", "VotedFor = request.CandidateId;", ""),
        ("Paxos forgets a promise", "Paxos/PaxosAcceptor.cs", "Promised = number;", ""),
        ("FaRM never validates", "Farm/FarmMachine.Transactions.cs", "if (!_rules.ValidateReads)", "if (true)"),
        ("Spanner reads too early", "Spanner/SpannerClient.cs",
            "return _clock.Now().Latest", "return _clock.Now().Earliest"),
        ("COPS forgets its reads", "Cops/CopsClient.cs", "AddToContext(key, stored.Version);", ""),
    ];

    public static int Run()
    {
        Examples.BuildWorkbook();
        Console.WriteLine("| Change | Seconds |\n| --- | ---: |");
        foreach (var (change, file, old, edited) in Edits)
        {
            var folder = Directory.CreateTempSubdirectory("workbook-fork-");
            try
            {
                RunWorkbook("fork", file.Split('/')[0], folder.FullName);
                var path = Path.Join(folder.FullName, file);
                File.WriteAllText(path, File.ReadAllText(path).Replace(old, edited, StringComparison.Ordinal));
                var notebook = Path.Join(folder.FullName, "verdict.dib");
                File.WriteAllText(notebook, Notebook);
                var times = Enumerable.Range(0, Runs).Select(_ => TimeVerdict(notebook)).Order();
                Console.WriteLine($"| {change} | {times.ElementAt(Runs / 2):0.0} |");
            }
            finally
            {
                folder.Delete(recursive: true);
            }
        }

        return 0;
    }

    private static double TimeVerdict(string notebook)
    {
        var start = Stopwatch.GetTimestamp();
        var printed = RunWorkbook("run", notebook);
        return printed.Contains("Unsafe", StringComparison.Ordinal)
            ? Stopwatch.GetElapsedTime(start).TotalSeconds
            : throw new InvalidOperationException($"The edit was not found to be unsafe:\n{printed}");
    }

    private static string RunWorkbook(params string[] arguments)
    {
        var (exitCode, printed, errors) = Contestant.Shell("dotnet \"$@\"", [Examples.Program, .. arguments]);
        return exitCode == 0 ? printed : throw new InvalidOperationException(printed + errors);
    }
}
