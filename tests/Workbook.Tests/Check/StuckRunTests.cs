using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Tests.Check;

public sealed class StuckRunTests
{
    [Theory]
    [InlineData("request lost", "c1 waits for s1.*request was lost")]
    [InlineData("reply lost", "c1 waits for s1.*reply was lost")]
    [InlineData("down", "s1 is down.\nc1 waits for s1.*s1 was down")]
    [InlineData("deaf", "no fault.\nc1 waits for s1.*never answered")]
    [InlineData("wrong type", "with Ask.*expects Answer")]
    [InlineData("impatient", "c1 timed out.*too late")]
    public void A_stuck_run_says_what_became_of_a_call(string trouble, string pattern) =>
        Assert.Matches(pattern, Play(trouble).ToString());

    [Fact]
    public void A_stuck_run_names_the_message_that_a_node_repeats() =>
        Assert.Matches("c1 .*Heartbeat to s2", Play("deaf").ToString());

    [Fact]
    public void A_complete_quorum_waits_for_nobody() => Assert.DoesNotContain("c1 waits", Play("quorum").ToString());

    [Fact]
    public void A_stuck_run_is_drawn_from_its_first_fault_with_few_heartbeats_and_the_final_fields()
    {
        var found = Play("down");
        var window = SpaceTimeWindow.Of(found.SpaceTime());

        Assert.InRange(window.From.TotalMilliseconds, 400, 499);
        Assert.Contains(window.StateSpans, span => span.Kind == StateSpanKind.Crashed);
        Assert.Contains(window.Arrows, arrow => arrow is { Label: "Ask", Fate: ArrowFate.LostAtReceiver });
        Assert.InRange(window.Arrows.Count, 2, 8);
        Assert.Contains("_beats", found.ToMimeBundle().Html);
        Assert.DoesNotContain("trouble", found.Counterexample!.Log!.TabulateFields()!.ToText());
    }

    [Fact]
    public void A_run_without_faults_is_drawn_from_its_start() =>
        Assert.Equal(TimeSpan.Zero, SpaceTimeWindow.Of(Play("deaf").SpaceTime()).From);

    [Fact]
    public void Only_a_late_message_is_labeled_late() => Assert.EndsWith(
        "Ask", Assert.Single(Play("late").SpaceTime().Arrows, arrow => arrow.Label.Contains("late")).Label);

    private static Exploration Play(string trouble) => Explore.Runs(1, run =>
    {
        run.Add("s1", () => new Server(trouble));
        run.Add("s2", () => new Server("deaf"));
        run.Add("c1", () => new Client(trouble));
        run.RunFor(499.Milliseconds());
        if (trouble == "request lost") run.Network.LoseMessage("c1", "s1", 1);
        if (trouble == "reply lost") run.Network.LoseMessage("s1", "c1", 1);
        if (trouble == "down") run.Crash("s1");
        if (trouble == "late") run.SlowOneWay("c1", "s1", 50.Milliseconds());
        run.Eventually("the work ends", () => false, 100.Milliseconds());
    });

    private sealed record Ask : Message;

    private sealed record Answer : Message;

    private sealed record Heartbeat(int Number) : Message;

    private sealed class Server(string trouble) : Process
    {
        protected override void Receive(Message message, Sender from)
        {
            if (trouble != "deaf") from.Reply(trouble == "wrong type" ? new Ask() : new Answer());
        }
    }

    private sealed class Client(string trouble) : Process
    {
        private int _beats;

        protected override void Start()
        {
            SendHeartbeat();
            After(500.Milliseconds(), () => Spawn(SendRequest));
        }

        private Task SendRequest() => trouble switch
        {
            "wrong type" => Call<Answer>("s1", new Ask(), 1.Seconds()),
            "impatient" => Call<Answer>("s1", new Ask(), TimeSpan.Zero),
            "quorum" => CallQuorum<Answer>(["s1", "s2"], new Ask(), 1),
            _ => (Task)Call<Answer>("s1", new Ask()),
        };

        private void SendHeartbeat()
        {
            Send("s2", new Heartbeat(++_beats));
            After(10.Milliseconds(), SendHeartbeat);
        }
    }
}
