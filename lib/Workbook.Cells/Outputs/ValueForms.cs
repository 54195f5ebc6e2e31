using System.Collections;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using Microsoft.AspNetCore.Html;
using Microsoft.DotNet.Interactive.Formatting;

namespace Workbook.Cells;

/// <summary>
/// Formats a value by MIME type, within limits. Plain text is cut. Half a table or figure would be
/// broken, so any other form comes whole, or the plain text takes its place.
/// </summary>
internal static class ValueForms
{
    // The limits count characters.
    private const int LongestText = 1_000_000;
    private const int LongestMarkup = 8_000_000;
    private const int LongestFigure = 32_000_000;

    private const string Plain = PlainTextFormatter.MimeType;
    private const string TooDeep = "the value contains itself, or is nested too deeply";

    /// <summary>A table writes its summaries apart, so they need limits, too.</summary>
    static ValueForms()
    {
        const string summary = PlainTextSummaryFormatter.MimeType;
        var ofText = Formatter.GetPreferredFormatterFor(typeof(string), summary);
        var ofItems = Formatter.GetPreferredFormatterFor(typeof(IEnumerable), summary);
        Formatter.Register<IEnumerable>(
            (items, outer) =>
            {
                var form = Write(LongestText, context => (items is string ? ofText : ofItems).Format(items, context));
                outer.Writer.Write(form.WhyCut is null ? form.Text : throw new CutException());
                return true;
            },
            summary);
    }

    /// <summary>A value in the MIME types asked for, or in those that its type prefers.</summary>
    internal static Dictionary<string, string> Of(
        object? value, IReadOnlyCollection<string> mimeTypes, bool withPlainText)
    {
        // A formatter would wait for the task's result, and background work may never end.
        if (value is Task { IsCompleted: false }) value = "The task is still running. Await it to get its result.";
        if (value?.GetType().FullName is "XPlot.GoogleCharts.GoogleChart" or "XPlot.D3.ForceLayoutChart"
            && !DrawsItself(value, HtmlFormatter.MimeType))
        {
            value = "This chart can't be drawn. It needs scripts from another site; use XPlot.Plotly or Plotly.NET.";
        }

        if (mimeTypes.Count == 0) mimeTypes = Formatter.GetPreferredMimeTypesFor(value?.GetType());
        var forms = new Dictionary<string, string>();
        var notices = "";
        foreach (var type in mimeTypes)
        {
            var isFigure = DrawsItself(value, type);
            var form = Write(Limit(type, isFigure), context => value.FormatTo(context, type));
            // A table around a giant text is no better than that text.
            if (form is { WhyCut: null, Text.Length: > LongestText } && !isFigure && value is not IHtmlContent)
                form = form with { WhyCut = PlainText(value)?.WhyCut };
            if (type == Plain || form.WhyCut is null) forms[type] = form.WithNotice;
            else notices += LeftOut(type);
        }

        var wantsPlain = notices.Length > 0 || (withPlainText && value is not IHtmlContent);
        if (wantsPlain && !forms.ContainsKey(Plain) && PlainText(value) is { } text) forms[Plain] = text.WithNotice;
        if (notices.Length > 0) forms[Plain] = forms.GetValueOrDefault(Plain) + notices;
        return forms;
    }

    /// <summary>Shows a value that .NET Interactive has formatted itself.</summary>
    internal static void Show(IEnumerable<FormattedValue> forms) => CurrentSink.Value.Show(
        forms.SelectMany(form => OfText(form.Value, form.MimeType)).DistinctBy(form => form.Key).ToDictionary());

    /// <summary>A text that is a form already.</summary>
    internal static Dictionary<string, string> OfText(string text, string mimeType)
    {
        if (text is null || text.Length <= Limit(mimeType, isFigure: false)) return new() { [mimeType] = text ?? "" };
        return new() { [Plain] = Cut(text) + (mimeType == Plain ? "" : LeftOut(mimeType)) };
    }

    /// <summary>A plain text within its limit, with a notice if it was cut.</summary>
    private static string Cut(string text) => Write(LongestText, context => context.Writer.Write(text)).WithNotice;

    private static string LeftOut(string mimeType) => $"\n… The value is too large for {mimeType}: show a part of it.";

    private static int Limit(string mimeType, bool isFigure) => mimeType.Split('/') switch
    {
        ["text", "plain"] => LongestText,
        _ when isFigure => LongestFigure,
        ["image", _] or [_, "vnd.plotly.v1+json"] => LongestFigure,
        ["text", not "html"] => LongestText,
        _ => LongestMarkup,
    };

    /// <summary>Figures and stages bring a formatter of their own.</summary>
    private static bool DrawsItself(object? value, string mimeType) => value is not null
        && (value.GetType().GetCustomAttributes(inherit: true)
                .Any(attribute => attribute.GetType().Name == nameof(TypeFormatterSourceAttribute))
            || Formatter.RegisteredFormatters(includeDefaults: false)
                .Any(formatter => formatter.MimeType == mimeType && formatter.Type.IsInstanceOfType(value)));

    /// <summary>
    /// The value as plain text; null when it has none. The cell did not ask for this form, so an
    /// exception here must not fail the cell.
    /// </summary>
    private static Form? PlainText(object? value)
    {
        try
        {
            return Write(LongestText, context => value.FormatTo(context, Plain));
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return null;
        }
    }

    /// <summary>Stops a formatter at the limit, so an endless value costs only a moment.</summary>
    private static Form Write(int limit, Action<FormatContext> format)
    {
        using var writer = new LimitedWriter(limit);
        try
        {
            using var context = writer.Context = new FormatContext(writer);
            format(context);
            return new(writer.ToString(), writer.WhyCut);
        }
        catch (Exception error) when (IsCut(error.GetBaseException()))
        {
            return new(writer.ToString(), writer.WhyCut ?? TooDeep);
        }
    }

    /// <summary>The ToString of a record that contains itself asks the runtime for stack.</summary>
    private static bool IsCut(Exception error) => error is CutException
        || (error is InsufficientExecutionStackException && error.TargetSite?.DeclaringType == typeof(RuntimeHelpers));

    private sealed record Form(string Text, string? WhyCut)
    {
        internal string WithNotice => WhyCut is null ? Text : $"{Text}\n… The rest is cut: {WhyCut}.";
    }

    private sealed class CutException : Exception;

    private sealed class LimitedWriter(int limit) : TextWriter(CultureInfo.InvariantCulture)
    {
        /// <summary>The formatters limit the depth of objects, but not of lists.</summary>
        private const int ExtraDepth = 50;

        private readonly StringBuilder _text = new();

        public override Encoding Encoding => Encoding.Unicode;

        internal FormatContext? Context { get; set; }

        internal string? WhyCut { get; private set; }

        public override void Write(char value) => Write([value]);

        public override void Write(string? value) => Write(value.AsSpan());

        public override void Write(char[] buffer, int index, int count) => Write(buffer.AsSpan(index, count));

        public override void Write(ReadOnlySpan<char> buffer)
        {
            if (Context?.Depth - ExtraDepth > Formatter.RecursionLimit) WhyCut ??= TooDeep;
            if (WhyCut is not null) throw new CutException();
            var room = limit - _text.Length;
            _text.Append(buffer[..Math.Min(room, buffer.Length)]);
            if (buffer.Length <= room) return;
            if (char.IsHighSurrogate(_text[^1])) _text.Length--;
            WhyCut = string.Create(CultureInfo.InvariantCulture, $"a value may show {limit:N0} characters of text");
            throw new CutException();
        }

        public override string ToString() => _text.ToString();
    }
}
