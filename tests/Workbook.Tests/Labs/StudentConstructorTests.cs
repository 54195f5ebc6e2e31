using Workbook.Labs;

namespace Workbook.Tests.Labs;

public sealed class StudentConstructorTests
{
    private sealed record Settings(
        int Given, TimeSpan Beat = default, DayOfWeek? Day = DayOfWeek.Monday, long? Size = 5, decimal Share = 0.5m);

    private sealed class WithSpan(ReadOnlySpan<char> text = default, in DayOfWeek day = DayOfWeek.Friday)
    {
        public string Text { get; } = $"{text}{day}";
    }

    private static string? FindChangedField(object made, params object[] arguments) =>
        StudentConstructor.FindChangedField(made, made.GetType().GetConstructors().Single(), arguments);

    [Fact]
    public void Only_an_argument_that_differs_from_its_default_is_a_change()
    {
        Assert.Null(FindChangedField(new Settings(7), 7));
        Assert.Null(FindChangedField(new WithSpan()));
        Assert.Equal("Day", FindChangedField(new Settings(7, Day: DayOfWeek.Friday), 7));
    }
}
