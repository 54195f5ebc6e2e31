using Plotly.NET.CSharp;
using GenericChart = Plotly.NET.GenericChart;

namespace Workbook.Notebooks;

/// <summary>Draws a small graph with Plotly.NET: circles on a ring, and arrows.</summary>
internal static class GraphChart
{
    private const int MaxNodes = 10;
    private const int MaxNodesWithoutHub = 5;

    /// <summary>As the last two digits of a color, this makes it one third opaque.</summary>
    private const string FillAlpha = "55";

    // These lengths are in pixels.
    private const double LargestDiameter = 92;
    private const double DiameterWithRoomForText = 56;
    private const double ArrowGap = 4;

    public static GenericChart Draw(
        IEnumerable<(string From, string To)> links,
        List<(string Name, double Value)> sizes,
        Func<string, string> colorOf,
        string valuesName)
    {
        var valueByNode = sizes.OrderByDescending(node => node.Value).Take(MaxNodes).ToDictionary();
        var arrows = links.Where(link => valueByNode.ContainsKey(link.From) && valueByNode.ContainsKey(link.To))
            .Distinct().ToList();
        var nodes = PlaceNodes(valueByNode, arrows).ToDictionary(node => node.Name);

        var marker = new
        {
            size = nodes.Values.Select(node => node.Diameter).ToArray(),
            opacity = 1,
            color = nodes.Keys.Select(name => colorOf(name) + FillAlpha).ToArray(),
            line = new { width = 3, color = nodes.Keys.Select(colorOf).ToArray() },
        };
        var chart = Chart.Point(nodes.Values.Select(node => node.X), nodes.Values.Select(node => node.Y));
        chart.WithTraceStyle(new
        {
            mode = "markers+text",
            text = nodes.Keys.Select(FormatLabel).ToArray(),
            textposition = nodes.Values.Select(PlaceLabel).ToArray(),
            hoverinfo = "text",
            cliponaxis = false,
            marker,
            // A terminal prints these bars instead.
            meta = new
            {
                type = "bar",
                name = sizes.Count > MaxNodes ? $"the largest {MaxNodes} of {sizes.Count:N0}" : "",
                x = valueByNode.Keys.Select(ChartText.Escape).ToArray(),
                y = valueByNode.Values.ToArray(),
            },
        });
        foreach (var (from, to) in arrows.Where(link => link.From != link.To))
            chart = chart.WithAnnotation(CreateArrow(nodes[from], nodes[to], colorOf(from)));

        // The ring has radius 1. The ranges leave room around it for circles and labels.
        chart = chart.WithLayoutStyle(new
        {
            xaxis = new { visible = false, range = new[] { -1.45, 1.45 } },
            yaxis = new { visible = false, range = new[] { -1.35, 1.35 } },
            margin = new { l = 20, r = 20, t = 48, b = 40 },
        });

        if (sizes.Count == 0) return chart;

        var caption = sizes.Count > MaxNodes ? $"The largest {MaxNodes} of {sizes.Count:N0}<br>" : "";
        return chart.WithAnnotation(new
        {
            text = $"{caption}Arrows are links. Larger circles have higher {ChartText.Escape(valuesName)}.",
            x = 0,
            yref = "paper",
            y = 0,
            yanchor = "top",
            showarrow = false,
        });

        string FormatLabel(string name)
        {
            var selfLoop = arrows.Contains((name, name)) ? " ↺" : "";
            return $"<b>{ChartText.Escape(name)}</b>{selfLoop}<br>{valueByNode[name]:0.00}";
        }
    }

    /// <summary>A hub, which has links with most other nodes, gets the center.</summary>
    private static IEnumerable<Node> PlaceNodes(
        Dictionary<string, double> valueByNode, List<(string From, string To)> links)
    {
        var ring = links.Select(link => link.From).Union(valueByNode.Keys).ToList();
        var hub = ring.Count > MaxNodesWithoutHub ? ring.MaxBy(CountLinks) : null;
        if (hub is not null && 2 * CountLinks(hub) > ring.Count)
        {
            ring.Remove(hub);
            yield return CreateNode(hub, 0, 0);
        }

        // With an odd number of places, no arrow crosses the very center.
        var placeCount = ring.Count % 2 == 1 ? ring.Count : ring.Count + 1;
        var angleStep = 2 * Math.PI / placeCount;
        foreach (var (place, name) in ring.Index())
            yield return CreateNode(name, Math.Sin(place * angleStep), Math.Cos(place * angleStep));

        int CountLinks(string name) => links.Count(link => link.From == name || link.To == name);

        // A circle's area shows its value, so the diameter grows with the square root.
        Node CreateNode(string name, double x, double y) =>
            new(name, x, y, LargestDiameter * Math.Sqrt(valueByNode[name] / valueByNode.Values.Max()));
    }

    private static string PlaceLabel(Node node)
    {
        if (node.Diameter >= DiameterWithRoomForText) return "middle center";

        // At the far left and right, arrows come from above and below.
        if (Math.Abs(node.X) > 0.9) return node.X < 0 ? "bottom left" : "bottom right";
        return node.Y > 0 ? "top center" : "bottom center";
    }

    /// <summary>
    /// Plotly's arrow leads from (ax, ay) to (x, y). A standoff is the gap at one end.
    /// </summary>
    private static object CreateArrow(Node from, Node to, string color) => new
    {
        text = "",
        axref = "x",
        ayref = "y",
        ax = from.X,
        ay = from.Y,
        x = to.X,
        y = to.Y,
        startstandoff = from.Diameter / 2 + ArrowGap,
        standoff = to.Diameter / 2 + ArrowGap,
        arrowhead = 2,
        arrowwidth = 2,
        arrowcolor = color,
    };

    private sealed record Node(string Name, double X, double Y, double Diameter);
}
