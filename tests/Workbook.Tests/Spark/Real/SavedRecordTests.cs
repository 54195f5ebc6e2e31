using Workbook.Spark;

namespace Workbook.Tests.Spark.Real;

/// <summary>A saved record holds its data, or the job fails.</summary>
public sealed class SavedRecordTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private string Output => Path.Combine(_folder.Path, "out");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void A_group_holds_its_values()
    {
        SparkInputs.Context().Parallelize([("a", 1), ("a", 2)], 1).GroupByKey().SaveAsTextFile(Output);

        Assert.Equal(["(a, [1,2])"], ReadOutput());
    }

    [Fact]
    public void Collections_and_classes_hold_their_data_at_any_depth()
    {
        int[] numbers = [1, 2];
        int[,] grid = { { 1, 2 }, { 3, 4 } };
        (object Record, string Line)[] cases =
        [
            (numbers, "[1,2]"),
            (grid, "[[1,2],[3,4]]"),
            (new Dictionary<string, List<int>> { ["a"] = [1] }, """{"a":[1]}"""),
            (numbers.GroupBy(_ => "k").Single(), """{"Key":"k","Items":[1,2]}"""),
            (numbers.Select(number => number * 2), "[2,4]"),
            (KeyValuePair.Create("a", numbers), """{"key":"a","value":[1,2]}"""),
            (new Page { Name = "é" }, """{"Name":"é","Next":null}"""),
            (new Posting("a", numbers), """{"Word":"a","Lines":[1,2]}"""),
            (new { Site = new Uri("urn:a"), Lines = numbers }, """{"Site":"urn:a","Lines":[1,2]}"""),
            (("a", (0.5, numbers)), "(a, (0.5, [1,2]))"),
            (new Celsius(20), "20 °C"),
        ];

        Save([.. cases.Select(example => example.Record)]);

        Assert.Equal(cases.Select(example => example.Line), ReadOutput());
    }

    [Fact]
    public void A_record_that_is_not_data_fails_the_job()
    {
        var loop = new Page();
        loop.Next = loop;
        object[] records = [loop, ("a", Task.FromResult(1)), new { Code = (Func<int>)(() => 1) }, new Memory<int>([1])];

        Assert.All(records, record => Assert.Throws<SparkException>(() => Save([record])));
        Assert.Empty(Directory.EnumerateFileSystemEntries(_folder.Path));
    }

    private void Save(object[] records) =>
        SparkInputs.Context().Range(0, records.Length, 1).Map(index => records[index]).SaveAsTextFile(Output);

    private IEnumerable<string> ReadOutput() => Directory.GetFiles(Output).Order().SelectMany(File.ReadLines);

    private sealed record Posting(string Word, int[] Lines);

    private sealed record Celsius(int Degrees)
    {
        public override string ToString() => $"{Degrees} °C";
    }

    private sealed class Page
    {
        public string Name { get; init; } = "";

        public Page? Next { get; set; }
    }
}
