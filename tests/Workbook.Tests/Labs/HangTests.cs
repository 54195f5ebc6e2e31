using Workbook.Clusters;
using Workbook.Labs;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Tests.Labs;

/// <summary>A hang names the student's method, also if other code has led there.</summary>
[Slow, Collection("Servers that loop")]
public sealed class HangTests : IDisposable
{
    private static readonly HarnessOptions Options = new(0) { EventTimeout = TimeSpan.FromSeconds(0.3) };

    private volatile bool _isOver;

    public void Dispose() => _isOver = true;

    [Fact]
    public void A_hang_in_IsDone_is_the_coordinators() => Assert.Matches(
        "coordinator has not come back .* called its IsDone",
        Lab1.All.Test("TestWordCount", new() { Coordinator = (_, _) => new Coordinator(Loop) }).Run(Options).Message);

    [Fact]
    public void An_exception_in_IsDone_fails_its_test() => Assert.Contains(
        "threw a FormatException",
        Lab1.All.Test("TestWordCount", new() { Coordinator = (_, _) => new Coordinator(() => bool.Parse("?")) })
            .Run(0).Message);

    [Fact]
    public void A_hang_in_Applied_is_not_blamed_on_Raft() => Assert.Contains(
        "It is in Applied",
        Lab3.A.Test("TestBasic", new() { Server = _ => new Service(Loop) }).Run(Options).Message);

    [Fact]
    public void A_hang_in_Snapshot_is_not_blamed_on_the_handler_that_applied() => Assert.Contains(
        "called its Snapshot",
        Lab2.D.Test("TestSnapshotBasic", servers => new Peer(servers, Loop)).Run(Options).Message);

    [Fact]
    public void A_hang_in_a_clerks_first_request_is_not_blamed_on_its_boot() => Assert.Contains(
        "called its put(",
        Lab3.A.Test("TestBasic", new() { Clerk = _ => new Client(Loop) }).Run(Options).Message);

    private bool Loop()
    {
        while (!_isOver)
        {
        }

        return false;
    }

    private sealed class Coordinator(Func<bool> isDone) : LabCoordinator
    {
        public override bool IsDone => isDone();

        protected override void Receive(Message message, Sender from)
        {
        }
    }

    private sealed class Service(Func<bool> onApplied) : ReplicatedService
    {
        protected internal override void Applied(long index, string command) => onApplied();

        protected override void Receive(Message message, Sender from)
        {
            if (!Raft.Start("x").IsLeader) from.Reply(new KeyValueReply(Err.WrongLeader));
        }
    }

    private sealed class Client(Func<bool> onRequest) : Clerk
    {
        public override Task<string> Get(string key) => Task.FromResult($"{onRequest()}");

        public override Task Put(string key, string value) => Get(key);

        public override Task Append(string key, string value) => Get(key);
    }

    private sealed class Peer(IReadOnlyList<NodeId> servers, Func<bool> onSnapshot) : SmallRaft(servers)
    {
        public override void Snapshot(long index, string state) => onSnapshot();
    }
}
