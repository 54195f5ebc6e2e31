namespace Workbook.Threads;

/// <summary>
/// The rules for threads that share memory. Switch one off, and look for an order that goes wrong.
/// “L2” refers to lecture 2, and “2020” to that year's lecture on Go's threads.
/// </summary>
public sealed partial record ThreadRules
{
    /// <summary>All rules.</summary>
    public static readonly ThreadRules All = new();

    /// <summary>
    /// Shared data is accessed under a lock (L2). Without it, two threads both see a page as not
    /// yet fetched and both fetch it, and additions are lost.
    /// </summary>
    public bool LockSharedData { get; init; } = true;

    /// <summary>
    /// A parent counts each child before it starts the child (L2). Without it, the parent may find
    /// the count at 0, and wait for nobody.
    /// </summary>
    public bool CountBeforeStart { get; init; } = true;

    /// <summary>
    /// A worker always answers (L2). Without it, the coordinator waits forever for the links of a
    /// missing page.
    /// </summary>
    public bool AnswerAlways { get; init; } = true;

    /// <summary>
    /// A thread checks its condition again after waking up (2020). Without it, the thread continues
    /// although another has taken its item.
    /// </summary>
    public bool LookAgainAfterWait { get; init; } = true;

    /// <summary>
    /// A thread holds the lock while it changes a condition that others wait for (2020). Without
    /// it, the signal may come between a waiter's check and its sleep, and wake nobody.
    /// </summary>
    public bool ChangeUnderLock { get; init; } = true;

    /// <summary>
    /// A server holds no lock while it calls another server (L2). Without it, two servers that call
    /// each other deadlock.
    /// </summary>
    public bool CallWithoutLock { get; init; } = true;

    /// <summary>
    /// A thread holds no lock while it fetches a page (L2). Without it, pages are fetched one at a
    /// time.
    /// </summary>
    public bool FetchWithoutLock { get; init; } = true;
}
