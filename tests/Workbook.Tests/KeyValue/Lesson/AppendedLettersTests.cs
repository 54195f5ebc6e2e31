using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Raft;
using Workbook.ShardedKeyValue;

namespace Workbook.Tests.KeyValue;

/// <summary>Stages whose visitors use up the alphabet.</summary>
public sealed class AppendedLettersTests
{
    private static readonly string Clicks =
        string.Concat(Enumerable.Range(1, 26).Select(n => $"{200 * n}ms c1 append; "));

    [Fact]
    public void The_append_after_Z_is_not_taken_for_a_duplicate()
    {
        Assert.Null(new KeyValueStage { Script = Clicks + "6000ms c1 get x" }.Play().Message);
        Assert.Null(new ShardStage { Script = Clicks + "6000ms c1 get x" }.Play().Message);
    }

    [Fact]
    public void An_append_after_Z_that_happens_twice_is_noticed()
    {
        var script = $"seed 1 until 7s; without DuplicateTable; {Clicks}6000ms c1 append; "
            + "6001ms cut c1 s1; 6100ms heal c1 s1";

        var played = new KeyValueStage { Script = script }.Play();

        Assert.Equal(StoreJudge.ExactlyOnceName, played.Property);
        Assert.Contains("appended (28) once", played.Message);
    }

    [Fact]
    public void The_entries_of_a_log_keep_different_letters()
    {
        var script = Clicks.Replace("c1 append", "s1 add entry", StringComparison.Ordinal) + "6000ms s1 add entry";
        var run = new LabQuestionsStage { Script = script }.Play().Run;

        var log = ((RaftServer)run.Process<Replica>("s1").Raft).Log;

        Assert.Equal(["Z", "A2"], log.Entries.TakeLast(2).Select(entry => entry.Command));
    }
}
