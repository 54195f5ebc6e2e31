using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A huge value is cut, and a large figure is not.</summary>
[Slow]
public sealed class HugeValuesTests(HugeValuesTests.Values values) : IClassFixture<HugeValuesTests.Values>
{
    private const string TooLong = "The rest is cut: a value may show 1,000,000 characters of text.";
    private const string TooDeep = "The rest is cut: the value contains itself, or is nested too deeply.";

    private static readonly (string Source, string Notice)[] Huge =
    [
        ("giant", TooLong),
        ("display(giant);", TooLong),
        ("display(\"small\").Update(giant);", TooLong),
        ("giant.DisplayAs(\"text/plain\");", TooLong),
        ("giant[..2_000_000].DisplayAs(\"text/markdown\");", "too large for text/markdown"),
        ("HTML(giant)", "too large for text/html"),
        ("giant.AsMemory()", TooLong),
        ("new[] { giant }", TooLong),
        ("new { Text = giant[..2_000_000] }", TooLong),
        ("new Dictionary<int, string> { [1] = giant }", TooLong),
        ("new Exception(giant)", TooLong),
        ("var self = new List<object>(); self.Add(self); self", TooDeep),
        ("object deep = 1; for (var i = 0; i < 100_000; i++) deep = new[] { deep }; deep", TooDeep),
        ("IEnumerable<object> Tree() { while (true) yield return Tree(); } Tree()", "too large for text/html"),
        ("class Node : List<Node> { public int Id => 1; } var node = new Node(); node.Add(node); node", TooDeep),
        ("record Ring { public Ring Next { get; set; } } var ring = new Ring(); ring.Next = ring; ring", TooDeep),
        ("object wide = giant[..500]; for (var i = 0; i < 9; i++) wide = Enumerable.Repeat(wide, 20); wide", TooLong),
    ];

    private static readonly string[] Others =
    [
        "IEnumerable<int> Count() { for (var i = 0; ; i++) yield return i; } Count()",
        "HTML(giant[..5_000_000])",
        """
        class Figure { }
        Microsoft.DotNet.Interactive.Formatting.Formatter.Register<Figure>(_ => giant[..20_000_000], "text/html");
        new Figure()
        """,
        "var film = display(\"\"); for (var i = 0; i <= 200; i++) film.Update(giant[..500_000] + i);",
        "throw new Exception(giant, new Exception(giant));",
        "var chain = new Exception(); for (var i = 0; i < 100_000; i++) chain = new(\"link\", chain); throw chain;",
        "class Odd : Exception { public override string Message => throw new Odd(); } throw new Odd();",
    ];

    [Fact]
    public void A_huge_value_becomes_plain_text_that_is_cut_with_a_notice() => Assert.All(Huge, huge =>
    {
        var shown = Assert.IsType<DisplayOutput>(Assert.Single(values[huge.Source].Outputs));
        var (mimeType, text) = Assert.Single(shown.Data);
        Assert.Equal("text/plain", mimeType);
        Assert.InRange(text.Length, 1, 1_000_200);
        Assert.Contains(huge.Notice, text[Math.Max(0, text.Length - 200)..]);
    });

    [Fact]
    public void An_endless_sequence_shows_its_start() => Assert.Contains(
        "19 ... (more)", Assert.IsType<DisplayOutput>(Assert.Single(values[Others[0]].Outputs)).Data["text/html"]);

    [Theory]
    [InlineData(1, 5_000_000)]
    [InlineData(2, 20_000_000)]
    public void A_large_picture_comes_whole(int cell, int length) => Assert.Equal(
        length, Assert.IsType<DisplayOutput>(Assert.Single(values[Others[cell]].Outputs)).Data["text/html"].Length);

    [Fact]
    public void Many_large_updates_end_with_the_last() => Assert.EndsWith("x200]", values[Others[3]].Text());

    [Theory]
    [InlineData(4, "The rest is cut.")]
    [InlineData(5, "Further causes are left out.")]
    [InlineData(6, "Its Message has thrown")]
    public void A_huge_exception_is_cut(int cell, string notice)
    {
        var (run, error) = (values[Others[cell]], values[Others[cell]].Error());
        Assert.Contains(notice, error.Message + error.Trace);
        Assert.InRange(error.Message.Length + error.Trace.Length + run.Reason!.Length, 1, 202_000);
    }

    /// <summary>Runs the cells.</summary>
    public sealed class Values : IAsyncLifetime
    {
        private readonly string[] _sources =
            ["var giant = new string('x', 50_000_000);", .. Huge.Select(huge => huge.Source), .. Others];

        private NotebookRun? _run;

        internal CellRun this[string source] => _run!.Cells[Array.IndexOf(_sources, source)];

        public async ValueTask InitializeAsync()
        {
            using var folder = new TemporaryFolder();
            var options = new RunOptions { WithPlainText = true, CellTimeout = TimeSpan.FromMinutes(10) };
            _run = await Sketch.RunAsync(folder.Path, options, _sources);
        }

        public ValueTask DisposeAsync() => default;
    }
}
