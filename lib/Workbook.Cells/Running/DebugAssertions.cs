using System.Diagnostics;

namespace Workbook.Cells;

/// <summary>
/// Makes a false <c>Debug.Assert</c> or <c>Trace.Assert</c> throw. By default, .NET would end the
/// process. <c>Debug.WriteLine</c> shows nothing, as in a program without a debugger.
/// </summary>
internal sealed class DebugAssertions : TraceListener
{
    /// <summary>
    /// Without a lock around the listeners, the runs on other cores need not wait.
    /// </summary>
    public override bool IsThreadSafe => true;

    internal static void Enable()
    {
        Trace.UseGlobalLock = false;
        Trace.Listeners.Clear();
        Trace.Listeners.Add(new DebugAssertions());
    }

    [StackTraceHidden]
    public override void Fail(string? message) => Fail(message, detailMessage: null);

    [StackTraceHidden]
    public override void Fail(string? message, string? detailMessage)
    {
        var words = $"{message} {detailMessage}".Trim();
        throw new DebugAssertException(words == "" ? "An assertion is false." : $"An assertion is false: {words}");
    }

    public override void Write(string? message)
    {
    }

    public override void WriteLine(string? message)
    {
    }

    private sealed class DebugAssertException(string message) : Exception(message);
}
