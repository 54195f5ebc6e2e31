using System.Diagnostics;
using System.Runtime.ExceptionServices;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// Plays runs on its own threads, and gives up on a run whose server never returns. That thread is
/// left behind, and ends at its next event if it ever reaches one. .NET can abort a thread from
/// outside, but that sometimes kills the whole program.
/// </summary>
internal static class LabRunner
{
    /// <summary>
    /// A run with fewer events when its time is up must be sleeping in real time, or computing for
    /// long. A normal run has that many in a moment.
    /// </summary>
    private const long FewEvents = 10_000;

    /// <summary>The same everywhere, and so small that endless recursion ends soon.</summary>
    private const int StackBytes = 1 << 20;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    /// <summary>A poll takes longer only if the computer stalls, and that does not count.</summary>
    private static readonly TimeSpan LongestPoll = 5 * PollInterval;

    private static readonly List<Thread> LeftBehind = [];

    /// <summary>
    /// Whether abandoned threads are still computing on all cores. Further runs would then wrongly
    /// seem to hang.
    /// </summary>
    public static bool IsSkipped
    {
        get
        {
            lock (LeftBehind)
            {
                return LeftBehind.Count(
                    thread => thread.IsAlive && !thread.ThreadState.HasFlag(System.Threading.ThreadState.WaitSleepJoin))
                    >= Math.Max(2, Environment.ProcessorCount);
            }
        }
    }

    /// <summary>
    /// A page has no watchdog, so its loops watch themselves (<c>Browser/CellLine.cs</c>). This
    /// tells them which event of a lab's run is under way, or that none is.
    /// </summary>
    public static void TellPageOfEvents() => AppContext.SetData("Workbook.CurrentEvent", new Func<object?>(
        () => SynchronizationContext.Current is SimulatedHost { Node.Simulation: { Printed: not null } run }
            ? (run, run.Events)
            : null));

    /// <summary>One run.</summary>
    public static LabRun Play(LabTest test, HarnessOptions setting) => Play(test, [setting])[0]!;

    /// <summary>
    /// Plays many runs of one test on all cores, and returns the results in the order of the
    /// settings. After one run is given up, no more are started, and their results are null.
    /// </summary>
    public static IReadOnlyList<LabRun?> Play(LabTest test, IReadOnlyList<HarnessOptions> settings)
    {
        var results = new LabRun?[settings.Count];
        var work = new Work(test, settings, results);
        if (OperatingSystem.IsBrowser() || Debugger.IsAttached)
        {
            // A browser has no threads, and a watchdog would take a breakpoint for an endless loop.
            // In both cases, the reader stops a run that hangs.
            work.PlayAll(new WatchdogHandle(), _ => { });
        }
        else
        {
            // An endless loop usually shows with the first seed. Playing that seed alone blocks one
            // core instead of all.
            PlaySome(players: 1, upTo: 1);
            PlaySome(Math.Min(Environment.ProcessorCount, settings.Count - 1), settings.Count);
        }

        work.Error?.Throw();
        return results;

        void PlaySome(int players, int upTo)
        {
            work.End = upTo;
            List<Player> all = [.. Enumerable.Range(0, players).Select(_ => new Player(work))];
            foreach (var player in all) player.Look();
        }
    }

    /// <summary>The runs that are waiting to be played.</summary>
    private sealed class Work(LabTest test, IReadOnlyList<HarnessOptions> settings, LabRun?[] results)
    {
        private int _next;
        private volatile bool _isGivenUp;

        public ExceptionDispatchInfo? Error { get; private set; }

        /// <summary>
        /// The number of runs to play by the end of this phase, including earlier phases.
        /// </summary>
        public int End { get; set; } = settings.Count;

        /// <summary>Plays one run after another, while there are any.</summary>
        /// <param name="retried">A run to play again first.</param>
        public void PlayAll(WatchdogHandle watchdog, Action<int> begin, int? retried = null)
        {
            if (retried is { } first) PlayOne(first);
            while (!watchdog.IsStopped && Take(out var index)) PlayOne(index);

            void PlayOne(int index)
            {
                begin(index);
                Play(index, watchdog);
                watchdog.Leave();
            }
        }

        public void GiveUp(int index, Harness harness, bool isSlow)
        {
            _isGivenUp = true;
            results[index] = harness.GivenUp(test, isSlow);
        }

