using System.Text.RegularExpressions;
using Workbook.Data;
using Workbook.Sim;
using Workbook.Spark.Apps.Edges;

namespace Workbook.Tests.Spark;

public sealed class ArrowTests
{
    private const string Arrow = "<?[-=–—]+>|<[-=–—]+|[→⟶⇒➔←↔]";

    private static readonly string[] Pieces =
        ["a", "é", "水", " ", "\"", "<", ">", "-", "=", "–", "—", "→", "⟶", "←", "↔", "->", "<-", "…"];

    [Fact]
    public void Random_rows_are_split_where_a_regular_expression_finds_their_arrows()
    {
        var random = new Rng(6824);
        var parts = new Regex($"\"[^\"]*\"|{Arrow}");
        for (var attempt = 0; attempt < 5000; attempt++)
        {
            var row = string.Concat(Enumerable.Range(0, random.Next(1, 10)).Select(_ => random.Pick(Pieces)));
            var first = parts.Matches(row).FirstOrDefault(part => part.Value[0] != '"')?.Value ?? "";
            var expected = Csv.SplitRow(parts.Replace(row, part => part.Value[0] == '"' ? part.Value : "¦"), '¦');
            if (expected is not null && first is ['<', .., not '>'] or "←") Array.Reverse(expected);

            List<ByteString> fields = [];
            var isClosed = Arrows.SplitRow(ByteString.From(row).Span, fields, out var isTwoWay);

            Assert.Equal(expected, isClosed ? fields.Select(field => $"{field}") : null);
            Assert.Equal(first is ['<', .., '>'] or "↔", isTwoWay);
            Assert.Equal(Regex.IsMatch(row, Arrow), Arrows.IsIn(ByteString.From(row).Span));
        }
    }
}
