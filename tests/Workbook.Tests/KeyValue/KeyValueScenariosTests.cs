using Workbook.Check;
using Workbook.Clusters;
using Workbook.KeyValue;
using Workbook.Raft;

namespace Workbook.Tests.KeyValue;

[Slow]
public sealed class KeyValueScenariosTests
{
    [Fact]
    public void The_workload_stays_linearizable_and_has_met_all_that_can_happen() =>
        NothingBreaks(Explore.Seeds(Seeds.Count(150), seed => KeyValueScenarios.Workload(seed)));

    [Fact]
    public void Each_append_is_there_exactly_once_under_loss_duplication_and_changes_of_leader() =>
        NothingBreaks(Explore.Seeds(Seeds.Count(60), seed => KeyValueScenarios.Appends(seed)));

    [Fact]
    public void Disks_that_fail_fill_up_and_flip_bits_lose_nothing_that_a_client_was_told() =>
        NothingBreaks(Explore.Seeds(Seeds.Count(100), seed => KeyValueScenarios.BadDisks(seed)));

    [Fact]
    public void Unlikely_orders_of_events_break_no_property() =>
        NothingBreaks(Explore.Priorities(Seeds.Count(60), schedule => KeyValueScenarios.Workload(schedule)));

    [Theory]
    [InlineData(ReadMode.ReadIndex)]
    [InlineData(ReadMode.Lease)]
    public void Reads_that_are_not_in_the_log_stay_linearizable(ReadMode reads) =>
        NothingBreaks(Explore.Seeds(Seeds.Count(40), seed => KeyValueScenarios.Reads(seed, reads)));

    [Fact]
    public void A_smaller_run_keeps_only_the_requests_and_faults_that_it_needs()
    {
        var rules = KeyValueRules.All with { ReplyAfterCommit = false };
        var found = Explore.Seeds(40, schedule => KeyValueScenarios.Workload(schedule, rules));
        var counterexample = found.Counterexample!;
        Assert.True(counterexample.Faults.Count < 20, found.ToString());
        Assert.Equal(
            counterexample.Message, KeyValueScenarios.Workload(counterexample.Run.Schedule, rules).Message);
    }

    [Fact]
    public void The_same_seed_gives_the_same_run() =>
        Assert.Equal(
            KeyValueScenarios.Workload(7).WithTrace().Run.Trace.Hash,
            KeyValueScenarios.Workload(7).WithTrace().Run.Trace.Hash);

    [Fact]
    public void A_duplicated_append_is_reported_in_plain_words()
    {
        var recorder = new HistoryRecorder();
        recorder.Invoke("c1", "append", "x", "c1.1,").Return();
        recorder.Invoke("c2", "get", "x").Return("c1.1,c2.1,c1.1,");
        Assert.Equal(
            "c1's append takes effect twice: c1 appended “c1.1” to x once, and c2 got “c1.1,c2.1,c1.1”.",
            $"{StoreJudge.FindViolation(recorder.ToHistory())}");
    }

    private static void NothingBreaks(Exploration explored)
    {
        if (explored.Violations.Count > 0) Assert.Fail($"{explored}");
        Assert.Empty(explored.NeverReached);
        Assert.NotEqual(Verdict.Unknown, explored.Verdict);
    }
}
