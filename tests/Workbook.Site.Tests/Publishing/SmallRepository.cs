using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;
using Workbook.Tests.Conventions;

namespace Workbook.Site.Tests.Publishing;

/// <summary>
/// A repository with a few notebooks in a temporary folder, whose runs are given instead of run.
/// </summary>
internal sealed class SmallRepository : IDisposable
{
    private const string Settings = "title: The 6.824 Workbook\ndescription: A course.\nheadline: Break it.\n";

    /// <summary>The real repository's scripts, so that no test's render has to ask npm.</summary>
    private static readonly Lazy<string> RealScripts = new(FetchScripts);

    private readonly Dictionary<string, NotebookRun> _runs = new(StringComparer.Ordinal);
    private readonly List<string> _order = [];
    private readonly SortedDictionary<string, string> _workbookFiles = new(StringComparer.Ordinal);

    public SmallRepository()
    {
        Directory.CreateDirectory(Path.Combine(Root, "notebooks"));
        Directory.CreateDirectory(Path.Combine(Root, "data"));
        File.WriteAllText(Path.Combine(Root, "Workbook.sln"), "");
        Write("notebooks/course.yml", Settings);
        if (TestProcess.IsQuick)
        {
            Scripts = new StandInScripts(Write(".workbook/stand-in.js", ""));
            return;
        }

        Scripts = new ScriptStore(RealScripts.Value);
        // Commands look for the scripts here.
        var own = Directory.CreateDirectory(Path.Combine(Root, ".workbook", "scripts")).FullName;
        foreach (var script in Directory.CreateDirectory(RealScripts.Value).EnumerateFiles("*.js"))
            script.CopyTo(Path.Combine(own, script.Name));
    }

    public string Root { get; } = Directory.CreateTempSubdirectory("workbook-").FullName;

    /// <summary>The third-party scripts for its renders; stand-ins in the quick suite.</summary>
    public ScriptStore Scripts { get; }

    public Course Course => new(Root, Root);

    public string Site => Path.Combine(Root, "site");

    /// <summary>The number of notebook runs, over all renders.</summary>
    public int Started => _order.Count;

    /// <summary>The notebooks that have run, in the order in which they began.</summary>
    public IReadOnlyList<string> Order => _order;

    /// <summary>Gives the runs that were added.</summary>
    public RunNotebook Run => RunAsync;

    /// <summary>Waited for by each run, after it has been counted.</summary>
    public Func<CancellationToken, Task> Gate { get; set; } = _ => Task.CompletedTask;

    public string Add(string name, Notebook notebook, NotebookRun run)
    {
        _runs[name] = run;
        return Write($"notebooks/{name}.ipynb", NotebookFile.Format(notebook));
    }

    public string Add(string name, params (Cell Cell, CellRun? Run)[] cells)
    {
        var (notebook, run) = Pages.Samples.Notebook(name, cells);
        return Add(name, notebook, run);
    }

    /// <summary>Writes a file that comes with the workbook. The course lists it if it is a page.</summary>
    public string Write(string path, string text)
    {
        var file = WriteAsReader(path, text);
        var name = Course.GetRelativePath(Root, file);
        if (name.StartsWith('.') || Path.IsPathRooted(name) || name.StartsWith("mine/", StringComparison.Ordinal))
            return file;

        _workbookFiles[name] = Describe(name, file);
        WriteIfChanged(WorkbookFiles.ListFile, string.Join('\n', _workbookFiles.Values));
        ListPages();
        return file;
    }

    /// <summary>Writes a file that the workbook doesn't know.</summary>
    public string WriteAsReader(string path, string text)
    {
        var file = Path.GetFullPath(path, Root);
        Directory.CreateDirectory(Path.GetDirectoryName(file)!);
        File.WriteAllText(file, text);
        return file;
    }

    public string ReadSite(string name) => File.ReadAllText(Path.Combine(Site, name));

    public Task<RenderResult> RenderAsync(
        Func<RenderOptions, RenderOptions>? change = null,
        IProgress<RenderProgress>? progress = null,
        CancellationToken cancellationToken = default)
    {
        ListPages();
        var options = new RenderOptions { Root = Root, Scripts = Scripts };
        return new SiteRenderer(change?.Invoke(options) ?? options, RunAsync).RenderAsync(progress, cancellationToken);
    }

    public void Dispose() => Directory.Delete(Root, recursive: true);

    /// <summary>Lists the pages that there are now, unless the test has its own settings.</summary>
    private void ListPages()
    {
        var folder = Path.Combine(Root, "notebooks");
        var settings = Path.Combine(folder, CourseFile.Name);
        if (!File.Exists(settings)) return;
        if (!File.ReadAllText(settings).StartsWith(Settings, StringComparison.Ordinal)) return;

        var pages = Directory.GetFiles(folder).Where(file => CourseFolder.IsPage(file) && !Course.IsReadme(file))
            .Select(file => CourseFile.Quote(Path.GetFileName(file))).Order(StringComparer.Ordinal).ToList();
        WriteIfChanged(settings, Settings + (pages.Count == 0 ? "" : $"pages: [{string.Join(", ", pages)}]\n"));
    }

    private static string Describe(string name, string file)
    {
        try
        {
            return NotebookFile.IsNotebook(file) ? WorkbookFiles.Describe(name, NotebookFile.Read(file).Cells) : name;
        }
        catch (NotebookException)
        {
            return name;
        }
    }

    private void WriteIfChanged(string path, string text)
    {
        var file = Path.GetFullPath(path, Root);
        if (!File.Exists(file) || File.ReadAllText(file) != text) WriteAsReader(file, text);
    }

    private static string FetchScripts()
    {
        var folder = Path.Combine(Repository.Root, ".workbook", "scripts");
        new ScriptStore(folder) { RetryAfter = TimeSpan.Zero }
            .FindAsync(PinnedScript.MiniSearch, CancellationToken.None).Wait();
        return folder;
    }

    private async Task<NotebookRun> RunAsync(
        Notebook notebook, RunOptions options, IProgress<CellProgress>? progress, CancellationToken cancellationToken)
    {
        if (Path.GetExtension(notebook.Path) == ".md") return new([], TimeSpan.Zero);
        lock (_order) _order.Add(notebook.Name);
        await Gate(cancellationToken);
        return _runs[notebook.Name];
    }
}
