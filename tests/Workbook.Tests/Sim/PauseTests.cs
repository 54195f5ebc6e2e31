using Workbook.Check;
using Workbook.Sim;
using Workbook.Tests.Clusters.FirstSystem;

namespace Workbook.Tests.Sim;

public sealed class PauseTests
{
    private readonly Simulation _run = new(1, new NetworkOptions { Delay = Delay.Constant(1.Milliseconds()) });

    public PauseTests()
    {
        _run.Add("a", () => new Diary());
        _run.Add("b", () => new Diary());
    }

    private Diary A => _run.Process<Diary>("a");

    [Fact]
    public void Messages_timers_and_the_script_wait_for_a_paused_process_and_keep_their_order()
    {
        _run.Invoke<Diary>("a", a => a.Remind(5, "timer")).Pause("a");
        _run.Invoke<Diary>("b", b => b.Write("a", "early")).RunFor(10.Milliseconds());
        _run.Invoke<Diary>("a", a => a.Enter("script"));
        _run.Invoke<Diary>("b", b => b.Write("a", "late")).RunFor(10.Milliseconds());
        Assert.Empty(A.Entries);

        _run.Resume("a").RunFor(1.Milliseconds());

        Assert.Equal([("early", 20), ("timer", 20), ("script", 20), ("late", 20)], A.Entries);
    }

    [Fact]
    public void A_message_that_waited_can_cancel_a_timer_that_waited_behind_it()
    {
        _run.Invoke<Diary>("a", a => a.Remind(5, "timer")).Pause("a");
        _run.Invoke<Diary>("b", b => b.Write("a", Diary.Cancel)).RunFor(10.Milliseconds());

        _run.Resume("a").RunFor(10.Milliseconds());

        Assert.Equal([(Diary.Cancel, 10)], A.Entries);
    }

    [Fact]
    public void A_crash_ends_the_pause_and_loses_what_waited()
    {
        _run.Invoke<Diary>("a", a => a.Remind(5, "timer")).Pause("a");
        _run.Invoke<Diary>("b", b => b.Write("a", "lost")).RunFor(10.Milliseconds());

        _run.Crash("a").RunFor(1.Milliseconds()).Restart("a");
        _run.Invoke<Diary>("b", b => b.Write("a", "new")).RunFor(10.Milliseconds());

        Assert.Equal([("new", 12)], A.Entries);
        Assert.Single(_run.Trace.Records, record => record.Kind == TraceKind.Dropped);
    }

    [Fact]
    public void A_second_pause_loses_nothing_and_a_node_that_is_down_is_not_paused()
    {
        _run.Pause("a").Invoke<Diary>("b", b => b.Write("a", "kept")).RunFor(10.Milliseconds());

        _run.Pause("a").Resume("a").Resume("a").Crash("b").Pause("b").RunFor(1.Milliseconds());

        Assert.Equal([("kept", 10)], A.Entries);
        Assert.Equal(
            [new NodePaused(), new NodeResumed(), new NodeCrashed()],
            _run.Trace.Records.Select(record => record.Event).OfType<TraceEvent>());
    }

    [Fact]
    public void The_pauses_of_a_profile_never_overlap_and_move_no_other_fault()
    {
        var crashes = new FaultProfile { CrashEvery = 1.Seconds() };

        var plan = (crashes with { PauseEvery = 100.Milliseconds() }).Draw(3, ["a"]);

        var pauses = plan.OfType<PauseFault>().ToList();
        Assert.True(pauses.Count > 5);
        Assert.All(pauses.Zip(pauses.Skip(1)), pair => Assert.True(pair.First.Ends <= pair.Second.At));
        Assert.True(pauses[^1].Ends <= crashes.Until);
        Assert.Equal(crashes.Draw(3, ["a"]), plan.Except(pauses));
    }

    [Fact]
    public void No_order_of_events_lets_a_paused_process_run()
    {
        Explore.Everything(Scenario).AssertYes();

        static ScenarioRun Scenario(Schedule schedule) => ScenarioRun.Play(schedule, null, run =>
        {
            foreach (var name in new[] { "a", "b", "c" }) run.Add(name, () => new Diary());
            var a = run.Process<Diary>("a");
            run.Pause("a").Always("a paused process does nothing", () => !run["a"].IsPaused || a.Entries.Count == 0);
            run.Invoke<Diary>("b", b => b.Write("a", "b")).Invoke<Diary>("c", c => c.Write("a", "c"));
            run.RunFor(1.Seconds()).Resume("a");
            run.Eventually("both messages arrive", () => a.Entries.Count == 2, 1.Seconds());
        });
    }

