using System.Text.Json.Nodes;
using Workbook.Pbft;
using Workbook.Sim;
using Workbook.Tests.Conventions;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Pbft;

/// <summary>The stage, the figures and the exercises show what their words claim.</summary>
public sealed class PbftLessonTests
{
    /// <summary>A sketch has each sheet's prepares, its commits, and its sale.</summary>
    [Fact]
    public void Two_stories_sell_the_seat_twice_unless_the_backups_vote() => Assert.Equal(
        [
            "holds: not sold | not sold | not sold",
            "holds: not sold | r0? Sold to Bob | r0? Sold to Bob",
            "broken: r0? Sold to Alice! | r0? Sold to Bob! | r0? Sold to Bob!",
            "holds: r0? r1? r2? r3? r3? r2? not sold | r1? r0 r2 r3 r2? r3? Bob? | r1? r0 r3 r2 r3? r2? Bob?",
        ],
        TileSketch.OfSteps<PbftStage>(0).Take(4));

    [Fact]
    public void The_new_view_keeps_Bob_although_Alice_complains() =>
        Assert.Equal(3, TileSketch.OfSteps<PbftStage>(0).Last().Split("Sold to Bob").Length - 1);

    [Fact]
    public void Three_replicas_are_unsafe_or_stuck_and_four_are_neither()
    {
        var steps = TileSketch.OfSteps<PbftStage>(1).ToList();

        Assert.Matches("^broken: .*Sold to Alice!.*Sold to Bob!$", steps[2]);
        Assert.Equal("holds: not sold | not sold", steps[3]);
        Assert.Matches("^holds: (.*Sold to Alice){3}$", steps[4]);
    }

    [Theory]
    [InlineData("5:A 6:C 7:null 8:D", "✓")]
    [InlineData("8:d, 7:NULL, 6:c, 5:a", "✓")]
    [InlineData("3:X 5:A", "is settled")]
    [InlineData("5:A 6:B 7:null 8:D", "highest view")]
    [InlineData("5:A 6:C 8:D", "7 is missing")]
    [InlineData("5:A 6:C 7:B 8:D", "does nothing")]
    [InlineData("5:A 6:C 7:null 8:D 9:B", "stays free")]
    [InlineData("6:B 6:C", "has two requests")]
    [InlineData("A", "such as 5:A")]
    [InlineData("5: A, 6: C, 7: null", "Number 8 is missing")]
    public void A_wrong_new_view_is_told_why(string proposals, string verdict) =>
        Assert.Contains(verdict, $"{PbftExercises.CheckNewView(proposals)}");

    [Fact]
    public void Only_the_smallest_safe_sizes_are_right() => Assert.Equal(
        [(7, 5, 3)],
        from replicas in Enumerable.Range(0, 10)
        from commits in Enumerable.Range(0, 10)
        from replies in Enumerable.Range(0, 10)
        where PbftExercises.CheckSizes(replicas, commits, replies).IsRight
        select (replicas, commits, replies));

    [Theory]
    [InlineData(3, true, true)]
    [InlineData(2, true, false)]
    [InlineData(3, false, false)]
    public void The_double_sale_counts_only_in_the_group_that_was_asked_for(int quorum, bool hasRule, bool isRight)
    {
        var sale = new SeatSale(5, quorum, PbftRules.All with { WaitForVotes = hasRule })
            .Propose("Alice", "r1", "r2").VoteFor("Alice", "r1").Propose("Bob", "r3", "r4").VoteFor("Bob", "r3");

        Assert.NotNull(sale.Violation);
        Assert.Equal(isRight, PbftExercises.CheckDoubleSale(sale).IsRight);
    }

    [Fact, Slow]
    public void The_lines_that_the_lecture_quotes_are_in_the_protocol()
    {
        var cells = JsonNode.Parse(Repository.Text("notebooks/extra-pbft.ipynb"))!["cells"]!.AsArray();
        var quoted = cells.SelectMany(cell => cell!["source"]!.AsArray()).Select(line => $"{line}".Trim())
            .SkipWhile(line => line != "```csharp").Skip(1).TakeWhile(line => line != "```").Except(["// …"]).ToList();
        var source = Repository.Text("lib/Workbook/Systems/Pbft/PbftReplica.NormalCase.cs");

        Assert.NotEmpty(quoted);
        Assert.All(quoted, line => Assert.Contains(line, source));
    }

    [Theory]
    [InlineData(0, 2)]
    [InlineData(1, 29)]
    [InlineData(2, 92)]
    public void A_request_takes_two_n_squared_minus_n_plus_one_messages(int f, int messages) =>
        Assert.Equal(messages, PbftFigures.RunOneRequest(f).Run.Network.Sent);

    [Fact]
    public void A_request_takes_five_message_delays() =>
        Assert.Equal(5.Milliseconds().Ticks, PbftFigures.RunOneRequest(1).History.Operations.Single().Returned);

    [Fact]
    public void The_table_of_costs_needs_a_number() =>
        Assert.Contains(
            "at least one number", Assert.Throws<ArgumentException>(() => PbftFigures.TabulateCost()).Message);
}
