using Workbook.Data;

namespace Workbook.Tests.Data;

public sealed class TextInputTests
{
    private static readonly TextInput Text = new((sentence, cause) => new InvalidDataException(sentence, cause));

    [Fact]
    public void Each_line_is_read_once_with_its_number_and_offset_wherever_the_file_is_cut()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "ab\r\n\nc\rd\n\r\nlast");
        var length = Text.Measure(file).Length;

        for (var size = 1; size <= length; size++)
        {
            var lines = new List<string>();
            for (var offset = 0; offset < length; offset += size)
                lines.AddRange(LinesOf(new Split(file, offset, Math.Min(size, length - offset))));

            Assert.Equal(["1 0 ab", "2 4 ", "3 5 c", "4 7 d", "5 9 ", "6 11 last"], lines);
        }
    }

    [Fact]
    public void A_file_that_became_shorter_is_refused()
    {
        using var folder = new TemporaryFolder();
        var file = folder.Write("in.txt", "one\ntwo\nthree\n");
        var split = Split.Whole(file, Text.Measure(file).Length);
        folder.Write("in.txt", "one\ntwo\n");

        Assert.Contains("became shorter", Assert.Throws<InvalidDataException>(() => LinesOf(split)).Message);
    }

    private static List<string> LinesOf(Split split)
    {
        using var reader = Text.OpenLines(split);
        var lines = new List<string>();
        while (reader.MoveNext()) lines.Add($"{reader.GetLineNumber()} {reader.Offset} {reader.Current}");
        return lines;
    }
}
