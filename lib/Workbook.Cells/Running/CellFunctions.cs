using Microsoft.AspNetCore.Html;
using Microsoft.DotNet.Interactive.Formatting;
using Workbook.Cells;

// C# prefers the global namespace to any `using`. So these hide the Display of .NET Interactive,
// which has no limits and loses a value's updates.
#pragma warning disable CA1050

/// <summary>
/// The functions that every cell can call, as in .NET Interactive: <c>display(x)</c>,
/// <c>x.Display()</c>, <c>HTML("…")</c>.
/// </summary>
public static class CellFunctions
{
    /// <summary>Shows a value in place.</summary>
    /// <param name="value">The value.</param>
    /// <param name="mimeTypes">The MIME types to show it in; none for those that its type
    /// prefers.</param>
    /// <returns>A handle that can update the shown value later.</returns>
#pragma warning disable IDE1006 // The name is .NET Interactive's.
    public static DisplayedValue display(object? value, params string[] mimeTypes) => value.Display(mimeTypes);
#pragma warning restore IDE1006

    /// <summary>Text that is HTML already, and is shown as such.</summary>
    public static IHtmlContent HTML(string content) => new HtmlString(content);

    /// <inheritdoc cref="display"/>
    public static DisplayedValue Display(this object? value, params string[] mimeTypes)
    {
        var sink = CurrentSink.Value;
        var types = mimeTypes is { Length: > 0 }
            ? mimeTypes
            : [.. Formatter.GetPreferredMimeTypesFor(value?.GetType())];
        var id = sink.Show(ValueForms.Of(value, types, sink.WithPlainText));
        return new DisplayedValue(sink, id, types);
    }

    /// <summary>Shows text unchanged, as content of a MIME type.</summary>
    public static DisplayedValue DisplayAs(this string value, string mimeType)
    {
        var sink = CurrentSink.Value;
        var id = sink.Show(ValueForms.OfText(value, mimeType));
        return new DisplayedValue(sink, id, [mimeType]);
    }
}

/// <summary>A value that is shown, and can be changed in place.</summary>
public sealed class DisplayedValue
{
    private readonly ICellSink _sink;
    private readonly long _id;
    private readonly IReadOnlyCollection<string> _mimeTypes;

    internal DisplayedValue(ICellSink sink, long id, IReadOnlyCollection<string> mimeTypes)
    {
        _sink = sink;
        _id = id;
        _mimeTypes = mimeTypes;
    }

    /// <summary>Shows another value in this one's place, in the same MIME types.</summary>
    public void Update(object? updatedValue) =>
        _sink.UpdateValue(_id, ValueForms.Of(updatedValue, _mimeTypes, _sink.WithPlainText));
}
