namespace Workbook.Draw;

/// <summary>The kind of a trace, for the text alternative.</summary>
internal enum SeriesKind
{
    Line,
    Scatter,
    Bar,
    Distribution,
    Gantt,
    Raw,
}

/// <summary>One trace of Plotly's, with what its text alternative needs to know.</summary>
/// <param name="Kind">The kind of chart.</param>
/// <param name="Name">Its name, at its end or in the legend; null when it needs none.</param>
/// <param name="Members">
/// Plotly's members, without color and axes, which depend on the trace's position.
/// </param>
/// <param name="X">The data's range on the horizontal axis.</param>
/// <param name="Y">The data's range on the vertical axis.</param>
/// <param name="Description">
/// The data's description for the text alternative; null when there is no data.
/// </param>
/// <param name="ColorPath">The member that its palette color goes to; null when it takes
/// none.</param>
internal sealed record Trace(
    SeriesKind Kind, string? Name, JsonMembers Members, Extent X, Extent Y, string? Description, string? ColorPath)
{
    public bool IsEmpty => Kind != SeriesKind.Raw && Description is null;
}

/// <summary>One of a figure's two axes.</summary>
internal sealed record Axis(string Title, string Unit, bool IsLog, (double From, double To)? Range, JsonMembers Members)
{
    public static readonly Axis Default = new(Title: "", Unit: "", IsLog: false, Range: null, JsonMembers.None);

    public string Caption
    {
        get
        {
            if (Unit.Length == 0) return Title;
            return Title.Length == 0 ? Unit : $"{Title} ({Unit})";
        }
    }

    /// <summary>A value's place on the axis: its exponent, if the axis is logarithmic.</summary>
    public double PositionOf(double value) => IsLog ? Math.Log10(value) : value;

    /// <summary>
    /// The axis as Plotly's settings. The range of a logarithmic axis is given in exponents.
    /// </summary>
    /// <param name="data">
    /// The data's range. A logarithmic axis over few powers of ten also labels the twos and fives.
    /// </param>
    public JsonMembers ToMembers(Extent data)
    {
        var members = AxisTicks.Of(this, data);
        if (Caption.Length > 0) members = members.With("title.text", PlotlyText.Escape(Caption));

        // "D1" puts a small tick at every digit between two powers of ten.
        if (IsLog) members = members.With("type", "log").With("minor.ticks", "inside").With("minor.dtick", "D1");
        if (Range is { } range) members = members.With("range", new[] { PositionOf(range.From), PositionOf(range.To) });
        return members.With(Members);
    }
}

/// <summary>Plotly reads a small part of HTML in every text.</summary>
internal static class PlotlyText
{
    /// <summary>Escapes a text, so that Plotly shows it literally.</summary>
    public static string Escape(string text) => text.Replace("&", "&amp;").Replace("<", "&lt;");

    /// <summary>Breaks a text into rows, because Plotly doesn't. A long word stays whole.</summary>
    public static List<string> Wrap(string text, int lineLength)
    {
        var longestWordLength = text.Split(' ').Max(word => word.Length);
        return Words.Wrap(text, Math.Max(lineLength, longestWordLength));
    }
}
