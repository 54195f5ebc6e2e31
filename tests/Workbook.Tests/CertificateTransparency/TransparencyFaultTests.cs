using Workbook.CertificateTransparency;
using Workbook.Sim;

namespace Workbook.Tests.CertificateTransparency;

/// <summary>Long faults convict no honest log, and false dates save no dishonest one.</summary>
public sealed class TransparencyFaultTests
{
    [Fact]
    public void A_tree_head_that_is_held_for_two_days_convicts_no_log()
    {
        var net = new TransparencyCluster();
        net.SlowOneWay("log", "owner", 48.Hours());
        net.Ask("owner", "read the log").RunFor(49.Hours());

        Assert.Equal("0 in the log, and nothing is wrong", net.Run.Requests[0].Answer);
    }

    [Fact]
    public void A_log_that_was_down_for_two_days_merges_before_it_signs()
    {
        var net = Fooled(LogAttack.None).Crash("log").RunFor(48.Hours()).Restart("log");

        Assert.Null(net.Ask("browser", "look at the log").RunFor(10.Minutes()).Browser.Complaint);
    }

    [Theory, InlineData(LogAttack.OtherPromise), InlineData(LogAttack.LatePromise)]
    public void A_promise_for_another_certificate_or_a_later_day_does_not_count(LogAttack attack) =>
        Assert.False(Fooled(attack).Browser.IsFooled);

    [Theory, InlineData(LogAttack.Backdated), InlineData(LogAttack.Postdated), InlineData(LogAttack.NeverMerged)]
    public void A_cheating_log_is_caught_although_the_browser_has_crashed(LogAttack attack) =>
        Assert.True(Fooled(attack).Crash("browser").Restart("browser").RunFor(120.Hours()).Browser.Complaint?.IsLie);

    [Fact]
    public void A_forgery_that_stays_hidden_breaks_safety_and_not_liveness()
    {
        var net = Fooled(LogAttack.TwoTrees, TransparencyRules.All with { Gossip = false });

        var broken = net.Play(fooled => fooled.Quiesce()).Violation;

        Assert.Equal(TransparencyProperties.ForgeryDetection, broken?.Property);
        Assert.False(broken?.IsLiveness);
    }

    [Fact]
    public void A_forgotten_promise_is_reported_before_its_merge_is_due()
    {
        var net = new TransparencyCluster().Ask("owner", "log a certificate").RunFor(1.Minutes());
        Assert.Null(net.Play(_ => net.Crash("log")).Violation);

        net.Run["log"].Disk.Write("journal", []);

        Assert.Equal(TransparencyProperties.TimelyMerge, net.Play(_ => net.Restart("log")).Violation?.Property);
    }

    private static TransparencyCluster Fooled(LogAttack attack, TransparencyRules? rules = null) =>
        new TransparencyCluster(attack: attack, rules: rules)
            .Ask("M", "forge a certificate").RunFor(1.Minutes())
            .Ask("browser", "open shop.example").RunFor(1.Minutes());
}
