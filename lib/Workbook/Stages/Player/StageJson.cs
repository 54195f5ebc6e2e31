using System.Collections;
using System.Collections.Concurrent;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text;

namespace Workbook.Draw;

/// <summary>
/// A piece of a stage's JSON. Tuples and lists become arrays, times become ticks of 100 ns,
/// truth values become 1 and 0, and fractions keep four places. A reader's first click waits for
/// this code in a browser, so it avoids starting .NET's serializer.
/// </summary>
/// <param name="Text">The JSON. It has no <c>&lt;</c>, so it is safe inside a script.</param>
internal sealed record StageJson(string Text)
{
    private static readonly ConcurrentDictionary<Type, (string Name, PropertyInfo Property)[]> Properties = new();

    public static StageJson EmptyList { get; } = new("[]");

    public static StageJson Of(object? value) => new(Write(new StringBuilder(), value, null).ToString());

    public static StageJson Object(params (string Name, object? Value)[] members) => Object(members, null);

    /// <param name="members">The names and values.</param>
    /// <param name="views">The table that takes the views among the values.</param>
    public static StageJson Object(IEnumerable<(string Name, object? Value)> members, ViewTable? views = null)
    {
        var json = new StringBuilder("{", capacity: 128);
        foreach (var (name, value) in members)
            Write(Quote(json.Length == 1 ? json : json.Append(','), name).Append(':'), value, views);
        return new(json.Append('}').ToString());
    }

    /// <summary>The public properties that a record declares, in order and in camel case.</summary>
    public static (string Name, object? Value)[] PropertiesOf(object record) => Array.ConvertAll(
        Properties.GetOrAdd(record.GetType(), Declared), known => (known.Name, known.Property.GetValue(record)));

    private static (string Name, PropertyInfo Property)[] Declared(Type type) =>
    [
        .. type.GetProperties(BindingFlags.Public | BindingFlags.Instance | BindingFlags.DeclaredOnly)
            .OrderBy(property => property.MetadataToken)
            .Select(property => (char.ToLowerInvariant(property.Name[0]) + property.Name[1..], property)),
    ];

    private static StringBuilder Write(StringBuilder json, object? value, ViewTable? views) => value switch
    {
        null => json.Append("null"),
        int or long => json.Append(CultureInfo.InvariantCulture, $"{value}"),
        double number when !double.IsFinite(number) => json.Append("null"),
        double number => json.Append(Math.Round(number, 4).ToString(CultureInfo.InvariantCulture)),
        TimeSpan time => json.Append(time.Ticks.ToString(CultureInfo.InvariantCulture)),
        bool truth => json.Append(truth ? '1' : '0'),
        StageJson written => json.Append(written.Text),
        string text => Quote(json, text),
        Hue hue => Quote(json, hue.Name ?? Hue.Gray.Name),
        Enum choice => Quote(json, choice.ToString().ToLowerInvariant()),
        StageView view => json.Append(CultureInfo.InvariantCulture, $"{{\"#\":{views!.Add(view)}}}"),
        IViewTuple => List(json, PropertiesOf(value).Select(property => property.Value), views),
        ITuple tuple => List(json, Enumerable.Range(0, tuple.Length).Select(place => tuple[place]), views),
        _ => List(json, (IEnumerable)value, views),
    };

    private static StringBuilder List(StringBuilder json, IEnumerable items, ViewTable? views)
    {
        var start = json.Append('[').Length;
        foreach (var item in items) Write(json.Length == start ? json : json.Append(','), item, views);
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
