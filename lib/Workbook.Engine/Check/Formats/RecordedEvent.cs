namespace Workbook.Check;

/// <summary>The type of an event, as Jepsen names it.</summary>
internal enum EventType
{
    /// <summary>A client calls.</summary>
    Invoke,

    /// <summary>The call returned.</summary>
    Ok,

    /// <summary>
    /// The call certainly had no effect. A failed compare-and-set says nothing about the value
    /// either.
    /// </summary>
    Fail,

    /// <summary>Nobody knows whether it was or will be done.</summary>
    Info,
}

/// <summary>
/// One event of a log: a client calls a function, or learns the outcome of its call.
/// </summary>
internal readonly record struct RecordedEvent(int Line, string Process, EventType Type, string Function)
{
    public const string Nemesis = "nemesis";

    /// <summary>The event's place in the whole history, if it states one.</summary>
    public long? Index { get; init; }

    /// <summary>The key of the object that is called, if the event has a member for it.</summary>
    public string? Key { get; init; }

    /// <summary>
    /// The argument or the result; null if the event has no value at all, which is different from
    /// nil.
    /// </summary>
    public Datum? Value { get; init; }

    /// <summary>The event's timestamp, in the log's own unit; null if it has none.</summary>
    public double? Time { get; init; }

    /// <summary>The names of unusual members, which nobody reads; null if it has none.</summary>
    public List<string>? UnknownMembers { get; init; }

    /// <summary>
    /// The start and end of the event in the text: in bytes for JSON, otherwise in characters.
    /// </summary>
    public (int From, int To) Range { get; init; }

    /// <summary>Jepsen's fault injector appears in the log like a client, but is not one.</summary>
    public bool IsNemesis => Process == Nemesis;

    /// <summary>An event of the nemesis. No checker needs its details.</summary>
    public static RecordedEvent OfNemesis(int line) => new(line, Nemesis, EventType.Info, "fault");

    public static EventType? ParseType(ReadOnlySpan<char> name) => name switch
    {
        "invoke" => EventType.Invoke,
        "ok" => EventType.Ok,
        "fail" => EventType.Fail,
        "info" => EventType.Info,
        _ => null,
    };
}
