using Xunit;
using static Microsoft.Playwright.Assertions;

namespace Workbook.Site.Tests.Pages;

/// <summary>A cell can compile an edit of a system in the page.</summary>
public sealed partial class RunningCellsTests
{
    [Fact]
    public async Task A_cell_plays_a_readers_script_against_a_mutant()
    {
        await using var open = await OpenAsync("00-start.html");
        var cell = await CellOnPage.FindAsync(open.Page, "new SeatCluster(");

        await cell.WriteAsync("""
            var played = Workbook.Mutants.Mutant
                .Of("Seats/SeatServer.cs", "new SoldTo(Sale!.Buyer)", "new SoldTo(customer)")
                .Play("new SeatCluster().Buy(\"Alice\").Buy(\"Bob\").RunFor(2.Seconds())");
            $"{played.Original.Kind}, then {played.Edited.Kind}"
            """);
        await cell.Run.ClickAsync();

        await Expect(cell.Output).ToHaveTextAsync("NoCounterexample, then Unsafe", Timeout);
        await TheMutantsCompilerIsWholeAsync(cell);
        Assert.Empty(open.Complaints);
    }

    [Fact]
    public async Task One_crash_too_many_draws_who_waits_for_whom()
    {
        await using var open = await OpenAsync("00-start.html");
        var cell = await CellOnPage.FindAsync(open.Page, "new SeatCluster(");

        await cell.WriteAsync("""
            new Workbook.Seats.SeatCluster(servers: 3).Crash("s2").Crash("s3").Buy("Alice").RunUntilDone()
            """);
        await cell.Run.ClickAsync();

        await Expect(cell.Output).ToContainTextAsync("Alice keeps sending", new() { Timeout = 120_000 });
        await Expect(cell.Output.Locator("svg:visible").First).ToContainTextAsync("s2 and s3 are down.");
        Assert.Empty(open.Complaints);
    }

    /// <summary>
    /// The page's program never calls the mutants' compiler, but the trimmer must keep all that it
    /// needs. So a cell looks up every member that it calls.
    /// </summary>
    private static async Task TheMutantsCompilerIsWholeAsync(CellOnPage cell)
    {
        await cell.WriteAsync("""
            var verdict = Workbook.Mutants.Mutant.Of("Seats/SeatServer.cs", "private void BecomeSpare()", "?").Judge();
            var module = System.Reflection.Assembly.Load("Workbook.Mutation").ManifestModule;
            var (found, missing) = (0, "");
            for (var row = 1; row < 5000; row++)
            {
                try { module.ResolveMember(0x0A000000 + row); found++; }
                catch (ArgumentOutOfRangeException) { break; }
                catch (Exception error) { missing += error.Message; }
            }
            $"{verdict.Kind}; members: {found > 100}; missing: {missing}."
            """);
        await cell.Run.ClickAsync();
        await Expect(cell.Output).ToHaveTextAsync("DoesNotCompile; members: True; missing: .", Timeout);
    }
}
