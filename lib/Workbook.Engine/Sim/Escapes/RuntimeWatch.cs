using System.Diagnostics.Tracing;

namespace Workbook.Sim;

/// <summary>
/// Listens to the events in which .NET announces a timer, work for the thread pool, or a
/// connection. .NET raises them on the calling thread, before anything happens, so no race decides
/// whether a run notices. Code that uses none of these pays nothing.
/// </summary>
internal sealed class RuntimeWatch : EventListener
{
    private const string ThreadingSource = "System.Diagnostics.Eventing.FrameworkEventSource";
    private const string SocketsSource = "System.Net.Sockets";
    private const EventKeywords ThreadTransfer = (EventKeywords)0x10;

    private static readonly Lazy<RuntimeWatch> Instance = new(() =>
    {
        var watch = new RuntimeWatch();
        PoolQueue.EnablePoolEvents();
        BlindSpot.ListenForExceptions();
        return watch;
    });

    /// <summary>Begins to listen, once for the whole program.</summary>
    public static void Start() => _ = Instance.Value;

    protected override void OnEventSourceCreated(EventSource source)
    {
        if (source.Name == ThreadingSource) EnableEvents(source, EventLevel.Verbose, ThreadTransfer);
        if (source.Name == SocketsSource) EnableEvents(source, EventLevel.Informational);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        // A diversion is only for the work that the previous event announced.
        PoolQueue.EndDiversion();
        var mistake = eventData.EventName switch
        {
            "ThreadPoolEnqueueWork" => EscapeException.Pool,
            "ThreadTransferSend" => EscapeException.Timer,
            "ConnectStart" or "AcceptStart" => EscapeException.Network,
            _ => null,
        };
        var context = SynchronizationContext.Current as RunContext;
        if (mistake is null) return;
        if (context is null && !BlindSpot.IsWatching) return;
        if (IsPrinting) return;
        if (context is null) BlindSpot.OnEscape(mistake);
        else if (mistake == EscapeException.Pool) context.InterceptHandOver();
        else context.ReportEscape(mistake);
    }

    /// <summary>
    /// Whether this thread is writing to the console, and so holds its lock. A notebook's console
    /// may use timers and threads, which are not the user's mistake.
    /// </summary>
    public static bool IsPrinting => Monitor.IsEntered(Console.Out) || Monitor.IsEntered(Console.Error);
}
