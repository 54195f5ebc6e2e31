using System.IO.Compression;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Markdig;
using Workbook.Kernel.Jupyter;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Tests.Pages;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Jupyter;

/// <summary>
/// The extension as it is packed. Its scripts get the course's notebooks in a browser, through the
/// few calls of VS Code that they use.
/// </summary>
[Slow]
public sealed class VsCodeExtensionTests(SiteInBrowser site) : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    private static IEnumerable<string> Notebooks =>
        Directory.EnumerateFiles(Path.Combine(Repository.Root, "notebooks"), "*.ipynb");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Install_offers_the_extension_and_uninstall_takes_it_back()
    {
        using var jupyter = new JupyterFolder();
        var file = Path.Combine(Path.GetDirectoryName(jupyter.Spec)!, "workbook.vsix");

        Assert.Contains($"code --install-extension \"{file}\"", (await jupyter.WorkbookAsync("install")).Output);
        Assert.True(File.Exists(file));
        Assert.Contains(
            "code --uninstall-extension workbook-for-6824.folds", (await jupyter.WorkbookAsync("uninstall")).Output);
        Assert.False(Directory.Exists(Path.GetDirectoryName(file)));
    }

    /// <summary>VS Code recognizes an update by its version.</summary>
    [Fact]
    public void The_extension_has_the_version_of_the_workbook()
    {
        var file = Path.Combine(Repository.Root, ".vscode/extensions/workbook/package.json");
        var package = JsonNode.Parse(File.ReadAllText(file))!;

        Assert.Equal(typeof(VsCodeExtension).Assembly.GetName().Version!.ToString(3), (string?)package["version"]);
    }

    [Fact]
    public void The_task_and_the_container_run_the_command_of_the_guide()
    {
        var task = JsonNode.Parse(Text(".vscode/tasks.json"))!["tasks"]![0]!;
        var container = JsonNode.Parse(Text(".devcontainer/devcontainer.json"))!;
        var command = $"{task["command"]} {Words(task["args"])}";

        Assert.Equal(command, Words(container["postCreateCommand"]));
        Assert.Contains($"{command}\n", Text("data/guides/studying.md"));
        Assert.Contains((string)task["label"]!, Text("README.md"));

        static string Text(string file) => File.ReadAllText(Path.Combine(Repository.Root, file));
        static string Words(JsonNode? words) => string.Join(' ', words!.AsArray().GetValues<string>());
    }

    [Fact]
    public void The_package_holds_the_files_that_it_names_and_no_others()
    {
        var files = Packed();
        var package = JsonNode.Parse(files["extension/package.json"])!;
        var identity = XDocument.Parse(files["extension.vsixmanifest"]).Descendants()
            .Single(element => element.Name.LocalName == "Identity");
        string[] named =
        [
            "[Content_Types].xml", "extension.vsixmanifest", "extension/package.json", $"extension/{package["main"]}",
            $"extension/{package["contributes"]!["notebookRenderer"]![0]!["entrypoint"]!["path"]}",
            .. Regex.Matches(string.Concat(files.Values), @"require\(""\./(.+?)""\)")
                .Select(required => $"extension/{required.Groups[1].Value}"),
        ];

        Assert.Equal(named.Distinct().Order(), files.Keys.Order());
        Assert.Equal(VsCodeExtension.Id, $"{identity.Attribute("Publisher")!.Value}.{identity.Attribute("Id")!.Value}");
        Assert.All(files.Keys.Except(["[Content_Types].xml"]),
            name => Assert.Contains($"Extension=\"{Path.GetExtension(name)}\"", files["[Content_Types].xml"]));
    }

    [Fact]
    public async Task The_extension_folds_the_same_code_as_JupyterLab_and_only_once()
    {
        var everyTag = NotebookFile.Format(
            new Notebook("n.ipynb", [.. CellTag.All.Select(tag => new Cell(tag, CellKind.Code, "1", [tag]))]));
        var script = Packed()["extension/folds.js"];
        await using var open = await site.OpenServedAsync(new Uri("about:blank"));

        foreach (var json in Notebooks.Select(File.ReadAllText).Append(everyTag))
        {
            // A reader's own notebook may have tags alone.
            var opened = json == everyTag ? json.Replace("source_hidden", "other", StringComparison.Ordinal) : json;
            var folded = await open.Page.EvaluateAsync<int[]>("""
                async ([script, json]) => {
                  const cells = JSON.parse(json).cells.map(
                    ({ cell_type, metadata }, index) => ({ kind: cell_type, metadata: { metadata }, index }));
                  const editor = { visibleRanges: [], notebook: { getCells: () => cells } };
                  const folded = [], listeners = [], exports = {}, listen = listener => listeners.push(listener);
                  new Function("require", "exports", script)(() => ({
                    NotebookCellKind: { Code: "code" },
                    commands: { executeCommand: (_, { ranges }) =>
                      editor.visibleRanges.length && folded.push(...ranges.map(range => range.start)) },
                    window: { activeNotebookEditor: editor,
                      onDidChangeActiveNotebookEditor: listen, onDidChangeNotebookEditorVisibleRanges: listen },
                  }), exports);
                  await exports.activate({ subscriptions: [] });
                  editor.visibleRanges.push({});
                  for (const listener of listeners) await listener();
                  return folded;
                }
                """, new[] { script, opened });

            Assert.Equal(
                from cell in JsonNode.Parse(json)!["cells"]!.AsArray().Index()
                where cell.Item!["metadata"]!["jupyter"]?["source_hidden"] is not null
                select cell.Index,
                folded);
        }
    }

    [Fact]
    public async Task Every_prediction_hides_its_answer_until_a_click_and_then_shows_all_reasons()
    {
        var cells = Notebooks.SelectMany(file => NotebookFile.Read(file).Cells).Where(Prediction.IsPrediction).ToList();
        var texts = JsonSerializer.Serialize(cells.Select(cell => Markdown.ToHtml(cell.Source)));
        await using var open = await site.OpenServedAsync(new Uri("about:blank"));

        var seen = await open.Page.EvaluateAsync<string[]>("""
            async ([script, texts]) => {
              const markdown = { render: html => html };
              const { activate } = await import(`data:text/javascript,${encodeURIComponent(script)}`);
              await activate({ getRenderer: async () => ({ extendMarkdownIt: extend => extend(markdown) }) });
              const render = (html, ...tags) =>
                markdown.render(html, { outputItem: { metadata: { metadata: { tags } } } });
              return JSON.parse(texts).map(html => {
                if (render(html) !== html) return "changed without the tag";
                const host = document.body.appendChild(document.createElement("div"));
                const cell = host.attachShadow({ mode: "open" });
                cell.innerHTML = `<div>${render(html, "prediction")}</div>`;
                const look = () => (cell.firstChild.innerText.match(/[✓✗](?= (Right|Wrong))/g) ?? []).join("");
                const looks = [look()];
                for (const summary of cell.querySelectorAll("summary")) {
                  summary.click();
                  looks.push(look());
                  summary.click();
                }
                host.remove();
                return looks.join(" ");
              });
            }
            """, new[] { Packed()["extension/predictions.js"], texts });

        Assert.NotEmpty(seen);
        Assert.Equal(
            from choices in cells.Select(cell => Prediction.Of(cell).Choices)
            let marks = string.Concat(choices.Select(choice => choice.IsRight ? '✓' : '✗'))
            select string.Join(' ', Enumerable.Repeat(marks, choices.Count).Prepend("")),
            seen);
    }

    private Dictionary<string, string> Packed()
    {
        var file = Path.Combine(_folder.Path, "workbook.vsix");
        VsCodeExtension.Write(File.Create(file));
        using var zip = ZipFile.OpenRead(file);
        return zip.Entries.ToDictionary(entry => entry.FullName, entry =>
        {
            using var text = new StreamReader(entry.Open());
            return text.ReadToEnd();
        });
    }
}
