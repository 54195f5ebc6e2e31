using Workbook.Check;
using Workbook.Sim;
using Workbook.Threads;

namespace Workbook.Tests.Threads;

/// <summary>
/// Threads whose order is chosen: how many orders there are, what is a race, who waits for whom.
/// </summary>
public sealed class ThreadGroupTests
{
    private static readonly ThreadRules Open = ThreadRules.All with { LockSharedData = false };

    [Fact]
    public void Two_additions_have_six_orders_and_lose_one_in_four_of_them()
    {
        var explored = Explore.Everything(schedule => ThreadScenarios.Add(schedule, 2, 1, Open), countFailures: true);

        Assert.True(explored.IsComplete);
        Assert.Equal((6, 4), (explored.Runs, explored.Violations.Count));
        Assert.Equal("An addition is lost: n is 1 after 2 additions.", explored.Counterexample!.Message);
    }

    [Fact]
    public void Orders_that_differ_in_two_reads_alone_are_one()
    {
        var explored = Explore.Everything(
            schedule => ThreadScenarios.Add(schedule, 2, 1, Open),
            new Bounds { SkipEquivalent = true },
            countFailures: true);

        Assert.True(explored.IsComplete);
        Assert.Equal((4, 2), (explored.Runs, explored.Violations.Count));
    }

    [Fact]
    public void Six_additions_have_924_orders_and_end_in_2_at_the_least()
    {
        var sums = ThreadScenarios.CountSums(2, 3).ToText();

        Assert.Contains("924 orders", sums, StringComparison.Ordinal);
        foreach (var (sum, orders) in new[] { (2, 8), (3, 300), (4, 416), (5, 180), (6, 20) })
            Assert.Matches($@"(?m)^\W*{sum}\W+{orders}\W*$", sums);
    }

    [Fact]
    public void A_lock_leaves_twenty_orders_and_all_are_right()
    {
        var explored = Explore.Everything(schedule => ThreadScenarios.Add(schedule, 2, 3));

        Assert.True(explored.IsComplete);
        Assert.Equal((20, 0), (explored.Runs, explored.Violations.Count));
    }

    [Fact]
    public void The_same_seed_gives_the_same_run() =>
        Assert.Equal(
            ThreadScenarios.Add(7, 3, 3, Open).Run.Trace.Hash, ThreadScenarios.Add(7, 3, 3, Open).Run.Trace.Hash);

    [Fact]
    public void A_race_is_reported_even_if_no_addition_was_lost()
    {
        var threads = Adding(out var n, withLock: false);

        Assert.Equal(2, n.Value);
        Assert.Contains(threads.Races, race => race.Variable == "n"
            && race.ToString().Contains("nothing orders the two", StringComparison.Ordinal));
    }

    [Fact]
    public void The_detector_reports_exactly_the_accesses_that_nothing_orders() =>
        Assert.Empty(Explore.Seeds(Seeds.Count(50), ThreadScenarios.Handovers).Violations);

    [Fact]
    public void A_lock_orders_what_it_protects()
    {
        var threads = Adding(out _, withLock: true);

        Assert.Empty(threads.Races);
    }

    [Fact]
    public void Starting_a_thread_and_waiting_for_it_order_the_accesses()
    {
        var threads = new ThreadGroup();
        var (n, work) = (threads.Shared("n", 0), threads.WaitGroup());
        threads.Run(async () =>
        {
            await n.Write(1);
            await work.Add(1);
            threads.Go(async () =>
            {
                await n.Write(await n.Read() + 1);
                await work.Done();
            });
            await work.Wait();
            await n.Write(await n.Read() + 1);
        });

        Assert.Equal(3, n.Value);
        Assert.Empty(threads.Races);
    }

    [Fact]
    public void Joining_a_thread_orders_its_accesses_before_the_callers()
    {
        var threads = new ThreadGroup();
        var n = threads.Shared("n", 0);
        threads.Run(async () =>
        {
            threads.Go("T", () => n.Write(1));
            await threads.Join("T");
            await n.Write(await n.Read() + 1);
        });

        Assert.Equal(2, n.Value);
        Assert.Empty(threads.Races);
    }

