using System.Globalization;
using System.Runtime.InteropServices;

namespace Workbook.Benchmarks;

/// <summary>
/// Runs every contest, checks that all its programs give the same answer, and prints their time and
/// memory as a table in Markdown.
/// </summary>
internal static class SpeedTable
{
    /// <param name="names">Picks the tasks that contain one of these. None picks all.</param>
    public static int Run(string[] names)
    {
        if (!OperatingSystem.IsLinux()) return Fail("The table needs Linux: use WSL or a container.");

        try
        {
            var contests = Contests.CreateAll()
                .Where(contest => names.Length == 0 || names.Any(contest.Task.Contains))
                .ToList();
            if (contests.Count == 0) return Fail("No task has that name: pass a word of the table, such as PageRank.");

            Examples.BuildWorkbook();
            var peers = contests.Select(contest => contest.Peer).OfType<Contestant>().Distinct();
            var missing = peers.Where(peer => !peer.SetUp()).ToList();
            foreach (var peer in missing) Console.Error.WriteLine(peer.Advice);

            PrintHeader();
            foreach (var contest in contests)
                RunContest(missing.Exists(peer => peer == contest.Peer) ? contest with { Peer = null } : contest);
            return 0;
        }
        catch (Exception error) when (error is InvalidOperationException or IOException)
        {
            return Fail(error.Message);
        }
    }

    private static void RunContest(Contest contest)
    {
        var folder = Directory.CreateTempSubdirectory("workbook-speed-");
        var input = Path.Combine(folder.FullName, "input");
        var output = Path.Combine(folder.FullName, "output");
        try
        {
            contest.WriteInput(input);
            var peer = contest.Peer is null ? null : Measure(contest.Peer);
            foreach (var contestant in contest.Ours)
            {
                var ours = Measure(contestant);
                if (peer is not null) CheckAnswers(ours, peer, contest.Tolerance);
                Console.WriteLine(
                    $"| {contest.Task} | {ours.Name} | {FormatCosts(ours, peer)} | {ours.AllocatedMegabytes:N0} |");
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        Measurement Measure(Contestant contestant) => Enumerable.Range(0, contest.Runs)
            .Select(_ => contestant.Run(input, output))
            .OrderBy(run => run.Seconds)
            .ElementAt(contest.Runs / 2);
    }

    private static void CheckAnswers(Measurement first, Measurement other, double tolerance)
    {
        if (first.Answer.Count == 0) throw new InvalidOperationException($"{first.Name} wrote no answer.");
        foreach (var key in first.Answer.Keys.Union(other.Answer.Keys))
        {
            var one = first.Answer.GetValueOrDefault(key, "nothing");
            var another = other.Answer.GetValueOrDefault(key, "nothing");
            if (one == another || AreClose(one, another, tolerance)) continue;
            throw new InvalidOperationException($"For {key}, {first.Name} has {one}, but {other.Name} has {another}.");
        }
    }

    private static bool AreClose(string one, string another, double tolerance) =>
        double.TryParse(one, CultureInfo.InvariantCulture, out var x)
        && double.TryParse(another, CultureInfo.InvariantCulture, out var y)
        && Math.Abs(x - y) <= tolerance * Math.Abs(x);

    private static string FormatCosts(Measurement ours, Measurement? peer) => peer is null
        ? $"none | {ours.Seconds:0.0} | | {ours.Megabytes:N0}"
        : $"{peer.Name} | {ours.Seconds:0.0} / {peer.Seconds:0.0} | {Ratio(ours.Seconds / peer.Seconds)} "
            + $"| {ours.Megabytes:N0} / {peer.Megabytes:N0}";

    private static string Ratio(double ratio) => ratio > 1 ? $"**{ratio:0.0}**" : $"{ratio:G2}";

    private static void PrintHeader()
    {
        var (_, model, _) = Contestant.Shell("sed -n 's/^model name.*: //p' /proc/cpuinfo | head -n 1");
        var processor = $"{model.Trim()} {RuntimeInformation.OSArchitecture}".Trim();
        Console.WriteLine(
            $"Measured on {DateTime.Now:d MMMM yyyy}, with {Environment.ProcessorCount} cores ({processor}), "
            + $"{RuntimeInformation.OSDescription} and .NET {Environment.Version}.");
        Console.WriteLine();
        Console.WriteLine(
            "| Task | Ours | Peer | CPU seconds, ours / peer | Ratio | Peak MB, ours / peer | MB allocated |");
        Console.WriteLine("| --- | --- | --- | ---: | ---: | ---: | ---: |");
    }

    private static int Fail(string sentence)
    {
        Console.Error.WriteLine(sentence);
        return 1;
    }
}
