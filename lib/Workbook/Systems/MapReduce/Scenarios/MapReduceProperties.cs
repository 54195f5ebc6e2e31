using System.Globalization;
using System.Text;
using Workbook.Sim;

namespace Workbook.MapReduce.Cluster;

/// <summary>MapReduce's properties (§3.3), and the checks of a job's output.</summary>
internal static class MapReduceProperties
{
    public static readonly Property SequentialOutput = new(
        "Sequential semantics",
        "The job writes the same output as one machine that never fails.",
        "The job's output is wrong");

    public static readonly Property Finishes = new(
        "Fault tolerance",
        "The job finishes as long as the coordinator and some workers are alive.",
        "The job never finishes",
        PropertyKind.Liveness);

    public static readonly Property NoFalseDeaths = new(
        "Accurate failure detection",
        "If no machine or message fails, no worker is presumed dead.",
        "A healthy worker is presumed dead",
        PropertyKind.Cost);

    /// <summary>The first key whose lines differ from the sequential program's; or null.</summary>
    public static string? FindWrongKey(MapReduceCluster cluster)
    {
        var expected = ParseResults(cluster.Sequential.Files);
        var actual = ParseResults(cluster.Output);
        foreach (var results in expected)
        {
            if (!results.SequenceEqual(actual[results.Key])) return results.Key;
        }

        return null;
    }

    /// <summary>Judges a finished job whose output is one number per key.</summary>
    /// <param name="cluster">The job.</param>
    /// <param name="noun">The noun for that number, such as <c>count</c>.</param>
    public static Violation? FindWrongOutput(MapReduceCluster cluster, string noun)
    {
        if (cluster.FindDifference() is not { } difference) return null;
        if (FindWrongKey(cluster) is not { } key) return new(SequentialOutput, difference);

        var expected = ParseResults(cluster.Sequential.Files)[key].Single();
        if (cluster.Lines.FirstOrDefault(IsGarbled) is { } line)
            return CreateViolation(
                "An output file is garbled", $"Each line should be a word and its {noun}, but one reads “{line}”.");

        var actual = ParseResults(cluster.Output)[key].ToList();
        if (actual.Count == 0)
            return CreateViolation(
                "A word is missing", $"The {noun} for “{key}” should be {expected}, but no output file has “{key}”.");
        if (actual.Count > 1)
            return CreateViolation(
                "One word gets two results",
                $"The output has two {noun}s for “{key}”, {actual[0]} and {actual[1]}, "
                + $"instead of a single {expected}.");

        var size = ParseNumber(actual[0]) > ParseNumber(expected) ? "large" : "small";
        return CreateViolation(
            $"A {noun} is too {size}", $"The {noun} for “{key}” should be {expected}, but the job says {actual[0]}.");
    }

    private static Violation CreateViolation(string headline, string sentence) =>
        new(SequentialOutput, sentence) { Headline = headline };

    /// <summary>A good line of our scenarios has a one-letter key, a space and a number.</summary>
    private static bool IsGarbled(string line)
    {
        if (line.Split(' ') is not [var key, var result]) return true;
        return key.Length != 1 || result.Length == 0 || !char.IsAsciiDigit(result[0]);
    }

    private static double ParseNumber(string text) =>
        double.TryParse(text, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>
    /// Groups the lines, each <c>key result</c>, by key. Text after a file's last line break is
    /// left out.
    /// </summary>
    private static ILookup<string, string> ParseResults(IEnumerable<byte[]?> files) => files
        .SelectMany(file => Encoding.UTF8.GetString(file ?? []).Split('\n')[..^1])
        .Select(line => line.Split(' ', 2))
        .ToLookup(fields => fields[0], fields => fields[^1]);
}
