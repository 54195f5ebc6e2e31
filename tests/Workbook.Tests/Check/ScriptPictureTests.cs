using System.Xml.Linq;
using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.Check;

public sealed class ScriptPictureTests
{
    [Fact]
    public void People_stand_around_the_machines_and_their_messages_have_their_colors()
    {
        var picture = StaleRead();

        Assert.Equal(["Alice", "store", "Bob"], picture.Nodes);
        Assert.Equal(
            ["purple", "purple", "orange", "orange"], picture.Arrows.Select(arrow => Palette.Name(arrow.Hue!.Value)));
    }

    [Fact]
    public void The_answers_that_clash_are_red() => Assert.Equal(
        ["Alice", "Bob"], StaleRead().Marks.Where(mark => mark.Accent == Accent.Culprit).Select(mark => mark.Node));

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Every_message_and_answer_has_a_tile_that_no_other_covers(bool isNarrow)
    {
        var svg = XElement.Parse($"{new SpaceTimeSvg(StaleRead(), isNarrow)}");
        var tiles = svg.Descendants().Where(part => $"{part.Attribute("class")}".Contains("wb-st-tile")).ToList();
        var space = new LabelSpace();

        Assert.Equal(6, tiles.Count);
        Assert.DoesNotContain('…', svg.Value);
        Assert.All(tiles, tile => Assert.True(space.TryReserve(new(
            (double)tile.Attribute("x")!, (double)tile.Attribute("y")!,
            (double)tile.Attribute("width")!, (double)tile.Attribute("height")!))));
    }

    [Fact]
    public void A_late_judgment_is_the_headline_and_blames_no_event()
    {
        var picture = Explore.Histories(1, (run, calls) => Play(run, calls).Judge("x stays", "x is gone.")).SpaceTime();

        Assert.Equal("x is gone.", picture.Title);
        Assert.Empty(picture.Marks);
        Assert.DoesNotContain(picture.Arrows, arrow => arrow.Accent == Accent.Culprit);
    }

    private static SpaceTimeDiagram StaleRead() => Explore.Histories(1, (run, calls) => Play(run, calls)).SpaceTime();

    private static Simulation Play(Simulation run, HistoryRecorder calls)
    {
        run.Add("store", () => new ForgetfulStore());
        run.Add("Alice", () => new Customer(calls, new("put", "x", "new")));
        run.RunFor(1.Seconds());
        run.Add("Bob", () => new Customer(calls, new("get", "x", null)));
        return run.RunFor(1.Seconds());
    }

    private sealed record Request(string Function, string Key, string? Value) : Message;

    private sealed record Done : Message;

    private sealed class ForgetfulStore : Process
    {
        protected override void Receive(Message message, Sender from) => from.Reply(new Done());
    }

    private sealed class Customer(HistoryRecorder calls, Request request) : Process
    {
        protected override void Start() => Spawn(async () =>
        {
            var call = calls.Invoke(Self.Name, request.Function, request.Key, request.Value);
            await Call<Done>("store", request, 1.Seconds());
            call.Return();
        });
    }
}
