using System.Text;
using Workbook.Bitcoin;
using static Workbook.Tests.Data.TextFilesTests;

namespace Workbook.Tests.Bitcoin.Formats;

/// <summary>Files of headers. Python computed the answers for the real ones.</summary>
public sealed class HeaderFileTests : IDisposable
{
    private static readonly BitcoinHeader[] Headers =
        [BitcoinData.LoadBlock(1).Header, BitcoinData.LoadBlock(2).Header];

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("1 {0}\n2\t{1}\n", "utf-8")]
    [InlineData("# two\r\n1,{0}\r\n\r\n2: {1}", "utf-16")]
    [InlineData("1 {0}{1}", "ascii")]
    public void Text_is_read_with_its_heights(string layout, string encoding)
    {
        File.WriteAllText(_file, Filled(layout), Encoding.GetEncoding(encoding));

        Assert.Equal([(1, Headers[0]), (2, Headers[1])], HeaderFile.ReadWithHeights(_file));
    }

    [Fact]
    public void A_gzip_file_is_read_only_if_it_is_whole()
    {
        foreach (var bytes in new[] { Hex.Parse(Filled("{0}{1}")), Encoding.Unicode.GetBytes(Filled("\uFEFF{0}{1}")) })
        {
            File.WriteAllBytes(_file, Gzip(bytes));
            Assert.Equal(Headers, HeaderFile.Read(_file));
            File.WriteAllBytes(_file, Gzip(bytes)[..^4]);
            Assert.Contains("incomplete", Assert.Throws<IOException>(() => HeaderFile.Read(_file)).Message);
        }
    }

    [Fact]
    public void Heights_are_never_guessed()
    {
        File.WriteAllText(_file, Filled("{0}\n{1}"));
        Assert.Equal(Headers, HeaderFile.Read(_file));
        File.WriteAllBytes(_file, Hex.Parse(Filled("{0}{1}")));
        Assert.Equal(Headers, HeaderFile.Read(_file));

        Assert.Contains("a height", Assert.Throws<IOException>(() => HeaderFile.ReadWithHeights(_file)).Message);
    }

    [Fact]
    public void Other_contents_are_refused_with_the_name_of_the_file()
    {
        Refused([], "it is empty");
        Refused(Encoding.ASCII.GetBytes(Filled("{0}\n{1}00")), "line 2 is not a header");
        Refused(BitcoinData.LoadBlock(1).ToBytes(), "its 215 bytes");
        Refused(BitcoinData.LoadBlock(1).ToBytes()[..160], "header 2 has no proof of work");

        void Refused(byte[] bytes, string reason)
        {
            File.WriteAllBytes(_file, bytes);
            var refusal = Assert.Throws<IOException>(() => HeaderFile.Read(_file));
            Assert.Contains($"{_file}, because {reason}", refusal.Message);
        }
    }

    [Fact, Slow]
    public void Fifteen_years_of_difficulty_equal_the_known_curve() => Assert.Equal(
        File.ReadLines(OutsideData.PathOf("answers/difficulty.csv")).Skip(1),
        from row in HeaderFile.ReadWithHeights(OutsideData.PathOf("bitcoin/retargets.txt"))
        where row.Height % 2016 == 0
        select $"{row.Height},{row.Header.Date:yyyy-MM-dd},{row.Header.Bits},{row.Header.Bits.Difficulty:F2}");

    [Fact, Slow]
    public void The_waits_between_real_blocks_are_the_known_ones()
    {
        var headers = HeaderFile.Read(OutsideData.PathOf("bitcoin/headers-822528-830592.bin"));
        var waits = headers.Zip(headers.Skip(1), (last, next) => (next.Date - last.Date).TotalSeconds).ToList();

        Assert.Equal((8064, 582.4, 7303.0), (waits.Count, Math.Round(waits.Average(), 1), waits.Max()));
        Assert.Equal((21, 5179), (waits.Count(wait => wait < 0), waits.Count(wait => wait <= 600)));
        Assert.Equal((1008, 14), (waits.Count(wait => wait > 1200), waits.Count(wait => wait > 3600)));
    }

    private static string Filled(string layout) =>
        string.Format(null, layout, Hex.Of(Headers[0].ToBytes()), Hex.Of(Headers[1].ToBytes()));
}
