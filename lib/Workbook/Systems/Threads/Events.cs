using System.Collections;
using System.Globalization;
using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>The things that a thread can do in one step.</summary>
internal enum StepKind
{
    Read,
    Write,
    Change,
    Take,
    Lock,
    Unlock,
    Wait,
    Wake,
    Signal,
    AddToGroup,
    LeaveGroup,
    WaitForGroup,
    Send,
    FinishSend,
    Receive,
    Sleep,
    Join,
}

/// <summary>A thread has taken a step.</summary>
/// <param name="Kind">The kind of step.</param>
/// <param name="What">The step in words: <c>reads “n”</c>.</param>
/// <param name="Result">Its result, or null. A collection may have changed since the step.</param>
internal sealed record StepTaken(StepKind Kind, string What, object? Result) : TraceEvent
{
    private const int MaxItems = 8;

    public override string Text { get; } = Result is null ? What : $"{What}: {FormatValue(Result)}";

    /// <summary>A value as a person would say it.</summary>
    public static string FormatValue(object value) => value switch
    {
        bool isTrue => isTrue ? "yes" : "no",
        string text => text,
        IEnumerable items => FormatList(items),
        IFormattable number => number.ToString(null, CultureInfo.InvariantCulture),
        _ => value.ToString() ?? "",
    };

    private static string FormatList(IEnumerable items)
    {
        var firstItems = items.Cast<object>().Take(MaxItems + 1).ToList();
        var text = string.Join(' ', firstItems.Take(MaxItems).Select(FormatValue));
        return firstItems.Count > MaxItems ? $"[{text} …]" : $"[{text}]";
    }
}

/// <summary>A thread waits, and no other thread can take a step that would end its wait.</summary>
internal sealed record ThreadStuck : TraceEvent
{
    public override string Text => "is stuck";
}
