using Workbook.Check;
using Workbook.Sim;
using Workbook.Stages;

namespace Workbook.Tests.Systems;

/// <summary>A check on its stage. BuildItTests clicks on those of the lectures.</summary>
public sealed class CheckStageTests
{
    private static readonly Swarm Losses = new(2.Milliseconds(), 10.Milliseconds())
    {
        During = 5.Milliseconds(),
        LongestFault = 50.Milliseconds(),
        Kinds = FaultKinds.Losses | FaultKinds.Cuts,
    };

    [Theory]
    [InlineData("", "Finished")]
    [InlineData("0.1ms cut Alice s1", "Waiting")]
    [InlineData("0.1ms cut Alice s1; 900ms heal Alice s1", "Finished")]
    [InlineData("50ms crash s1; 51ms restart s1", "Lesson")]
    [InlineData("1ms crash nobody", "Stopped")]
    public void Moves_never_accuse_a_correct_protocol(string moves, string ending) =>
        Assert.Equal(ending, $"{Record(Check(Losses), moves).Ending.Kind}");

    [Fact]
    public void A_move_that_the_swarm_allows_can_break_a_property_after_the_script()
    {
        var check = Check(Losses with { Kinds = FaultKinds.Crashes, During = 0.01.Milliseconds(), MaxFaults = 1 });

        Assert.Equal(EndingKind.Broken, Record(check, "500ms crash s1; 501ms restart s1").Ending.Kind);
    }

