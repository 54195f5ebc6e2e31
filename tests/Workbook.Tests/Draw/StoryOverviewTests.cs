using System.Xml.Linq;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.Draw;

public sealed class StoryOverviewTests
{
    private static readonly Story Told = new(
        "The write is lost",
        [Frame("put", 10, Accent.Strong), Frame("ping", 20, Accent.Pale), Frame("get", 900, Accent.Culprit)]);

    [Fact]
    public void An_overview_spaces_the_strong_events_evenly_and_drops_the_pale_ones() => Assert.Equal(
        [("put", 0.Seconds()), ("get", 2.Seconds())],
        StoryOverview.JoinFrames(Told).Arrows.Select(arrow => (arrow.Label, arrow.Sent)));

    [Fact]
    public void A_short_story_and_a_long_one_have_overviews_of_the_same_size()
    {
        Assert.Equal(Size(Told), Size(Told with { Frames = [Told.Frames[0]] }));

        static string Size(Story story) =>
            XElement.Parse(StoryOverview.JoinFrames(story).ToSvg()).Attribute("viewBox")!.Value;
    }

    [Fact]
    public void A_screen_reader_hears_the_story_and_no_made_up_times()
    {
        var html = StoryOverview.RenderHtml(Told);

        Assert.Contains("3. c1 sends get.</desc>", html);
        Assert.DoesNotMatch(@"\d s\b", html);
    }

    [Fact]
    public void A_story_with_other_pictures_is_shown_by_its_last_one()
    {
        var table = Table.Of("Balances", [7], ("x", balance => balance));

        Assert.Equal(
            table.ToHtml(), StoryOverview.RenderHtml(Told with { Frames = [.. Told.Frames, new("Done.", table)] }));
    }

    private static StoryFrame Frame(string label, int second, Accent accent)
    {
        var arrow = new Arrow("c1", "s1", second.Seconds(), (second + 5).Seconds(), label) { Accent = accent };
        return new($"c1 sends {label}.", new SpaceTimeDiagram(label, ["c1", "s1"], [arrow]) { IsFrame = true });
    }
}
