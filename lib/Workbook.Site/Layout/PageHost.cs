using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Site.Notebooks;
using Workbook.Site.Pages;
using Workbook.Site.Running;
using Workbook.Site.Running.Host;
using Workbook.Site.Sources;

namespace Workbook.Site.Layout;

/// <summary>
/// The inside of a page process. It reads what people wrote and lays it out, one request at a time.
/// </summary>
internal sealed class PageHost
{
    internal const string TooDeep = "something in it is nested too deep";
    internal const string TooLarge = "it exceeds the memory limit for a page";

    private static readonly CSharpParseOptions Script = new(LanguageVersion.Latest, kind: SourceCodeKind.Script);

    private SourceTree? _tree;
    private SourceLinks? _links;
    private SourceReader? _sources;
    private GlossaryWords? _words;

    /// <summary>
    /// Answers requests until the pipe closes. This thread notices that even during a long answer.
    /// </summary>
    internal void Serve(MessagePipe<PageReport, PageRequest> pipe)
    {
        Task? warm = null;
        while (pipe.Receive() is { } request)
        {
            // A request for a card is followed by one for a page, once the notebook has run.
            if (request is ReadCard) warm ??= Task.Run(WarmUpAsync);
            _ = Task.Run(async () => pipe.Send(await AnswerAsync(request)));
        }
    }

    private static async Task WarmUpAsync()
    {
        var notebook = new Notebook(
            Path.Combine(AppContext.BaseDirectory, "warm.ipynb"), [new Cell("up", CellKind.Code, "1", [])]);
        var run = new NotebookRun([], TimeSpan.Zero);
        var card = LectureReader.Card(notebook, run);
        await PageRenderer.RenderAsync(
            new SiteMap([card], SiteAssets.Version, null), LectureReader.Page(card, notebook, run, []));
    }

    private async Task<PageReport> AnswerAsync(PageRequest request)
    {
        var answer = await TryAsync(request);
        if (answer is not PageFails fails || request is not NotebookRequest whole) return answer;
        foreach (var cell in whole.Notebook.Cells)
        {
            if (await TryAsync(whole with { Notebook = whole.Notebook with { Cells = [cell] } }) is PageFails alone)
                return new PageFails($"{alone.Reason}, in the cell that begins with “{Beginning(cell.Source)}”");
        }

        return fails;
    }

    private async Task<PageReport> TryAsync(PageRequest request)
    {
        try
        {
            return request switch
            {
                ReadCard asked =>
                    new CardIsRead(LectureReader.Card(asked.Notebook, new NotebookRun([], TimeSpan.Zero))),
                ReadText asked => new TextIsRead(CourseText.Parse(asked.Text)),
                LayOutLecture asked => new PageIsLaidOut(await LayOutAsync(asked)),
                LayOutCoursePage asked => new PageIsLaidOut(await CourseLayout.LayOutAsync(asked)),
                LayOutSource asked => new PageIsLaidOut(await LayOutAsync(asked)),
                ReadCell asked =>
                    new CellIsRead([.. SkippedCells.Declared(CSharpSyntaxTree.ParseText(asked.Source, Script))]),
                _ => throw new ArgumentException($"Unknown request: {request.GetType().Name}."),
            };
        }
        catch (Exception error)
        {
            return new PageFails(error switch
            {
                InsufficientExecutionStackException => TooDeep,
                OutOfMemoryException => TooLarge,
                // Markdig counts for itself how deep it is.
                ArgumentException when error.Message.Contains("too deeply nested", StringComparison.Ordinal) => TooDeep,
                _ => error.Message.TrimEnd('.'),
            });
        }
    }

    private static string Beginning(string source)
    {
        const int enough = 40;
        var line = source.Trim().Split('\n')[0];
        return line.Length <= enough ? line : line[..enough] + "…";
    }

    private async Task<LaidOutPage> LayOutAsync(LayOutLecture asked)
    {
        Enter(asked.Sources);
        if (_words?.Glossary.Version != asked.Glossary?.Version)
            _words = asked.Glossary is { } glossary ? new GlossaryWords(glossary) : null;
        var page = LectureReader.Page(
            asked.Card, asked.Notebook, asked.Run, asked.Site.Lectures.Select(card => card.Name), _links, _words);
        return new LaidOutPage(await PageRenderer.RenderAsync(asked.Site, page), page.Search, page.Mentions)
        {
            Scripts = page.Scripts,
            Links = page.Links,
        };
    }

    private async Task<LaidOutPage> LayOutAsync(LayOutSource asked)
    {
        Enter(asked.Sources);
        var page = SourcePlace.IsGuide(asked.Path)
            ? GuideReader.Read(asked.Path, asked.Code, asked.Site.Lectures.Select(card => card.Name))
            : Path.GetExtension(asked.Path) == ".cs" ? _sources!.Read(asked.Path, asked.Code)
            : SourcePage.Plain(asked.Path, asked.Code, null);
        return new LaidOutPage(await PageRenderer.RenderSourceAsync(asked.Site, page, asked.Users), page.Search, []);
    }

    /// <summary>The information about the sources is valid for one render.</summary>
    private void Enter(SourceTree tree)
    {
        if (_tree == tree) return;
        (_tree, _links, _sources) = (tree, new SourceLinks(tree.Root), new SourceReader(tree.Root));
    }
}
