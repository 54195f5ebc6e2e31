using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Check;

public sealed class RegisterClientTests
{
    private readonly Simulation _run = new(1);
    private readonly HistoryRecorder _calls;

    public RegisterClientTests()
    {
        _calls = new(_run);
        _run.Add("register", () => new Register());
        _run.Add("c1", () => new Client(_calls) { Timeout = 10.Milliseconds() });
    }

    private Client First => _run.Process<Client>("c1");

    [Fact]
    public void Concurrent_clients_record_all_their_operations_and_write_distinct_values()
    {
        _run.Add("c2", () => new Client(_calls) { Reads = 0, Writes = 5, ThinkTime = TimeSpan.Zero });

        _run.RunFor(1.Seconds());

        var history = _calls.ToHistory();
        Assert.Equal(11, CountCalls(Outcome.Ok));
        Assert.Equal(7, history.Operations.Select(call => call.Argument).OfType<string>().Distinct().Count());
        Assert.Equal(Verdict.Yes, history.IsLinearizable().Verdict);
    }

    [Fact]
    public void A_long_fault_leaves_few_unknown_outcomes_and_late_answers_do_not_count()
    {
        _run.Pause("register").RunFor(10.Seconds());
        Assert.False(First.IsDone);

        _run.Resume("register").RunFor(1.Seconds());

        Assert.True(First.IsDone);
        Assert.InRange(First.Timeouts, 10, 30);
        Assert.Equal((6, First.Timeouts), (CountCalls(Outcome.Ok), CountCalls(Outcome.Unknown)));
    }

    [Fact]
    public void A_client_that_crashes_in_a_call_begins_again()
    {
        _run.WaitFor("a call", () => _calls.Count == 1, 1.Seconds()).Crash("c1").Restart("c1").RunFor(1.Seconds());

        Assert.Equal((6, 1), (CountCalls(Outcome.Ok), CountCalls(Outcome.Unknown)));
    }

    [Fact]
    public void Added_operations_run_one_at_a_time_on_a_busy_or_paused_client()
    {
        First.AddOperations(writes: 1);
        _run.RunFor(1.Seconds()).Pause("c1");
        First.AddOperations();
        First.AddOperations(reads: 5);

        _run.Resume("c1").RunFor(1.Seconds());

        Assert.Equal(12, CountCalls(Outcome.Ok));
    }

    private int CountCalls(Outcome outcome) => _calls.ToHistory().Operations.Count(call => call.Outcome == outcome);

    private sealed record Value(string? Text) : Message;

    private sealed class Register : Process
    {
        private string? _text;

        protected override void Receive(Message message, Sender from)
        {
            _text = ((Value)message).Text ?? _text;
            from.Reply(new Value(_text));
        }
    }

    private sealed class Client(HistoryRecorder calls) : RegisterClient(calls)
    {
        public int Timeouts { get; private set; }

        protected override async Task<string?> Get() => (await Call<Value>("register", new Value(Text: null))).Text;

        protected override Task Put(string value) => Call<Value>("register", new Value(value));

        protected override void OnTimeout() => Timeouts++;
    }
}
