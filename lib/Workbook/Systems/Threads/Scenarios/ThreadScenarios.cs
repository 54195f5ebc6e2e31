using System.Collections.Concurrent;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>
/// Small programs with a few threads, each correct in most or all interleavings. All of them can be
/// explored.
/// </summary>
public static partial class ThreadScenarios
{
    /// <summary>The result of taking from an empty queue.</summary>
    internal const string NoItem = "nothing";

    /// <summary>
    /// Threads that each add 1 to the same number, a few times. An addition is two steps: read,
    /// write.
    /// </summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    /// <param name="threads">The number of threads.</param>
    /// <param name="additions">The number of additions per thread.</param>
    /// <param name="rules">
    /// Decides whether the threads lock. They lock when this is left out.
    /// </param>
    /// <param name="atLeast">
    /// The smallest acceptable sum; the total number of additions when left out.
    /// </param>
    public static ScenarioRun Add(
        Schedule schedule, int threads = 2, int additions = 3, ThreadRules? rules = null, int? atLeast = null)
    {
        var total = threads * additions;
        var minSum = atLeast ?? total;
        return PlayAdditions(schedule, threads, additions, rules, JudgeSum);

        string? JudgeSum(int sum) => sum < minSum ? $"n is {sum} after {total} additions." : null;
    }

    /// <summary>
    /// Counts how many orders lead to each sum when threads add 1 without a lock. It tries at most
    /// 100,000 orders.
    /// </summary>
    /// <inheritdoc cref="Add(Schedule, int, int, ThreadRules?, int?)"/>
    public static Table CountSums(int threads = 2, int additions = 3)
    {
        var orderCountBySum = new ConcurrentDictionary<int, int>();
        var noLockRules = ThreadRules.All with { LockSharedData = false };
        var search = Explore.Everything(
            schedule => PlayAdditions(schedule, threads, additions, noLockRules, RecordSum), runs: 100_000);

        var qualifier = search.IsComplete ? "" : "the first ";
        var title = FormattableString.Invariant(
            $"{threads} threads add 1, {additions} times each: {qualifier}{search.Runs:N0} orders");
        var rows = orderCountBySum.OrderBy(row => row.Key);
        return Table.Of(title, rows, ("final value of n", row => row.Key), ("orders", row => row.Value));

        // No sum counts as a failure here.
        string? RecordSum(int sum)
        {
            orderCountBySum.AddOrUpdate(sum, 1, (_, count) => count + 1);
            return null;
        }
    }

    /// <summary>A crawl with a thread for each link.</summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    /// <param name="web">The pages to crawl.</param>
    /// <param name="pageTime">
    /// The time per fetch; 100 ms when left out. Zero models pages that come from a cache.
    /// </param>
    public static ScenarioRun Crawl(Schedule schedule, Web web, ThreadRules? rules = null, TimeSpan? pageTime = null) =>
        new WebCrawl(web, CrawlStyle.Mutex, schedule, rules, pageTime).Play();

    /// <summary>
    /// A crawl with a coordinator, to which a thread for each page sends its links.
    /// </summary>
    /// <inheritdoc cref="Crawl"/>
    public static ScenarioRun CrawlByChannel(
        Schedule schedule, Web web, ThreadRules? rules = null, TimeSpan? pageTime = null) =>
        new WebCrawl(web, CrawlStyle.Channel, schedule, rules, pageTime).Play();

    /// <summary>
    /// A crawl of a web with cycles, a doubled link and a missing page. The seed picks the style.
    /// </summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    public static ScenarioRun TangledCrawl(Schedule schedule)
    {
        // Each row is a page, followed by its links.
        var web = new Web { { "a", "a", "b", "b", "nowhere" }, { "b", "a", "nowhere" } };
        const int styleCount = 3;
        var style = (CrawlStyle)(schedule.Seed % styleCount);
        return new WebCrawl(web, style, schedule, pageTime: TimeSpan.Zero).Play();
    }

    /// <summary>
    /// Two threads each wait for an item from a queue, and a third thread adds two items.
    /// </summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    public static ScenarioRun TwoTakers(Schedule schedule, ThreadRules? rules = null)
    {
        rules ??= ThreadRules.All;
        var threads = new ThreadGroup(schedule);
        var queue = threads.Shared("queue", new Queue<string>());
        var mutex = threads.Mutex();
        var itemAdded = threads.Condition(mutex, "filled");
        string? loser = null;
        threads.Go("T1", () => TakeItem("T1"));
        threads.Go("T2", () => TakeItem("T2"));
        threads.Go("P", PutItems);

        var result = threads.Play(
            ThreadProperties.ConditionHolds, () => loser is null ? null : $"{loser} takes from an empty queue.");
        return result.WithStory(
            step => ThreadExplanation.ExplainEmptyQueue(step, loser!),
            headline: "A thread wakes up, and its item is gone",
            explanation: "the thread checks the queue again, and goes back to sleep");

        async Task TakeItem(string name)
        {
            await mutex.Lock();
            while (await queue.Read(items => items.Count) == 0)
            {
                await itemAdded.Wait();
                if (!rules.LookAgainAfterWait) break;
            }

            var item = await queue.Take(items => items.Count > 0 ? items.Dequeue() : NoItem);
            if (item == NoItem) loser = name;
            await mutex.Unlock();
        }

        async Task PutItems()
        {
            foreach (var item in new[] { "a", "b" })
            {
                await mutex.Lock();
                await queue.Change(items => items.Enqueue(item));
                await itemAdded.Signal();
                await mutex.Unlock();
            }
        }
    }

