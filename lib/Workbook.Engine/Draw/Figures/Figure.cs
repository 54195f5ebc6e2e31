using System.Collections.Immutable;
using System.Text.Json.Nodes;

namespace Workbook.Draw;

/// <summary>
/// An immutable Plotly figure: each method returns a new figure and leaves the old one unchanged.
/// Colors, labels, fonts and alt text are chosen for you; for other Plotly features, use
/// <see cref="Trace"/>, <see cref="Layout"/> and <see cref="Config"/>. Names, titles and labels are
/// shown literally; markup in them is not interpreted.
/// </summary>
/// <remarks>
/// The members are those of plotly.js 2.28.
/// </remarks>
[TypeFormatterSource(PreferredMimeTypes = [MimeTypes.Plotly, MimeTypes.Html, MimeTypes.Plain])]
public sealed partial record Figure : IDisplay
{
    /// <summary>Creates an empty figure.</summary>
    /// <param name="title">The title above the figure. It also begins the text alternative.</param>
    /// <exception cref="ArgumentException">The title is empty.</exception>
    public Figure(string title) => Title = CheckTitle(title);

    /// <summary>The title above the figure.</summary>
    public string Title { get; private init; }

    /// <summary>The same figure with another title, which should state its finding.</summary>
    /// <exception cref="ArgumentException">The title is empty.</exception>
    public Figure WithTitle(string title) => this with { Title = CheckTitle(title) };

    private static string CheckTitle(string title) => string.IsNullOrWhiteSpace(title)
        ? throw new ArgumentException(
            "A figure needs a title: it is the first thing its text alternative says.", nameof(title))
        : title;

    internal ImmutableList<Trace> Traces { get; private init; } = [];

    internal Axis X { get; private init; } = Axis.Default;

    internal Axis Y { get; private init; } = Axis.Default;

    internal ImmutableList<Reference> References { get; private init; } = [];

    internal JsonMembers LayoutMembers { get; private init; } = JsonMembers.None;

    internal JsonMembers ConfigMembers { get; private init; } = JsonMembers.None;

    internal int? HeightInPixels { get; private init; }

    private string? Description { get; init; }

    /// <summary>
    /// The text alternative. It is generated from titles, axes and data, unless
    /// <see cref="Describe"/> has set it.
    /// </summary>
    public string Alt => Description ?? FigureAlt.Of(this);

    /// <summary>Replaces the generated alt text. The new text must not be empty.</summary>
    public Figure Describe(string alt) => this with { Description = RequireText(alt, "a text alternative") };

    /// <summary>Sets the horizontal axis. A logarithmic axis shows only positive values.</summary>
    /// <exception cref="ArgumentException">The range is empty, or does not fit the
    /// scale.</exception>
    public Figure XAxis(string title, string unit = "", bool log = false, (double From, double To)? range = null) =>
        this with { X = ValidateAxis(X with { Title = title, Unit = unit, IsLog = log, Range = range }) };

    /// <summary>Sets the vertical axis. A logarithmic axis shows only positive values.</summary>
    /// <exception cref="ArgumentException">The range is empty, or does not fit the
    /// scale.</exception>
    public Figure YAxis(string title, string unit = "", bool log = false, (double From, double To)? range = null) =>
        this with { Y = ValidateAxis(Y with { Title = title, Unit = unit, IsLog = log, Range = range }) };

    /// <summary>Sets the height, from 100 to 10,000 pixels. The width follows the page.</summary>
    public Figure Height(int pixels) => pixels is >= 100 and <= 10_000
        ? this with { HeightInPixels = pixels }
        : throw new ArgumentException(
            $"A figure of {pixels} pixels cannot be read; give it a height from 100 to 10,000.", nameof(pixels));

    /// <summary>
    /// Sets a member of the trace added last, by Plotly's path: <c>Trace("line.dash", "dot")</c>.
    /// </summary>
    /// <exception cref="InvalidOperationException">The figure has no trace yet.</exception>
    public Figure Trace(string path, object? value)
    {
        if (Traces.IsEmpty)
            throw new InvalidOperationException(
                $"There is no trace yet to set \"{path}\" on; add a line or bars first.");

        var lastTrace = Traces[^1];
        var changedTrace = lastTrace with { Members = lastTrace.Members.With(path, value) };
        return this with { Traces = Traces.SetItem(Traces.Count - 1, changedTrace) };
    }

    /// <summary>
    /// Sets a member of the layout, by Plotly's path: <c>Layout("xaxis.showgrid", false)</c>. It
    /// overrides all defaults.
    /// </summary>
    public Figure Layout(string path, object? value) => this with { LayoutMembers = LayoutMembers.With(path, value) };

    /// <summary>
    /// Sets a member of Plotly's configuration: <c>Config("scrollZoom", true)</c>.
    /// </summary>
    public Figure Config(string path, object? value) => this with { ConfigMembers = ConfigMembers.With(path, value) };

    /// <summary>Plotly's own JSON: <c>data</c>, <c>layout</c> and <c>config</c>.</summary>
    public string ToJson() => FigureJson.Of(this);

    /// <summary>Returns <see cref="ToJson"/> as a new tree of nodes.</summary>
    public JsonObject ToJsonObject() => JsonNode.Parse(ToJson())!.AsObject();

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var json = ToJson();
        return new(FigureHtml.Of(json, Alt), Alt, json);
    }

    public override string ToString() => Alt;

    internal static string RequireText(string text, string description) => string.IsNullOrWhiteSpace(text)
        ? throw new ArgumentException($"{Words.Capitalize(description)} must not be empty.", nameof(text))
        : text;

    private static Axis ValidateAxis(Axis axis)
    {
        if (axis.Range is null) return axis;

        var (from, to) = axis.Range.Value;
        if (!double.IsFinite(from) || !double.IsFinite(to) || from == to)
            throw new ArgumentException($"An axis cannot run from {from} to {to}; give two different finite numbers.");
        if (axis.IsLog && (from <= 0 || to <= 0))
            throw new ArgumentException(
                $"A logarithmic axis cannot run from {from} to {to}; both ends must be above 0.");
        return axis;
    }
}
