using Workbook.Labs;
using Workbook.Sim;

namespace Workbook.Tests.Labs;

public sealed class StudentConstructorTests
{
    private class Server(
        int given, TimeSpan beat = default, DayOfWeek? day = DayOfWeek.Monday, long? size = 5, decimal share = 0.5m)
        : Process
    {
        public string Settings { get; } = $"{given} {beat} {day} {size} {share}";

        protected override void Receive(Message message, Sender from) { }
    }

    private sealed class ServerWithSpan(ReadOnlySpan<char> text = default, in DayOfWeek day = DayOfWeek.Friday)
        : Server(text.Length, day: day);

    private sealed class ServerWithCollections() : Server(0)
    {
        public List<int> Sizes { get; } = [1];

        public HashSet<string> Names { get; } = [];

        public Dictionary<string, int> Limits { get; } = new() { ["a"] = 1 };

        public int[] Slots { get; } = new int[2];

        public List<object> Locks { get; } = [new()];

        public IEnumerable<int> Ids { get; } = Enumerable.InfiniteSequence(0, 1);
    }

    private static string? FindChangedField(object made, params object[] arguments) =>
        StudentConstructor.FindChangedField(made, made.GetType().GetConstructors().Single(), arguments);

    [Fact]
    public void Only_an_argument_that_differs_from_its_default_is_a_change()
    {
        Assert.Null(FindChangedField(new Server(7), 7));
        Assert.Equal("Settings", FindChangedField(new Server(7, day: DayOfWeek.Friday), 7));
    }

    [Fact]
    public void A_collection_is_compared_by_its_items()
    {
        Assert.Null(FindChangedField(new ServerWithCollections()));
        Assert.Equal("Sizes", FindChangedField(new ServerWithCollections { Sizes = { 2 } }));
        Assert.Equal("Names", FindChangedField(new ServerWithCollections { Names = { "b" } }));
        Assert.Equal("Limits", FindChangedField(new ServerWithCollections { Limits = { ["a"] = 2 } }));
        Assert.Equal("Slots", FindChangedField(new ServerWithCollections { Slots = { [1] = 2 } }));
    }

    [Fact]
    public void A_span_or_an_in_parameter_is_compared_like_any_other()
    {
        Assert.Null(FindChangedField(new ServerWithSpan()));
        Assert.Equal("Settings", FindChangedField(new ServerWithSpan(day: DayOfWeek.Sunday)));
        Assert.Equal("Settings", FindChangedField(new ServerWithSpan("other")));
    }
}
