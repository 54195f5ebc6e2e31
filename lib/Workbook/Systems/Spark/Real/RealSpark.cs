using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Workbook.Draw;
using Workbook.Spark.Apps;
using static System.FormattableString;

namespace Workbook.Spark;

/// <summary>Runs PageRank on Apache Spark, and compares its ranks with ours.</summary>
public static class RealSpark
{
    private const int PagesShown = 5;

    /// <summary>Gives a graph to a PySpark program, and compares the rank of every page.</summary>
    /// <param name="master">
    /// Spark's address: <c>local[2]</c> for two cores of this machine, for example. If it is
    /// null, the table says how to get Spark.
    /// </param>
    /// <param name="program">The path of a program such as <c>data/spark/pagerank.py</c>.</param>
    /// <param name="links">The graph.</param>
    /// <returns>The highest ranks, the sum of all, and the largest difference.</returns>
    /// <exception cref="SparkException">Spark is not installed, or the program failed.</exception>
    public static Table CompareRanks(string? master, string program, EdgeList links)
    {
        if (master is null)
        {
            string[] steps = ["Install Spark, so that spark-submit is on the PATH.", "Set WORKBOOK_SPARK to local[2]."];
            return Table.Of("This comparison needs a real Spark", steps, ("what to do", step => step));
        }

        if (links.Weights is not null)
            throw new SparkException("The program for Apache Spark knows no weights: pass weights: false to EdgeList.");

        var (version, realRanks) = ComputeRanks(master, program, links);
        var ourRanks = PageRank.Run(links).Result.CollectAsMap();
        var rows = ourRanks.Keys.Union(realRanks.Keys)
            .Select(page => new Row(page, ourRanks.GetValueOrDefault(page), realRanks.GetValueOrDefault(page)))
            .OrderByDescending(row => row.OurRank)
            .ToList();
        var maxDifference = rows.Select(row => row.Difference).DefaultIfEmpty().Max();
        var sum = new Row("all pages", rows.Sum(row => row.OurRank), rows.Sum(row => row.RealRank));

        var title = Invariant($"All {rows.Count:N0} ranks, beside {version}: ")
            + Invariant($"the largest relative difference is {maxDifference:0.0e0}");
        return Table.Of(
            title,
            rows.Take(PagesShown).Append(sum),
            ("page", row => row.Page),
            ("our Spark", row => Invariant($"{row.OurRank:G16}")),
            ("real Spark", row => Invariant($"{row.RealRank:G16}")));
    }

    private static Answer ComputeRanks(string master, string program, EdgeList links)
    {
        var folder = Directory.CreateTempSubdirectory("workbook-ranks-");
        try
        {
            // Spark reads a program's path as a URL, so it gets a copy with a plain name.
            File.Copy(program, Path.Combine(folder.FullName, "pagerank.py"));
            File.WriteAllText(
                Path.Combine(folder.FullName, "links.txt"),
                string.Concat(links.NumberedLinks.Select(link => $"{link.From} {link.To}\n")));

            // The program prints Spark's version, and writes lines of a page's number and its rank.
            var version = SubmitProgram(folder.FullName, master, "pagerank.py", "links.txt", "ranks");
            var rows = Directory.GetFiles(Path.Combine(folder.FullName, "ranks"), "part-*")
                .SelectMany(File.ReadLines)
                .Select(line => line.Split('\t'));
            return new(version, rows.ToDictionary(
                row => links.Pages[int.Parse(row[0], CultureInfo.InvariantCulture)],
                row => double.Parse(row[1], CultureInfo.InvariantCulture)));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    /// <summary>Runs a program, and returns the last line that it has printed.</summary>
    private static string SubmitProgram(string folder, string master, params string[] arguments)
    {
        var startInfo = new ProcessStartInfo("spark-submit", ["--master", master, .. arguments])
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        // Spark asks for no password, and would listen on the machine's network address.
        if (master.StartsWith("local", StringComparison.Ordinal)) startInfo.Environment["SPARK_LOCAL_IP"] = "127.0.0.1";
        // Java ignores TMPDIR, so a killed Spark would leave its files in /tmp.
        startInfo.Environment["SPARK_SUBMIT_OPTS"] =
            $"\"-Djava.io.tmpdir={folder}\" {Environment.GetEnvironmentVariable("SPARK_SUBMIT_OPTS")}";
        try
        {
            using var spark = Process.Start(startInfo)!;
            using var progress = LongWork.ShowProgress(() => "waiting for spark-submit");
            using var killOnInterrupt = LongWork.Interrupt.Register(() => spark.Kill(entireProcessTree: true));
            var (output, log) = spark.ReadAllText();
            spark.WaitForExit();
            LongWork.ThrowIfInterrupted();
            if (spark.ExitCode == 0) return output.Trim().Split('\n')[^1];

            // Python's errors are in the output. Java's are in the log, among many other lines.
            var hasPythonError = output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Any(line => !line.StartsWith("round ", StringComparison.Ordinal));
            var errorText = hasPythonError ? output : log;
            throw new SparkException($"spark-submit failed, and said:\n{errorText.Trim()}");
        }
        catch (Win32Exception error)
        {
            throw new SparkException(
                "There is no spark-submit on the PATH: install Spark as lecture 15 says (on Windows, in WSL).", error);
        }
    }

    private sealed record Answer(string Version, Dictionary<string, double> Ranks);

    /// <summary>A page's two ranks. A missing rank counts as 0.</summary>
    private sealed record Row(string Page, double OurRank, double RealRank)
    {
        public double Difference => Math.Abs(OurRank - RealRank) / Math.Max(OurRank, RealRank);
    }
}
