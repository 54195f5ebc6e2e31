using System.Collections.Frozen;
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

    private static readonly string[] MemberNames =
        ["client", "function", "key", "expected", "argument", "result", "invoked", "returned", "outcome"];

    private static readonly FrozenSet<string> KnownNames = MemberNames
        .Concat(["process", "type", "f", "value", "time", "index", "error"])
        .ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Whether the first object of the text is an operation, not an event.</summary>
    public static bool AreOperations(string text)
    {
        var members = new List<(string Name, Datum Value)>();
        return TryReadObject(new(text), members) && members.Any(member => member.Name == "function");
    }

    public static IEnumerable<RecordedEvent> ReadEvents(string text)
    {
        var json = new JsonObjectReader(text);
        var members = new List<(string Name, Datum Value)>();
        while (TryReadObject(json, members))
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
        while (TryReadObject(json, members)) yield return (ParseOperation(members, json.Line), json.Line);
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
        if (operation.Returned != Operation.Never) json.WriteNumber("returned", operation.Returned);
        json.WriteString("outcome", FormatOutcome(operation.Outcome));
        json.WriteEndObject();

        void WriteIfPresent(string name, string? value)
        {
            if (value is not null) json.WriteString(name, value);
        }
    }

    /// <summary>
    /// Reads an object, and changes the format's own words to lowercase, because many serializers
    /// capitalize them. The user's clients, keys and values stay as they are.
    /// </summary>
    private static bool TryReadObject(JsonObjectReader json, List<(string Name, Datum Value)> members)
    {
        if (!json.TryReadObject(members)) return false;

        for (var index = 0; index < members.Count; index++)
        {
            var (writtenName, value) = members[index];
            if (!KnownNames.TryGetValue(writtenName, out var name)) continue;
            if (name is "type" or "outcome") value = value with { Text = value.Text.ToLowerInvariant() };
            members[index] = (name, value);
        }

        return true;
    }

    private static Operation ParseOperation(List<(string Name, Datum Value)> members, int line)
    {
        CheckMemberNames(members, line);
        var outcome = GetText("outcome") ?? throw CreateMissingError("outcome", "is ok, failed or unknown");
        var client = GetText("client") ?? throw CreateMissingError("client", "says who called");
        var function = GetText("function") ?? throw CreateMissingError("function", "says what was called");
        var invoked = GetTime("invoked") ?? throw CreateMissingError("invoked", "says when it was called");
        var returned = GetTime("returned") ?? Operation.Never;
        return new(client, function, invoked, returned)
        {
            Key = GetText("key"),
            Expected = GetText("expected"),
            Argument = GetText("argument"),
            Result = GetText("result"),
            Outcome = ParseOutcome(outcome, line),
        };

        string? GetText(string name)
        {
            var index = members.FindIndex(member => member.Name == name);
            return index < 0 ? null : members[index].Value.ToText();
        }

        long? GetTime(string name)
        {
            if (GetText(name) is not { } text) return null;
            if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var time))
                return time;
            throw new HistoryFormatException(
                line, $"'{name}' must be a whole number of 64 bits, not '{Texts.Abbreviate(text)}'.");
        }

        HistoryFormatException CreateMissingError(string name, string purpose) =>
            new(line, $"this operation has no member '{name}', which {purpose}.");
    }

    private static void CheckMemberNames(List<(string Name, Datum Value)> members, int line)
    {
        var duplicate = members.GroupBy(member => member.Name).FirstOrDefault(group => group.Count() > 1);
        if (duplicate is not null)
            throw new HistoryFormatException(
                line, $"this operation has two members '{Texts.Abbreviate(duplicate.Key)}'; remove one.");

        foreach (var (name, _) in members)
        {
            if (!MemberNames.Contains(name))
                throw new HistoryFormatException(line,
                    $"an operation has no member '{Texts.Abbreviate(name)}'; it has {string.Join(", ", MemberNames)}.");
        }
    }

    private static Outcome ParseOutcome(string text, int line) => text switch
    {
        "ok" => Outcome.Ok,
        "failed" => Outcome.Failed,
        "unknown" => Outcome.Unknown,
        _ => throw new HistoryFormatException(
            line, $"an outcome cannot be '{Texts.Abbreviate(text)}'; it is ok, failed or unknown."),
    };

    private static string FormatOutcome(Outcome outcome) =>
        outcome switch { Outcome.Ok => "ok", Outcome.Failed => "failed", _ => "unknown" };
}
