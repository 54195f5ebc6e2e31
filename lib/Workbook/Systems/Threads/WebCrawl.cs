using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>The lecture's three crawlers.</summary>
public enum CrawlStyle
{
    /// <summary>One page after the other, depth first.</summary>
    Serial,

    /// <summary>
    /// A thread for each link. They share the set of pages that were fetched, under a lock.
    /// </summary>
    Mutex,

    /// <summary>
    /// A thread for each new page. It sends its links to a coordinator, which alone knows what was
    /// fetched.
    /// </summary>
    Channel,
}

/// <summary>The result of a crawl.</summary>
/// <param name="Style">The crawler that was used.</param>
/// <param name="Fetches">The number of fetches, including repeated ones.</param>
/// <param name="Time">The crawl's length in virtual time, to the millisecond.</param>
/// <param name="Threads">The number of threads, including the main thread.</param>
public sealed record CrawlRun(CrawlStyle Style, int Fetches, TimeSpan Time, int Threads);

/// <summary>
/// Fetches each page of a web once, as the lecture's <c>crawler.go</c> does. Every fetch takes
/// time, even for a missing page.
/// </summary>
public sealed partial class WebCrawl
{
    private readonly Web _web;
    private readonly CrawlStyle _style;
    private readonly ThreadRules _rules;
    private readonly TimeSpan _pageTime;
    private readonly List<string> _fetches = [];

    /// <summary>
    /// The crawler's own set of pages. The list above only records what it really did.
    /// </summary>
    private readonly Shared<HashSet<string>> _fetched;
    private readonly Mutex _lock;
    private readonly Channel<IReadOnlyList<string>> _linkLists;

    /// <summary>A crawl that has not begun.</summary>
    /// <param name="web">The pages to crawl.</param>
    /// <param name="style">The crawler to use.</param>
    /// <param name="seed">Decides which thread is next. 1 when left out.</param>
    /// <param name="rules">The rules; all when left out.</param>
    /// <param name="pageTime">The time per fetch; 100 ms when left out.</param>
    public WebCrawl(
        Web web,
        CrawlStyle style = CrawlStyle.Mutex,
        Schedule? seed = null,
        ThreadRules? rules = null,
        TimeSpan? pageTime = null)
    {
        _web = web;
        _style = style;
        _rules = rules ?? ThreadRules.All;
        _pageTime = pageTime ?? 100.Milliseconds();
        Threads = new ThreadGroup(seed);
        _fetched = Threads.Shared("fetched", new HashSet<string>());
        _lock = Threads.Mutex();
        _linkLists = Threads.Channel<IReadOnlyList<string>>("lists");
    }

    /// <summary>The threads of the crawl.</summary>
    public ThreadGroup Threads { get; }

    /// <summary>The fetched pages in order, including repeats.</summary>
    public IReadOnlyList<string> Fetches => _fetches;

    /// <summary>Crawls a web in each style.</summary>
    public static IReadOnlyList<CrawlRun> Compare(Web web) =>
        [.. Enum.GetValues<CrawlStyle>().Select(style => new WebCrawl(web, style).Run())];

    /// <summary>Runs the crawl.</summary>
    /// <exception cref="SimulationException">The threads are deadlocked.</exception>
    public CrawlRun Run()
    {
        Threads.Run(RunMainThread);
        var time = TimeSpan.FromMilliseconds(Math.Round(Threads.Time.TotalMilliseconds));
        return new(_style, _fetches.Count, time, Threads.Threads.Count);
    }

    private Task RunMainThread() => _style switch
    {
        CrawlStyle.Serial => Serial(_web.First),
        CrawlStyle.Mutex => ConcurrentMutex(_web.First),
        _ => ConcurrentChannel(_web.First),
    };

    // The three crawlers have the names that they have in crawler.go.

    private async Task Serial(string url)
    {
        if (!_fetched.Value.Add(url)) return;
        var links = await Fetch(url);
        foreach (var link in links ?? []) await Serial(link);
    }

    private async Task ConcurrentMutex(string url)
    {
        IReadOnlyList<string>? links = null;
        if (_rules.LockSharedData) await _lock.Lock();
        var isNew = !await _fetched.Read(pages => pages.Contains(url));
        if (isNew) await _fetched.Change(pages => pages.Add(url));
        if (isNew && !_rules.FetchWithoutLock) links = await Fetch(url);
        if (_rules.LockSharedData) await _lock.Unlock();
        if (!isNew) return;
        if (_rules.FetchWithoutLock) links = await Fetch(url);

        var children = Threads.WaitGroup($"links of {url}");
        foreach (var link in links ?? [])
        {
            if (_rules.CountBeforeStart) await children.Add(1);
            Threads.Go($"{url}→{link}", async () =>
            {
                if (!_rules.CountBeforeStart) await children.Add(1);
                await ConcurrentMutex(link);
                await children.Done();
            });
        }

        await children.Wait();
    }

    private async Task ConcurrentChannel(string url)
    {
        // A separate thread sends the first list, because a sender waits for a receiver, and this
        // thread is the only receiver.
        Threads.Go("first", () => _linkLists.Send([url]));
        var knownPages = new HashSet<string>();

        // Each worker sends one list, so each list means that one worker has finished.
        for (var workers = 1; workers > 0; workers--)
        {
            foreach (var link in await _linkLists.Receive())
            {
                if (!knownPages.Add(link)) continue;
                workers++;
                Threads.Go(link, () => RunWorker(link));
            }
        }
    }

    private async Task RunWorker(string url)
    {
        var links = await Fetch(url);
        if (links is not null || _rules.AnswerAlways) await _linkLists.Send(links ?? []);
    }

    private async Task<IReadOnlyList<string>?> Fetch(string url)
    {
        _fetches.Add(url);
        await Threads.Sleep(_pageTime);
        return _web.LinksOf(url);
    }
}
