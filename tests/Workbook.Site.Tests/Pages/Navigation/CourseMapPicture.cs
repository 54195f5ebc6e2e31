using System.Globalization;
using System.Net;
using System.Text;
using Workbook.Site.Pages;

namespace Workbook.Site.Tests.Pages;

/// <summary>The map as a standalone picture, for the README of the notebooks.</summary>
internal static class CourseMapPicture
{
    private const int PartWidth = 190;
    private const int RowHeight = 38;
    private const int HeaderHeight = 34;
    private const int MaxTitleLength = 20;
    private const double BoxMargin = PartWidth * 0.08;
    private const double BoxWidth = PartWidth * 0.84;

    /// <summary>The map as SVG, light or dark as its reader's system is.</summary>
    public static string ToSvg(this CourseMap map)
    {
        ArgumentNullException.ThrowIfNull(map);
        var svg = new StringBuilder();
        var width = PartWidth * map.Parts.Count;
        var height = HeaderHeight + RowHeight * map.RowCount + 6;
        AddLine(
            $"""<svg class="map-picture" xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {height}" role="img" aria-label="The lectures, and which builds on which">""");
        AddLine($$"""
            <style>
            .map-picture text { font: 12px system-ui, "Segoe UI", "Noto Sans", sans-serif; fill: #1d232b; }
            .map-picture .part { font-weight: 600; fill: var(--muted, #586270); }
            .map-picture rect { fill: #ffffff; stroke: #b9c0c9; }
            .map-picture path { fill: none; stroke: #7d8894; stroke-width: 1.2; vector-effect: non-scaling-stroke; }
            @media (prefers-color-scheme: dark) {
              .map-picture text { fill: #dde2e9; }
              .map-picture .part { fill: var(--muted, #9ba6b4); }
              .map-picture rect { fill: #1a1e25; stroke: #475160; }
            }
            </style>
            """);

        // The paths assume that each lecture's cell is 100 by 100.
        AddLine($"""<g transform="translate(0 {HeaderHeight}) scale({PartWidth / 100.0} {RowHeight / 100.0})">""");
        foreach (var (_, _, path) in map.ListEdges()) AddLine($"""<path d="{path}"/>""");
        AddLine($"</g>");

        foreach (var (column, part) in map.Parts.Index())
        {
            var x = column * PartWidth + BoxMargin;
            AddLine($"""<text class="part" x="{x}" y="22">{WebUtility.HtmlEncode(part.Name)}</text>""");
        }

        foreach (var stop in map.Stops)
        {
            var x = stop.Column * PartWidth + BoxMargin;
            var y = HeaderHeight + stop.Row * RowHeight + 4;
            AddLine($"""<rect x="{x}" y="{y}" width="{BoxWidth}" height="{RowHeight - 8}" rx="6"/>""");
            AddLine($"""<text x="{x + 8}" y="{y + 19}">{WebUtility.HtmlEncode(FormatLabel(stop.Card))}</text>""");
        }

        AddLine($"</svg>");
        return svg.ToString();

        void AddLine(FormattableString line) => svg.Append(line.ToString(CultureInfo.InvariantCulture)).Append('\n');
    }

    /// <summary>
    /// <c>5 Raft</c>: a lecture's name is the part of its title before the colon.
    /// </summary>
    private static string FormatLabel(LectureCard card)
    {
        var title = card.IsLab ? card.Title.Split('\n')[0] : card.Topic;
        var text = card.Number is null ? title : $"{card.ShortName} {title}";
        // The ellipsis takes one place itself, so a text that is one too long stays whole.
        return text.Length <= MaxTitleLength + 1 ? text : text[..MaxTitleLength].TrimEnd() + "…";
    }
}
