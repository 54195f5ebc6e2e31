using System.Buffers.Binary;
using System.Net;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Publishing;
using Workbook.Site.Tests.Running;
using Workbook.Tests.Conventions;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Publishing;

/// <summary>A site on a host: previews of links, the sitemap and the license.</summary>
public sealed class SharingTests : IDisposable
{
    private const string Address = "https://example.org/a&b/";

    private readonly SmallRepository _repository = new();

    public SharingTests()
    {
        _repository.Write("lib/Log.cs", "/// <summary>\n/// A log\n/// of entries.\n/// </summary>\nclass Log;");
        _repository.Write("lib/README.md", "# Logs\n\nSomebody, A paper, 2004.");
        _repository.Add(
            "01-a",
            (Text("# A\n\n*Lecture 1. Somebody, [A paper](https://example.org), 2004.*"), null),
            (Text("Servers \"fail\".\n\n[log](../lib/Log.cs), [guide](../lib/README.md)"), null));
        _repository.Add("02-课 #", (Text("# No prose"), null));
    }

    private static string[] Pages =>
    [
        "01-a.html", "02-课 #.html", "index.html", "license.html", "source/lib/Log.cs.html",
        "source/lib/README.md.html",
    ];

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Every_page_has_a_description_a_picture_and_an_icon_even_without_an_address()
    {
        await _repository.RenderAsync();

        Assert.Equal(
            [
                "Servers \"fail\".", "A course.", "A course.", CoursePage.License.Summary,
                "The file lib/Log.cs of the workbook. A log of entries.",
                "The guide “Logs” in lib/README.md of the workbook.",
            ],
            Pages.Select(page => Head(page, "description")));
        Assert.All(Pages, page =>
        {
            Assert.Equal(Head(page, "description"), Head(page, "og:description"));
            Assert.Contains("The 6.824 Workbook", Head(page, "og:title"));
            Assert.Equal("summary_large_image", Head(page, "twitter:card"));
            Assert.Equal(
                $"{Head(page, "og:image:width")}x{Head(page, "og:image:height")}", SizeOf(page, "og:image"));
            Assert.Equal("180x180", SizeOf(page, "apple-touch-icon"));
            Assert.Null(Head(page, "canonical"));
        });
        Assert.Equal("", _repository.ReadSite(".nojekyll"));
    }

    [Fact]
    public async Task All_pages_and_the_sitemap_follow_the_address_even_when_pages_are_cached_or_kept()
    {
        await _repository.RenderAsync();
        await RenderAsync(Address);
        AssertAt(Address);

        // Without the cache, the page that is not asked for is kept.
        await _repository.RenderAsync(options => options with
        {
            Address = SiteAddress.Parse("http://other.example/"),
            Only = ["02-课 #"],
            IgnoresCache = true,
        });
        AssertAt("http://other.example/");

        await _repository.RenderAsync(options => options with { Only = ["02-课 #"] });
        Assert.All(Pages, page => Assert.DoesNotContain("other.example", _repository.ReadSite(page)));
        Assert.False(File.Exists(Path.Combine(_repository.Site, "sitemap.xml")));
        Assert.Equal(3, _repository.Started);
    }

    [Theory]
    [InlineData("https://name.github.io", "https://name.github.io/")]
    [InlineData("HTTPS://Name.github.io/6.824", "https://name.github.io/6.824/")]
    [InlineData("http://localhost:8000/my course/index.html", "http://localhost:8000/my%20course/")]
    public void An_address_names_a_folder(string text, string url) => Assert.Equal(url, SiteAddress.Parse(text).Url);

    [Theory]
    [InlineData("")]
    [InlineData("name.github.io/course")]
    [InlineData("/course")]
    [InlineData("C:\\site")]
    [InlineData("javascript:alert(1)")]
    [InlineData("https://name:secret@example.org/")]
    [InlineData("https://example.org/?page=1")]
    [InlineData("https://example.org/#top")]
    public void Any_other_address_is_refused(string text) =>
        Assert.Throws<CommandException>(() => SiteAddress.Parse(text));

    [Fact, Slow]
    public async Task The_command_takes_an_address_and_refuses_a_wrong_one_in_a_sentence()
    {
        var (code, _, errors) = await CommandLine.RunAsync(_repository.Root, "render", "--url", "example.org");
        Assert.Equal(2, code);
        Assert.StartsWith("--url takes an address like https://", Assert.Single(errors.Trim().Split('\n')));
        Assert.False(Directory.Exists(_repository.Site));

        await CommandLine.RunAsync(_repository.Root, "render", "--url", Address);
        AssertAt(Address);
    }

