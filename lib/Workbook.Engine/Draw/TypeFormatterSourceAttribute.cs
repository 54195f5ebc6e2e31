namespace Workbook.Draw;

/// <summary>
/// Makes a type that implements <see cref="IDisplay"/> show itself in notebooks. .NET Interactive
/// finds this attribute by its simple name and reads its two properties by reflection, so the
/// library needs no reference to it; the names here are therefore fixed.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Struct)]
public sealed class TypeFormatterSourceAttribute : Attribute
{
    /// <summary>The type whose <c>CreateTypeFormatters()</c> yields the formatters.</summary>
    public Type FormatterSourceType { get; set; } = typeof(DisplayFormatters);

    /// <summary>
    /// The forms that a cell outputs together. Without this, a host outputs only <c>text/html</c>,
    /// and a page has no text alternative. An editor gets only HTML and text: it would prefer a
    /// figure's JSON, and draw that without its own theme.
    /// </summary>
    public string[] PreferredMimeTypes
    {
        get => DisplayFormatter.EditorAdapter is null ? field : [MimeTypes.Html, MimeTypes.Plain];
        set;
    } = [MimeTypes.Html, MimeTypes.Plain];
}

/// <summary>
/// Created by the host through reflection, which needs a public constructor and method but not a
/// public type.
/// </summary>
internal sealed class DisplayFormatters
{
    public IEnumerable<object> CreateTypeFormatters()
    {
        string[] mimeTypes = [MimeTypes.Plotly, MimeTypes.Html, MimeTypes.Plain, MimeTypes.Rules];
        return [.. mimeTypes.Select(mimeType => new DisplayFormatter(mimeType))];
    }
}

/// <summary>
/// Called by the host through reflection: the two member names and their types are the convention.
/// </summary>
internal sealed class DisplayFormatter(string mimeType)
{
    /// <summary>Adapts HTML to the editor that shows it; null outside an editor's kernel.</summary>
    internal static Func<string, string>? EditorAdapter { get; set; }

    public string MimeType => mimeType;

    /// <summary>One of a value's forms, as the host gets it; null when there is none.</summary>
    internal static string? SelectText(MimeBundle bundle, string type) =>
        type == MimeTypes.Html && EditorAdapter is { } adapt ? adapt(bundle.Html) : bundle[type];

    /// <summary>Returns false to make the host use its own formatter for the type.</summary>
    public bool Format(object instance, TextWriter writer)
    {
        if (instance is not IDisplay display) return false;

        var text = SelectText(display.ToMimeBundle(), mimeType);
        if (text is null) return false;
        writer.Write(text);
        return true;
    }
}
