using System.Globalization;
using System.Text.Json;

namespace Workbook.Check;

/// <summary>
/// Reads two kinds of JSON: one object per event, with the same members as EDN (<c>process</c>,
/// <c>type</c>, <c>f</c>, <c>value</c>, <c>key</c>), or one object per operation, with the members
/// of <see cref="ParseOperation"/>.
/// </summary>
internal static class JsonOperations
{
    private static readonly JsonEncodedText ClientMemberName = JsonEncodedText.Encode("client");

    /// <summary>Whether the first object of the text is an operation, not an event.</summary>
    public static bool AreOperations(string text)
    {
        var members = new List<(string Name, Datum Value)>();
        return new JsonObjectReader(text).TryReadObject(members) && members.Any(member => member.Name == "function");
    }

    public static IEnumerable<RecordedEvent> ReadEvents(string text)
    {
        var json = new JsonObjectReader(text);
        var members = new List<(string Name, Datum Value)>();
        while (json.TryReadObject(members))
        {
            var eventMembers = new EventMembers(json.Line);
            foreach (var (name, value) in members) eventMembers.Add(name, value, json.Line);
            yield return eventMembers.ToEvent() with { Range = json.Range };
        }
    }

    public static IEnumerable<(Operation Operation, int Line)> ReadOperations(string text)
    {
        var json = new JsonObjectReader(text);
        var members = new List<(string Name, Datum Value)>();
        while (json.TryReadObject(members)) yield return (ParseOperation(members, json.Line), json.Line);
    }

    public static void Write(Utf8JsonWriter json, Operation operation)
    {
        json.WriteStartObject();
        json.WriteString(ClientMemberName, operation.Client);
        json.WriteString("function", operation.Function);
        WriteIfPresent("key", operation.Key);
        WriteIfPresent("expected", operation.Expected);
        WriteIfPresent("argument", operation.Argument);
        WriteIfPresent("result", operation.Result);
        json.WriteNumber("invoked", operation.Invoked);
        if (operation.Returned != Check.Operation.Never) json.WriteNumber("returned", operation.Returned);
        json.WriteString("outcome", FormatOutcome(operation.Outcome));
        json.WriteEndObject();

        void WriteIfPresent(string name, string? value)
        {
            if (value is not null) json.WriteString(name, value);
        }
    }

    private static Operation ParseOperation(List<(string Name, Datum Value)> members, int line)
    {
        if (members.GroupBy(member => member.Name).FirstOrDefault(group => group.Count() > 1) is { } twice)
            throw new HistoryFormatException(
                line, $"this operation has two members '{Texts.Shown(twice.Key)}'; which of them holds?");
        if (members.Find(member => !MemberNames.Contains(member.Name)).Name is { } stranger)
            throw new HistoryFormatException(
                line, $"an operation has no member '{Texts.Shown(stranger)}'; it has {string.Join(", ", MemberNames)}.");
        var outcome = Text("outcome") ?? throw new HistoryFormatException(
            line, "this operation has no member 'outcome', which is ok, failed or unknown.");
        return new(
            Text("client") ?? throw new HistoryFormatException(
                line, "this operation has no member 'client', which says who called."),
            Text("function") ?? throw new HistoryFormatException(
                line, "this operation has no member 'function', which says what was called."),
            Time("invoked") ?? throw new HistoryFormatException(
                line, "this operation has no member 'invoked', which says when it was called."),
            Time("returned") ?? Check.Operation.Never)
        {
            Key = Text("key"),
            Expected = Text("expected"),
            Argument = Text("argument"),
            Result = Text("result"),
            Outcome = Outcomes.FirstOrDefault(known => FormatOutcome(known) == outcome, (Outcome)(-1)) is var found and >= 0
                ? found
                : throw new HistoryFormatException(
                    line, $"an outcome cannot be '{Texts.Shown(outcome)}'; it is ok, failed or unknown."),
        };

        string? Text(string name) =>
            members.Find(member => member.Name == name) is { Name: not null } member ? member.Value.ToText() : null;

        long? Time(string name) => Text(name) is not { } time ? null
            : long.TryParse(time, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number
            : throw new HistoryFormatException(
                line, $"'{name}' must be a whole number of 64 bits, not '{Texts.Shown(time)}'.");
    }

    private static readonly string[] MemberNames =
        ["client", "function", "key", "expected", "argument", "result", "invoked", "returned", "outcome"];

    private static readonly Outcome[] Outcomes = Enum.GetValues<Outcome>();

    private static string FormatOutcome(Outcome outcome) =>
        outcome switch { Outcome.Ok => "ok", Outcome.Failed => "failed", _ => "unknown" };
}
