using System.Net;

namespace Workbook.Draw;

/// <summary>A piece of a <see cref="Strip"/>: a record, a version, a lock that is held.</summary>
/// <param name="From">Its left edge, in any unit that the whole diagram shares.</param>
/// <param name="To">Its right edge, which is greater.</param>
/// <param name="Label">A word or two inside it.</param>
/// <param name="Hue">Its color in the <see cref="Palette"/>; null for none.</param>
/// <param name="Accent">Pale draws a dashed outline: a hole, or a wait.</param>
public sealed record StripCell(
    double From, double To, string Label, int? Hue = null, Accent Accent = Accent.Normal);

/// <summary>One row of a <see cref="StripDiagram"/>.</summary>
/// <param name="Name">The row's name: <c>s1</c>.</param>
/// <param name="Cells">Its pieces from left to right. They may leave gaps.</param>
public sealed record Strip(string Name, IReadOnlyList<StripCell> Cells);

/// <summary>
/// Rows along one axis: the records of replicas with their holes, versions on a time line, or who
/// holds which lock. It is as wide as the page, also on a phone.
/// </summary>
[TypeFormatterSource]
public sealed record StripDiagram : IDisplay
{
    /// <param name="title">The line above the rows.</param>
    /// <param name="strips">The rows, from the top.</param>
    /// <exception cref="ArgumentException">A cell has no width, or overlaps the one before
    /// it.</exception>
    public StripDiagram(string title, IEnumerable<Strip> strips)
    {
        (Title, Strips) = (Figure.Wanted(title, "a title"), [.. strips]);
        foreach (var strip in Strips)
        {
            var end = double.MinValue;
            foreach (var cell in strip.Cells)
            {
                end = end <= cell.From && cell.From < cell.To && double.IsFinite(cell.To) ? cell.To
                    : throw new ArgumentException($"The cell '{cell.Label}' of {strip.Name} is empty or overlaps; "
                        + "give each cell a width, and list them from left to right.");
            }
        }
    }

    /// <summary>The line above the rows.</summary>
    public string Title { get; }

    /// <summary>The rows, from the top.</summary>
    public IReadOnlyList<Strip> Strips { get; }

    /// <summary>The labels of the axis under the rows. A phone has room for about five.</summary>
    public IReadOnlyList<(double At, string Label)> Ticks { get; init; } = [];

    /// <summary>One or two sentences under the diagram.</summary>
    public string Note { get; init; } = "";

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var places = Strips.SelectMany(strip => strip.Cells).SelectMany(cell => new[] { cell.From, cell.To })
            .Concat(Ticks.Select(mark => mark.At)).DefaultIfEmpty().ToList();
        var start = places.Min();
        var length = Math.Max(places.Max() - places.Min(), double.Epsilon);
        var rows = Strips.Select(Row).Append(Ticks.Count > 0 ? Axis() : "");
        return new($"""
            <div class="wb-sp"><style>{EmbeddedAssets.Engine.Style("strips.css", "wb-sp")}</style>
            <p class="wb-sp-title">{EscapeHtml(Title)}</p>
            <div class="wb-sp-rows" role="img" aria-label="{EscapeHtml(ToString())}">{string.Concat(rows)}</div>
            {Cast.DefineSymbols(Strips.Select(strip => Cast.For(strip.Name)).OfType<string>())}
            </div>{MimeBundle.Caption(Note)}
            """, ToString());

        string Share(double part) => FormattableString.Invariant($"{100 * part / length:0.##}%");

        string Row(Strip strip) => $"<b>{RenderSymbol(strip)}{EscapeHtml(strip.Name)}</b><div class=\"wb-sp-strip\">"
            + string.Concat(strip.Cells.Zip(strip.Cells.Select(cell => cell.To).Prepend(start), Cell)) + "</div>";

        string Cell(StripCell cell, double before) =>
            $"<span class=\"{Svg.AccentClass("wb-sp", cell.Accent)}\" style=\"margin-left:{Share(cell.From - before)};"
            + $"width:{Share(cell.To - cell.From)}\"{$" {Svg.Hue(cell.Hue)}".TrimEnd()}>{EscapeHtml(cell.Label)}</span>";

        string Axis() => "<div class=\"wb-sp-ticks\">"
            + string.Concat(Ticks.Select(mark =>
                $"<span style=\"--at:{Share(mark.At - start)}\">{EscapeHtml(mark.Label)}</span>")) + "</div>";
    }

    /// <summary>The rows in words, a line each.</summary>
    public override string ToString() => string.Join('\n', [
        Title,
        .. Strips.Select(strip => $"{strip.Name}: " + string.Join(", ", strip.Cells.Select(cell =>
            $"{cell.Label} ({Words.Number(cell.From)} to {Words.Number(cell.To)})"))),
        Note]).TrimEnd();

    private static string RenderSymbol(Strip strip) =>
        Cast.For(strip.Name) is { } symbol ? Svg.ToMarkup(Svg.Element("svg", Cast.Draw(symbol, 12, 31, 0.36))) : "";

    private static string EscapeHtml(string text) => WebUtility.HtmlEncode(text);
}
