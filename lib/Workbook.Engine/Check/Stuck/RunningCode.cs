using System.Reflection;
using Workbook.Sim;

namespace Workbook.Check;

/// <summary>
/// Remembers how a run has entered a node's code. .NET can't read another thread's stack, so this
/// is all that a watchdog can say about code that never returns.
/// </summary>
public sealed class RunningCode
{
    private readonly Simulation _run;
    private SimEvent? _event;
    private Process? _bootingProcess;

    /// <summary>Begins to watch a run. Do that before its nodes boot.</summary>
    public RunningCode(Simulation run)
    {
        _run = run;
        run.BeforeBoot += process => _bootingProcess = process;
        run.BeforeEach += Enter;
        run.AfterEach += () => Enter(next: null);
    }

    /// <summary>
    /// The member that a test calls directly, such as <c>GetState()</c>; else null.
    /// </summary>
    public string? CalledMember { get; set; }

    /// <summary>
    /// One sentence about the code that a node runs now; null if that is unknown. Another thread
    /// may ask while the run stands still.
    /// </summary>
    public string? Describe()
    {
        var node = _run.LastActiveNode;
        if (CalledMember is { } member) return $"The test has called its {member}.";
        if (_bootingProcess is not null && _bootingProcess == node?.Process)
            return "It is booting, and has not reached an await yet.";
        if (node?.Process is not { } process || _event?.Node != node) return null;

        return _event switch
        {
            Delivery { Kind: DeliveryKind.Reply } reply =>
                $"It is in the code after the await that has just got {NameMessage(reply)}.",
            Delivery delivery =>
                $"It is handling {NameMessage(delivery)}{Locate(FindHandler(process, delivery.Message))}.",
            AlarmEvent alarm => $"It is handling a timer{Locate(alarm.Timer.Action.Method)}.",
            PendingCall call => $"It is in the code after the await of a call to {call.To}, which has timed out.",
            WakeUp => "It is in the code after the await of a Sleep, or of another wait.",
            Continuation => "It is in the code after an await.",
            _ => null,
        };
    }

    private void Enter(SimEvent? next)
    {
        _event = next;
        _bootingProcess = null;
    }

    private static MethodInfo? FindHandler(Process process, Message message) =>
        SourceLines.FindHandler(process.FindHandler(message).GetType(), message.GetType());

    private static string NameMessage(Delivery delivery) =>
        $"the {delivery.Message.GetType().Name} from {delivery.From.Id}";

    private static string Locate(MethodInfo? method)
    {
        if (method is null || !CodePlace.IsUserCode(method)) return "";
        var source = SourceLines.Of(method);
        var start = source is null ? "" : $" (which begins in {Path.GetFileName(source.File)}, line {source.Line})";
        return $" in {CodePlace.SourceNameOf(method)}{start}, or in a method that it calls";
    }
}
