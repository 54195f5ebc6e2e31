using Workbook.Draw;

namespace Workbook.Tests.Draw;

public sealed class WordsTests
{
    [Theory]
    [InlineData(0, "0")]
    [InlineData(891, "891")]
    [InlineData(12900.4, "12,900")]
    [InlineData(-0.01234, "-0.01234")]
    [InlineData(1.5, "1.5")]
    [InlineData(1e-9, "1e-9")]
    [InlineData(3.2e18, "3.2e18")]
    public void Numbers_have_four_digits_and_thousands_apart(double value, string text) =>
        Assert.Equal(text, Words.Number(value));

    [Theory]
    [InlineData(0, "0 s")]
    [InlineData(0.0000012, "1.2 µs")]
    [InlineData(0.035, "35 ms")]
    [InlineData(1.25, "1.25 s")]
    [InlineData(9000, "2.5 hours")]
    [InlineData(430_000, "5 days")]
    public void Times_choose_their_unit(double seconds, string text) =>
        Assert.Equal(text, Words.Time(TimeSpan.FromSeconds(seconds)));

    [Theory]
    [InlineData(0, "0 s", "0 s")]
    [InlineData(0.03, "30 ms", "30 ms")]
    [InlineData(0.9912, "990 ms", "1 s")]
    [InlineData(7.979, "8 s", "8 s")]
    [InlineData(18.21, "18 s", "19 s")]
    [InlineData(7_300, "2 hours", "2.1 hours")]
    public void A_round_time_has_two_digits_and_a_bound_is_never_too_low(double seconds, string near, string bound)
    {
        var time = TimeSpan.FromSeconds(seconds);

        Assert.Equal((near, bound), (Words.RoundTime(time), Words.RoundTimeUp(time)));
    }

    [Fact]
    public void Only_a_unit_is_attached_to_its_number() =>
        Assert.Equal("In term 2 s1 waits 3\u00A0s.", Words.AttachUnits("In term 2 s1 waits 3 s."));

    [Theory]
    [InlineData("w2", "w10")]
    [InlineData("w2", "w02b")]
    [InlineData("a", "b")]
    [InlineData("a", "a1")]
    [InlineData("9", "10")]
    public void Names_are_in_natural_order(string first, string second)
    {
        Assert.True(Words.CompareNaturally(first, second) < 0);
        Assert.True(Words.CompareNaturally(second, first) > 0);
        Assert.Equal(0, Words.CompareNaturally(first, first));
    }

    [Fact]
    public void Long_lists_end_in_how_many_more() => Assert.Equal("1, 2, 3, 4, 5, 6 and 4 more",
        Words.List(Enumerable.Range(1, 10).Select(i => $"{i}")));

    [Theory]
    [InlineData(1, "1 dependency")]
    [InlineData(2, "2 dependencies")]
    public void A_noun_may_have_a_plural_of_its_own(int count, string text) =>
        Assert.Equal(text, Words.Count(count, "dependency", "dependencies"));
}
