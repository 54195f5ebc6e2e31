using System.Net;
using System.Text;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Publishing;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Notebooks;

/// <summary>Each file of a course is read by its byte order mark, or else as UTF-8.</summary>
public sealed class EncodingTests : IDisposable
{
    private readonly OnePageCourse _course = new();

    public void Dispose() => _course.Dispose();

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32")]
    public async Task A_course_is_read_by_its_byte_order_marks(string name)
    {
        var encoding = Encoding.GetEncoding(name);
        Write("course.yml", "title: Zürich\npages: [a.md, b.ipynb, c.dib]\n", encoding);
        Write("a.md", "# Genève", encoding);
        Write("b.ipynb", NotebookFile.Format(new Notebook("b.ipynb", [Text("# Genève")])), encoding);
        Write("c.dib", "#!markdown\n\n# Genève\n", encoding);

        var result = await _course.RenderAsync(new NotebookRun([], TimeSpan.Zero));

        Assert.Empty(result.Failures);
        Assert.All(["a.html", "b.html", "c.html"], page => Assert.Contains(
            "Genève · Zürich", WebUtility.HtmlDecode(File.ReadAllText(Path.Combine(_course.Site, page)))));
        Assert.Equal((byte)'{', File.ReadAllBytes(Path.Combine(_course.Site, "b.ipynb"))[0]);
    }

    [Theory]
    [InlineData(new byte[] { 0x23, 0xfc, 0x72 })]
    [InlineData(new byte[] { 0xef, 0xbb, 0xbf, 0x23, 0xfc, 0x72 })]
    [InlineData(new byte[] { 0x23, 0, 0x20, 0 })]
    public void Other_bytes_are_refused(byte[] bytes) =>
        Assert.Contains("UTF-8", Assert.Throws<NotebookException>(() => NotebookFile.Decode("a.md", bytes)).Message);

    [Fact, Slow]
    public async Task A_script_is_read_by_its_mark_and_no_other_encoding_is_guessed()
    {
        Write("wide.csx", "Console.Write(\"Zürich\");", Encoding.Unicode);
        Write("old.csx", "Console.Write(\"Zürich\");", Encoding.Latin1);

        var run = await Sketch.RunAsync(
            _course.Root, "#load \"wide.csx\"", "#!import wide.csx", "#load \"old.csx\"", "#!import old.csx");

        Assert.All(run.Cells.Take(2), cell => Assert.Equal("Zürich", cell.Text()));
        Assert.All(run.Cells.Skip(2), cell => Assert.Matches(@"old\.csx.*UTF-8", cell.Error().Message));
    }

    private void Write(string name, string text, Encoding encoding) =>
        File.WriteAllText(Path.Combine(_course.Root, name), text, encoding);
}
