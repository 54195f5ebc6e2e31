using Workbook.Limits;
using Workbook.Sim;

namespace Workbook.Tests.Limits;

public sealed class FailureDetectorTests
{
    [Fact]
    public void Mistakes_stop_once_the_timeout_has_passed_the_bound()
    {
        var (run, detector) = Watch(LimitsRules.All);

        run.RunFor(10.Seconds());

        Assert.Equal((3, 80.Milliseconds(), false), (detector.MistakeCount, detector.Timeout, detector.IsSuspecting));
    }

    [Fact]
    public void A_fixed_timeout_suspects_a_slow_server_at_every_ping()
    {
        var (run, detector) = Watch(LimitsRules.All with { GrowTimeout = false });

        run.RunFor(999.Milliseconds());

        Assert.Equal((10, 10), (detector.PingCount, detector.MistakeCount));
    }

    [Fact]
    public void A_crashed_server_stays_suspected()
    {
        var (run, detector) = Watch(LimitsRules.All);

        run.RunFor(1.Seconds()).Crash(LimitsScenarios.Server).RunFor(200.Milliseconds());

        Assert.False(run.RunUntil(() => !detector.IsSuspecting, 10.Seconds()));
    }

    /// <summary>A round trip takes 60 ms, and the first timeout is 10 ms.</summary>
    private static (Simulation, FailureDetector) Watch(LimitsRules rules)
    {
        var run = LimitsScenarios.BootDetector(
            1, Delay.Constant(30.Milliseconds()), 100.Milliseconds(), 10.Milliseconds(), rules);
        return (run, run.Process<FailureDetector>(LimitsScenarios.Watcher));
    }
}
