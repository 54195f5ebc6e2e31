using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Threads;

/// <content>A scenario that judges the race detector, and the objects that order threads.</content>
public static partial class ThreadScenarios
{
    /// <summary>
    /// For each way to synchronize, two threads share a variable. The second thread waits for the
    /// first, and then uses the variable. The first uses it either before it lets the second go on,
    /// which is safe, or afterwards, which is late. The race detector must report exactly the late
    /// uses in which one of the two threads writes.
    /// </summary>
    /// <param name="schedule">The schedule of the run, or just a seed.</param>
    public static ScenarioRun Handovers(Schedule schedule)
    {
        var threads = new ThreadGroup(schedule);
        var random = new Rng(schedule.Seed).Fork("uses");
        var expectedRaces = new List<string>();
        var waitGroup = threads.WaitGroup();
        var result = threads.Play(ThreadProperties.ExactRaces, CheckRaces, RunMainThread);
        var hasFailed = result.HasFinding;
        if (hasFailed || threads.IsOver || threads.Simulation.IsTruncated) return result;
        return result.WithViolation(new(Property.NoDeadlock, "The run ends before its main thread does."));

        string? CheckRaces()
        {
            var reportedRaces = threads.Races.Select(race => race.Variable).ToList();
            if (reportedRaces.Except(expectedRaces).FirstOrDefault() is { } falseRace)
                return $"It reports a race on “{falseRace}”, which has none.";
            if (expectedRaces.Except(reportedRaces).FirstOrDefault() is { } missedRace)
                return $"It misses the race on “{missedRace}”.";
            return null;
        }

        // The main thread writes before it starts a pair, and after it joins it. Neither is a race.
        async Task RunMainThread()
        {
            await waitGroup.Add(1);
            foreach (var (name, release, acquire) in CreateHandovers(threads, waitGroup))
            {
                var variable = threads.Shared(name, 0);
                var isLate = random.Chance(0.5);
                var firstWrites = random.Chance(0.6);
                var secondWrites = random.Chance(0.6);
                if (isLate && (firstWrites || secondWrites)) expectedRaces.Add(name);

                await variable.Write(1);
                threads.Go($"{name} 1", () => RunThread(variable, firstWrites, release, synchronizesFirst: isLate));
                threads.Go($"{name} 2", () => RunThread(variable, secondWrites, acquire, synchronizesFirst: true));
                await threads.Join($"{name} 1");
                await threads.Join($"{name} 2");
                await variable.Write(3);
            }
        }

        static async Task UseVariable(Shared<int> variable, bool writes)
        {
            var value = await variable.Read();
            if (writes) await variable.Write(value + 1);
        }

        static async Task RunThread(Shared<int> variable, bool writes, Func<Task> synchronize, bool synchronizesFirst)
        {
            if (synchronizesFirst) await synchronize();
            await UseVariable(variable, writes);
            if (!synchronizesFirst) await synchronize();
        }
    }

    /// <summary>
    /// Lists the ways to synchronize. Where one thread must come second, it sleeps first. A sleep
    /// creates no happens-before order, so it hides no race.
    /// </summary>
    private static Handover[] CreateHandovers(ThreadGroup threads, WaitGroup waitGroup)
    {
        var mutex = threads.Mutex();
        var condition = threads.Condition(mutex);
        var oneSlotChannel = threads.Channel<int>("items", capacity: 1);
        var unbufferedChannel = threads.Channel<int>("meeting");
        var twoSlotChannel = threads.Channel<int>("places", capacity: 2);
        return
        [
            new("lock", Release: LockAndUnlock, Acquire: () => RunLater(LockAndUnlock)),
            new("signal", Release: () => RunLater(condition.Signal), Acquire: () => RunLocked(condition.Wait)),
            new("wait group", Release: waitGroup.Done, Acquire: waitGroup.Wait),
            new("send", Release: () => oneSlotChannel.Send(1), Acquire: oneSlotChannel.Receive),
            new("receive", Release: unbufferedChannel.Receive, Acquire: () => unbufferedChannel.Send(1)),
            new("full buffer", Release: twoSlotChannel.Receive, Acquire: OverfillBuffer),
        ];

        Task LockAndUnlock() => RunLocked(() => Task.CompletedTask);

        async Task RunLocked(Func<Task> step)
        {
            await mutex.Lock();
            await step();
            await mutex.Unlock();
        }

        async Task RunLater(Func<Task> step)
        {
            await threads.Sleep(1.Milliseconds());
            await step();
        }

        async Task OverfillBuffer()
        {
            for (var item = 0; item < 3; item++) await twoSlotChannel.Send(item);
        }
    }

    /// <summary>
    /// One way to synchronize. All that one thread did before <c>Release</c> happens before the end
    /// of the other thread's <c>Acquire</c>.
    /// </summary>
    private sealed record Handover(string Name, Func<Task> Release, Func<Task> Acquire);
}
