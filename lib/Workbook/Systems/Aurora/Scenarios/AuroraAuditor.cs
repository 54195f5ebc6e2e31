using System.Globalization;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// Moves money between two accounts, and checks at replicas that the total stays the same.
/// </summary>
/// <param name="databases">
/// All databases. The writer moves the money, and the replicas answer the checks.
/// </param>
/// <param name="keys">Keys that clients write meanwhile. No key is ever deleted.</param>
/// <param name="isOnDemand">Whether it works only when it is asked to.</param>
internal sealed class AuroraAuditor(IReadOnlyList<NodeId> databases, IReadOnlyList<string> keys, bool isOnDemand)
    : Process
{
    internal static readonly NodeId Id = "auditor";

    internal static readonly Property ConsistentReads = new(
        "Consistent reads",
        "A read sees the database at one moment, between two mini-transactions.",
        "The accounts do not add up");

    internal static readonly Property IntactTree = new(
        "Intact B-tree", "A key that was stored can always be found again.", "A key vanishes");

    private readonly Dictionary<(NodeId Replica, string Key), long> _firstSeenLsns = [];

    /// <summary>The violation that a replica has shown, or null.</summary>
    public Violation? Violation { get; private set; }

    /// <summary>The answers that the cluster has not yet compared with the log.</summary>
    public Queue<ReplicaReadReply> UncheckedReplies { get; } = [];

    /// <summary>Its operations. Each is tried once, and may get no answer.</summary>
    public static IEnumerable<ClientOperation> Operations =>
    [
        new(Id, "move money", process => ((AuroraAuditor)process).MoveMoney()),
        new(Id, "count the money", process => ((AuroraAuditor)process).CountMoney()) { IsRead = true },
    ];

    protected override void Start()
    {
        if (isOnDemand) return;
        Spawn(() => Repeat(MoveMoney, 5.Milliseconds(), 25.Milliseconds()));
        Spawn(() => Repeat(CountMoney, 1.Milliseconds(), 10.Milliseconds()));
    }

    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task Repeat(Func<Task> work, TimeSpan minPause, TimeSpan maxPause)
    {
        while (true)
        {
            await Sleep(Random.Next(minPause, maxPause));
            await work();
        }
    }

    private Task<string> MoveMoney()
    {
        foreach (var database in databases) Send(database, new Transfer(Random.Next(1, 10)));
        return Task.FromResult("sent");
    }

    private async Task<string> CountMoney()
    {
        var replica = Random.Pick(databases);
        var read = new ReplicaRead([.. Page.Accounts, Random.Pick(keys)]);
        var reply = await Call(replica, read, 50.Milliseconds());
        if (reply is null) return "no answer";

        CheckReply(replica, reply);
        UncheckedReplies.Enqueue(reply);
        return "counted";
    }

    private void CheckReply(NodeId replica, ReplicaReadReply reply)
    {
        var balances = Page.Accounts
            .Select(account => int.Parse(reply.Values[account] ?? "0", CultureInfo.InvariantCulture))
            .ToList();
        if (balances.Sum() != Page.TotalBalance)
            Violation = new(ConsistentReads,
                $"{replica} shows balances of {balances[0]} and {balances[1]}, "
                + $"but the total must be {Page.TotalBalance}.");

        foreach (var (key, value) in reply.Values)
        {
            if (value is not null)
                _firstSeenLsns.TryAdd((replica, key), reply.At);
            else if (_firstSeenLsns.TryGetValue((replica, key), out var firstSeenLsn) && firstSeenLsn <= reply.At)
                Violation = new(IntactTree, $"{replica} has shown {key} before, and does not find it now.");
        }
    }
}
