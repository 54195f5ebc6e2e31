using System.Runtime.ExceptionServices;

namespace Workbook.Spark.Real;

/// <summary>
/// Provides stack space for tasks. Iterators nest as deep as the chain of narrow transformations.
/// </summary>
internal static class TaskStack
{
    /// <summary>
    /// Several times what the longest chain needs (<see cref="Rdd.MaxNarrowSteps"/>).
    /// </summary>
    public const int SizeInBytes = 64 * 1024 * 1024;

    /// <summary>A chain of this length fits on any thread's stack.</summary>
    private const int MaxStepsOnDefaultStack = 200;

    /// <summary>
    /// Runs a task with a short chain on this thread, and one with a long chain on a new thread
    /// with a large stack. A browser can't start threads, so there all tasks run on this one.
    /// </summary>
    /// <param name="narrowSteps">The length of the chain.</param>
    /// <param name="task">The task. Its exception is thrown again here.</param>
    public static T Run<T>(int narrowSteps, Func<T> task)
    {
        if (narrowSteps <= MaxStepsOnDefaultStack || OperatingSystem.IsBrowser()) return task();

        var result = default(T);
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(RunTask, SizeInBytes) { IsBackground = true };
        thread.Start();
        thread.Join();
        failure?.Throw();
        return result!;

        void RunTask()
        {
            try
            {
                result = task();
            }
            catch (Exception exception)
            {
                failure = ExceptionDispatchInfo.Capture(exception);
            }
        }
    }
}