        private bool Take(out int index)
        {
            lock (results)
            {
                index = _next;
                if (_isGivenUp || index >= End) return false;
                _next++;
                return true;
            }
        }

        private void Play(int index, WatchdogHandle watchdog)
        {
            try
            {
                results[index] = test.Play(settings[index] with { Watchdog = watchdog });

                // Endless recursion takes long to unwind, and the other seeds would show the same.
                if (index == 0 && results[0]!.Failure is { CanBeRepeated: false }) _isGivenUp = true;
            }
            catch (Exception error)
            {
                // An exception from a run that was given up no longer matters.
                if (watchdog.IsStopped) return;
                Error = ExceptionDispatchInfo.Capture(error);
                _isGivenUp = true;
            }
        }
    }

    /// <summary>A thread that plays runs, and its watchdog.</summary>
    private sealed class Player
    {
        private readonly Work _work;
        private readonly WatchdogHandle _watchdog = new();
        private readonly Thread _thread;
        private readonly int? _retried;
        private volatile int _index;

        public Player(Work work, int? retried = null)
        {
            _work = work;
            _retried = retried;
            _thread = new Thread(() => _work.PlayAll(_watchdog, index => _index = index, retried), StackBytes)
            {
                IsBackground = true,
                Name = "lab test",
            };
            _thread.Start();
        }

        /// <summary>Comes back when the thread is done, or given up.</summary>
        public void Look()
        {
            Harness? seen = null;
            var events = 0L;
            var inRun = TimeSpan.Zero;
            var inEvent = TimeSpan.Zero;
            while (true)
            {
                var start = Stopwatch.GetTimestamp();
                if (_thread.Join(PollInterval)) return;
                if (_watchdog.Harness is not { } harness) continue;
                var waited = Stopwatch.GetElapsedTime(start);
                if (waited > LongestPoll) waited = LongestPoll;
                inRun = harness == seen ? inRun + waited : TimeSpan.Zero;
                inEvent = harness == seen && harness.Run.Events == events ? inEvent + waited : TimeSpan.Zero;
                seen = harness;
                events = harness.Run.Events;
                var isSlow = events < FewEvents && inRun > harness.LongTimeout;
                if (isSlow || (inEvent > harness.EventTimeout && StandsStill(harness, events)))
                {
                    StopRun(harness, isSlow);
                    return;
                }
            }
        }

        /// <summary>
        /// A thread that ends when it is told to may only have been held up by a busy computer. So
        /// its run gets a second attempt.
        /// </summary>
        private void StopRun(Harness harness, bool isSlow)
        {
            _watchdog.Stop();
            if (_index != _retried && _thread.Join(harness.EventTimeout))
            {
                new Player(_work, _index).Look();
                return;
            }

            _work.GiveUp(_index, harness, isSlow);
            lock (LeftBehind) LeftBehind.Add(_thread);
        }

        /// <summary>
        /// On a busy machine, the player's thread may just not have been scheduled. So this thread
        /// computes, too. Once it has had its share of the cores, the player has had a similar
        /// share.
        /// </summary>
        private bool StandsStill(Harness harness, long events)
        {
            for (var had = TimeSpan.Zero; had < harness.EventTimeout / 4; had += BusyWork.Piece)
            {
                BusyWork.DoPiece();
                if (_watchdog.Harness != harness || harness.Run.Events != events) return false;
            }

            return true;
        }
    }

    /// <summary>Computing of known length, in CPU time.</summary>
    private static class BusyWork
    {
        private const int Rounds = 100_000;

        private static volatile uint s_result;

        /// <summary>
        /// The time that one piece takes on a free core. It is the shortest of several attempts,
        /// because the others were interrupted.
        /// </summary>
        public static TimeSpan Piece { get; } = Enumerable.Range(0, 20).Select(_ => Length()).Min();

        public static void DoPiece()
        {
            var hash = s_result;
            for (var round = 0; round < Rounds; round++) hash = hash * 16777619 ^ 2166136261;
            s_result = hash;
        }

        private static TimeSpan Length()
        {
            var start = Stopwatch.GetTimestamp();
            DoPiece();
            return Stopwatch.GetElapsedTime(start);
        }
    }
}
