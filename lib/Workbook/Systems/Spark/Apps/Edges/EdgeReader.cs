using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.RegularExpressions;
using Workbook.Data;
using Workbook.Draw;

namespace Workbook.Spark.Apps.Edges;

/// <summary>
/// Collects the links of an <see cref="EdgeList"/>, file by file, by the grammar in Spark's README.
/// Almost any text can be misread as a graph, so a doubt that no option has settled is a refusal.
/// </summary>
internal sealed class EdgeReader(EdgeOptions options, EdgeDoubts doubts)
{
    private readonly LinkCollector _links = new();
    private readonly List<EdgeLayout> _layouts = [];
    private readonly EdgeWeights _weights = new(options, doubts);

    /// <summary>The links whose own rows call them undirected. If there are any, the others are directed.</summary>
    private readonly HashSet<int> _undirectedLinks = [];
    private int _commentCount;
    private bool _hasAttributes;
    private int? _firstJoinedLine;

    /// <summary>The last comment that might be a link, because it begins like a hashtag.</summary>
    private (EdgeFile File, int Line, string Text)? _hashtag;

    /// <summary>Reads one file or more.</summary>
    public static EdgeList Read(IEnumerable<EdgeFile> input, EdgeOptions options)
    {
        var files = input.ToList();
        var otherFiles = files.Count > 1 ? $" (with {Words.Count(files.Count - 1, "other file")})" : "";
        var path = files[0].Name + otherFiles;
        if (options.Columns is (int from, int to) && (from < 1 || to < 1 || from == to))
            throw new SparkException($"{path} has no columns ({from}, {to}): name two columns, counted from 1.");

        var reader = new EdgeReader(options, new EdgeDoubts());
        using var progress = LongWork.ShowProgress(() => $"{reader._links.Count:N0} links read");
        foreach (var file in files)
        {
            if (EdgeLayout.Find(file, options) is { } layout) reader.AddFile(layout);
        }

        return reader.BuildEdgeList(path);
    }

    private void AddFile(EdgeLayout layout)
    {
        if (_layouts is [var first, ..] && !first.Matches(layout))
            throw new SparkException($"{layout.File.Name} and {first.File.Name} have different columns: "
                + "name one file, or use a pattern such as edges*.csv.");
        _layouts.Add(layout);

        if (!layout.HasKnownEnds && layout.Separator != EdgeSeparators.Arrow) DoubtColumns(layout);
        _weights.BeginFile(layout);
        foreach (var (line, title) in layout.Titles) CheckRemark(layout, line, title);

        using var rows = layout.OpenRows((line, text) => NoteComment(layout, line, text));
        if (layout.HasHeader) rows.MoveNext();
        AddLinks(layout, rows);
        _firstJoinedLine ??= rows.FirstJoinedLine;
    }

    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private void AddLinks(EdgeLayout layout, EdgeRows rows)
    {
        // A file that was joined from several repeats its header. But numbers may be a link.
        var skipsHeader = layout.HasHeader && !EdgeHeader.IsNumeric(layout.FirstRow[0]);
        var header = skipsHeader ? Array.ConvertAll(layout.FirstRow, ByteString.From) : [];
        var lastColumn = Math.Max(Math.Max(layout.From, layout.To), layout.Weight ?? 0);
        while (rows.MoveNext())
        {
            var fields = CollectionsMarshal.AsSpan(rows.Fields);
            if (fields.Length == header.Length && fields[0] == header[0] && fields.SequenceEqual(header)) continue;
            if (fields.Length != layout.Width || fields.Length <= lastColumn) CheckWidth(layout, rows, lastColumn);
            if (fields.Length > 2 || rows.Attributes is not null) CheckOtherFields(layout, rows);

            var (from, to) = (fields[layout.From], fields[layout.To]);
            if (from.Length == 0 || to.Length == 0)
                throw RefuseRow(layout, rows, "a page without a name", "fix or remove that line");
            if (rows.FirstJoinedLine is not null && (from.Span.Contains((byte)'\n') || to.Span.Contains((byte)'\n')))
                throw rows.CreateOpenQuoteError();

            _links.Add(from, to);
            if (rows.IsTwoWay) _links.Add(to, from);
        }
    }

    private void DoubtColumns(EdgeLayout layout)
    {
        var weights = layout.Weight is null && layout.SuggestWeight() is { } column
            ? $" (and weights: {column + 1} if that column has weights)"
            : "";
        doubts.Add("columns", layout.File,
            $"has {layout.Width} columns from line {layout.FirstLine} on, as in "
            + $"{EdgeDoubts.Quote(layout.FirstRow, layout.Separator)}, and no header says which columns hold a "
            + $"link: if each row is one link from {layout.NameOf(layout.From)} to {layout.NameOf(layout.To)}, "
            + $"pass {layout.ColumnsOption} to EdgeList{weights}, and if it is "
            + $"an adjacency list or matrix, {EdgeDoubts.FormatAdvice}");
    }

    private void CheckWidth(EdgeLayout layout, EdgeRows rows, int lastColumn)
    {
        var count = rows.Fields.Count;
        if (count <= lastColumn)
            throw RefuseRow(layout, rows, $"only {Words.Count(count, "column")}",
                "put # before that line if it is no link, or pass EdgeList the right separator: and columns:");

        var hasEmptyEnd = count > layout.Width && rows.Fields.Skip(layout.Width).All(field => field.Length == 0);
        var mayVary = layout is { HasHeader: false, Weight: null }
            && (options.Columns is not null || !layout.HasKnownEnds);
        if (hasEmptyEnd || mayVary) return;
        throw RefuseRow(layout, rows, $"{count} columns instead of {layout.Width}",
            "give each link its own line, put quotes around names that contain the separator, "
            + "and put # before a line that is no link");
    }

