using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>A script's callback runs inside a handler, but doesn't share that process's fate.</summary>
public sealed class CallbackTests
{
    private readonly Simulation _run = new(seed: 1);

    public CallbackTests()
    {
        _run.Add("a", () => new Writer());
        _run.Add("b", () => new PongServer());
    }

    [Theory]
    [InlineData("When")]
    [InlineData("Hold")]
    [InlineData("Dropped")]
    [InlineData("CrashBeforeFlush")]
    public void It_keeps_its_calls_and_its_errors_after_it_has_crashed_the_node(string hook)
    {
        var calls = new HistoryRecorder(_run);
        if (hook == "When") _run.When(record => record.Kind == TraceKind.Sent, () => CrashAndSlip());
        if (hook == "Hold") _run.Network.Hold(_ => CrashAndSlip());
        if (hook == "Dropped") _run.Isolate("a").Network.Dropped += _ => CrashAndSlip();
        if (hook == "CrashBeforeFlush") _run.CrashBeforeFlush(_ => CrashAndSlip(), 1.Seconds());

        var error = Assert.Throws<SimulationException>(() => _run.RunFor(1.Seconds()));

        Assert.Contains("typo", error.Message);
        Assert.Equal(1, calls.Count);

        bool CrashAndSlip()
        {
            _run.Crash("a");
            calls.Invoke("script", "write", argument: "1").Return();
            _run.Restart("typo");
            return false;
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_crash_before_a_flush_revives_no_node_that_the_script_has_crashed_since(bool restartsFirst)
    {
        var flushCount = 0;
        _run.CrashBeforeFlush(_ => flushCount++ == 0, downtime: 500.Milliseconds()).RunFor(100.Milliseconds());
        Assert.False(_run["a"].IsUp);

        if (restartsFirst) _run.Restart("a").RunFor(100.Milliseconds());
        _run.Crash("a").RunFor(1.Seconds());

        Assert.False(_run["a"].IsUp);
    }

    /// <summary>These crashes never end, so no deadline could wait for the last of them.</summary>
    [Fact]
    public void Crashes_before_flushes_move_no_deadline()
    {
        _run.CrashBeforeFlush(_ => true, downtime: 50.Milliseconds()).RunFor(1.Seconds());

        Assert.Equal(Instant.Start, _run.FaultsEnd);
    }

    private sealed class Writer : Process
    {
        protected override void Start() => After(10.Milliseconds(), () =>
        {
            Send("b", new Ping(1));
            Disk.Write("file", [1]);
            Disk.Flush();
        });

        protected override void Receive(Message message, Sender from) => Assert(message is Pong);
    }
}
