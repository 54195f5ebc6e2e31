using Workbook.Site.Publishing;
using Xunit;

namespace Workbook.Site.Tests.Publishing;

public sealed class RenderPaceTests
{
    private readonly Clock _clock = new();

    [Fact]
    public void Two_workers_share_what_is_left()
    {
        var pace = Pace(2, ("long", 60), ("middle", 40), ("short", 10));

        Assert.Equal(60, pace.EstimateTimeLeft()!.Value.TotalSeconds);
        pace.BeginNotebook("long");
        pace.BeginNotebook("middle");
        _clock.Now += TimeSpan.FromSeconds(35);
        Assert.Equal(25, pace.EstimateTimeLeft()!.Value.TotalSeconds);
        pace.EndNotebook("long");
        Assert.Equal(10, pace.EstimateTimeLeft()!.Value.TotalSeconds);
    }

    [Fact]
    public void A_new_notebook_is_judged_by_its_cells()
    {
        var pace = Pace(1, ("new", null));

        pace.BeginNotebook("new");
        Assert.Null(pace.EstimateTimeLeft());
        _clock.Now += TimeSpan.FromSeconds(6);
        pace.RecordProgress("new", 2, 10);

        Assert.Equal(24, pace.EstimateTimeLeft()!.Value.TotalSeconds);
    }

    [Fact]
    public void A_notebook_that_takes_longer_than_it_did_is_judged_by_its_cells()
    {
        var pace = Pace(1, ("slower", 10));

        pace.BeginNotebook("slower");
        pace.RecordProgress("slower", 3, 4);
        _clock.Now += TimeSpan.FromSeconds(9);
        Assert.Equal(1, pace.EstimateTimeLeft()!.Value.TotalSeconds);
        _clock.Now += TimeSpan.FromSeconds(9);
        Assert.Equal(6, pace.EstimateTimeLeft()!.Value.TotalSeconds);
    }

    [Fact]
    public void One_of_which_nothing_is_known_is_judged_by_the_others()
    {
        var pace = Pace(1, ("known", 8), ("unknown", null));

        pace.BeginNotebook("known");
        _clock.Now += TimeSpan.FromSeconds(4);
        Assert.Null(pace.EstimateTimeLeft());
        _clock.Now += TimeSpan.FromSeconds(2);
        Assert.Equal(6, pace.EndNotebook("known").TotalSeconds);

        Assert.Equal(6, pace.EstimateTimeLeft()!.Value.TotalSeconds);
    }

    [Fact]
    public void A_slow_first_cell_does_not_promise_minutes()
    {
        var pace = Pace(1, ("first", null), ("last", null));
        pace.BeginNotebook("first");
        _clock.Now += TimeSpan.FromSeconds(6);
        pace.EndNotebook("first");

        pace.BeginNotebook("last");
        _clock.Now += TimeSpan.FromSeconds(2);
        pace.RecordProgress("last", 1, 42);

        Assert.Equal(4, pace.EstimateTimeLeft()!.Value.TotalSeconds);
    }

    [Fact]
    public void When_all_have_ended_nothing_is_left()
    {
        var pace = Pace(int.MaxValue, ("one", 8));

        pace.BeginNotebook("one");
        pace.EndNotebook("one");

        Assert.Equal(TimeSpan.Zero, pace.EstimateTimeLeft());
        Assert.Equal(TimeSpan.Zero, Pace(1).EstimateTimeLeft());
    }

    private RenderPace Pace(int jobs, params (string Name, double? Seconds)[] notebooks) => new(
        notebooks.Select(notebook => ("", notebook.Name,
            notebook.Seconds is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null)), 0, jobs, _clock);

    private sealed class Clock : TimeProvider
    {
        public TimeSpan Now { get; set; }

        public override long TimestampFrequency => TimeSpan.TicksPerSecond;

        public override long GetTimestamp() => Now.Ticks;
    }
}