    /// <summary>
    /// A candidate asks three servers for their votes, and waits until it has all of them.
    /// </summary>
    /// <inheritdoc cref="TwoTakers"/>
    public static ScenarioRun Votes(Schedule schedule, ThreadRules? rules = null)
    {
        rules ??= ThreadRules.All;
        var threads = new ThreadGroup(schedule);
        var votes = threads.Shared("votes", new List<string>());
        var mutex = threads.Mutex();
        var voteCounted = threads.Condition(mutex, "counted");
        foreach (var server in new[] { "s1", "s2", "s3" }) threads.Go(server, () => CastVote(server));
        return threads.Play(WaitForVotes).WithStory(
            step => ThreadExplanation.ExplainLostSignal(step, threads.Simulation),
            headline: "A wake-up signal is lost",
            explanation: "a voter needs the lock, so it can't come between the candidate's check and its sleep");

        async Task WaitForVotes()
        {
            await mutex.Lock();
            while (await votes.Read(names => names.Count) < 3) await voteCounted.Wait();
            await mutex.Unlock();
        }

        async Task CastVote(string server)
        {
            if (rules.ChangeUnderLock) await mutex.Lock();
            await votes.Change(names => names.Add(server));
            await voteCounted.Signal();
            if (rules.ChangeUnderLock) await mutex.Unlock();
        }
    }

    /// <summary>
    /// Two servers each take their own lock, and then call the other server. That call needs the
    /// other server's lock.
    /// </summary>
    /// <inheritdoc cref="TwoTakers"/>
    public static ScenarioRun TwoServers(Schedule schedule, ThreadRules? rules = null)
    {
        rules ??= ThreadRules.All;
        var threads = new ThreadGroup(schedule);
        var lockOfA = threads.Mutex("lock of A");
        var lockOfB = threads.Mutex("lock of B");
        threads.Go("A", () => CallOtherServer(lockOfA, lockOfB));
        threads.Go("B", () => CallOtherServer(lockOfB, lockOfA));
        return threads.Play().WithStory(
            ThreadExplanation.ExplainCrossedCalls,
            headline: "Two servers wait for each other",
            explanation: "a server releases its lock before it calls");

        async Task CallOtherServer(Mutex ownLock, Mutex otherLock)
        {
            await ownLock.Lock();
            if (rules.CallWithoutLock) await ownLock.Unlock();
            await otherLock.Lock();
            await otherLock.Unlock();
            if (!rules.CallWithoutLock) await ownLock.Unlock();
        }
    }

    /// <summary>A sentence on the cost of holding the lock during a fetch.</summary>
    internal static string MeasureLockedFetchCost()
    {
        var parallelMs = MeasureMilliseconds(ThreadRules.All);
        var serialMs = MeasureMilliseconds(ThreadRules.All with { FetchWithoutLock = false });
        return FormattableString.Invariant(
            $"Five pages of 100 ms take {serialMs:0} ms instead of {parallelMs:0} ms: they are fetched one at a time.");

        static double MeasureMilliseconds(ThreadRules rules) =>
            new WebCrawl(Web.Tutorial, rules: rules).Run().Time.TotalMilliseconds;
    }

    private static ScenarioRun PlayAdditions(
        Schedule schedule, int count, int additions, ThreadRules? rules, Func<int, string?> judgeSum)
    {
        if (count < 1 || additions < 0)
            throw new ArgumentException($"{count} threads cannot add 1 {additions} times; give 1 thread or more.");

        rules ??= ThreadRules.All;
        var threads = new ThreadGroup(schedule);
        var n = threads.Shared("n", 0);
        var mutex = threads.Mutex();
        for (var thread = 0; thread < count; thread++) threads.Go(AddOnes);
        return threads.Play(ThreadProperties.Atomicity, () => judgeSum(n.Value));

        async Task AddOnes()
        {
            for (var addition = 0; addition < additions; addition++)
            {
                if (rules.LockSharedData) await mutex.Lock();
                var value = await n.Read();
                await n.Write(value + 1);
                if (rules.LockSharedData) await mutex.Unlock();
            }
        }
    }
}
