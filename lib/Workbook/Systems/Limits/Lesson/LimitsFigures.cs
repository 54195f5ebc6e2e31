using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Limits;

/// <summary>
/// The lecture's charts. Two of them set runs beside a formula, with nothing fitted.
/// </summary>
public static class LimitsFigures
{
    private const int Samples = 1000;
    private const double MeanRoundTrip = 10;

    /// <summary>The share of nights in which one general attacks alone: p(1 − p)^(k − 1).</summary>
    /// <param name="loss">The chance p that a messenger is lost, from 0 to 1.</param>
    /// <exception cref="ArgumentException">The chance is out of range.</exception>
    public static Figure LoneAttacks(double loss = 0.2)
    {
        int[] lengths = [1, 2, 3, 4, 6, 8];
        var runs = lengths.Select(messengers => Nights(messengers, loss)).ToList();
        var every = Enumerable.Range(1, lengths[^1]).ToList();
        return new Figure($"Two generals who lose {Words.Number(100 * loss)}% of their messengers")
            .Line(every, every.Select(k => 100 * loss * Math.Pow(1 - loss, k - 1)), "formula: one attacks alone")
            .Scatter(lengths, runs.Select(nights => 100 * nights.Alone), "runs: one attacks alone")
            .Scatter(lengths, runs.Select(nights => 100 * nights.Together), "runs: both attack")
            .XAxis("messengers").YAxis("nights", "%");
    }

    /// <summary>
    /// The share of pings after which a fixed timeout T suspects a live server, if round trips are
    /// exponential with a mean of 10 ms: e^(−T / 10 ms).
    /// </summary>
    public static Figure FalseSuspicions()
    {
        int[] timeouts = [5, 10, 20, 30, 40, 50];
        var every = Enumerable.Range(timeouts[0], timeouts[^1] - timeouts[0] + 1).ToList();
        return new Figure("A longer timeout errs less often, but never stops erring")
            .Line(every, every.Select(timeout => 100 * Math.Exp(-timeout / MeanRoundTrip)), "formula")
            .Scatter(timeouts, timeouts.Select(timeout => 100 * MistakeRate(timeout.Milliseconds())), "runs")
            .XAxis("timeout", "ms").YAxis("false suspicions", "% of pings", log: true);
    }

    /// <summary>
    /// A failure detector on a network whose round trips take up to 100 ms. The detector does not
    /// know that bound, and begins with a timeout of 10 ms.
    /// </summary>
    /// <param name="rules">The rules; all when left out.</param>
    /// <param name="seed">Decides the round trips.</param>
    public static Figure GrowingTimeout(LimitsRules? rules = null, ulong seed = 1)
    {
        const int pings = 30;
        var interval = 200.Milliseconds();
        var run = Watching(seed, Delay.Uniform(TimeSpan.Zero, 100.Milliseconds()), interval, 10.Milliseconds(), rules);
        var detector = run.Process<FailureDetector>(LimitsScenarios.Watcher);
        List<(int Ping, double Timeout, double RoundTrip, bool IsMistake)> seen = [];
        for (var ping = 1; ping <= pings; ping++)
        {
            var timeout = detector.Timeout;
            var mistakes = detector.Mistakes;
            var sent = run.Now;
            run.RunUntil(() => detector.Answered == ping, interval);
            var roundTrip = run.Now - sent;
            seen.Add((ping, timeout.TotalMilliseconds, roundTrip.TotalMilliseconds, detector.Mistakes > mistakes));
            run.RunFor(sent + interval - run.Now);
        }

        return new Figure($"{Words.Count(detector.Mistakes, "false suspicion")} in {pings} pings")
            .Line(seen.Select(ping => (ping.Ping, ping.Timeout)), "timeout", stepped: true)
            .Scatter(RoundTrips(areMistakes: true), "answer too late")
            .Scatter(RoundTrips(areMistakes: false), "answer in time")
            .XAxis("ping").YAxis("time", "ms");

        IEnumerable<(int, double)> RoundTrips(bool areMistakes) =>
            seen.Where(ping => ping.IsMistake == areMistakes).Select(ping => (ping.Ping, ping.RoundTrip));
    }

    /// <summary>The shares of nights in which one general attacks, and in which both do.</summary>
    internal static (double Alone, double Together) Nights(int messengers, double loss)
    {
        var attackers = Enumerable.Range(0, Samples).Select(seed =>
        {
            var schedule = Schedule.FromSeed((ulong)seed) with { Trace = TraceLimit.Off };
            var run = TwoGenerals.Play(schedule, messengers, loss: loss).Run;
            return run.Nodes.Count(node => node.Process is General { Attacks: true });
        }).ToList();
        return (Share(1), Share(2));

        double Share(int generals) => (double)attackers.Count(count => count == generals) / Samples;
    }

    internal static double MistakeRate(TimeSpan timeout)
    {
        var interval = 1.Seconds();
        var delay = Delay.Exponential(TimeSpan.Zero, MeanRoundTrip.Milliseconds());
        var run = Watching(1, delay, interval, timeout, LimitsRules.All with { GrowTimeout = false });
        var detector = run.RunFor((5 * Samples - 0.5) * interval).Process<FailureDetector>(LimitsScenarios.Watcher);
        return (double)detector.Mistakes / detector.Pings;
    }

    /// <summary>Pings take no time, so a round trip is as long as its answer's delay.</summary>
    private static Simulation Watching(
        ulong seed, Delay roundTrip, TimeSpan interval, TimeSpan timeout, LimitsRules? rules)
    {
        var schedule = Schedule.FromSeed(seed) with { Trace = TraceLimit.Off };
        var run = LimitsScenarios.Watching(schedule, Delay.Constant(TimeSpan.Zero), interval, timeout, rules);
        run.Network.SetDelay(LimitsScenarios.Server, LimitsScenarios.Watcher, roundTrip);
        return run;
    }
}
