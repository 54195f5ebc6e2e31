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
    private static readonly ConcurrentDictionary<Type, (string Name, PropertyInfo Property)[]> PropertiesByType = [];

    public static StageJson EmptyList { get; } = new("[]");

    public static StageJson Of(object? value) => new(Write(new StringBuilder(), value, views: null).ToString());

    public static StageJson Object(params (string Name, object? Value)[] members) => Object(members, views: null);

    /// <param name="members">The names and values.</param>
    /// <param name="views">The table that takes the views among the values.</param>
    public static StageJson Object(IEnumerable<(string Name, object? Value)> members, ViewTable? views = null)
    {
        var json = new StringBuilder("{", capacity: 128);
        foreach (var (name, value) in members)
        {
            if (json.Length > 1) json.Append(',');
            WriteString(json, name).Append(':');
            Write(json, value, views);
        }

        return new(json.Append('}').ToString());
    }

    /// <summary>The public properties that a record declares, in order and in camel case.</summary>
    public static (string Name, object? Value)[] PropertiesOf(object record)
    {
        var members = PropertiesByType.GetOrAdd(record.GetType(), FindDeclaredProperties);
        return Array.ConvertAll(members, member => (member.Name, member.Property.GetValue(record)));
    }

    private static (string Name, PropertyInfo Property)[] FindDeclaredProperties(Type type) =>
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
        bool flag => json.Append(flag ? '1' : '0'),
        StageJson fragment => json.Append(fragment.Text),
        string text => WriteString(json, text),
        Hue hue => WriteString(json, hue.Name ?? Hue.Gray.Name),
        Enum choice => WriteString(json, choice.ToString().ToLowerInvariant()),
        StageView view => WriteReference(json, view, views!),
        IViewTuple => WriteArray(json, PropertiesOf(value).Select(property => property.Value), views),
        ITuple tuple => WriteArray(json, Enumerable.Range(0, tuple.Length).Select(index => tuple[index]), views),
        _ => WriteArray(json, (IEnumerable)value, views),
    };

    /// <summary>Adds the view to the table, and writes its index: <c>{"#":3}</c>.</summary>
    private static StringBuilder WriteReference(StringBuilder json, StageView view, ViewTable views)
    {
        var index = views.Add(view);
        return json.Append(CultureInfo.InvariantCulture, $"{{\"#\":{index}}}");
    }

    private static StringBuilder WriteArray(StringBuilder json, IEnumerable items, ViewTable? views)
    {
        json.Append('[');
        var start = json.Length;
        foreach (var item in items)
        {
            if (json.Length > start) json.Append(',');
            Write(json, item, views);
        }

        return json.Append(']');
    }

    private static StringBuilder WriteString(StringBuilder json, string text)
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
