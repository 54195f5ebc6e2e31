using Workbook.Sim;
using Workbook.Sundr;

namespace Workbook.Tests.Sundr;

public sealed class SundrLessonTests
{
    [Theory]
    [InlineData("U1 U2 U2 U1 U2", "U1-1, U1-1 U2-1, U1-1 U2-2, U1-2 U2-2, U1-2 U2-3")]
    [InlineData("U1 U2 fork U1 U2", "U1-1, U1-1 U2-1, U1-2 U2-1, U1-1 U2-2")]
    public void Vectors_are_those_of_the_lecture(string turns, string vectors)
    {
        var files = new SundrCluster(SundrDesign.Serialized, "U1 U2");

        foreach (var turn in turns.Split(' '))
        {
            if (turn == "fork") files.Fork("U2");
            else files.DoAndWait(turn, client => client.Read("f")).RunFor(5.Milliseconds());
        }

        Assert.Equal(vectors, string.Join(", ", files.Server.SignedStructures.Select(signed => signed.Vector)));
    }

    [Fact]
    public void Two_files_made_at_once_are_both_there()
    {
        var files = SundrExamples.RunConcurrentCreates();
        Assert.Equal(("1", "2"), (files.Read("u1", "tmp/X"), files.Read("u1", "tmp/Y")));
    }

    [Fact]
    public void Only_readers_wait_for_a_writer_who_has_died()
    {
        var dead = SundrExamples.RunCrashedWriter();
        Assert.True(dead.User("R").IsBusy);
        Assert.False(dead.User("B").IsBusy);
        var back = SundrExamples.RunCrashedWriter(restartsWriter: true);
        Assert.False(back.User("R").IsBusy);
        Assert.Equal("1", back.Read("B", "W/f"));
    }

    [Fact]
    public void Exercises_say_why_an_answer_is_not_right_yet()
    {
        Assert.True(SundrExercises.CheckIncompatiblePair(3, 2).IsRight);
        Assert.False(SundrExercises.CheckIncompatiblePair(1, 4).IsRight);
        Assert.True(SundrExercises.CheckHistory("|-Wx1-|  |-Wy1-|\n                  |-Rxnil-|  |-Ry1-|").IsRight);
        Assert.False(SundrExercises.CheckHistory("|-Wx1-|  |-Rx1-|").IsRight);
        Assert.False(SundrExercises.CheckLie(files => files.Write("W", "f", "1").Read("R", "W/f")).IsRight);
    }

    [Fact]
    public void An_attack_that_ends_in_a_refused_write_gets_a_result()
    {
        var result = SundrExercises.CheckLie(files =>
            files.Write("W", "f", "1").Write("W", "f", "2").Show(new SundrState(), "W").Write("W", "f", "3"));

        Assert.False(result.IsRight);
    }
}
