using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Sim;
using Workbook.Threads;

namespace Workbook.Tests.Check;

/// <summary>A search of every order lets timers overtake messages.</summary>
public sealed class EarlyTimerTests
{
    private static readonly Dictionary<string, Action<Simulation, Func<bool>>> Deadlines = new()
    {
        ["eventually"] = (run, isDone) => run.Eventually("answered", isDone, 150.Milliseconds()),
        ["eventually, and a wait"] = (run, isDone) =>
            run.Eventually("answered", isDone, 150.Milliseconds()).RunFor(1.Seconds()),
        ["wait for"] = (run, isDone) => run.WaitFor("answered", isDone, 150.Milliseconds()),
        ["run until"] = (run, isDone) =>
            run.Judge("answered", run.RunUntil(isDone, 150.Milliseconds()) ? null : "No answer came."),
    };

    public static TheoryData<string> DeadlineNames => [.. Deadlines.Keys];

    [Theory, InlineData(2), InlineData(100), InlineData(36_000_000)]
    public void A_timer_overtakes_a_message_however_long_its_timeout(int milliseconds)
    {
        var bank = new Deposits { Timeout = milliseconds.Milliseconds() };

        var found = Explore.Everything(bank.Play);

        Assert.Equal("paid once", found.Counterexample?.Property);
        var text = found.ReproCode!.Split('"')[1];
        Assert.Equal(found.Counterexample!.Run.Trace.Hash, bank.Play(text).Run.Trace.Hash);
    }

    [Fact]
    public void Ticks_before_a_timeout_do_not_use_up_the_bound() =>
        Assert.Equal(Verdict.No, Explore.Everything(new Deposits { Tick = 10.Milliseconds() }.Play).Verdict);

    [Fact]
    public void A_timer_overtakes_a_message_across_the_short_waits_of_a_script()
    {
        var bank = new Deposits
        {
            Wait = (run, _) =>
            {
                for (var step = 0; step < 20; step++) run.RunFor(10.Milliseconds());
            },
        };

        Assert.Equal(Verdict.No, Explore.Everything(bank.Play).Verdict);
    }

    [Theory, InlineData(2), InlineData(3), InlineData(12)]
    public void A_timeout_overtakes_any_number_of_heartbeats(int missedCount)
    {
        var timeout = (100 * missedCount + 50).Milliseconds();

        var found = Explore.Everything(order => ScenarioRun.Play(order, run =>
        {
            var heardCount = 0;
            var hasTakenOver = false;
            run.Add("backup", () => new Script(Watch, (_, _, _) => heardCount++));
            run.Add("primary", () => new Script(Beat));
            run.Always("one primary", () => !hasTakenOver).RunFor(timeout + 10.Milliseconds());

            async Task Watch(Script me)
            {
                await me.Sleep(timeout);
                hasTakenOver = heardCount == 0;
            }
        }));

        Assert.Equal("one primary", found.Counterexample?.Property);

        static async Task Beat(Script me)
        {
            while (true)
            {
                me.Send("backup", new Ping(0));
                await me.Sleep(100.Milliseconds());
            }
        }
    }

    [Fact]
    public void A_backlog_of_retries_does_not_keep_a_search_from_finishing()
    {
        var bank = new Deposits
        {
            IsCorrect = true,
            Wait = (run, _) => run.At(2.Seconds(), () => { }).RunFor(3.Seconds()),
        };

        var found = Explore.Everything(bank.Play, runs: 20_000);

        Assert.Equal((Verdict.Yes, false), (found.Verdict, found.IsCutOff));
    }

    [Fact]
    public void A_message_may_outlast_a_wait_of_the_script()
    {
        var found = Explore.Everything(order => ScenarioRun.Play(order, run =>
        {
            List<Message> received = [];
            run.Add("register", () => new Script(_ => Task.CompletedTask, (_, message, _) => received.Add(message)));
            run.Add("writer", () => new Script(_ => Task.CompletedTask));
            run.Always("in order", () => received is not [Pong, ..]);
            run.Invoke<Script>("writer", me => me.Send("register", new Ping(0))).RunFor(10.Milliseconds());
            run.Invoke<Script>("writer", me => me.Send("register", new Pong(0))).RunFor(1.Seconds());
        }));

        Assert.Equal("in order", found.Counterexample?.Property);
    }

