using System.Text.RegularExpressions;
using Workbook.Data;

namespace Workbook.Spark.Apps.Edges;

/// <summary>
/// Reads the links' weights, from a column or from networkx's attributes. If nothing is named
/// <c>weight</c>, it watches for other numbers that could be weights.
/// </summary>
internal sealed class EdgeWeights(EdgeOptions options, EdgeDoubts doubts)
{
    /// <summary>No sum of such weights overflows.</summary>
    private const double MaxWeight = 1e290;

    private static readonly Regex Attribute = new(@"'(?<name>[^']*)': (np\.\w+\()?(?<value>'[^']*'|[^,)}]*)");

    private readonly List<double> _weights = [];
    private readonly DecimalMarks _marks = new();

    /// <summary>The columns and attributes that might be weights, by their names.</summary>
    private readonly OrderedDictionary<string, Candidate> _candidates = [];

    private (int Column, Candidate Tally)[] _watchedColumns = [];
    private bool _hasWeights;

    /// <summary>Whether some weights have come from networkx's attributes.</summary>
    public bool UsesAttributes { get; private set; }

    public void BeginFile(EdgeLayout layout)
    {
        if (layout.Weight is { } weight && (weight < 0 || weight == layout.From || weight == layout.To))
            throw doubts.Refuse(layout.File,
                $"can't have its weights in column {weight + 1}: name a column beside the two ends, counted from 1");
        if (!options.LeavesWeightsOpen || !layout.HasKnownEnds || layout.Weight is not null) return;

        _watchedColumns = layout.ListPossibleWeights()
            .Select(column => (column, Watch(layout, layout.NameOf(column), $"{column + 1}")))
            .ToArray();
    }

    /// <summary>Reads a row that has more than its two ends.</summary>
    /// <param name="layout">The layout of its file.</param>
    /// <param name="rows">The row.</param>
    /// <param name="link">The number of its link. Earlier links without a weight get 1.</param>
    public void ReadRow(EdgeLayout layout, EdgeRows rows, int link)
    {
        foreach (var (column, tally) in _watchedColumns)
        {
            if (column < rows.Fields.Count) tally.Count(rows.Fields[column], rows.Line);
        }

        if ((layout.Weight is { } own ? rows.Fields[own] : FindAttribute(layout, rows)) is not { } field) return;

        var weight = _marks.Parse(field, layout, rows.Line);
        if (weight is not (>= 0 and < MaxWeight))
            throw doubts.Refuse(layout.File, $"has the weight {EdgeDoubts.Quote(field)} in line {rows.Line}: write a "
                + "number that is not negative, or pass weights: false to EdgeList to let every link count the same");

        FillUpTo(link);
        _weights.Add(weight.Value);
        if (rows.IsTwoWay) _weights.Add(weight.Value);
        _hasWeights = true;
    }

    /// <summary>Raises the doubts that only all rows together show.</summary>
    /// <returns>Each link's weight, or null if the links have none.</returns>
    public List<double>? Finish(EdgeFile firstFile, int linkCount)
    {
        _marks.AddDoubts(doubts);
        if (_hasWeights)
        {
            FillUpTo(linkCount);
            return _weights;
        }

        if (options.Weights?.Name is { } name)
            doubts.Add("weights", firstFile, $"has no column {EdgeDoubts.Quote(name)}: pass a name from its header, "
                + "or the column's number, to EdgeList as weights:");

        var numeric = _candidates
            .Where(other => other.Value.HasMostlyNumbers
                || other.Key.Contains(WeightColumn.UsualName, StringComparison.OrdinalIgnoreCase))
            .ToList();
        if (numeric is [var (_, first), ..])
        {
            var choices = numeric.Select(other => $"weights: {other.Value.Option} for {other.Key}");
            doubts.Add("weights", first.File, $"has values from line {first.Line} on that could be weights: pass "
                + $"weights: false to EdgeList to let every link count the same, or {string.Join(", or ", choices)}");
        }

        return null;
    }

    private void FillUpTo(int count)
    {
        while (_weights.Count < count) _weights.Add(1);
    }

    private ByteString? FindAttribute(EdgeLayout layout, EdgeRows rows)
    {
        if (rows.Attributes is null) return null;
        foreach (Match attribute in Attribute.Matches(rows.Attributes))
        {
            var (name, value) = (attribute.Groups["name"].Value, ByteString.From(attribute.Groups["value"].Value));
            if (name.Equals(options.WeightName, StringComparison.OrdinalIgnoreCase))
            {
                UsesAttributes = true;
                return value;
            }

            if (options.LeavesWeightsOpen && !EdgeHeader.IsId(name))
                Watch(layout, $"'{name}'", $"\"{name}\"").Count(value, rows.Line);
        }

        return null;
    }

    private Candidate Watch(EdgeLayout layout, string name, string option)
    {
        if (!_candidates.ContainsKey(name)) _candidates[name] = new Candidate(layout.File, option);
        return _candidates[name];
    }

    /// <summary>A column or an attribute that is not read.</summary>
    /// <param name="File">The first file that has it.</param>
    /// <param name="Option">The value of <c>weights:</c> that would read it.</param>
    private sealed record Candidate(EdgeFile File, string Option)
    {
        private const int SampleFields = 1_000;

        private int _fields;
        private int _numbers;

        /// <summary>The first line that has it.</summary>
        public int Line { get; private set; }

        public bool HasMostlyNumbers => _numbers > 0 && 2 * _numbers >= _fields;

        public void Count(ByteString field, int line)
        {
            if (Line == 0) Line = line;
            if (field.Length == 0 || _fields == SampleFields) return;
            _fields++;
            if (EdgeHeader.IsAmount(field)) _numbers++;
        }
    }
}
