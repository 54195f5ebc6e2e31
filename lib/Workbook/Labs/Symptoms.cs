using System.Globalization;

namespace Workbook.Labs;

/// <summary>How one wrong solution fails a lab's tests: a row of <c>symptoms.tsv</c>.</summary>
/// <param name="Lab">The lab, from 1 to 4.</param>
/// <param name="Rule">The rule that the solution lacks.</param>
/// <param name="Solution">Which solution it is.</param>
/// <param name="Seeds">How many seeds each test was run from.</param>
/// <param name="Failures">How many runs of a test failed, for each kind of failure.</param>
internal sealed record Symptoms(
    int Lab, string Rule, string Solution, int Seeds, IReadOnlyList<(string Test, string Kind, int Runs)> Failures)
{
    /// <summary>The stored table. The tests compute it, and hold that it is current.</summary>
    public static IReadOnlyList<Symptoms> Table { get; } = Read();

    public static Symptoms Parse(string line)
    {
        var cells = line.Split('\t');
        return new(Number(cells[0]), cells[1], cells[2], Number(cells[3]),
            [.. cells.Skip(4).Select(cell => cell.Split(':')).Select(parts => (parts[0], parts[1], Number(parts[2])))]);

        static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
    }

    /// <summary>The row as it is stored.</summary>
    public override string ToString() => $"{Lab}\t{Rule}\t{Solution}\t{Seeds}"
        + string.Concat(Failures.Select(failure => $"\t{failure.Test}:{failure.Kind}:{failure.Runs}"));

    private static Symptoms[] Read()
    {
        using var table = new StreamReader(typeof(Symptoms).Assembly.GetManifestResourceStream("symptoms.tsv")!);
        return [.. table.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(Parse)];
    }
}
