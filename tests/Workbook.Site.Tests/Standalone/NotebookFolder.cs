using System.IO.Compression;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Standalone;
using Workbook.Site.Tests.Publishing;

namespace Workbook.Site.Tests.Standalone;

/// <summary>An author's folder, whose notebooks' runs are given instead of run.</summary>
internal sealed partial class NotebookFolder : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly TemporaryFolder _home = new();

    public string Root => _folder.Path;

    /// <summary>The results of cells. All other cells succeed, and show nothing.</summary>
    public List<CellRun> Results { get; } = [];

    /// <summary>The notebooks that have run.</summary>
    public List<Notebook> Runs { get; } = [];

    public List<string> SetAsideReports { get; } = [];

    /// <summary>A page's text, followed by all that it holds as Base64, unpacked.</summary>
    public static string ReadEverything(string page) => Unpack(File.ReadAllText(page));

    public string PathOf(string name) => Path.GetFullPath(name, Root);

    public string Write(string name, string text) => Path.GetFullPath(_folder.Write(name, text));

    public string Write(string name, params Cell[] cells) => Write(name, NotebookFile.Format(new(name, cells)));

    public Task<StandaloneResult> RenderAsync(string file, Func<StandaloneOptions, StandaloneOptions>? change = null)
    {
        var options = new StandaloneOptions(_home.Path)
        {
            Scripts = new StandInScripts(_home.Write("mathjax.js", "// The stand-in for MathJax")),
            ReportSetAside = SetAsideReports.Add,
        };
        var renderer = new StandaloneRenderer(change?.Invoke(options) ?? options, (notebook, _, _, _) =>
        {
            Runs.Add(notebook);
            var results = notebook.Cells.Where(cell => cell.IsFilledCode)
                .Select(cell => Results.Find(result => result.CellId == cell.Id) ?? Pages.Samples.Ran(cell.Id));
            return Task.FromResult(new NotebookRun([.. results], TimeSpan.Zero));
        });
        return renderer.RenderAsync(file, progress: null, CancellationToken.None);
    }

    public void Fail(string cell, string message = "It broke.", string trace = "") => Results.Add(
        new(cell, CellOutcome.Failed, message, [new ErrorOutput("Exception", message, trace)], TimeSpan.Zero));

    public void Dispose()
    {
        _folder.Dispose();
        _home.Dispose();
    }

    private static string Unpack(string text) =>
        text + string.Concat(Base64Regex().Matches(text).Select(Decode).Select(Unpack));

    private static string Decode(Match match)
    {
        var bytes = Convert.FromBase64String(match.Value);
        if (bytes is not [0x1f, 0x8b, ..]) return Encoding.UTF8.GetString(bytes);

        using var reader = new StreamReader(new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress));
        return reader.ReadToEnd();
    }

    [GeneratedRegex("""(?<=;base64,|data-file="[^"]*">)[A-Za-z0-9+/]{4,}=*(?=["'<)#])""")]
    private static partial Regex Base64Regex();
}
