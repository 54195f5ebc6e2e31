using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

/// <summary>A callee does something else where its caller waits for a reply.</summary>
public sealed class StuckCauseTests
{
    [Fact]
    public void A_caller_without_Receive_advises_Reply() =>
        Assert.Contains("from.Reply", Play(() => new Asker(), isLate: false).Message);

    [Theory]
    [InlineData(false, "s1 sent Busy with Send, but only from.Reply(…) answers c1's call Question.")]
    [InlineData(true, "c1 keeps getting Busy from s1, but that does not help.")]
    public void A_message_that_the_caller_ignores_is_named_first(bool isLate, string cause)
    {
        var stuck = Play(() => new DeafAsker(), isLate);

        Assert.Equal(cause, new WaitReport(stuck.Run).ListSentences()[0]);
    }

    [Fact]
    public void Messages_that_the_caller_ignores_are_counted_over_all_their_senders()
    {
        // No server gets enough requests to repeat itself often.
        NodeId[] servers = ["s1", "s2", "s3"];
        var report = ReportWaits(run =>
        {
            foreach (var server in servers) run.Add(server, () => new Refuser(isLate: true));
            run.Add("c1", () => new DeafAsker { Servers = servers, Timeout = 70.Milliseconds() });
        });

        Assert.StartsWith("c1 keeps getting Busy from s1, s2 and s3", report);
        Assert.Matches("c1 [^\n]*sent Busy", report);
        Assert.DoesNotContain("never answered", report);
    }

    [Fact]
    public void A_callee_that_waits_for_another_node_is_not_blamed() =>
        Assert.Matches("c1 [^\n]*s1 [^\n]*waiting for s2", ReportWaits(run =>
        {
            run.Add("s1", () => new Relay());
            run.Add("s2", () => new Relay());
            run.Add("c1", () => new Asker());
            run.Crash("s2");
        }));

    [Fact]
    public void A_silent_callee_that_has_restarted_is_named_with_its_restart() =>
        Assert.Matches("s1 received [^\n]*restart", ReportWaits(run =>
        {
            run.Add("s1", () => new DeafAsker { Servers = [] });
            run.Add("c1", () => new Asker());
            run.Crash("s1").RunFor(5.Milliseconds());
            run.Restart("s1");
        }));

    private static string ReportWaits(Action<Simulation> setUp)
    {
        var stuck = ScenarioRun.Play(Schedule.FromSeed(0), run =>
        {
            setUp(run);
            run.WaitFor("c1 gets an answer", () => false, 1.Seconds());
        });
        return string.Join('\n', new WaitReport(stuck.Run).ListSentences());
    }

    private static ScenarioRun Play(Func<Asker> createAsker, bool isLate) =>
        ScenarioRun.Play(Schedule.FromSeed(0), run =>
        {
            run.Add("s1", () => new Refuser(isLate));
            run.Add("c1", createAsker);
            run.WaitFor("c1 gets an answer", () => false, 1.Seconds());
        });

    private sealed record Question : Message;

    private sealed record Busy : Message;

    private sealed class Refuser(bool isLate) : Process
    {
        protected override void Receive(Message message, Sender from)
        {
            if (isLate) After(5.Milliseconds(), () => Send(from.Node, new Busy()));
            else Send(from.Node, new Busy());
        }
    }

    private sealed class Relay : Process
    {
        protected override void Receive(Message message, Sender from) => Spawn(() => Call<Busy>("s2", message));
    }

    private class Asker : Process
    {
        public NodeId[] Servers { get; init; } = ["s1"];

        public TimeSpan Timeout { get; init; } = 20.Milliseconds();

        protected override void Start() => Spawn(async () =>
        {
            Busy? answer = null;
            for (var attempt = 0; answer is null && Servers.Length > 0; attempt++)
                answer = await Call<Busy>(Servers[attempt % Servers.Length], new Question(), Timeout);
        });
    }

    private sealed class DeafAsker : Asker
    {
        protected override void Receive(Message message, Sender from)
        {
        }
    }
}
