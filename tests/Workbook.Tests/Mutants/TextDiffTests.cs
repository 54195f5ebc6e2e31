using Workbook.Mutation;
using Workbook.Sim;

namespace Workbook.Tests.Mutants;

public sealed class TextDiffTests
{
    [Fact]
    public void A_merge_has_both_sides_changes_of_different_lines()
    {
        var random = new Rng(1);
        for (var attempt = 0; attempt < 300; attempt++)
        {
            // A line that nobody changes stands after each line that somebody may change.
            var lines = Enumerable.Range(0, 8).Select(number => (Number: number, Side: random.Next(3),
                Count: random.Next(3))).ToList();
            string Write(params int[] sides) => string.Concat(lines.Select(line =>
                (sides.Contains(line.Side) ? string.Concat(Enumerable.Repeat($"new {line.Number}\n", line.Count))
                    : $"old {line.Number}\n")
                + $"kept {line.Number}\n"));

            var merged = TextDiff.Merge(Write(), readers: Write(1), librarys: Write(2))!;

            Assert.Equal(ListCode(Write(1, 2)), ListCode(merged));
        }

        static IEnumerable<string> ListCode(string text) => text.Split('\n').Where(line => line is not ([] or ['#',
            ..]));
    }

    [Fact]
    public void Distant_changes_are_separate_spans()
    {
        const string after = "a\nb1\nc\nd\nf\n";

        var spans = TextDiff.FindChangedSpans("a\nb\nc\nd\ne\nf\n", after);

        Assert.Equal([(3, "1"), (9, "")], spans.Select(span => (span.Start, after[span.Start..span.End])));
    }
}
