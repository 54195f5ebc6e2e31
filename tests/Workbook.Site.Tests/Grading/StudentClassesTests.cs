using Workbook.Cli.Grading;
using Xunit;

namespace Workbook.Site.Tests.Grading;

public sealed class StudentClassesTests
{
    private sealed class Server(
        int given, ReadOnlySpan<char> text = default, in DayOfWeek day = DayOfWeek.Friday,
        in DayOfWeek? other = DayOfWeek.Monday, long? size = 5)
    {
        private readonly string _arguments = $"{given} [{text}] {day} {other} {size}";

        public override string ToString() => _arguments;
    }

    [Fact]
    public void Further_parameters_of_a_constructor_get_their_defaults()
    {
        var classes = new StudentClasses(new Dictionary<string, Type> { ["MyServer"] = typeof(Server) });

        var made = classes.CreateFactory<Func<int, object>>("MyServer")(7);

        Assert.Equal("7 [] Friday Monday 5", made.ToString());
    }
}
