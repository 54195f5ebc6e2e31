using Workbook.Draw;

namespace Workbook.Spark;

/// <summary>The texts of a dataset's box, line by line, and the room they take.</summary>
internal sealed record LineageBox(IReadOnlyList<List<LineageBox.Part>> Lines, double Width, double Height)
{
    /// <summary>The space between two texts on one line.</summary>
    public const double Gap = 12;

    private const double LineHeight = 15;
    private const double Narrowest = 64;

    /// <summary>One text, and the suffix of its CSS class.</summary>
    public readonly record struct Part(string Style, string Text)
    {
        public double Width => Text.Length * (Style == "soft" ? Svg.Character : 7.6);
    }

    /// <summary>Texts share a line as long as it has at most that many letters.</summary>
    public static LineageBox Of(LineageNode node, int letters)
    {
        Part[] texts =
            [new("name", node.Name), new("label", node.Label), new("soft", node.Detail), new("mark", Remark(node))];
        var parts = from text in texts
                    from line in Fitting.Wrap(Words.Cut(text.Text, 60), letters)
                    select text with { Text = line };
        List<List<Part>> lines = [];
        foreach (var part in parts)
        {
            if (lines is [.., var last] && last.Sum(other => other.Text.Length + 2) + part.Text.Length <= letters)
                last.Add(part);
            else lines.Add([part]);
        }

        var width = lines.Select(line => WidthOf(line) + 16).Append(Narrowest).Max();
        return new(lines, Math.Ceiling(width), lines.Count * LineHeight + 11);
    }

    public static double WidthOf(List<Part> line) => line.Sum(part => part.Width + Gap) - Gap;

    /// <summary>
    /// A remark that says where a dataset is stored, and how often it was computed.
    /// </summary>
    public static string Remark(LineageNode node) =>
        string.Join(" · ", new[] { Word(node.Mark), Often(node.Times) }.Where(word => word.Length > 0));

    public static string Word(DatasetMark mark) => mark switch
    {
        DatasetMark.Cached => "cached",
        DatasetMark.Checkpointed => "checkpointed",
        _ => "",
    };

    private static string Often(int times) => times switch
    {
        0 => "not computed",
        1 => "",
        2 => "computed twice",
        _ => $"computed {Words.Number(times)} times",
    };
}
