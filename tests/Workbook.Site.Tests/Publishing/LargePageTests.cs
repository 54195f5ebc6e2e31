using System.Diagnostics;
using System.Text.Json.Nodes;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>A page of 27 MB is rendered within a heap that holds only a few copies of it.</summary>
[Slow]
public sealed class LargePageTests : IDisposable
{
    private const int HeapBytes = 400 << 20;

    private readonly OnePageCourse _course = new();

    public void Dispose() => _course.Dispose();

    [Theory]
    [InlineData(true, 20)]
    [InlineData(false, 4)]
    public async Task A_pasted_picture_fits_into_a_small_heap(bool isAttachment, int megabytes)
    {
        var bytes = new byte[megabytes << 20];
        new Random(1).NextBytes(bytes);
        var picture = Convert.ToBase64String(bytes);
        var address = isAttachment ? "attachment:map.png" : $"data:image/png;base64,{picture}";
        var notebook = Format(Text($"# Map\n\n![map]({address})"), Text("[Up](#Map)"), Code("sum", "1 + 1"));
        var attachments = new JsonObject { ["map.png"] = new JsonObject { ["image/png"] = picture } };
        if (isAttachment) notebook["cells"]![0]!["attachments"] = attachments;

        var page = await RenderAsync(notebook);

        Assert.True(page.Contains(picture, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_hundred_sections_with_a_picture_each_fit_into_a_small_heap()
    {
        var random = new Random(1);
        var pictures = Enumerable.Range(0, 100).Select(_ => random.GetHexString(400_000)).ToList();
        var notebook = Format([.. pictures.Select((_, step) => Text($"## {step}\n\n![](attachment:a.png)"))]);
        foreach (var (cell, picture) in notebook["cells"]!.AsArray().Zip(pictures))
            cell!["attachments"] = new JsonObject { ["a.png"] = new JsonObject { ["image/png"] = picture } };

        var page = await RenderAsync(notebook);

        Assert.True(page.Contains(pictures[^1], StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_chart_of_a_million_points_fits_into_a_small_heap()
    {
        var page = await RenderAsync(Format(Code("chart", """
            #r "Workbook.dll"
            using Plotly.NET.CSharp;
            var numbers = Enumerable.Range(0, 1_000_000).ToArray();
            Chart.Line(numbers, numbers.Select(number => Math.Sin(number)).ToArray())
            """)));

        Assert.InRange(page.Length, 25_000_000, 30_000_000);
    }

    private static JsonNode Format(params Cell[] cells) =>
        JsonNode.Parse(NotebookFile.Format(new Notebook("notes.ipynb", cells)))!;

    private async Task<string> RenderAsync(JsonNode notebook)
    {
        _course.Write("week/notes.ipynb", CanonicalNotebook.Serialize(notebook.AsObject()));
        var command = CommandLine.StartInfo(_course.Root, "render", ".", "--timeout", "10m");
        command.Environment["DOTNET_GCHeapHardLimit"] = $"{HeapBytes:x}";
        using var program = Process.Start(command)!;

        var (exitCode, _, errors) = await CommandLine.EndAsync(program);

        Assert.True(exitCode == 0, errors);
        return File.ReadAllText(_course.Page);
    }
}
