using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Tests.Sim;

/// <summary>Ordinary async code either works in a run, or ends it with a sentence.</summary>
public sealed class AsyncCodeTests
{
    private static readonly TimeSpan Soon = 10.Milliseconds();
    private static readonly TimeSpan Late = 1.Hours();

    /// <summary>Each waits until 10 ms. The flag is the argument of ConfigureAwait.</summary>
    private static readonly Dictionary<string, Func<Script, bool, Task>> Waits = new()
    {
        ["Sleep"] = async (me, keep) => await me.Sleep(Soon).ConfigureAwait(keep),
        ["Work"] = async (me, keep) => await me.Work(Soon).ConfigureAwait(keep),
        ["Call"] = async (me, keep) => await me.Call<Pong>("p", new Ping(1), Soon).ConfigureAwait(keep),
        ["a method that keeps the context"] = async (me, keep) => await Nap(me, true).ConfigureAwait(keep),
        ["a method that does not"] = async (me, keep) => await Nap(me, false).ConfigureAwait(keep),
        ["ValueTask"] = async (me, keep) => await Value(me, keep).ConfigureAwait(keep),
        ["WhenAll"] = async (me, keep) => await Task.WhenAll(Nap(me, keep), Nap(me, !keep)).ConfigureAwait(keep),
        ["WhenAny"] = async (me, keep) => await Task.WhenAny(Nap(me, keep), me.Sleep(Late)).ConfigureAwait(keep),
        ["TaskCompletionSource"] = async (me, keep) => await Signal(me, default).ConfigureAwait(keep),
        ["RunContinuationsAsynchronously"] = async (me, keep) =>
            await Signal(me, TaskCreationOptions.RunContinuationsAsynchronously).ConfigureAwait(keep),
        ["ContinueWith"] = async (me, keep) => await me.Sleep(Soon).ContinueWith(_ => { }).ConfigureAwait(keep),
        ["Yield"] = async (me, keep) =>
        {
            await me.Sleep(Soon).ConfigureAwait(keep);
            await Task.Yield();
            await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        },
        ["two who wait for one task"] = (me, keep) =>
        {
            var shared = me.Sleep(Soon);
            return Task.WhenAll(Wait(), Wait());

            async Task Wait() => await shared.ConfigureAwait(keep);
        },
        ["SemaphoreSlim"] = async (me, keep) =>
        {
            using var gate = new SemaphoreSlim(0);
            using var stop = new CancellationTokenSource();
            me.After(Soon, () => gate.Release(2));
            await Task.WhenAll(gate.WaitAsync(), gate.WaitAsync(stop.Token)).ConfigureAwait(keep);
        },
        ["a token"] = async (me, keep) =>
        {
            using var stop = new CancellationTokenSource();
            me.After(Soon, stop.Cancel);
            await Task.WhenAny(Task.Delay(Timeout.Infinite, stop.Token)).ConfigureAwait(keep);
        },
        ["await foreach"] = async (me, keep) =>
        {
            await foreach (var _ in Ticks(me, keep).ConfigureAwait(keep)) me.Note("tick");
        },
        ["a method of .NET, which the runtime suspends"] = async (me, keep) =>
            await new StreamReader(new LateStream(me)).ReadToEndAsync().ConfigureAwait(keep),
        ["Channel"] = async (me, _) => await Filled(me, false).ReadAsync(),
        ["a Channel that allows synchronous continuations"] = async (me, keep) =>
        {
            await foreach (var _ in Filled(me, true).ReadAllAsync().ConfigureAwait(keep)) return;
        },
    };

    private static readonly Dictionary<string, Func<Script, Task>> Escapes = new()
    {
        ["Task.Delay"] = async _ => await Task.Delay(1),
        ["Task.Delay without the context"] = async _ => await Task.Delay(1).ConfigureAwait(false),
        ["Task.Delay in WhenAny"] = async me => await Task.WhenAny(me.Sleep(Soon), Task.Delay(Late)),
        ["Task.Delay in WhenAll"] = async me => await Task.WhenAll(me.Sleep(Soon), Task.Delay(Late)),
        ["Task.Delay in async void"] = me => Start(() => me.After(Soon, async () => await Task.Delay(Late))),
        ["Task.Delay that nobody awaits"] = _ => Start(() => Task.Delay(Late)),
        ["Task.Delay after ConfigureAwait"] = async me =>
        {
            await me.Sleep(Soon).ConfigureAwait(false);
            await Task.Delay(1);
        },
        ["Task.Run"] = async me => await Task.Run(() => me.Note("elsewhere")),
        ["Task.Run that is waited for"] = _ => Start(() => Task.Run(() => { }).Wait()),
        ["Task.Wait"] = me => Start(() => me.Sleep(Soon).Wait()),
        ["Task.Result"] = me => Start(() => _ = me.Call<Pong>("p", new Ping(1), Soon).Result),
        ["GetResult"] = me => Start(() => me.Sleep(Soon).GetAwaiter().GetResult()),
        ["WaitAll"] = me => Start(() => Task.WaitAll(me.Sleep(Soon), me.Sleep(Late))),
        ["WaitAny"] = me => Start(() => Task.WaitAny(me.Sleep(Soon), me.Sleep(Late))),
        ["SemaphoreSlim.Wait"] = _ => Start(() => new SemaphoreSlim(0).Wait()),
        ["ThreadPool"] = me => Start(() => ThreadPool.QueueUserWorkItem(_ => me.Send("p", new Ping(1)))),
        ["Timer"] = _ => Start(() => new Timer(_ => { }, null, Late, Late).Dispose()),
        ["PeriodicTimer"] = async _ => await new PeriodicTimer(Late).WaitForNextTickAsync(),
        ["CancellationTokenSource"] = _ => Start(() => new CancellationTokenSource(Late).Dispose()),
        ["WaitAsync"] = async me => await me.Sleep(Soon).WaitAsync(Late),
        ["SemaphoreSlim"] = async _ => await new SemaphoreSlim(0).WaitAsync(Late),
        ["Channel"] = async me => await Filled(me, false).ReadAsync().ConfigureAwait(false),
        ["a file"] = async _ =>
        {
            await using var file = File.OpenRead(typeof(AsyncCodeTests).Assembly.Location);
            await file.ReadExactlyAsync(new byte[10_000]);
        },
        ["a socket"] = async _ =>
        {
            using var tcp = new TcpClient();
            await tcp.ConnectAsync(IPAddress.Loopback, 9);
        },
    };

