using Workbook.Cops;

namespace Workbook.Tests.Cops;

/// <summary>The notebook's pictures show what its text says.</summary>
public sealed class CopsStoryTests
{
    [Fact]
    public void An_album_waits_for_its_photo() => ScriptedFailure.Check(
        isOn => CopsStories.PhotoAndAlbum(new() { CheckDependencies = isOn }),
        "c2 sees an effect without its cause",
        "no photo");

    [Fact]
    public void The_album_appears_once_its_photo_has_arrived()
    {
        Assert.Equal([("album", "cat")], CopsStories.PhotoAndAlbum().Run.Process<CopsServer>("B2").Values);
    }

    [Fact]
    public void An_answer_waits_for_its_question() => ScriptedFailure.Check(
        isOn => CopsStories.ThirdPerson(new() { DependOnGets = isOn }),
        "c3 sees an effect without its cause",
        "without a dependency");

    [Fact]
    public void The_scripted_scenarios_of_the_table_fail_only_without_their_rules()
    {
        Assert.Equal(
            "Causal+ consistency", CopsRaces.UnrelatedLaterVersion(new() { CheckExactVersion = false }).Property);
        Assert.Null(CopsRaces.UnrelatedLaterVersion(null).Message);
        Assert.Equal("Causal+ consistency", CopsRaces.CrossedWrites(new() { ClockFromDependencies = false }).Property);
        Assert.Null(CopsRaces.CrossedWrites(null).Message);
        Assert.Equal("Causal+ consistency", CopsRaces.FastClock(new() { LamportTime = false }).Property);
        Assert.Null(CopsRaces.FastClock(null).Message);
        Assert.Equal("Convergence", CopsRaces.TiedVersions(new() { BreakTies = false }).Property);
        Assert.Null(CopsRaces.TiedVersions(null).Message);
        Assert.Equal("Convergence", CopsRaces.LostPhoto(new() { RepeatWrites = false }).Property);
        Assert.Null(CopsRaces.LostPhoto(null).Message);
    }
}
