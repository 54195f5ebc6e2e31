using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>The calls that let a protocol read like its paper.</summary>
public sealed class RuleAndRequestTests
{
    [Fact]
    public void An_invariant_is_asserted_only_while_all_rules_are_on()
    {
        Play(isRuleOn: false, server => server.BreakInvariant());

        var failure = Assert.Throws<SimulationException>(() => Play(isRuleOn: true, server => server.BreakInvariant()));
        Assert.IsType<AssertionException>(failure.InnerException);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rule_notes_its_breach_only_when_it_is_off(bool isRuleOn)
    {
        var steps = 0;

        var run = Play(isRuleOn, server => steps = server.TakeSteps());

        var notes = run.Trace.Records.Count(record => record.Kind == TraceKind.Note);
        Assert.Equal(isRuleOn ? (3, 0) : (0, 3), (steps, notes));
    }

    [Fact]
    public void A_request_that_names_its_reply_can_be_called_with_or_without_a_type()
    {
        List<int> answers = [];

        Play(isRuleOn: true, server => server.AskInEveryWay(answers));

        Assert.Equal([2, 4, 6, 8, 10, 12], answers);
    }

    private static Simulation Play(bool isRuleOn, Action<Server> start)
    {
        var run = new Simulation(seed: 1);
        run.Add("s", () => new Server(isRuleOn, start));
        return run.RunFor(1.Seconds());
    }

    private sealed record Twice(int Number) : Message, IRequest<Answer>;

    private sealed record Answer(int Number) : Message;

    private sealed record Skipped() : TraceEvent
    {
        public override string Text => "skips a step";
    }

    private sealed class Server(bool isRuleOn, Action<Server> start) : Process
    {
        protected override bool AreAllRulesOn => isRuleOn;

        public void BreakInvariant() => AssertInvariant(false);

        public int TakeSteps() => new[]
        {
            Obeys(isRuleOn, orNote: "skips a step"),
            Obeys(isRuleOn, orNote: $"{Self} skips a step"),
            Obeys(isRuleOn, orNote: new Skipped()),
        }.Count(isTaken => isTaken);

        public void AskInEveryWay(List<int> answers) => Spawn(async () =>
        {
            var timeout = 100.Milliseconds();
            answers.Add((await Call(Self, new Twice(1))).Number);
            answers.Add((await Call(Self, new Twice(2), timeout))!.Number);
            answers.Add((await CallWithRetry(Self, new Twice(3), timeout)).Number);
            answers.Add((await CallQuorum([Self], new Twice(4), quorum: 1))[0].Number);
            answers.Add((await Call<Answer>(Self, new Twice(5))).Number);
            answers.Add(((Answer)await Call<Message>(Self, new Twice(6))).Number);
        });

        protected override void Start() => After(TimeSpan.Zero, () => start(this));

        protected override void Receive(Message message, Sender from) =>
            from.Reply(new Answer(2 * ((Twice)message).Number));
    }
}
