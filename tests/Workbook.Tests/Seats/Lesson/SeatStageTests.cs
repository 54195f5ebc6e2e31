using Workbook.Draw;
using Workbook.Seats;
using Workbook.Stages;

namespace Workbook.Tests.Seats;

public sealed class SeatStageTests
{
    /// <summary>Each row is the picture at which a step waits, from west to east.</summary>
    [Theory]
    [InlineData("One concert seat is left.", "Alice “I want it.”, s1 leads [14 A] ~ Bob “I want it.”")]
    [InlineData("The shop is shut.", "Alice “No answer…”, s1 down ~ Bob “No answer…”")]
    [InlineData("A spare stands by.", "Alice “I want it.”, s1 leads [14 A] ~ s2, Bob “I want it.”")]
    [InlineData("The shop stays open.", "Alice “Sold out.”, s1 down ~ s2 leads, Bob “My seat!” [14 A]")]
    [InlineData("Now break only the cable.", "Alice “I want it.”, s1 leads [14 A] ~ s2, Bob “I want it.”")]
    [InlineData("You sold one seat twice.", "Alice “My seat!” [14 A!], s1 leads | s2 leads, Bob “My seat!” [14 A!]")]
    [InlineData("Let the servers vote.", "Alice “I want it.”, s2, s1 leads [14 A] ~ s3, s4, s5, Bob “I want it.”")]
    [InlineData("The same attack fails.",
        "Alice “No answer…”, s2, s1 leads (2 of 5: too few) | "
        + "s3 leads, s4, s5, Bob “My seat!” [14 A] (3 of 5: enough)")]
    public void Each_step_shows_what_its_headline_says(string headline, string picture)
    {
        var stage = Played(SeatStory.Scenario.ListSteps().Single(step => step.Step.Headline == headline).Script);

        Assert.Equal(picture, InWords(stage));
        Assert.Equal(headline != "You sold one seat twice.", stage.Score!.Holds);
    }

    [Theory]
    [InlineData(1, "2")]
    [InlineData(2, "2")]
    [InlineData(3, "1")]
    [InlineData(4, "0")]
    [InlineData(5, "0")]
    public void The_slider_repeats_the_last_attack_with_other_votes(int votes, string sold)
    {
        var attack = SeatStory.Scenario.ListSteps().Last().Script with { Until = null };

        var stage = Played(StageScript.Read($"{attack}; set votes {votes}"));

        Assert.Equal((sold, "sold"), stage.Score!.Figures[^1]);
    }

    [Fact]
    public void A_step_that_a_click_in_the_picture_leads_to_begins_with_that_move() => Assert.All(
        SeatStory.Scenario.Steps.Where(step => step.EquivalentPictureMove != ""),
        step => Assert.EndsWith(step.EquivalentPictureMove, step.Script.Split(';')[0]));

    [Fact]
    public void A_server_that_is_reconnected_does_not_repair_the_cable() => Assert.Contains(
        " | ", InWords(Played(StageScript.Read($"1ms {SeatStage.DropAnchor}; 2ms isolate s1; 3ms reconnect s1"))));

    [Fact]
    public void The_ship_also_heals_a_link_that_the_reader_has_cut() => Assert.True(
        Played(StageScript.Read($"1ms cut s1 s3; 2ms {SeatStage.DropAnchor}; 3ms {SeatStage.LiftAnchor}"))
            .Run.Network.Connects("s1", "s3"));

    [Fact]
    public void A_shop_never_needs_more_votes_than_it_has_servers() => Assert.Contains(
        "(2 of 2: enough)", InWords(Played(StageScript.Read("set servers 2; set votes 5; 1ms Bob buy"))));

    [Theory]
    [InlineData("set servers 0")]
    [InlineData("set servers 6")]
    [InlineData("set votes many")]
    public void A_number_that_is_out_of_range_gets_one_sentence(string script) => Assert.EndsWith(
        "from 1 to 5.", Assert.Throws<FormatException>(() => new SeatStage { Script = script }.Play()).Message);

    private static SystemStage Played(StageScript script) => StageRecording.Of(typeof(SeatStage), script).Run.Stage;

    private static string InWords(SystemStage stage)
    {
        var (west, east, ship) = (ShoresView)stage.Picture;
        return Shore(west.Residents, west) + (ship.HasCutCable ? " | " : " ~ ") + Shore(east.Residents.Reverse(), east);

        string Shore(IEnumerable<ResidentView> residents, ShoreView shore) =>
            string.Join(", ", residents.Select(Resident)) + (shore.Below is BallotView card ? $" ({card.Result})" : "");

        string Resident(ResidentView resident) => resident.Name
            + stage.Run[resident.Name].Process switch
            {
                null => " down",
                SeatServer { Role: SeatRole.Leader } => " leads",
                _ => "",
            }
            + (resident.Says is { } words ? $" “{words}”" : "")
            + (resident.Holds is TicketView ticket ? $" [{ticket.Text}{(ticket.IsRinged ? "!" : "")}]" : "");
    }
}
