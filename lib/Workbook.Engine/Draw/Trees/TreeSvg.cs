using System.Xml.Linq;

namespace Workbook.Draw;

/// <summary>Draws one tree: links, boxes, legend.</summary>
internal sealed class TreeSvg(TreeDiagram tree, double room)
{
    private const double Margin = 12;

    private readonly TreeLayout _layout = TreeLayout.Of(tree, room);
    private double _top;

    public override string ToString()
    {
        var width = Fitting.Width(_layout.Width, tree.Title, room);
        var parts = new List<object?> { Fitting.Title("wb-ln-title", tree.Title, width, out _top) };
        if (tree.Boxes.Count == 0) parts.Add(Svg.Text("wb-ln-label", Margin, _top + 8, "Nothing to draw."));
        var byName = tree.Boxes.ToDictionary(box => box.Name);
        parts.Add(
            Svg.Group("wb-ln-lines", tree.Boxes.SelectMany(box => box.From.Select(from => Link(byName[from], box)))));
        parts.Add(Svg.Group("wb-ln-boxes", tree.Boxes.Select(Draw)));
        var y = tree.Boxes.Select(Place).Select(place => place.Top + place.Height).Append(_top).Max() + 26;
        foreach (var (look, meaning) in tree.Legend.Where(entry => tree.Boxes.Any(box => box.Look == entry.Look)))
        {
            parts.Add(Svg.Group(
                Class(look),
                Svg.Rect("wb-ln-box", Margin, y - 11, 22, 13),
                Fitting.Lines("wb-ln-label", meaning, (Margin + 30, width - Margin), ref y)));
        }

        var id = $"td-{FigureHtml.Hash($"{tree.ToText()}{width:0}")}";
        return Svg.Drawing("wb-ln", id, "graph.css", (width, y), tree.Title, tree.Alt, parts);
    }

    private LabelSpace.Box Place(TreeBox box) => _layout.Place(box, _top);

    /// <summary>Joins the two sides that face each other.</summary>
    private XElement Link(TreeBox from, TreeBox to)
    {
        var strength = to.Look is TreeLook.Marked && from.Look is TreeLook.Marked or TreeLook.Filled ? "wb-ln-strong"
            : to.Look == TreeLook.Left ? "wb-ln-faint"
            : "wb-ln-edge";
        var (a, b) = tree.IsUpright ? (Place(to), Place(from)) : (Place(from), Place(to));
        if (_layout.LinksAreVertical)
        {
            var (x, y, endX) = (a.Left + a.Width / 2, a.Top + a.Height, b.Left + b.Width / 2);
            return Svg.Group(
                strength, Svg.Path("wb-ln-line", $"M{x} {y}C{x} {y + 14} {endX} {y + 10} {endX} {y + 24}V{b.Top}"));
        }

        var (left, top, end) = (a.Left + a.Width, a.Top + a.Height / 2, b.Top + b.Height / 2);
        var bend = Math.Min(left + 30, b.Left);
        return Svg.Group(
            strength, Svg.Path("wb-ln-line", $"M{left} {top}C{bend} {top} {left} {end} {bend} {end}H{b.Left}"));
    }

    private XElement Draw(TreeBox box)
    {
        var (place, lines) = (Place(box), _layout.Lines(box));
        var rect = Svg.Rect("wb-ln-box", place.Left, place.Top, place.Width, place.Height);
        rect.Add(Svg.Attribute("rx", 5));
        var x = place.Left + place.Width / 2;
        var y = place.Top + (place.Height - lines.Count * TreeLayout.LineHeight) / 2 + 12;
        return Svg.Group(Class(box.Look), Svg.Title(tree.Line(box)), rect, lines.Select((line, at) => Svg.Text(
            line.IsBold ? "wb-ln-name" : "wb-ln-soft", x, y + at * TreeLayout.LineHeight, line.Text, "middle")));
    }

    private static string Class(TreeLook look) => look switch
    {
        TreeLook.Filled => "wb-ln-cached",
        TreeLook.Marked => "wb-ln-again",
        TreeLook.Left => "wb-ln-lost",
        TreeLook.Faint => "wb-ln-fold",
        _ => "wb-ln-usual",
    };
}
