using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

/// <summary>A drawing's times are the columns that its reader sees on the screen.</summary>
public sealed class WideCharacterTests
{
    [Theory]
    [InlineData("客户端甲: ", 10)]
    [InlineData("客户：\u3000", 8)]
    [InlineData("ＡＢ: ", 6)]
    [InlineData("ｱｲ: ", 4)]
    [InlineData("한글: ", 6)]
    [InlineData("\u1112\u1161\u11AB: ", 4)]
    [InlineData("🐱⭐: ", 6)]
    [InlineData("𠮷: ", 4)]
    [InlineData("𝐀: ", 3)]
    [InlineData("Zoe\u0308\u200B: ", 5)]
    [InlineData("Юля: ", 5)]
    [InlineData("客户端甲:\t", 16)]
    public void A_label_takes_its_columns_on_the_screen(string label, int columns) =>
        Assert.Equal(columns, History.Parse($"{label}|-Wx1-|\nb: |-Rx1-|").Operations[0].Invoked);

    [Fact]
    public void Bars_that_overlap_on_the_screen_are_concurrent() => Assert.Equal(
        Verdict.Yes,
        History.Parse("客户端甲: |--Wx1--|\nBob:           |-Rxnil-|").IsLinearizable().Verdict);

    [Fact]
    public void An_excerpt_keeps_the_columns_after_wide_values()
    {
        const string drawing = "甲: |-Wx=\"猫🐱\"-|-Wx=狗-| |-Wx=\"e\u0301\"-|\nb: |-Rx1-|";
        var history = History.Parse(drawing);
        var lastWrite = history.Operations[2];

        Assert.Equal(26, lastWrite.Invoked);
        Assert.Equal([lastWrite], History.Parse(history.Excerpt(drawing, [lastWrite])).Operations);
        Assert.Equal(history.Operations, History.Parse(history.Excerpt(drawing, history.Operations)).Operations);
    }

    [Theory]
    [InlineData("👩\u200D💻")]
    [InlineData("❤\uFE0F")]
    [InlineData("🇳🇴")]
    [InlineData("👍🏽")]
    [InlineData("سلام")]
    public void An_uncertain_width_is_refused_only_if_it_could_shift_a_bar(string name)
    {
        var error = Assert.Throws<HistoryFormatException>(() => History.Parse($"a: |-Wx1-|\n{name}: |-Rx1-|"));

        Assert.Equal(2, error.Line);
        Assert.Single(History.Parse($"{name}: |-Rx1-|").Operations);
        Assert.Equal(2, History.Parse($"{name}\na: |-Wx1-| # {name}\nb: |-Rx1-|").Operations.Count);
    }
}