    [Fact]
    public async Task Every_page_leads_to_the_license_and_the_notices_and_says_that_it_is_not_MITs()
    {
        await _repository.RenderAsync();

        var license = WebUtility.HtmlDecode(_repository.ReadSite("license.html")).ReplaceLineEndings("\n");
        Assert.Contains(File.ReadAllText(Path.Combine(Repository.Root, "LICENSE")).Trim(), license);
        var texts = File.ReadAllText(Path.Combine(Repository.Root, "data", "NOTICES.md")).Split("```text\n")[1..];
        Assert.All(texts, text => Assert.Contains(text.Split("\n```")[0], license));
        Assert.All(
            Regex.Matches(license, "href=\"(?:license.html)?#([^\"]+)"),
            link => Assert.Contains($" id=\"{link.Groups[1]}\"", license));
        Assert.All(Pages.Append("404.html"), page =>
        {
            var foot = _repository.ReadSite(page).Split("<footer class=\"site-foot\">")[1];
            var up = page.Contains('/') ? "../../" : "";
            Assert.Contains("not MIT's own", foot);
            Assert.Contains($"href=\"{up}license.html\"", foot);
            Assert.Contains($"href=\"{up}license.html#third-party-notices\"", foot);
        });
    }

    [Theory]
    [InlineData("*Lecture 5. Ongaro, \"[Raft](https://example.org)\", 2014.*\n\nText.", "Text.")]
    [InlineData("_[Lecture 5](05-raft.ipynb)_ · _2014_.\n\n![A log](log.png)\n\nText.", "Text.")]
    [InlineData("*Raft* elects a leader.", "Raft elects a leader.")]
    [InlineData("**A bold start.**", "A bold start.")]
    public void A_summary_skips_bylines_and_pictures(string text, string summary) =>
        Assert.Equal(summary, MarkdownText.FindTitleAndSummary([text]).Summary);

    [Fact, Slow]
    public void Each_notebook_of_the_course_has_a_description_of_its_own_that_is_no_citation()
    {
        var summaries = Directory.GetFiles(Path.Combine(Repository.Root, "notebooks"), "*.ipynb")
            .Select(file => LectureReader.CreateCard(NotebookFile.Read(file), new NotebookRun([], default)).Summary)
            .ToList();

        Assert.Distinct(summaries);
        Assert.All(summaries, summary => Assert.Matches(@"^(?!Lecture|Edition)(?!.*\b(19|20)\d\d\.$).{80}", summary));
    }

    private void AssertAt(string site)
    {
        string[] own =
        [
            "01-a.html", "02-%E8%AF%BE%20%23.html", "", "license.html", "source/lib/Log.cs.html",
            "source/lib/README.md.html",
        ];
        var expected = own.Select(page => site + page).ToList();
        Assert.Equal(expected, Pages.Select(page => Head(page, "canonical")));
        Assert.Equal(expected, Pages.Select(page => Head(page, "og:url")));
        Assert.All(Pages, page => Assert.Equal(site + "assets/preview.png", Head(page, "og:image")));
        Assert.Equal(
            expected, XDocument.Parse(_repository.ReadSite("sitemap.xml")).Root!.Elements().Select(url => url.Value));
        Assert.Contains($"href=\"{WebUtility.HtmlEncode(site)}index.html\"", _repository.ReadSite("404.html"));
    }

    private Task<RenderResult> RenderAsync(string address, params string[] only) =>
        _repository.RenderAsync(options => options with { Address = SiteAddress.Parse(address), Only = only });

    /// <summary>The value of a page's one element of that name; null without it.</summary>
    private string? Head(string page, string name) =>
        Regex.Matches(_repository.ReadSite(page), $"<(?:meta|link) \\w+=\"{name}\" \\w+=\"([^\"]*)\"")
            .Select(element => WebUtility.HtmlDecode(element.Groups[1].Value)).SingleOrDefault();

    /// <summary>The size of the PNG that an element of a page's head names.</summary>
    private string SizeOf(string page, string name)
    {
        var png = File.ReadAllBytes(Path.Combine(_repository.Site, Path.GetDirectoryName(page)!, Head(page, name)!));
        Assert.Equal("PNG"u8, png.AsSpan(1, 3));
        return string.Join('x', png[16..24].Chunk(4).Select(number => BinaryPrimitives.ReadInt32BigEndian(number)));
    }
}