    [Fact]
    public void A_message_that_arrives_as_the_pause_ends_does_not_overtake_one_that_waited()
    {
        _run.Plan([new PauseFault(TimeSpan.Zero, 10.Milliseconds(), "a")]);
        _run.At(2.Milliseconds(), () => _run.Invoke<Diary>("b", b => b.Write("a", "first")));
        _run.At(9.Milliseconds(), () => _run.Invoke<Diary>("b", b => b.Write("a", "second")));

        _run.RunFor(20.Milliseconds());

        Assert.Equal([("first", 10), ("second", 10)], A.Entries);
    }

    [Fact]
    public void A_link_that_keeps_order_keeps_it_through_a_pause_in_every_order_of_events()
    {
        Explore.Everything(Scenario).AssertYes();
        Explore.Priorities(50, Scenario).AssertYes();

        static ScenarioRun Scenario(Schedule schedule) => ScenarioRun.Play(schedule, new() { InOrder = true }, run =>
        {
            foreach (var name in new[] { "a", "b" }) run.Add(name, () => new Diary());
            var a = run.Process<Diary>("a");
            run.Always("the first message comes first", () => a.Entries is [] or [("first", _), ..]);
            run.Pause("a").Invoke<Diary>("b", b => b.Write("a", "first")).RunFor(1.Seconds());
            run.Invoke<Diary>("b", b => b.Write("a", "second")).Resume("a");
            run.Eventually("both messages arrive", () => a.Entries.Count == 2, 1.Seconds());
        });
    }

    [Fact]
    public void The_scripts_requests_keep_their_order_across_the_ends_of_pauses()
    {
        _run.Pause("a").Invoke<Diary>("a", a => a.Enter("1")).RunFor(10.Milliseconds());
        _run.Invoke<Diary>("a", a => a.Enter("2")).Resume("a").Invoke<Diary>("a", a => a.Enter("3"));
        _run.Pause("a").Invoke<Diary>("a", a => a.Enter("4")).RunFor(10.Milliseconds());

        _run.Resume("a").RunFor(1.Milliseconds()).Invoke<Diary>("a", a => a.Enter("5"));

        Assert.Equal([("1", 20), ("2", 20), ("3", 20), ("4", 20), ("5", 21)], A.Entries);
    }

    [Fact]
    public void A_paused_client_sends_nothing_until_it_resumes()
    {
        var pair = new PairCluster().Pause("c1").Ask("c1", "put x").Do("c1", client => client.Put("y", "1"));

        pair.RunFor(1.Seconds());
        Assert.DoesNotContain(pair.Run.Trace.Records, record => record.Kind == TraceKind.Sent);

        pair.Resume("c1").RunFor(1.Seconds());
        Assert.Null(pair.Run.DescribeUnanswered());
        Assert.Equal("1", pair.Get("y", client: "c2"));
    }

    [Fact]
    public void A_pause_in_the_middle_of_an_event_lets_that_event_finish()
    {
        _run.When(record => record.Kind == TraceKind.Delivered, () => _run.Pause("a"));

        _run.Invoke<Diary>("b", b => b.Write("a", Diary.Aside)).RunFor(10.Milliseconds());

        Assert.Equal([("spawned", 1), (Diary.Aside, 1)], A.Entries);
    }

    private sealed record Letter(string Text) : Message;

    private sealed class Diary : Process
    {
        public const string Cancel = "cancel";
        public const string Aside = "aside";

        private TimerHandle? _reminder;

        public List<(string Text, double Milliseconds)> Entries { get; } = [];

        public void Enter(string text) => Entries.Add((text, Now.SinceStart.TotalMilliseconds));

        public void Write(NodeId to, string text) => Send(to, new Letter(text));

        public void Remind(int milliseconds, string text) =>
            _reminder = After(milliseconds.Milliseconds(), () => Enter(text));

        protected override void Receive(Message message, Sender from)
        {
            var text = ((Letter)message).Text;
            if (text == Cancel) _reminder?.Cancel();
            if (text == Aside) Spawn(EnterAside);
            Enter(text);
        }

        private Task EnterAside()
        {
            Enter("spawned");
            return Task.CompletedTask;
        }
    }
}
