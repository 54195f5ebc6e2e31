using Workbook.Check;

namespace Workbook.Tests.Check.Formats;

public sealed class LineEndTests
{
    private static readonly string[] LineEnds = ["\r", "\r\n", "\r\r\n"];

    [Theory]
    [InlineData("A title\n\nC1: |-Wx1-|\nC2:         |-Rx0-|\n")]
    [InlineData("0 :invoke :write 1\n0 :ok :write 1\n")]
    [InlineData("; A comment\n{:process 0, :type :invoke, :f :read}\n{:process 0, :type :ok, :f :read, :value 1}")]
    public void A_history_is_the_same_with_any_line_end(string text) =>
        AssertSame(text, lines => $"{History.Parse(lines).ToJson()} {History.Parse(lines).Lines[^1]}");

    [Fact]
    public void Transactions_are_the_same_with_any_line_end() =>
        AssertSame("T1 0-8: w x 1\nT2 9-10: r x 1\n", text => TransactionHistory.Parse(text).Transactions.Count);

    [Fact]
    public void Sessions_are_the_same_with_any_line_end() =>
        AssertSame("c1: Wx1\nc2: Rx1\n", text => CausalHistory.Parse(text).ToString());

    private static void AssertSame<T>(string text, Func<string, T> read) =>
        Assert.All(LineEnds, lineEnd => Assert.Equal(read(text), read(text.Replace("\n", lineEnd))));
}
