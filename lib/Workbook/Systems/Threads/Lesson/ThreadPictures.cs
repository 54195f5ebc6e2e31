using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>Pictures of threads: their steps as a table or as strips, and a crawl.</summary>
public static class ThreadPictures
{
    private const int MaxTableRows = 60;
    private const int MaxTurnsWithLongLabels = 6;

    /// <summary>
    /// Runs two threads that each add 1 to n, interleaved in the order you choose, and draws them.
    /// </summary>
    /// <param name="order">
    /// The thread that takes each step: <c>1212</c>. A thread's steps alternate between reading n
    /// and writing it. Spaces are ignored.
    /// </param>
    /// <exception cref="ArgumentException">The order has other characters, or is empty.</exception>
    public static StripDiagram DrawInterleaving(string order)
    {
        var turns = order.Replace(" ", "");
        if (turns.Length == 0 || turns.Any(turn => turn is not ('1' or '2')))
            throw new ArgumentException("Write the order as the digits 1 and 2, such as “1212”.", nameof(order));

        var hasShortLabels = turns.Length > MaxTurnsWithLongLabels;
        var readLabel = hasShortLabels ? "r" : "reads ";
        var writeLabel = hasShortLabels ? "w" : "writes ";
        List<StripCell>[] steps = [[], []];
        List<StripCell> values = [];
        var n = 0;
        var lastReadByThread = new int[2];
        foreach (var (time, turn) in turns.Index())
        {
            var thread = turn == '1' ? 0 : 1;
            var isRead = steps[thread].Count % 2 == 0;
            var isStaleWrite = !isRead && lastReadByThread[thread] != n;
            if (isRead) lastReadByThread[thread] = n;
            else n = lastReadByThread[thread] + 1;

            var label = isRead ? readLabel : writeLabel;
            var accent = isStaleWrite ? Accent.Culprit : Accent.Normal;
            steps[thread].Add(new(time, time + 1, $"{label}{n}", Hue: thread, accent));
            values.Add(new(time, time + 1, $"{n}"));
        }

        var additionCount = steps.Sum(cells => cells.Count / 2);
        var hasStaleWrite = steps.Any(cells => cells.Exists(cell => cell.Accent == Accent.Culprit));
        var title = $"After {Words.Count(additionCount, "addition")}, n is {n}";
        return new(title, [new("T1", steps[0]), new("T2", steps[1]), new("n", values)])
        {
            Ticks = [(turns.Length, "time →")],
            Note = hasStaleWrite ? "A red write is based on an outdated read." : "",
        };
    }

    /// <summary>Crawls the lecture's web, and draws which links led to a fetch.</summary>
    public static BoxDiagram DrawTutorialCrawl()
    {
        var crawl = new WebCrawl(Web.Tutorial);
        crawl.Run();

        // A thread is named after the link that it follows. It changes the set of fetched pages
        // only if it goes on to fetch its page.
        var fetchers = crawl.Threads.Simulation.Trace.Records
            .Where(step => step.Event is StepTaken { Kind: StepKind.Change })
            .Select(step => step.Node.Name).ToHashSet();

        // Each box has its page's name, and its x and y in the picture.
        DiagramBox[] pages =
        [
            new("/", 1.5, 0, "start"), new("pkg", 1.5, 1.5), new("cmd", 3.5, 1.5, "missing"),
            new("fmt", 0, 3), new("os", 3, 3),
        ];
        var links =
            from page in Web.Tutorial
            from link in Web.Tutorial.LinksOf(page)!
            let isFetch = fetchers.Contains($"{page}→{link}")
            select new DiagramLink(page, link, Accent: isFetch ? Accent.Strong : Accent.Pale);
        return new("Five pages and their links", pages, links)
        {
            Note = "A thick link leads the crawler to a new page. A faint link leads to a page that it already knows.",
        };
    }

    /// <summary>
    /// The steps of a run, with a column for each thread that took a step. For a long run, only the
    /// last steps are shown.
    /// </summary>
    public static Table ListSteps(this ThreadGroup threads)
    {
        var notes = threads.Simulation.Trace.Records.Where(record => record.Kind == TraceKind.Note);
        var allSteps = notes.Select((record, index) => new Row(index + 1, record.Node, record.Text)).ToList();
        var shownSteps = allSteps.TakeLast(MaxTableRows).ToList();
        var title = "Step by step";
        if (shownSteps.Count < allSteps.Count)
            title = FormattableString.Invariant($"{title} (the last {MaxTableRows} of {allSteps.Count:N0} steps)");

        var columns = shownSteps.Select(step => step.Thread)
            .Distinct()
            .OrderBy(thread => allSteps.FindIndex(step => step.Thread == thread));
        return Table.Of<Row>(title, shownSteps, [("step", step => step.Step), .. columns.Select(CreateColumn)]);

        static (string, Func<Row, object?>) CreateColumn(NodeId thread) =>
            (thread.Name, step => step.Thread == thread ? step.Text : "");
    }

    private sealed record Row(int Step, NodeId Thread, string? Text);
}
