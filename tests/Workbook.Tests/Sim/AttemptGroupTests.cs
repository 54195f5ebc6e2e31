using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>Requests that are sent again, and answers that come late.</summary>
public sealed class AttemptGroupTests
{
    private sealed record Question(int Number) : Message;

    private sealed record Answer(int Number) : Message;

    private sealed record NotMe : Message;

    private static readonly TimeSpan Timeout = 10.Milliseconds();

    [Fact]
    public void An_answer_that_is_slower_than_the_timeout_is_heard()
    {
        var run = Run(35.Milliseconds());
        Answer? answer = null;
        run.Invoke<Script>(
            "c",
            client => client.Spawn(async () => answer = await client.Ask<Answer>("s1", new Question(7), Timeout)));
        run.RunFor(70.Milliseconds());
        Assert.Equal(new Answer(7), answer);
    }

    [Fact]
    public void An_answer_that_comes_between_two_attempts_counts_for_the_next()
    {
        var run = Run(6.Milliseconds());
        var attempts = new AttemptGroup();
        var heard = new List<Answer?>();
        run.Invoke<Script>("c", client => client.Spawn(async () =>
        {
            heard.Add(await client.Call<Answer>("s1", new Question(1), Timeout, attempts));
            await client.Sleep(Timeout);
            heard.Add(await client.Call<Answer>("s2", new Question(1), Timeout, attempts));
        }));
        run.RunFor(20.Milliseconds());
        Assert.Equal([null, new Answer(1)], heard);
    }

    [Fact]
    public void A_late_refusal_does_not_end_an_attempt_at_another_server()
    {
        var run = Run(6.Milliseconds());
        run.Invoke<Script>("s1", server => server.Refuses = true);
        var attempts = new AttemptGroup(answer => answer is Answer);
        var heard = new List<Message?>();
        run.Invoke<Script>("c", client => client.Spawn(async () =>
        {
            heard.Add(await client.Call<Message>("s1", new Question(1), Timeout, attempts));
            heard.Add(await client.Call<Message>("s2", new Question(1), 2 * Timeout, attempts));
        }));
        run.RunFor(100.Milliseconds());
        Assert.Equal([null, new Answer(1)], heard);
    }

    [Fact]
    public void A_reply_to_a_crashed_process_does_not_reach_its_successor()
    {
        var run = Run(6.Milliseconds());
        run.Invoke<Script>("c", client => client.Spawn(() => client.Ask<Answer>("s1", new Question(1), Timeout)));
        run.RunFor(1.Milliseconds()).Crash("c").Restart("c");
        Answer? answer = null;
        run.Invoke<Script>(
            "c",
            client => client.Spawn(async () => answer = await client.Ask<Answer>("s1", new Question(2), Timeout)));
        run.RunFor(100.Milliseconds());
        Assert.Equal(new Answer(2), answer);
    }

    [Fact]
    public void A_process_knows_its_incarnation()
    {
        var run = Run(1.Milliseconds());
        Assert.Equal("c", run.Process<Script>("c").Name);
        run.Crash("c").Restart("c");
        Assert.Equal("c.2", run.Process<Script>("c").Name);
    }

    [Fact]
    public void A_message_that_is_sent_by_hand_is_answered_by_a_server_that_is_up()
    {
        var run = Run(1.Milliseconds());
        Assert.Equal(new Answer(7), run.Call("c", "s1", new Question(7)));
        Assert.Equal(2.Milliseconds(), run.Now.SinceStart);
        Assert.Throws<ArgumentException>(() => run.Call("c", "s9", new Question(8)));
        Assert.Null(run.Crash("s1").Call("c", "s1", new Question(9)));
        Assert.Throws<InvalidOperationException>(() => run.Call("s1", "s2", new Question(10)));
    }

    private static Simulation Run(TimeSpan delay)
    {
        var run = new Simulation(1, new NetworkOptions { Delay = Delay.Constant(delay) });
        run.Add("s1", () => new Script());
        run.Add("s2", () => new Script());
        run.Add("c", () => new Script());
        return run;
    }

    private sealed class Script : Process
    {
        public bool Refuses { get; set; }

        public string Name => UniqueName;

        public new void Spawn(Func<Task> code) => base.Spawn(code);

        public new Task Sleep(TimeSpan length) => base.Sleep(length);

        public new Task<T?> Call<T>(NodeId to, Message request, TimeSpan timeout, AttemptGroup? attempts = null)
            where T : Message =>
            base.Call<T>(to, request, timeout, attempts);

        public Task<T> Ask<T>(NodeId to, Message request, TimeSpan every)
            where T : Message => CallWithRetry<T>(to, request, every);

        protected override void Receive(Message message, Sender from) =>
            from.Reply(Refuses ? new NotMe() : new Answer(((Question)message).Number));
    }
}
