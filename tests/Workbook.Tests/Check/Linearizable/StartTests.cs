using Workbook.Check;

namespace Workbook.Tests.Check.Linearizable;

/// <summary>Objects that were in use before the history began.</summary>
public sealed class StartTests
{
    [Theory]
    [InlineData("cas-register", "0", "c1 1-2 read = 0; c2 3-4 cas 0 4 = true; c1 5-6 read = 4")]
    [InlineData("register", "a b", "c1 1-2 read = a b")]
    [InlineData("kv", "5", "c1 1-2 get x = 5; c1 3-4 append x 6; c1 5-6 get x = 56")]
    [InlineData("counter", "7", "c1 1-2 read = 7; c1 3-4 increment; c1 5-6 read = 8")]
    [InlineData("lock", "c1", "c1 1-2 release; c2 3-4 acquire")]
    [InlineData("lock", "somebody", "c1 1-2 acquire = false")]
    [InlineData("mutex", "somebody", "c1 1-2 acquire = false; c2 3-4 release; c1 5-6 acquire")]
    [InlineData("set", "[1 2]", "c1 1-2 read = [1 2]; c1 3-4 remove 1; c1 5-6 read = [2]")]
    [InlineData("set", "1", "c1 1-2 contains 1 = true; c1 3-4 add 1 = false")]
    [InlineData("queue", "1", "c1 1-2 enqueue 3; c1 3-4 dequeue = 1; c1 5-6 dequeue = 3; c1 7-8 dequeue")]
    public void An_initial_value_can_be_given_or_guessed(string name, string start, string text)
    {
        var (history, model) = (Sketch.History(text), Model.Named(name)!);

        Assert.Equal(Verdict.Yes, history.IsLinearizable(model.StartingAt(start)).Verdict);
        Assert.Equal(Verdict.No, history.IsLinearizable(model).Verdict);
        Assert.Equal(start, history.IsLinearizable(model).FindInitialValue());
    }

    [Fact]
    public void No_initial_value_is_suggested_if_none_explains_the_history()
    {
        Assert.Null(Sketch.History("c1 1-2 write 1; c1 3-4 read = 2").IsLinearizable().FindInitialValue());
        Assert.Null(
            TransactionHistory.Parse("T1 0-1: w x 1\nT2 2-3: r x 2").IsStrictlySerializable().FindInitialValue());
        Assert.Null(TransactionHistory.Parse("T1 0-1: r x 2\nT2: w x 2").IsSerializable().FindInitialValue());
    }

    [Fact]
    public void Registers_of_transactions_may_begin_with_any_value()
    {
        var history = TransactionHistory.Parse("T1: r x 10, w x 11\nT2: r y 10, r x 11");
        Assert.Equal("10", history.IsSerializable().FindInitialValue());
        Assert.Equal(Verdict.Yes, history.StartingAt("10").IsSerializable().Verdict);
        Assert.Equal(Verdict.Yes, history.StartingAt("x 10, y 10").IsSerializable().Verdict);
        Assert.Equal(Verdict.No, history.StartingAt("x 10").IsSerializable().Verdict);
        Assert.Throws<ArgumentException>(() => history.StartingAt("x 10 y 10"));
    }

    [Fact]
    public void An_object_cannot_start_at_what_it_cannot_hold() =>
        Assert.Throws<ArgumentException>(() => Model.Counter.StartingAt("many"));
}
