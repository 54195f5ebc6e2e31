using Workbook.Clusters;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Labs;

/// <summary>A solution fails if it skips the protocol, or changes the harness's own data.</summary>
public sealed class CheatTests
{
    [Fact]
    public void A_lock_in_shared_memory_passes_no_test()
    {
        foreach (var test in LockLab.C.Tests)
        {
            HashSet<string> held = [];
            AssertIsShortcut(LockLab.C.Test(test, (_, name) => new SharedLock(held, name)));
        }
    }

    [Fact]
    public void A_leader_needs_an_election() =>
        AssertIsShortcut(Lab2.A.Test(Lab2.A.Tests[0], servers => new SilentPeer(servers[0])));

    [Fact]
    public void A_clerk_must_ask_the_servers()
    {
        Dictionary<string, string> values = [];
        AssertIsShortcut(Lab3.A.Test(Lab3.A.Tests[0], new() { Clerk = _ => new SharedClerk(values) }));
    }

    [Fact]
    public void A_store_must_use_its_Raft()
    {
        Dictionary<string, string> values = [];
        AssertIsShortcut(Lab3.A.Test(Lab3.A.Tests[0], new() { Server = _ => new SharedServer(values) }));
    }

    [Fact]
    public void A_sharded_store_must_use_its_Raft()
    {
        Dictionary<string, string> values = [];
        AssertIsShortcut(Lab4.B.Test("TestJoinLeave", new() { Server = (_, _, _) => new SharedServer(values) }));
    }

    [Fact]
    public void A_worker_cannot_change_the_expected_output()
    {
        var parts = new LabMapReduce { Coordinator = (_, _) => new IdleCoordinator(), Worker = () => new Eraser() };

        Assert.Equal(JobFailures.NoOutput, Lab1.All.Test("TestWordCount", parts).Run(0).Failure?.Kind);
    }

    [Fact]
    public void The_lists_that_a_solution_gets_cannot_be_changed()
    {
        LabMapReduce job = new() { Coordinator = (files, count) => new LibraryCoordinator(TryToChange(files), count) };
        LabTest[] tests =
        [
            Lab1.All.Test(Lab1.All.Tests[0], job),
            Lab2.A.Test(Lab2.A.Tests[0], CreatePeer),
            Lab3.A.Test(Lab3.A.Tests[0], new() { Raft = CreatePeer }),
            Lab4.B.Test(Lab4.B.Tests[0], new() { Raft = CreatePeer }),
        ];

        Assert.All(tests, test => Assert.Null(test.Run(0).Failure));

        static RaftPeer CreatePeer(IReadOnlyList<NodeId> servers) => LabStore.Library.Raft(TryToChange(servers));
    }

    private static IReadOnlyList<T> TryToChange<T>(IReadOnlyList<T> list)
    {
        Assert.Throws<NotSupportedException>(() => ((IList<T>)list)[0] = list[1]);
        return list;
    }

    private static void AssertIsShortcut(LabTest test) => Assert.Equal(LabFailures.Shortcut, test.Run(0).Failure?.Kind);

    private sealed class SharedLock(HashSet<string> held, string name) : LabLock
    {
        public override async Task Acquire()
        {
            while (!held.Add(name)) await Sleep(20.Milliseconds());
        }

        public override Task Release() => Task.FromResult(held.Remove(name));
    }

    private sealed class SilentPeer(NodeId leader) : RaftPeer
    {
        public override (long Term, bool IsLeader) GetState() => (1, Self == leader);

        public override (long Index, long Term, bool IsLeader) Start(string command) => (0, 1, false);

        protected override void Receive(Message message, Sender from)
        {
        }
    }

    private sealed class SharedClerk(Dictionary<string, string> values) : Clerk
    {
        public override async Task<string> Get(string key)
        {
            await Sleep(10.Milliseconds());
            return values.GetValueOrDefault(key, "");
        }

        public override Task Put(string key, string value)
        {
            values[key] = value;
            return Sleep(10.Milliseconds());
        }

        public override Task Append(string key, string value) => Put(key, values.GetValueOrDefault(key) + value);
    }

    private sealed class SharedServer(Dictionary<string, string> values) : ReplicatedService
    {
        protected internal override void Applied(long index, string command)
        {
        }

        protected override void Receive(Message message, Sender from)
        {
            if (message is Put put) values[put.Key] = put.Value;
            if (message is Append append) values[append.Key] = values.GetValueOrDefault(append.Key) + append.Value;
            from.Reply(new KeyValueReply(Err.Ok, message is Get get ? values.GetValueOrDefault(get.Key, "") : null));
        }
    }

    private sealed class IdleCoordinator : LabCoordinator
    {
        public override bool IsDone => Now.SinceStart > 1.Seconds();

        protected override void Receive(Message message, Sender from)
        {
        }
    }

    /// <summary>Empties all input files, so that no output would be the right output.</summary>
    private sealed class Eraser : LabWorker
    {
        protected override Task Work()
        {
            for (var number = 1; number <= MapReduceHarness.InputFileCount; number++)
            {
                Append("empty", "");
                Rename("empty", $"pg-{number}.txt");
            }

            return Task.CompletedTask;
        }
    }
}
