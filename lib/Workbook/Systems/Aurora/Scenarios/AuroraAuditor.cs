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
/// <param name="waitsForOrders">Whether it works only when it is asked to.</param>
internal sealed class AuroraAuditor(IReadOnlyList<NodeId> databases, IReadOnlyList<string> keys, bool waitsForOrders)
    : Process
{
    internal static readonly NodeId Id = "auditor";

    internal static readonly Property Money = new(
        "Consistent reads",
        "A read sees the database at one moment, between two mini-transactions.",
        "The accounts do not add up");

    internal static readonly Property Found = new(
        "Intact B-tree", "A key that was stored can always be found again.", "A key vanishes");

    private readonly Dictionary<(NodeId, string), long> _known = [];

    /// <summary>The violation that a replica has shown, or null.</summary>
    public Violation? Wrong { get; private set; }

    /// <summary>The answers that the cluster has not yet compared with the log.</summary>
    public Queue<ReplicaReadReply> Unchecked { get; } = [];

    /// <summary>Its operations. Each is tried once, and may get no answer.</summary>
    public static IEnumerable<ClientOperation> Operations =>
    [
        new(Id, "move money", process => ((AuroraAuditor)process).Move()),
        new(Id, "count the money", process => ((AuroraAuditor)process).Count()) { IsRead = true },
    ];

    protected override void Start()
    {
        if (waitsForOrders) return;
        Spawn(() => Repeat(Move, 5.Milliseconds(), 25.Milliseconds()));
        Spawn(() => Repeat(Count, 1.Milliseconds(), 10.Milliseconds()));
    }

    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task Repeat(Func<Task> work, TimeSpan least, TimeSpan most)
    {
        while (true)
        {
            await Sleep(Random.Next(least, most));
            await work();
        }
    }

    private Task<string> Move()
    {
        foreach (var database in databases) Send(database, new Transfer(Random.Next(1, 10)));
        return Task.FromResult("sent");
    }

    private async Task<string> Count()
    {
        var asked = Random.Pick(databases);
        var read = new ReplicaRead([.. Page.Accounts, Random.Pick(keys)]);
        if (await Call<ReplicaReadReply>(asked, read, 50.Milliseconds()) is not { } seen) return "no answer";
        Audit(asked, seen);
        Unchecked.Enqueue(seen);
        return "counted";
    }

    private void Audit(NodeId asked, ReplicaReadReply seen)
    {
        var balances = Page.Accounts.Select(
            account => int.Parse(seen.Values[account] ?? "0", CultureInfo.InvariantCulture)).ToList();
        if (balances.Sum() != Page.Total)
            Wrong = new(Money,
                $"{asked} shows balances of {balances[0]} and {balances[1]}, but the total must be {Page.Total}.");
        foreach (var (key, value) in seen.Values)
        {
            if (value is not null)
                _known.TryAdd((asked, key), seen.At);
            else if (_known.TryGetValue((asked, key), out var at) && at <= seen.At)
                Wrong = new(Found, $"{asked} has shown {key} before, and does not find it now.");
        }
    }
}
