using System.Text.RegularExpressions;
using Workbook.Data;
using Workbook.Draw;

namespace Workbook.Spark.Apps.Edges;

/// <summary>The shape of an edge list, as its first lines show it. Every later row must fit it.</summary>
internal sealed class EdgeLayout
{
    private const int SampleLines = 100;
    private const int MaxTitleLines = 20;

    /// <summary>Other formats for graphs, each with a line that gives it away.</summary>
    private static readonly (string Name, string Signature)[] OtherFormats =
    [
        ("Matrix Market", "^%+MatrixMarket"),
        ("Pajek", @"^\*(vertices|network|arcs|edges)\b"),
        ("GML", @"^(graph|node)\s*\[|^node$"),
        ("DOT", @"^(strict )?(di)?graph\b.*\{$|^digraph\b.*\{"),
        ("DIMACS", @"^p (sp|edge|col|max) +\d+ +\d+$"),
        ("XML or HTML", @"^<(\?xml|!doctype|html|graphml|gexf)"),
        ("JSON", @"^[\[{]\s*([\[{""]|\d+,|$)"),
        ("a pointer of Git LFS", "^version https://git-lfs"),
    ];

    private readonly EdgeOptions _options;

    private EdgeLayout(EdgeFile file, EdgeOptions options, List<(int Line, string Text)> lines, char? separator)
    {
        (File, _options) = (file, options);
        var header = options.Header == false ? null : FindHeaderWithEnds(lines, separator);
        Titles = lines[..(header?.Index ?? 0)];
        FirstLine = lines[Titles.Count].Line;
        Separator = header?.Separator ?? separator ?? EdgeSeparators.Find(lines.Select(line => line.Text));

        var rows = ReadSample(SampleLines);
        FirstRow = rows.FirstOrDefault() ?? [];
        var rowsBelow = rows.Skip(1);
        HasHeader = options.Header ?? (header is not null || EdgeHeader.StandsAboveNumbers(FirstRow, rowsBelow));

        var widths = (HasHeader ? rowsBelow : rows).CountBy(CountColumns);
        var usualWidth = widths.DefaultIfEmpty().MaxBy(width => (width.Value, width.Key)).Key;
        Width = Math.Max(2, Math.Max(usualWidth, HasHeader ? CountColumns(FirstRow) : 0));

        // R writes no name above its column of row numbers, so its names don't match the columns.
        Names = HasHeader && FirstRow.Length >= Width ? FirstRow : [];
        var namedEnds = EdgeHeader.FindEnds(Names);
        if (Width > 3) namedEnds.RemoveAll(ends => HoldsTimes(rowsBelow, ends.From) && HoldsTimes(rowsBelow, ends.To));
        Weight = options.Weights?.Number - 1 ?? FindColumn(options.WeightName);
        if (Weight is { } weight && ListOtherColumns(weight) is [var left, var right] && namedEnds.Count == 0)
            namedEnds.Add((left, right));
        HasKnownEnds = options.Columns is not null || namedEnds.Count == 1 || Width == 2;
        (From, To) = options.Columns is { } columns ? (columns.From - 1, columns.To - 1)
            : namedEnds.Count > 0 ? namedEnds[0]
            : Width == 2 ? (0, 1)
            : ColumnSuggestion.Find(ReadSample(ColumnSuggestion.SampleRows)[(HasHeader ? 1 : 0)..], Width)
                ?? throw CreateWideTableError();

        // A graph may have a page named "weight", or a column of pages with that name.
        if (options.Weights is null && (Weight == From || Weight == To)) Weight = null;
    }

    public EdgeFile File { get; }

    /// <summary>The lines above the header.</summary>
    public List<(int Line, string Text)> Titles { get; }

    public char Separator { get; }

    /// <summary>The line of <see cref="FirstRow"/>, from 1.</summary>
    public int FirstLine { get; }

    /// <summary>The header, or else the first link.</summary>
    public string[] FirstRow { get; }

