using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Workbook.Check;
using Workbook.Cli.Grading;
using Workbook.Kernel.Files;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Tests.Jupyter;
using Workbook.Site.Tests.Pages;
using Workbook.Site.Tests.Running;
using Workbook.Site.Tests.Standalone;
using Workbook.Tests.Conventions;
using Workbook.Trials;
using Xunit;

namespace Workbook.Site.Tests.Frozen;

/// <summary>The files that earlier releases wrote still open, with all that they hold.</summary>
public sealed class FrozenFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("before-1.0", "998c017d9beb837e")]
    [InlineData("1.0", "8a93f1864b44f9ee")]
    [InlineData("1.1", "ca62ac7c4e491f5e")]
    [InlineData("1.2", "e6986cddd44f7419")]
    [InlineData("1.6", "49c027f4c30c1920")]
    [InlineData("2.0", "6ca606b3d1da7889")]
    [InlineData("3.0", "cb1f070b63ff647c")]
    public void Nobody_has_changed_the_samples_of_a_release(string version, string expectedHash)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var name in WrittenFiles.ListFiles(FrozenSamples.PathOf(version)).Order(StringComparer.Ordinal))
        {
            hash.AppendData(Encoding.UTF8.GetBytes(name));
            hash.AppendData(File.ReadAllBytes(FrozenSamples.PathOf($"{version}/{name}")));
        }

        Assert.StartsWith(expectedHash, Convert.ToHexStringLower(hash.GetHashAndReset()));
    }

    [Fact, Slow]
    public void A_course_keeps_every_setting()
    {
        var folder = FrozenSamples.Copy("1.6/course", _folder.Path);

        var course = CourseFolder.Read(new RenderOptions { Root = folder, Home = Repository.Root });

        var cover = course.Cover;
        Assert.Equal(
            ["My course", "Distributed systems that you can run and break.", "Spring term", "Break it.", "en-GB"],
            [cover.Title, cover.Description, cover.Tagline, cover.Headline, cover.Language]);
        Assert.Equal(("https://example.org/course/", false), (course.Address, course.Policy.Solutions));
        Assert.Equal(["data/*.txt"], course.FilePatterns);
        var part = Assert.Single(course.Parts);
        Assert.Equal(("Week 1", "Elections."), (part.Title, part.Description));
        Assert.Equal(
            [("syllabus", ""), ("election", "syllabus")],
            part.Pages.Select(page => (page.Name, string.Join(' ', page.Needs))));
    }

    [Fact, Slow]
    public void A_course_that_says_nothing_about_solutions_keeps_its_pages_and_publishes_none()
    {
        var folder = FrozenSamples.Copy("2.0/course", _folder.Path);

        var course = CourseFolder.Read(new RenderOptions { Root = folder, Home = Repository.Root });

        Assert.Equal("My course", course.Cover.Title);
        Assert.Equal(["syllabus", "election"], Assert.Single(course.Parts).Pages.Select(page => page.Name));
        Assert.False(course.Policy.Publishes(
            Path.Combine(folder, "election.ipynb"), Samples.Code("answer", "42", "solution")));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("<!-- mine -->", 1)]
    public async Task A_single_page_is_replaced_and_set_aside_only_if_it_was_edited(string edit, int setAsideCount)
    {
        using var author = new NotebookFolder();
        FrozenSamples.Copy("2.0/page", author.Root);
        File.AppendAllText(author.PathOf("notes.html"), edit);

        await author.RenderAsync(author.Write("notes.md", "# Plugh"));

        Assert.Contains("Plugh", File.ReadAllText(author.PathOf("notes.html")));
        Assert.Equal(setAsideCount, author.SetAsideReports.Count);
    }

    [Fact]
    public void A_recorded_result_keeps_its_outputs_and_its_date()
    {
        var root = FrozenSamples.Copy("2.0/recording", _folder.Path);
        var notebook = NotebookFile.Read(Path.Combine(root, "notebooks", "server.ipynb"));
        var withoutServer = new NotebookRun([Samples.Ran("ask"), Samples.Ran("show")], TimeSpan.Zero);

        var cells = new Recordings(root).FillIn(notebook, withoutServer).Cells;

        Assert.All(cells, cell => Assert.Equal(new DateOnly(2027, 1, 8), cell.RecordedOn));
        StoredJson.AssertKept(
            new JsonArray([.. ReadJson(Path.Combine(root, "data", "recordings", "server.json")).AsArray()
                .Select(recording => recording!["outputs"]!.DeepClone())]),
            JsonSerializer.SerializeToNode(cells.Select(cell => cell.Outputs), JsonSerializerOptions.Web));
    }

    [Theory, Slow]
    [InlineData("uninstall")]
    [InlineData("install", "uninstall")]
    public async Task The_kernel_that_ours_has_replaced_comes_back(params string[] commands)
    {
        const string kernel = "2.0/jupyter/kernels/.net-csharp";
        using var jupyter = new JupyterFolder();
        var folder = FrozenSamples.Copy(kernel, Path.GetDirectoryName(jupyter.Spec)!);

        foreach (var command in commands) Assert.Equal(0, (await jupyter.WorkbookAsync(command)).ExitCode);

        Assert.Equal([jupyter.Spec], Directory.GetFileSystemEntries(folder));
        Assert.Equal(FrozenSamples.Text($"{kernel}/kernel.json.before-workbook"), File.ReadAllText(jupyter.Spec));
    }

    [Fact]
    public void A_sites_list_tells_the_files_that_were_rendered_from_edited_and_added_ones()
    {
        var site = FrozenSamples.Copy("1.6/published", Path.Combine(_folder.Path, "site"));
        var rows = JsonSerializer.Deserialize<string[][]>(FrozenSamples.Text("1.6/published/.workbook-site"))!;
        var editedNames = rows.Select(row => row[0]).Except(WrittenFiles.ListFiles(site)).ToList();
        foreach (var name in editedNames) _folder.Write($"site/{name}", "edited");
        _folder.Write("site/mine.html", "added");

        using (var folder = SiteFolder.Open(site, new SetAsideFolder(_folder.Path, report: null))) folder.Publish();

        Assert.Equal([SiteFolder.Marker, "mine.html"], WrittenFiles.ListFiles(site).Order(StringComparer.Ordinal));
        Assert.Equal(
            editedNames.Order(),
            WrittenFiles.ListFiles(Path.Combine(_folder.Path, SetAsideFolder.Name, "1")).Order());
    }

    [Theory, Slow]
    [InlineData("1.6/grades")]
    [InlineData("2.0/grades")]
    public async Task Shards_merge_into_the_same_grades_and_lose_no_result(string sample)
    {
        var folder = FrozenSamples.Copy(sample, _folder.Path);
        var textByTable = Directory.GetFiles(folder, "*.csv").ToDictionary(table => table, File.ReadAllText);
        foreach (var table in textByTable.Keys) File.Delete(table);

        var merged = JsonSerializer.SerializeToNode(ShardFile.Merge(folder), GradeJson.Default.ShardFile)!;
        var (exitCode, _, errors) = await CommandLine.RunAsync(folder, "grade", "--merge", ".", "--output", ".");

        var shards = Directory.GetFiles(folder, "shard-*.json").Order().Select(file => ReadJson(file)).ToList();
        StoredJson.AssertKept(SortStudents(shards), SortStudents([merged]));
        StoredJson.AssertKept(shards[0]["settings"], merged["settings"]);
        Assert.Equal((0, ""), (exitCode, errors));
        Assert.All(textByTable, table => Assert.Equal(table.Value, File.ReadAllText(table.Key)));

        static JsonArray SortStudents(List<JsonNode> files) =>
        [
            .. files.SelectMany(file => file["students"]!.AsArray())
                .OrderBy(result => $"{result!["student"]!["name"]}")
                .Select(result => result!.DeepClone()),
        ];
    }

    /// <summary>
    /// A file's name depends on the build, so the test gives it the name of today's.
    /// </summary>
    [Fact]
    public void A_finished_result_of_the_grader_comes_back_whole()
    {
        var settings = ShardFile.Merge(FrozenSamples.PathOf("2.0/grades")).Settings;
        var request = new GradeRequest(settings, Files: [], IsIsolated: false);
        var cache = new ResultCache(_folder.Path);
        cache.Save(request, new WorkResult(Tests: [], Rule: null, Problem: null, Notes: []));
        var todaysFile = Assert.Single(Directory.GetFiles(Path.Combine(_folder.Path, "progress")));

        Assert.All(Directory.GetFiles(FrozenSamples.PathOf("2.0/grades-progress")), stored =>
        {
            File.Copy(stored, todaysFile, overwrite: true);
            StoredJson.AssertKept(
                ReadJson(stored), JsonSerializer.SerializeToNode(cache.Find(request)!, GradeJson.Default.WorkResult));
        });
    }

    [Fact]
    public void A_trials_recording_keeps_every_call_fault_and_transaction()
    {
        var recording = Recording.Load(FrozenSamples.PathOf("1.6/trial.txt"));

        Assert.Equal(FrozenSamples.Text("1.6/trial.txt"), recording.ToText());
        Assert.Equal(
            [Outcome.Ok, Outcome.Ok, Outcome.Ok, Outcome.Failed, Outcome.Unknown],
            recording.History.Operations.Select(call => call.Outcome));
        Assert.Equal(Verdict.No, recording.JudgeLinearizable().Verdict);
    }

    [Fact]
    public void A_history_keeps_its_calls_and_its_verdict()
    {
        var history = Recording.Load(FrozenSamples.PathOf("1.6/history.txt")).History;

        Assert.Equal(
            [("c1", "write", "1", null), ("c2", "read", null, (string?)null)],
            history.Operations.Select(call => (call.Client, call.Function, call.Argument, call.Result)));
        Assert.Equal(Verdict.No, HistoryFile.Check(FrozenSamples.PathOf("1.6/history.txt")).Verdict);
    }

    [Theory]
    [InlineData("1.6/saved.ipynb")]
    [InlineData("1.6/downloaded.ipynb")]
    public void A_notebook_keeps_every_cell(string sample)
    {
        var storedCells = ReadJson(FrozenSamples.PathOf(sample))["cells"]!.AsArray();

        Assert.Equal(
            storedCells.Select(cell =>
                ($"{cell!["id"]}", $"{cell["cell_type"]}", JoinLines(cell["source"]), ListTags(cell))),
            NotebookFile.Read(FrozenSamples.PathOf(sample)).Cells.Select(cell =>
                (cell.Id, $"{cell.Kind}".ToLowerInvariant(), cell.Source, string.Concat(cell.Tags))));

        static string ListTags(JsonNode cell) => JoinLines(cell["metadata"]!["tags"]);
    }

    [Fact, Slow]
    public async Task Each_seed_and_schedule_gives_the_same_run()
    {
        var notebook = _folder.Write("saved.ipynb", FrozenSamples.Text("1.6/saved.ipynb"));
        var runs = JoinLines(ReadJson(notebook)["cells"]![2]!["outputs"]![0]!["text"]).TrimEnd().Split('\n');

        var (exitCode, output, errors) = await CommandLine.RunAsync(_folder.Path, "run", notebook);

        Assert.True(exitCode == 0, output + errors);
        Assert.Equal(runs, output.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.Contains('@')));
    }

    private static JsonNode ReadJson(string file) => JsonNode.Parse(File.ReadAllText(file))!;

    private static string JoinLines(JsonNode? text) => text is JsonArray lines ? string.Concat(lines) : $"{text}";
}
