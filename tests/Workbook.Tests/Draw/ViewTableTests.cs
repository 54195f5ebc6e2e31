using Workbook.Draw;

namespace Workbook.Tests.Draw;

public sealed class ViewTableTests
{
    [Fact]
    public void The_player_gets_a_views_properties_by_name_without_null_and_false() => Assert.Equal(
        """{"kind":"tile","key":"k","text":"x","finality":"final","isRinged":1}""",
        Json(new TileView("x", Finality.Final) { Key = "k", IsRinged = true }));

    [Fact]
    public void The_player_gets_a_small_parts_properties_in_their_order() => Assert.Equal(
        """{"kind":"piles","piles":[["the",2,"plain",0,3,["m1"]]],"longest":5}""",
        Json(new PilesView([new("the", 2) { ShouldBe = 3, Sources = ["m1"] }], 5)));

    private static string Json(StageView view)
    {
        var table = new ViewTable();
        return table.Views[table.Add(view)].Text;
    }
}
