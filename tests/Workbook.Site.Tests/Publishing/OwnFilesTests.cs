using Workbook.Kernel.Files;
using Workbook.Site.Publishing;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>A render loses no file that a person has added to the site, or edited.</summary>
public sealed class OwnFilesTests : IDisposable
{
    private static readonly string[] Additions =
        ["slides.html", "my-lab.ipynb", "files/notes.pdf", "assets/logo.png", "assets/run/my.js", ".git/HEAD"];

    private readonly SmallRepository _repository = new();
    private readonly List<string> _reports = [];

    public OwnFilesTests()
    {
        AddLecture("01-one", "1");
        AddLecture("02-two", "2");
    }

    private string SetAside => Path.Combine(_repository.Root, SetAsideFolder.Name);

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Added_files_stay_and_nothing_is_set_aside()
    {
        await RenderAsync();
        WriteIntoSite(Additions);

        await RenderAsync();
        WithdrawLecture("02-two");
        await RenderAsync();

        Assert.All(Additions, name => Assert.Equal("mine", _repository.ReadSite(name)));
        Assert.Empty(Directory.GetFiles(_repository.Site, "02-two*"));
        Assert.False(Directory.Exists(SetAside));
        Assert.Empty(_reports);
    }

    [Theory]
    [InlineData("01-one.ipynb")]
    [InlineData("01-one.html")]
    [InlineData("assets/tasks.js")]
    public async Task Every_edit_is_set_aside_in_a_folder_of_its_own(string name)
    {
        await RenderAsync();
        var original = _repository.ReadSite(name);

        foreach (var text in (string[])["first", "second"])
        {
            _repository.Write($"site/{name}", text);
            await RenderAsync();
        }

        Assert.Equal(original, _repository.ReadSite(name));
        Assert.Equal(("first", "second"), (ReadSetAside($"1/{name}"), ReadSetAside($"2/{name}")));
        Assert.Contains(Path.Combine(SetAside, "2"), _reports[1]);
        Assert.Equal("*\n", ReadSetAside(".gitignore"));
        Assert.Equal(2, _repository.Started);
    }

    [Fact]
    public async Task An_edited_page_leaves_the_site_when_it_is_withdrawn()
    {
        await RenderAsync();
        WriteIntoSite("02-two.html");
        WithdrawLecture("02-two");

        await RenderAsync();

        Assert.Empty(Directory.GetFiles(_repository.Site, "02-two*"));
        Assert.Equal("mine", ReadSetAside("1/02-two.html"));
    }

    [Fact]
    public async Task A_render_of_one_page_takes_no_edit_of_another_for_its_own()
    {
        await RenderAsync();
        AddLecture("02-two", "22");
        WriteIntoSite("02-two.ipynb");

        await RenderAsync("01-one");

        Assert.NotEqual("mine", _repository.ReadSite("02-two.ipynb"));
        Assert.Equal("mine", ReadSetAside("1/02-two.ipynb"));
    }

    [Fact]
    public async Task No_old_page_is_kept_after_the_settings_have_changed()
    {
        await RenderAsync();
        AddLecture("02-two", "var renewed = 2;");
        File.AppendAllText(Path.Combine(_repository.Root, "notebooks", "course.yml"), "# changed\n");

        await RenderAsync("01-one");

        Assert.Contains("renewed", _repository.ReadSite("02-two.html"));
    }

    [Theory]
    [InlineData("`workbook render` replaces the pages and notebooks here, and the folders assets, files and source.")]
    [InlineData("[[\"01-one.html\",\"0123\"],")]
    public async Task A_site_without_a_whole_list_is_set_aside_once(string marker)
    {
        await RenderAsync();
        _repository.Write($"site/{SiteFolder.Marker}", marker);
        WriteIntoSite(Additions);
        WithdrawLecture("02-two");

        await RenderAsync();
        AddLecture("01-one", "11");
        await RenderAsync();

        Assert.All(Additions[..^1], name => Assert.Equal("mine", ReadSetAside($"1/{name}")));
        Assert.Equal("mine", _repository.ReadSite(".git/HEAD"));
        Assert.Empty(Directory.GetFiles(_repository.Site, "02-two*"));
        Assert.Single(_reports);
    }

    [Fact]
    public async Task An_unfinished_site_knows_its_own_files_too()
    {
        _repository.Gate = _ => _repository.Started == 2 ? throw new OperationCanceledException() : Task.CompletedTask;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => RenderAsync());
        Assert.True(File.Exists(Path.Combine(_repository.Site, "01-one.html")));
        WriteIntoSite([.. Additions, "02-two.ipynb"]);
        WithdrawLecture("01-one");

        await RenderAsync();

        Assert.All(Additions, name => Assert.Equal("mine", _repository.ReadSite(name)));
        Assert.Empty(Directory.GetFiles(_repository.Site, "01-one*"));
        Assert.Equal(["02-two.ipynb"], WrittenFiles.ListFiles(Path.Combine(SetAside, "1")));
        Assert.Equal("mine", ReadSetAside("1/02-two.ipynb"));
    }

    private void AddLecture(string name, string code) =>
        _repository.Add(name, (Text($"# Title of {name}"), null), (Code("c", code), Ran("c")));

    private void WithdrawLecture(string name) =>
        File.Delete(Path.Combine(_repository.Root, "notebooks", $"{name}.ipynb"));

    private void WriteIntoSite(params string[] names)
    {
        foreach (var name in names) _repository.Write($"site/{name}", "mine");
    }

    private string ReadSetAside(string name) => File.ReadAllText(Path.Combine(SetAside, name));

    private Task<RenderResult> RenderAsync(params string[] only) => _repository.RenderAsync(
        options => options with { Only = only, Jobs = 1, Reader = new(), ReportSetAside = _reports.Add });
}
