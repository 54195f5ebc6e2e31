using System.Text.RegularExpressions;

namespace Workbook.Spark.Apps.Edges;

/// <summary>What the words of a header mean.</summary>
internal static class EdgeHeader
{
    /// <summary>The words that headers use for the two ends of a link.</summary>
    private static readonly (string From, string To)[] EndWords =
    [
        ("source", "target"), ("source", "destination"), ("source", "dest"), ("from", "to"), ("src", "dst"),
        ("src", "dest"), ("src", "tgt"), ("origin", "destination"), ("origin", "dest"), ("citing", "cited"),
        ("sender", "receiver"), ("sender", "recipient"), ("follower", "followee"), ("loser", "winner"),
        ("startid", "endid"), ("node1", "node2"), ("id1", "id2"),
    ];

    /// <summary>Columns such as ValidFrom and ValidTo hold no pages.</summary>
    private static readonly Regex PeriodOfTime = new("date|time|year|valid");

    /// <summary>pandas calls a column of row numbers "Unnamed: 0".</summary>
    private static readonly Regex IdName = new(@"^(?i:id|index|unnamed: 0)$|[-_ .:](?i:id)$|[a-z]I[dD]$");

    private static readonly Regex Time = new(@"^((19|20)\d\d$|\d+[-/:]\d[-+.:/ \dTZ]*$|\d\d?\.\d\d?\.\d{4})");

    private static readonly Regex Amount =
        new(@"^[-+]?\p{Sc}?\s?(?=[.,]?\d)\d*([.,'\s]\d{3})*([.,]\d*)?([eE][-+]?\d+)?\s?[\p{Sc}%]?$");

    private static readonly Regex Numeric = new(@"^[-+.]*\d[-+.,:/ \deETZ]*$");

    /// <summary>Whether a row is a header that names the ends of the links in the rows below it.</summary>
    public static bool NamesEnds(string[] row, IEnumerable<string[]> rowsBelow)
    {
        if (FindEnds(row) is not [var (from, _), ..]) return false;
        if (!row[from].Any(char.IsDigit)) return true;

        // With digits, the row may be a link, such as "node1 node2". It is one if other rows
        // have the same name with any digits, such as "node7".
        var names = rowsBelow.Where(other => !other.SequenceEqual(row)).SelectMany(other => other).ToList();
        return names.Count > 0 && !names.Select(RemoveDigits).Contains(RemoveDigits(row[from]));
    }

    /// <summary>Whether a row has only words, which no link below it has, above columns of numbers.</summary>
    public static bool StandsAboveNumbers(string[] row, IEnumerable<string[]> rowsBelow)
    {
        var others = rowsBelow.Where(other => !other.SequenceEqual(row)).ToList();

        // pandas leaves the corner above its row numbers empty, and numbers the columns that have no names.
        if (row is ["", _, _, ..] && others.Count > 0 && others.All(other => IsNumeric(other[0]))) return true;
        if (others.Count == 0 || row.Any(IsNumeric)) return false;
        if (others.Any(other => other.Intersect(row.Take(2)).Any(name => name.Length > 0))) return false;

        var numericColumns = Enumerable.Range(0, row.Length)
            .Count(column => others.All(other => column < other.Length && IsNumeric(other[column])));
        return numericColumns >= (row.Length == 2 ? 2 : 1);
    }

    /// <summary>
    /// Finds the pairs of columns whose names differ only by a pair of <see cref="EndWords"/>, such
    /// as FromNodeId and ToNodeId. If there are exact pairs, like From and To, only those count.
    /// </summary>
    public static List<(int From, int To)> FindEnds(string[] header)
    {
        var names = header.Select(Simplify).ToList();
        var exactPairs = new List<(int From, int To)>();
        var otherPairs = new List<(int From, int To)>();
        foreach (var name in names)
        {
            foreach (var (fromWord, toWord) in EndWords)
            {
                var partner = name.Replace(fromWord, toWord, StringComparison.Ordinal);
                if (partner == name || !names.Contains(partner) || PeriodOfTime.IsMatch(name)) continue;

                var pairs = name == fromWord ? exactPairs : otherPairs;
                pairs.Add((names.IndexOf(name), names.IndexOf(partner)));
            }
        }

        return [.. (exactPairs.Count > 0 ? exactPairs : otherPairs).Distinct()];
    }

    /// <summary>Whether a column's name says that it numbers rows or pages.</summary>
    public static bool IsId(string name) => IdName.IsMatch(name);

    /// <summary>Whether a field is a number as people write it: 5, 1.900,50, $900 or 90%.</summary>
    public static bool IsAmount(string field) => Amount.IsMatch(field);

    /// <summary>Whether a field is a number, a date or a time.</summary>
    public static bool IsNumeric(string field) => Numeric.IsMatch(field);

    /// <summary>Whether a field is a date, a time of day or a recent year.</summary>
    public static bool IsTime(string field) => Time.IsMatch(field);

    private static string Simplify(string name) => string.Concat(name.Where(char.IsLetterOrDigit)).ToLowerInvariant();

    private static string RemoveDigits(string name) => string.Concat(name.Where(letter => !char.IsDigit(letter)));
}
