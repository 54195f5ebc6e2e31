using Workbook.Cops;
using Workbook.Tests.Systems;

namespace Workbook.Tests.Cops;

/// <summary>
/// Each step shows what its words claim. A sketch has Europe's photos, its album, and c2's view.
/// </summary>
public sealed class CopsStageTests
{
    [Fact]
    public void An_album_points_to_a_missing_photo_unless_it_is_hidden() => Assert.Equal(
        [
            "holds: owl | owl | owl",
            "holds: owl | owl | owl",
            "broken: owl cat?! | owl cat! | owl ~cat!",
            "holds: owl cat? | owl cat? | owl",
            "holds: owl cat | owl cat | owl cat",
        ],
        TileSketch.OfSteps<CopsStage>(0).Select(OnlyEurope));

    [Fact]
    public void A_photo_that_the_last_writer_has_dropped_leaves_a_ghost() => Assert.Contains(
        " owl cat dog | owl ~cat dog |", TileSketch.Of<CopsStage>("seed 1; 1ms c1 add photo; 2ms c2 add photo"));

    [Fact]
    public void A_full_album_shows_only_its_end() => Assert.Equal(
        "holds: elk ram eel | elk ram eel | owl",
        OnlyEurope(TileSketch.Of<CopsStage>(
            string.Concat(Enumerable.Range(1, 8).Select(turn => $"{20 * turn}ms c1 add photo; ")))));

    /// <summary>Views that took turns would all be answered at the end, after minutes.</summary>
    [Fact]
    public void The_stage_answers_a_user_who_views_a_full_album_again_and_again()
    {
        var photos = Enumerable.Range(0, 8).Select(photo => $"{1 + (20 * photo)}ms c1 add photo");
        var views = Enumerable.Range(0, 200).Select(view => $"200.{view:000}ms c1 view album");

        Assert.Null(new CopsStage { Script = string.Join("; ", photos.Concat(views)) }.Visit().Message);
    }

    private static string OnlyEurope(string sketch) =>
        $"{sketch.Split(':')[0]}: {string.Join('|', sketch.Split('|')[^3..]).TrimStart()}";
}