    public bool HasHeader { get; }

    /// <summary>The names of the columns. It is empty if they have none.</summary>
    public string[] Names { get; }

    /// <summary>The number of columns, without empty ones at the end.</summary>
    public int Width { get; }

    /// <summary>If false, <see cref="From"/> and <see cref="To"/> are only good for advice.</summary>
    public bool HasKnownEnds { get; }

    /// <summary>The column, from 0, of the page that has the link.</summary>
    public int From { get; }

    /// <summary>The column of the page that it links to.</summary>
    public int To { get; }

    /// <summary>The column of the link's weight, if it has one.</summary>
    public int? Weight { get; }

    /// <summary>The options that name these columns.</summary>
    public string ColumnsOption => $"columns: ({From + 1}, {To + 1}){WeightsOption}";

    private string WeightsOption => Weight is { } weight ? $", weights: {weight + 1}" : "";

    /// <summary>The layout of a file, or null if it has no rows.</summary>
    public static EdgeLayout? Find(EdgeFile file, EdgeOptions options)
    {
        var lines = file.ReadLines()
            .Select((bytes, index) => (Line: index + 1, Bytes: bytes))
            .Where(line => line.Bytes.Span.ContainsAnyExcept(" \t,;\""u8))
            .Where(line => line.Line == 1 || !EdgeRows.IsComment(Csv.Trim(line.Bytes).Span, options))
            .Select(line => (line.Line, Text: EdgeRows.Unwrap(line.Bytes).Row))
            .Take(SampleLines)
            .ToList();
        if (lines.Count == 0) return null;

        // The first line is kept so far, because Matrix Market's signature is a comment.
        var head = lines.Take(MaxTitleLines).Select(line => line.Text.Trim()).ToList();
        var separator = options.Separator;
        var excelLine = Regex.Match(lines[0].Text, "^\"?sep=(.)\"?[,;\\s]*$", RegexOptions.IgnoreCase);
        if (excelLine.Success) separator ??= excelLine.Groups[1].Value[0];
        if (excelLine.Success || EdgeRows.IsComment(ByteString.From(head[0]).Span, options)) lines.RemoveAt(0);

        RefuseOtherFormats(file, head);
        if (lines.Count == 0) return null;

        var layout = new EdgeLayout(file, options, lines, separator);
        return layout.FirstRow.Length > 0 ? layout : null;
    }

    /// <summary>Reads the file from <see cref="FirstRow"/> on.</summary>
    public EdgeRows OpenRows(Action<int, string>? onComment = null) =>
        new(File, Separator, _options, FirstLine) { OnComment = onComment };

    /// <summary>Whether another file has the same columns.</summary>
    public bool Matches(EdgeLayout other) =>
        HasHeader == other.HasHeader && Width == other.Width && (From, To) == (other.From, other.To)
        && Names.Take(Width).SequenceEqual(other.Names.Take(Width), StringComparer.OrdinalIgnoreCase);

    /// <summary>Says which lines and columns are read, and which are not.</summary>
    public string Describe()
    {
        var andBack = _options.Undirected == true ? ", and back" : "";
        var description = $"The columns are separated by {EdgeSeparators.Describe(Separator)}, and the first row is a "
            + $"{(HasHeader ? "header" : "link")}. Each link goes from {NameOf(From)} to {NameOf(To)}{andBack}.";
        if (Titles.Count > 0) description += $" We leave out {Words.Count(Titles.Count, "line")} above the header.";

        if (Weight is { } weight) description += $" The weights are in {NameOf(weight)}.";

        var ignoredColumns = ListOtherColumns(From, To, Weight ?? From).ConvertAll(NameOf);
        return ignoredColumns.Count > 0 ? $"{description} We don't use {Words.List(ignoredColumns)}." : description;
    }

    public List<int> ListOtherColumns(params int[] columns) => [.. Enumerable.Range(0, Width).Except(columns)];

