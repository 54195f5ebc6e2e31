using System.Text.RegularExpressions;
using Workbook.Draw;

namespace Workbook.Spark.Apps.Edges;

/// <summary>
/// Collects what keeps a file from being read in exactly one way. One refusal names all of it, so
/// that a reader who follows its advice is done.
/// </summary>
internal sealed class EdgeDoubts
{
    public const string FormatAdvice = "save the graph with one link per line, such as 'a,b'";

    private const int MaxQuoteLength = 60;

    private readonly List<(string Topic, string File, string Text)> _doubts = [];

    public static string Quote(string text) => $"'{Words.Cut(Regex.Replace(text, @"\s", " "), MaxQuoteLength)}'";

    public static string Quote(IEnumerable<string> row, char separator) => Quote(string.Join(separator, row));

    public bool Has(string topic) => _doubts.Exists(doubt => doubt.Topic == topic);

    /// <summary>Adds a doubt, unless there is one on its topic already.</summary>
    /// <param name="topic">What is in doubt.</param>
    /// <param name="file">The file that raises the doubt.</param>
    /// <param name="text">A sentence without its subject, which gives the cause and the way out.</param>
    public void Add(string topic, EdgeFile file, string text)
    {
        if (!Has(topic)) _doubts.Add((topic, file.Name, text));
    }

    /// <summary>The refusal for a row that can't be read at all, with the doubts up to that row.</summary>
    public SparkException Refuse(EdgeFile file, string text)
    {
        Add("row", file, text);
        return CreateError();
    }

    public void ThrowIfAny()
    {
        if (_doubts.Count > 0) throw CreateError();
    }

    private SparkException CreateError() => new(string.Join(' ', _doubts.Select((doubt, index) =>
        $"{(index > 0 && doubt.File == _doubts[index - 1].File ? "It also" : doubt.File)} {doubt.Text}.")));
}