    [Fact]
    public void A_script_may_expect_an_answer_before_the_first_timeout()
    {
        var bank = new Deposits
        {
            IsCorrect = true,
            Wait = (run, isDone) =>
                run.RunFor(10.Milliseconds()).Judge("answered", isDone() ? null : "Not yet.").RunFor(1.Seconds()),
        };

        Explore.Everything(bank.Play).AssertYes();
    }

    [Theory]
    [InlineData(2, null, Verdict.No)]
    [InlineData(2, 1, Verdict.Yes)]
    [InlineData(3, null, Verdict.Yes)]
    [InlineData(3, 3, Verdict.No)]
    [InlineData(1, 0, Verdict.Yes)]
    public void A_run_has_as_many_early_timers_as_its_bound_allows(int tolerance, int? bound, Verdict verdict)
    {
        var found = Explore.Everything(new Deposits { Tolerance = tolerance }.Play, new() { EarlyTimers = bound });

        Assert.Equal(verdict, found.Verdict);
        if (verdict == Verdict.Yes) Assert.Contains("early timer", found.ToString());
    }

    [Fact, Slow]
    public void A_larger_search_finishes_with_one_early_timer_and_says_so()
    {
        var found = Explore.Everything(new Deposits { IsCorrect = true, Customers = 2 }.Play);

        Assert.Equal((Verdict.Yes, true), (found.Verdict, found.IsComplete));
        Assert.Contains("more than 1 early timer", found.ToString());
    }

    [Theory, MemberData(nameof(DeadlineNames))]
    public void A_correct_protocol_with_retries_misses_no_deadline_because_of_early_timers(string deadline)
    {
        var bank = new Deposits { IsCorrect = true, Backoff = 300.Milliseconds(), Wait = Deadlines[deadline] };

        var found = Explore.Everything(bank.Play);

        found.AssertYes();
        Assert.True(found.IsComplete);
        Assert.True(found.Runs > 1);
    }

    [Theory, MemberData(nameof(DeadlineNames))]
    public void A_protocol_that_never_recovers_from_an_early_timer_is_stuck(string deadline)
    {
        var bank = new Deposits { IsCorrect = true, Backoff = 10.Hours(), Wait = Deadlines[deadline] };

        Assert.Equal("answered", Explore.Everything(bank.Play).Counterexample?.Property);
    }

    [Fact]
    public void Timers_and_the_steps_of_a_script_keep_their_order() =>
        Explore.Everything(schedule => ScenarioRun.Play(schedule, run =>
        {
            var log = "";
            run.Add("a", () => new Script(async me =>
            {
                await me.Sleep(10.Milliseconds());
                log += "a";
            }));
            run.At(20.Milliseconds(), () => log += "b").At(30.Milliseconds(), () => log += "c");
            run.Always("in order", () => "abc".StartsWith(log, StringComparison.Ordinal));
            new Deposits { IsCorrect = true }.Script(run);
        })).AssertYes();

    [Fact]
    public void A_sleep_is_no_way_to_wait_for_another_thread()
    {
        var found = Explore.Everything(schedule => WaitForFlag(schedule, polls: false));

        Assert.Equal(Verdict.No, found.Verdict);
    }

    [Fact]
    public void A_thread_that_polls_does_not_make_the_search_endless()
    {
        var found = Explore.Everything(schedule => WaitForFlag(schedule, polls: true));

        Assert.Equal((Verdict.Yes, true), (found.Verdict, found.IsComplete));
    }

    [Fact]
    public void A_schedule_has_no_early_timer_unless_it_says_so()
    {
        var bank = new Deposits();

        Assert.False(bank.Play("1 1").HasFailed);
        Assert.False(bank.Play(Schedule.Choices([1, 1], new Bounds { Steps = 100 })).HasFailed);
        Assert.True(bank.Play("early 1: 1").HasFailed);
    }

    private static ScenarioRun WaitForFlag(Schedule schedule, bool polls)
    {
        var threads = new ThreadGroup(schedule);
        var flag = threads.Shared("flag", false);
        var isSeen = false;
        threads.Go("writer", async () => await flag.Write(true));
        threads.Go("reader", async () =>
        {
            do
            {
                await threads.Sleep(1.Seconds());
                isSeen = await flag.Read();
            }
            while (polls && !isSeen);
        });
        return threads.Play("the flag is seen", () => isSeen ? null : "The reader came first.");
    }
}