    public static TheoryData<string> WaitNames => [.. Waits.Keys];

    public static TheoryData<string> EscapeNames => [.. Escapes.Keys];

    [Theory, Slow]
    [MemberData(nameof(WaitNames))]
    public void The_code_after_an_await_runs_in_virtual_time_with_or_without_the_context(string kind)
    {
        foreach (var keep in (bool[])[true, false])
        {
            var found = Explore.Seeds(20, schedule => Scenario(schedule, me => Waits[kind](me, keep)));

            Assert.Equal(20, found.Violations.Count);
            Assert.All(
                found.Violations, run => Assert.Equal(Scenario(0, me => me.Sleep(Soon)).Message, run.Violation));
            Assert.DoesNotContain("repeated", found.ToString());
        }
    }

    [Theory, Slow]
    [MemberData(nameof(EscapeNames))]
    public void Code_that_leaves_the_run_ends_every_run_with_advice(string kind)
    {
        var found = Explore.Seeds(20, schedule => Scenario(schedule, Escapes[kind]));

        Assert.Equal(20, found.Violations.Count);
        Assert.All(found.Violations, run => Assert.Matches(@"^p: .*\. In a run use ", run.Violation));
        Assert.DoesNotContain("repeated", found.ToString());
    }

    [Theory]
    [InlineData("Task.Delay", "waits for real time")]
    [InlineData("Task.Run", "hands work to another thread")]
    public void The_sentence_names_the_place(string kind, string deed) =>
        Assert.Matches($@"^p: {kind} in \S+ \(AsyncCodeTests\.cs, line \d+\) {deed}",
            Scenario(0, Escapes[kind]).Message);

    [Fact]
    public void Nothing_continues_after_a_crash_without_the_context_either()
    {
        var (run, hasRun) = (new Simulation(0), false);
        run.Add("p", () => new Script(async me =>
        {
            var signal = new TaskCompletionSource();
            me.After(Soon, () =>
            {
                signal.SetResult();
                me.Halt("enough");
            });
            await signal.Task.ConfigureAwait(false);
            hasRun = true;
        }));

        run.RunFor(1.Seconds());

        Assert.False(hasRun);
    }

    [Fact]
    public void A_process_that_can_start_a_thread_gets_no_yes()
    {
        var found = Explore.Seeds(3, schedule => ScenarioRun.Play(schedule, null, run =>
        {
            run.Add("p", () => new Threaded());
            run.Always("nothing", () => true).RunFor(1.Seconds());
        }));

        Assert.Equal(Verdict.Unknown, found.Verdict);
        Assert.Contains("Start of Threaded calls new System.Threading.Thread", found.ToString());
    }

    [Fact]
    public void A_thread_that_calls_its_process_ends_the_run_and_not_the_program() => Assert.Contains(
        "came back on another thread",
        Scenario(0, me => Start(() =>
        {
            var thread = new Thread(() => me.Send("p", new Ping(1)));
            thread.Start();
            thread.Join();
        })).Message);

    private static ScenarioRun Scenario(Schedule schedule, Func<Script, Task> wait) =>
        ScenarioRun.Play(schedule, null, run =>
        {
            var isBroken = false;
            run.Add("p", () => new Script(async me =>
            {
                await wait(me).ConfigureAwait(false);
                await me.Sleep(20.Milliseconds());
                isBroken = true;
            }));
            run.Always("not broken", () => !isBroken).RunFor(1.Seconds());
        });

    private static Task Start(Action code)
    {
        code();
        return Task.CompletedTask;
    }

    private static async Task Nap(Script me, bool keep) => await me.Sleep(Soon).ConfigureAwait(keep);

    private static async ValueTask Value(Script me, bool keep) => await Nap(me, keep).ConfigureAwait(keep);

    private static async IAsyncEnumerable<int> Ticks(Script me, bool keep)
    {
        for (var tick = 0; tick < 2; tick++)
        {
            await me.Sleep(Soon / 2).ConfigureAwait(keep);
            yield return tick;
        }
    }

    private static Task Signal(Script me, TaskCreationOptions options)
    {
        var signal = new TaskCompletionSource(options);
        me.After(Soon, signal.SetResult);
        return signal.Task;
    }

    private static ChannelReader<int> Filled(Script me, bool isSynchronous)
    {
        var channel = Channel.CreateUnbounded<int>(new() { AllowSynchronousContinuations = isSynchronous });
        me.After(Soon, () => channel.Writer.TryWrite(1));
        return channel.Reader;
    }

    private sealed class Threaded : Process
    {
        protected override void Start() => After(Soon, () => new Thread(() => { }).Start());

        protected override void Receive(Message message, Sender from)
        {
        }
    }

    /// <summary>Ends after 10 ms.</summary>
    private sealed class LateStream(Script me) : MemoryStream
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancel = default)
        {
            var end = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
            me.After(Soon, () => end.SetResult(0));
            return new(end.Task);
        }
    }
}
