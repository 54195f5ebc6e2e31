using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;

namespace Workbook.Draw;

/// <summary>
/// A piece of a stage's JSON. Tuples and lists become arrays, times become ticks of 100 ns, and
/// truth values become 1 and 0. A reader's first click waits for this code in a browser, so it
/// avoids starting .NET's serializer.
/// </summary>
/// <param name="Text">The JSON. It has no <c>&lt;</c>, so it is safe inside a script.</param>
internal sealed record StageJson(string Text)
{
    public static StageJson Of(object? value) => new(Write(new StringBuilder(), value).ToString());

    public static StageJson Object(params (string Name, object? Value)[] members) =>
        new($"{{{string.Join(',', members.Select(member => $"\"{member.Name}\":{Of(member.Value).Text}"))}}}");

    private static StringBuilder Write(StringBuilder json, object? value) => value switch
    {
        null => json.Append("null"),
        int number => json.Append(number.ToString(CultureInfo.InvariantCulture)),
        TimeSpan time => json.Append(time.Ticks.ToString(CultureInfo.InvariantCulture)),
        bool truth => json.Append(truth ? '1' : '0'),
        StageJson written => json.Append(written.Text),
        string text => Quote(json, text),
        ITuple tuple => List(json, Enumerable.Range(0, tuple.Length).Select(place => tuple[place])),
        _ => List(json, (IEnumerable)value),
    };

    private static StringBuilder List(StringBuilder json, IEnumerable items)
    {
        var start = json.Append('[').Length;
        foreach (var item in items) Write(json.Length == start ? json : json.Append(','), item);
        return json.Append(']');
    }

    private static StringBuilder Quote(StringBuilder json, string text)
    {
        json.Append('"');
        foreach (var letter in text)
        {
            if (letter is < ' ' or '"' or '\\' or '<')
                json.Append(CultureInfo.InvariantCulture, $"\\u{(int)letter:x4}");
            else json.Append(letter);
        }

        return json.Append('"');
    }
}
