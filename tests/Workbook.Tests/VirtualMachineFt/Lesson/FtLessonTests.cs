using Workbook.Check;
using Workbook.Sim;
using Workbook.VirtualMachineFt;

namespace Workbook.Tests.VirtualMachineFt;

public sealed class FtLessonTests
{
    [Theory]
    [InlineData(true, 164)]
    [InlineData(false, 14)]
    public void The_output_rule_costs_one_round_trip_of_the_log(bool holdsOutput, int microseconds)
    {
        var instantNetwork = new NetworkOptions { Delay = Delay.Constant(TimeSpan.Zero), InOrder = true };
        var pair = new FtCluster(rules: FtRules.All with { HoldOutput = holdsOutput }, network: instantNetwork);
        pair.Slow("s1", "s2", 75.Microseconds()).RunFor(1.Milliseconds());

        Assert.Equal(microseconds.Microseconds(), pair.Time(() => pair.Request("c1")));
    }

    [Fact]
    public void Started_requests_let_no_time_pass_and_are_answered_in_turn()
    {
        var pair = new FtCluster().StartRequest("c1").StartRequest("c1");

        Assert.Equal(TimeSpan.Zero, pair.Run.Now.SinceStart);
        Assert.Equal(13, pair.Request("c1"));
        Assert.Throws<ArgumentException>(() => pair.StartRequest("c3"));
    }

    [Theory]
    [InlineData(true, "s1 takes a packet and s2 takes a packet.")]
    [InlineData(false, "s1 takes a packet and s2 takes a tick.")]
    public void The_side_by_side_story_begins_at_the_first_packet(bool isReplayedExactly, string caption)
    {
        var rules = FtRules.All with { ReplayAtInstruction = isReplayedExactly };
        var pair = new FtCluster(Programs.Homework, rules: rules);
        pair.SlowOneWay("s1", "s2", 10.Milliseconds()).RunFor(44.Milliseconds()).Request("c1");

        Assert.Equal(caption, pair.DrawLockStep().Frames[1].Caption);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_log_changes_a_grade_only_without_the_output_rule(bool holdsOutput)
    {
        var result = PlayHomework(FtRules.All with { HoldOutput = holdsOutput }, pair =>
        {
            pair.CutOneWay("s1", "s2").StartRequest("c1").RunFor(4.Milliseconds());
            pair.Crash("s1").RunFor(2.Seconds()).Request("c1");
        });

        Assert.Equal(holdsOutput, result.Violation is null);
        Assert.Contains("never reaches s2", result.SpaceTime().ToText());
    }

    [Fact]
    public void A_caption_says_when_a_lost_log_entry_arrives_after_all()
    {
        var result = PlayHomework(FtRules.All, pair =>
        {
            pair.CutOneWay("s1", "s2").StartRequest("c1").RunFor(4.Milliseconds());
            pair.Heal().RunFor(20.Milliseconds());
        });

        Assert.Contains("another copy reaches s2", result.SpaceTime().ToText());
    }

    [Theory]
    [InlineData(true, "so it can replay the grading")]
    [InlineData(false, "but can't grade it yet")]
    public void A_caption_says_whether_the_backup_can_grade(bool logsOutput, string caption)
    {
        var result = PlayHomework(FtRules.All with { LogOutput = logsOutput }, pair => pair.Request("c1"));

        Assert.Contains(caption, result.SpaceTime().ToText());
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "One live server")]
    public void A_split_brain_fails_a_run_although_no_client_has_seen_it(bool asksDisk, string? property)
    {
        var result = PlayHomework(new() { TestAndSet = asksDisk }, pair => pair.Cut("s1", "s2").RunFor(2.Seconds()));

        Assert.Equal(property, result.Property);
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void A_split_brain_fails_its_run_with_any_spares_and_after_its_end(int servers)
    {
        Assert.Contains("gone live", CutAndCrash(FtRules.All with { TestAndSet = false }).Message);
        Assert.Null(CutAndCrash(FtRules.All).Message);

        ScenarioRun CutAndCrash(FtRules rules) => new FtCluster(rules: rules, servers: servers)
            .Play(pair => pair.RunFor(100.Milliseconds()).Cut("s1", "s2").RunFor(5.Seconds()).Crash("s1"));
    }

    private static ScenarioRun PlayHomework(FtRules rules, Action<FtCluster> moves) =>
        new FtCluster(Programs.Homework, rules: rules, clients: 1)
            .RunFor(44.Milliseconds())
            .DrawAnswersFromNow()
            .Play(moves);
}