    /// <summary>Looks at what a row has beside the ends of its link.</summary>
    private void CheckOtherFields(EdgeLayout layout, EdgeRows rows)
    {
        if (layout.Separator == EdgeSeparators.Arrow && rows.Fields.Count > 2)
            throw RefuseRow(layout, rows, "several arrows", "give each link its own line");

        _hasAttributes |= rows.Attributes is not null;
        _weights.ReadRow(layout, rows, link: _links.Count);

        // Gephi has a column for the type of each link, and DOT writes "a -- b".
        for (var column = 0; column < rows.Fields.Count; column++)
        {
            var field = rows.Fields[column].Span;
            var isMark = Ascii.EqualsIgnoreCase(field, "undirected"u8) || (column == 1 && field.SequenceEqual("--"u8));
            if (!isMark || column == layout.From || column == layout.To) continue;
            DoubtDirection(layout, rows.Line);
            if (options.Undirected == true) _undirectedLinks.Add(_links.Count);
        }
    }

    private void NoteComment(EdgeLayout layout, int line, string text)
    {
        _commentCount++;
        CheckRemark(layout, line, text);

        // The line may really be a link from a page such as "#tag". That needs a word right
        // after the # or %, and as many columns as the other rows have.
        if (options.Comments is not null || text is not [_, var letter, ..] || !char.IsLetterOrDigit(letter)) return;
        if (EdgeSeparators.Split(text, layout.Separator)?.Length != layout.Width) return;
        _hashtag = (layout.File, line, text);
        if (line > layout.FirstLine && layout.Separator != ' ') DoubtHashtag();
    }

    /// <summary>Looks at a comment or a title. KONECT marks an undirected graph with "% sym".</summary>
    private void CheckRemark(EdgeLayout layout, int line, string text)
    {
        if (Regex.IsMatch(text, @"\b(un|non)-?directed\b|^% sym\b", RegexOptions.IgnoreCase))
            DoubtDirection(layout, line);
    }

    private void DoubtDirection(EdgeLayout layout, int line)
    {
        if (options.Undirected is not null || doubts.Has("undirected")) return;
        doubts.Add("undirected", layout.File,
            $"calls its graph undirected in line {line}: pass undirected: true to EdgeList to follow such links "
            + "both ways, or false to follow them only as they are written");
    }

    private void DoubtHashtag()
    {
        var (file, line, text) = _hashtag!.Value;
        doubts.Add("comments", file, $"has {EdgeDoubts.Quote(text)} in line {line}, which may be a comment or a "
            + "link: pass comments: true or comments: false to EdgeList");
    }

    private SparkException RefuseRow(EdgeLayout layout, EdgeRows rows, string problem, string advice) =>
        doubts.Refuse(layout.File,
            $"has {problem} in line {rows.Line}, {EdgeDoubts.Quote([.. rows.Fields], layout.Separator)}: {advice}");

    /// <summary>Checks the graph as a whole, and returns it.</summary>
    private EdgeList BuildEdgeList(string path)
    {
        if (_links.Count == 0)
            throw new SparkException(
                $"{path} has no links: {EdgeDoubts.FormatAdvice}, or pass comments: false if names begin with #.");

        var (pages, links) = _links.ToGraph();
        if (_hashtag is { Text: [var sign, ..] } && pages.Any(page => page.StartsWith(sign))) DoubtHashtag();
        var weights = _weights.Finish(_layouts[0].File, links.Count);
        var graph = new GraphCheck(_layouts, pages, links, options, doubts);
        graph.Run(hasWeightAttributes: _weights.UsesAttributes && options.Weights is null);
        if (_layouts[0] is var first && (first.HasHeader || doubts.Has("header")))
            CheckRemark(first, first.FirstLine, string.Join(' ', first.FirstRow));
        doubts.ThrowIfAny();

        var description = $"{Path.GetFileName(path)} has {Words.Count(links.Count, "link")}";
        if (_commentCount > 0) description += $" and {Words.Count(_commentCount, "comment")}";
        description += $". {_layouts[0].Describe()}";
        if (_weights.UsesAttributes) description += $" The weights are the attribute '{options.WeightName}'.";
        else if (_hasAttributes) description += " The attributes in braces are ignored.";
        if (_firstJoinedLine is { } line)
            description += $" Quotes join several lines into one row, first in line {line}.";
        description += graph.Describe();

        if (options.Undirected == true) AddLinksBack(links, weights);
        return new(pages, links, weights, description);
    }

    /// <summary>A page's link to itself has no way back, which would double its weight.</summary>
    private void AddLinksBack(List<(int From, int To)> links, List<double>? weights)
    {
        foreach (var link in Enumerable.Range(0, links.Count))
        {
            var (from, to) = links[link];
            if (from == to || IsOneWay(link)) continue;
            links.Add((to, from));
            weights?.Add(weights[link]);
        }

        bool IsOneWay(int link) => _undirectedLinks.Count > 0 && !_undirectedLinks.Contains(link);
    }
}
