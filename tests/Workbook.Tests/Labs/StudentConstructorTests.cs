using Workbook.Labs;

namespace Workbook.Tests.Labs;

public sealed class StudentConstructorTests
{
    private sealed record Settings(
        int Given, TimeSpan Beat = default, DayOfWeek? Day = DayOfWeek.Monday, long? Size = 5, decimal Share = 0.5m,
        string? Name = null, double Factor = 2);

    [Fact]
    public void Further_parameters_of_any_type_get_their_defaults() =>
        Assert.Equal(new Settings(7), StudentConstructor.Call(typeof(Settings).GetConstructors().Single(), [7]));
}