    [Fact]
    public void An_ending_names_every_move_that_the_swarm_does_not_allow()
    {
        var ending = Record(Check(Losses), "40ms crash Alice; 50ms crash s1; 51ms restart s1").Ending;

        Assert.Contains("Alice", ending.Text);
        Assert.Contains("s1", ending.Text);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_headline_is_the_sentence_of_the_property(bool isSafety)
    {
        var check = Explore.Runs(2, run =>
        {
            run.Add("s1", () => new Keeper());
            run.Add("Alice", () => new Asker());
            if (isSafety) run.Always("there is tea", () => false, () => "The pot is empty.");
            else run.Eventually("there is tea", () => "The pot is empty.", 10.Milliseconds());
            run.RunFor(5.Milliseconds());
        });

        Assert.StartsWith("The pot is empty.\nBroken property: “there is tea”. 2 of 2", check.Play().ToString());
        Assert.Contains("<strong>The pot is empty.</strong>", check.Play().ToMimeBundle().Html);
        Assert.DoesNotContain("pot", Record(check, "").Ending.Headline);
    }

    [Theory]
    [InlineData("seed 77", "unsafe", "false")]
    [InlineData("seed 78", "passed", "true")]
    public void An_attack_that_breaks_safety_fails_a_check_whose_random_runs_pass(
        string attack, string kind, string isPassed)
    {
        var check = Explore.Runs(2, run =>
        {
            run.Add("s1", () => new Keeper());
            run.Add("Alice", () => new Asker());
            run.Always("there is tea", () => run.Seed != 77);
            run.RunFor(5.Milliseconds());
        });

        var html = check.Play(attack: attack).ToMimeBundle().Html;

        Assert.Equal(Verdict.Yes, check.Verdict);
        Assert.Contains($"<div class=\"wb-verdict\" data-kind=\"{kind}\">", html);
        Assert.Contains($"<div class=\"wb-check\" data-passed=\"{isPassed}\"", html);
    }

    [Fact]
    public void A_pass_does_not_claim_a_slow_disk_that_nobody_waits_for() =>
        Assert.DoesNotContain("disk", Check(Losses with { Kinds = FaultKinds.SlowDisks }).Play().ToString());

    [Theory]
    [InlineData(false, "The runs tried crashes without a restart")]
    [InlineData(true, "The runs tried crashes (up to 1.3 s)")]
    public void A_crash_has_a_length_only_if_a_restart_is_planned(bool isRestartPlanned, string reach)
    {
        var check = Explore.Runs(1, run =>
        {
            run.Add("s1", () => new Keeper());
            run.Add("Alice", () => new Asker());
            run.Always("nothing", () => true);
            if (isRestartPlanned) run.Plan(new RestartFault(5.Seconds(), "s1"));
            run.Crash("s1").RunFor(1_201.Milliseconds());
        });

        Assert.Equal(reach, $"{check.Coverage.Faults}");
    }

    [Fact]
    public void A_pass_names_the_faults_that_happened_and_how_long_they_really_lasted()
    {
        const string reach = "The runs tried crashes (up to 30 ms) and cut links (up to 50 ms), without ";
        var check = Explore.Runs(2, run =>
        {
            run.Add("s1", () => new Keeper());
            run.Add("Alice", () => new Asker());
            run.Always("nothing", () => true);
            run.Crash("s1").Isolate("Alice").RunFor(30.Milliseconds());
            run.Restart("s1").RunFor(20.Milliseconds());
            run.Heal().RunFor(100.Milliseconds());
        });

        Assert.StartsWith($"Nothing went wrong in 2 runs.\n{reach}", check.Play().ToString());
        Assert.Contains(reach.Replace("0 ms", "0&#160;ms"), check.Play().ToMimeBundle().Html);
        Assert.Contains("survived", Record(check, "").Ending.Headline);
        Assert.DoesNotContain("survived", Record(Check(Losses), "").Ending.Headline);
    }

    [Fact]
    public void Endless_retries_become_dots_and_are_cut_off()
    {
        var waiting = Record(Check(Losses), "0.1ms crash s1");

        Assert.Single(waiting.Flights, flight => flight.Label != "");
        Assert.InRange(waiting.Flights.Count, 2, 5);
    }

    [Fact]
    public void A_player_gets_segments_and_replays_by_its_name()
    {
        var name = ShownChecks.Shared.Add(Check(Losses).Play(), GetType().Assembly);
        var question = $"{name}\n50000\nseed 0; 1ms crash s1";

        Assert.Contains("crashed", new LiveStages().PlaySegment(question));
        Assert.Contains("wb-replay", LiveStages.DrawReplay(question));
    }

    [Fact]
    public void One_run_and_a_schedule_answer_like_the_whole_check()
    {
        var whole = Check(Losses);
        var schedule = Playback.ChooseSchedule(whole)!;
        var name = ShownChecks.Shared.Add(Check(Losses, runs: 1).Play(), GetType().Assembly);

        var answer = new LiveStages().PlaySegment($"{name} {schedule}\n0\nseed {schedule.Seed}; 1ms crash s1");

        Assert.Equal(Record(whole, "1ms crash s1").ToSegment().Text, answer);
    }

    [Fact]
    public void Only_the_run_of_a_given_schedule_ends_as_stuck()
    {
        var check = Explore.Runs(1, run =>
        {
            run.Add("s1", () => new Keeper());
            run.WaitFor("a text arrives", () => false, 10.Milliseconds());
        });

        var stage = check.Play().WithSchedule(Schedule.FromSeed(1));

        Assert.Equal(EndingKind.Stuck, stage.Record(StageScript.Read("seed 1")).Ending.Kind);
        Assert.Equal(EndingKind.Waiting, stage.Record(StageScript.Read("seed 0")).Ending.Kind);
    }

    [Fact]
    public void Only_the_newest_checks_are_kept()
    {
        var shown = new ShownChecks();
        var stage = Check(Losses).Play();

        var names = Enumerable.Range(0, ShownChecks.Capacity + 1)
            .Select(_ => shown.Add(stage, GetType().Assembly)).ToList();

        Assert.Throws<FormatException>(() => shown.Find(names[0]));
        Assert.Same(stage, shown.Find(names[1]));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(40)]
    public void Cycles_markup_and_floods_give_a_small_picture(int nodes)
    {
        var check = Explore.Runs(1, run =>
        {
            for (var number = 0; number < nodes; number++) run.Add($"n{number}", () => new Flooder(4_000 / nodes));
            run.Always("nothing", () => true).RunFor(1.Seconds());
        });

        Assert.DoesNotContain("<blink>", check.Play().ToMimeBundle().Html);
        Assert.InRange(Record(check, "").ToSegment().Text.Length, 1, 100_000);
    }

    [Fact]
    public void A_long_list_keeps_its_first_item_and_its_last()
    {
        var check = Explore.Runs(1, run =>
        {
            run.Add("n0", () => new Flooder(messages: 20));
            run.Always("nothing", () => true).RunFor(1.Seconds());
        });
        var recording = Record(check, "");
        var machine = new CheckMachine(recording.Machines[0], recording.Playback.Run);

        machine.ReadState(ignoresLimit: true);

        Assert.Matches("script.*Keep", machine.ListChanges([]).Last().Json);
    }

    private static CheckRecording Record(Exploration check, string moves) =>
        check.Play().Record(StageScript.Read($"seed {Playback.ChooseSchedule(check)!.Seed}; {moves}"));

    private static Exploration Check(Swarm faults, int runs = 3) => Explore.Runs(runs, run =>
    {
        run.Add("s1", () => new Keeper());
        run.Add("Alice", () => new Asker());
        run.Plan(faults);
        run.WaitFor("Alice is done", () => run.Find<Asker>("Alice") is { IsDone: true }, 200.Milliseconds());
        run.Always("the text is kept", () => run.Find<Keeper>("s1") is not { Text: null });
    });

    private sealed record Keep(string Text) : Message;

    private sealed class Keeper : Process
    {
        public string? Text { get; private set; }

        protected override void Receive(Message message, Sender from)
        {
            Text = ((Keep)message).Text;
            from.Reply(message);
        }
    }

    private sealed class Asker : Process
    {
        public bool IsDone { get; private set; }

        protected override void Start() => Spawn(async () =>
        {
            await Sleep(1.Milliseconds());
            while (!IsDone) IsDone = await Call<Keep>("s1", new Keep("tea"), 10.Milliseconds()) is not null;
        });
    }

    private sealed class Flooder(int messages) : Process
    {
        private readonly List<object> _items = ["</script><blink>"];

        protected override void Start()
        {
            _items.Add(_items);
            Note("says <blink>");
            for (var count = 0; count < messages; count++) Send("n0", new Keep($"<blink>{count}"));
        }

        protected override void Receive(Message message, Sender from) => _items.Add(message);
    }
}