    /// <summary>
    /// The columns that could hold weights, by their names. pandas leaves the corner above its row
    /// numbers empty.
    /// </summary>
    public IEnumerable<int> ListPossibleWeights() => ListOtherColumns(From, To).Where(column =>
        Names.ElementAtOrDefault(column) is not { } name || !(EdgeHeader.IsId(name) || (column == 0 && name == "")));

    /// <summary>A column of numbers after the link's ends. It is only good for advice.</summary>
    public int? SuggestWeight()
    {
        var rows = ReadSample(SampleLines)[(HasHeader ? 1 : 0)..];
        return ListPossibleWeights()
            .Where(column => column > To && rows.Exists(row => column < row.Length && EdgeHeader.IsAmount(row[column])))
            .Cast<int?>()
            .FirstOrDefault();
    }

    public string NameOf(int column) =>
        Names.ElementAtOrDefault(column) is { Length: > 0 } name ? $"'{name}'" : $"column {column + 1}";

    private static void RefuseOtherFormats(EdgeFile file, List<string> lines)
    {
        foreach (var (name, signature) in OtherFormats)
        {
            if (!lines.Any(line => Regex.IsMatch(line, signature, RegexOptions.IgnoreCase))) continue;
            throw new SparkException(
                $"{file.Name} looks like {name}, which is not an edge list: {EdgeDoubts.FormatAdvice}.");
        }
    }

    /// <summary>The first line that names the ends of a link, and the separator between them.</summary>
    private static (int Index, char Separator)? FindHeaderWithEnds(
        List<(int Line, string Text)> lines, char? givenSeparator)
    {
        foreach (var (index, (_, text)) in lines.Take(MaxTitleLines + 1).Index())
        {
            foreach (var separator in givenSeparator?.ToString() ?? EdgeSeparators.All)
            {
                if (EdgeSeparators.Split(text, separator) is not { Length: > 1 } row) continue;
                var rowsBelow = lines.Skip(index + 1).Select(line => EdgeSeparators.Split(line.Text, separator) ?? row);
                if (!EdgeHeader.NamesEnds(row, rowsBelow)) continue;

                // A title such as "Flights from Oslo to Rome" has the words of a header, but not its place.
                var fittingRows = rowsBelow.Count(
                    below => separator == ' ' ? below.Length - row.Length is 0 or 1 : below.Length > 1);
                var isAboveHeader = rowsBelow.Take(1).Any(below =>
                    !below.SequenceEqual(row) && EdgeHeader.NamesEnds(below, rowsBelow.Skip(1)));
                if (2 * fittingRows >= rowsBelow.Count() && !isAboveHeader) return (index, separator);
            }
        }

        return null;
    }

    /// <summary>Columns named From and To may hold a period of time.</summary>
    private static bool HoldsTimes(IEnumerable<string[]> rows, int column) =>
        rows.Any() && rows.All(row => column >= row.Length || row[column] == "" || EdgeHeader.IsTime(row[column]));

    private static int CountColumns(string[] row) => Array.FindLastIndex(row, field => field.Length > 0) + 1;

    private int? FindColumn(string? name)
    {
        var column = Array.FindIndex(Names, own => own.Equals(name, StringComparison.OrdinalIgnoreCase));
        return column < 0 ? null : column;
    }

    private List<string[]> ReadSample(int count)
    {
        List<string[]> sample = [];
        using var rows = OpenRows();
        while (sample.Count < count && rows.MoveNext()) sample.Add([.. rows.Fields]);
        return sample;
    }

    private SparkException CreateWideTableError() => new(
        $"{File.Name} has {Width} columns from line {FirstLine} on, as in {EdgeDoubts.Quote(FirstRow, Separator)}, "
        + "and no header says which columns hold a link: pass their two numbers, counted from 1, to EdgeList "
        + "as columns: (from, to), and the number of any column with weights as weights:.");
}