    [Fact]
    public void Two_threads_that_join_each_other_wait_for_ever()
    {
        var threads = new ThreadGroup();
        var failure = Assert.Throws<SimulationException>(
            () => threads.Go("A", () => threads.Join("B")).Go("B", () => threads.Join("A")).Run());

        Assert.Contains(
            "A waits for the end of B; B waits for the end of A", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public void A_channel_hands_over_in_order_and_orders_what_it_hands_over(int capacity)
    {
        var threads = new ThreadGroup();
        var (n, channel, received) =
            (threads.Shared("n", 0), threads.Channel<int>(capacity: capacity), new List<int>());
        threads.Go("sender", async () =>
        {
            await n.Write(1);
            for (var item = 0; item < 5; item++) await channel.Send(item);
        }).Go("receiver", async () =>
        {
            for (var item = 0; item < 5; item++) received.Add(await channel.Receive());
            await n.Write(2);
        }).Run();

        Assert.Equal([0, 1, 2, 3, 4], received);
        Assert.Empty(threads.Races);
    }

    [Fact]
    public void A_deadlock_says_who_waits_for_what_and_who_has_it()
    {
        var explored = Explore.Everything(
            schedule => ThreadScenarios.TwoServers(schedule, ThreadRules.All with { CallWithoutLock = false }),
            countFailures: true);

        Assert.True(explored.IsComplete);
        Assert.Equal(
            "Two servers wait for each other: No thread can continue, because "
                + "A waits for “lock of B”, which B holds; B waits for “lock of A”, which A holds.",
            explored.Counterexample!.Message);
    }

    [Fact]
    public void A_thread_that_sends_to_itself_blocks_in_every_order()
    {
        var explored = Explore.Everything(order =>
        {
            var threads = new ThreadGroup(order);
            var lists = threads.Channel<string>("lists");
            return threads.Play(async () =>
            {
                await lists.Send("/");
                await lists.Receive();
            });
        }, countFailures: true);

        Assert.True(explored.IsComplete);
        Assert.Equal(explored.Runs, explored.Violations.Count);
        Assert.Contains(
            "main waits for a receiver on “lists”",
            explored.Counterexample!.Message!,
            StringComparison.Ordinal);
    }

    [Fact]
    public void A_forgotten_await_is_reported()
    {
        var threads = new ThreadGroup();
        var n = threads.Shared("n", 0);
        var failure = Assert.Throws<SimulationException>(() => threads.Go("T1", async () =>
        {
            _ = n.Write(1);
            await n.Read();
        }).Run());

        Assert.Contains(
            "it reads “n” while it still writes “n”: an await is missing", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_thread_that_ends_too_early_forgot_an_await()
    {
        var threads = new ThreadGroup();
        var n = threads.Shared("n", 0);
        var failure = Assert.Throws<SimulationException>(() => threads.Go("T1", () =>
        {
            _ = n.Write(1);
            return Task.CompletedTask;
        }).Run());

        Assert.Contains(
            "it ends while it still writes “n”: an await is missing", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Awaiting_a_task_that_is_not_a_step_fails_at_once()
    {
        var failure = Assert.Throws<SimulationException>(
            () => new ThreadGroup().Go("T1", () => new TaskCompletionSource().Task).Run());

        Assert.Contains("no step of this group", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_thread_may_drop_its_context_but_start_no_timer()
    {
        var (group, hasSlept) = (new ThreadGroup(), false);
        group.Go("T1", async () =>
        {
            await group.Sleep(1.Milliseconds()).ConfigureAwait(false);
            hasSlept = true;
            await Task.WhenAny(group.Sleep(1.Milliseconds()), Task.Delay(1));
        });

        Assert.Contains("no step of this group", Assert.Throws<SimulationException>(() => group.Run()).Message);
        Assert.True(hasSlept);
    }

    [Fact]
    public void A_lock_is_given_back_only_by_who_has_it()
    {
        var threads = new ThreadGroup();
        var mutex = threads.Mutex();

        Assert.Contains(
            "lock it first",
            Assert.Throws<SimulationException>(() => threads.Go(mutex.Unlock).Run()).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public void Priorities_find_a_lost_addition_too() =>
        Assert.NotEmpty(
            Explore.Priorities(100, schedule => ThreadScenarios.Add(schedule, 2, 1, Open), depth: 2).Violations);

    /// <summary>Two threads add 1 one after the other, since the second sleeps first.</summary>
    internal static ThreadGroup Adding(out Shared<int> n, bool withLock)
    {
        var threads = new ThreadGroup();
        var (number, mutex) = (threads.Shared("n", 0), threads.Mutex());
        n = number;
        return threads.Go(() => Add(0)).Go(() => Add(100)).Run();

        async Task Add(int after)
        {
            await threads.Sleep(after.Milliseconds());
            if (withLock) await mutex.Lock();
            await number.Write(await number.Read() + 1);
            if (withLock) await mutex.Unlock();
        }
    }
}
