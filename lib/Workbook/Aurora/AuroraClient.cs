using System.Globalization;
using Workbook.Parts;
using Workbook.Sim;

namespace Workbook.Aurora;

/// <summary>
/// A client. It sends requests to the writer, and asks the control plane after a timeout.
/// </summary>
/// <param name="control">The control plane.</param>
/// <param name="first">The first writer.</param>
/// <param name="options">The timeouts and intervals.</param>
public sealed class AuroraClient(NodeId control, NodeId first, AuroraOptions options)
    : StoreClient(new StoreClientOptions { RetryAfter = options.RetryAfter })
{
    private NodeId _writer = first;

    /// <inheritdoc/>
    protected override async Task<KeyValueReply?> Try(KeyValueRequest request, TimeSpan atMost)
    {
        var reply = await Ask(_writer, request, atMost);
        if (reply is null && await Call<WriterIs>(control, new WhoWrites(), atMost) is { } writer)
            _writer = writer.Node;
        return reply;
    }
}

/// <summary>
/// Moves money between two accounts, and checks at replicas that the total stays the same.
/// </summary>
/// <param name="databases">
/// All databases. The writer moves the money, and the replicas answer the checks.
/// </param>
/// <param name="keys">Keys that clients write meanwhile. No key is ever deleted.</param>
internal sealed class AuroraAuditor(IReadOnlyList<NodeId> databases, IReadOnlyList<string> keys) : Process
{
    internal static readonly Guarantee Money = new(
        "Consistent reads",
        "A read sees the database at one moment, between two mini-transactions.",
        "The accounts do not add up");

    internal static readonly Guarantee Found = new(
        "Intact B-tree", "A key that was stored can always be found again.", "A key vanishes");

    private readonly Dictionary<(NodeId, string), long> _known = [];

    /// <summary>The violation that a replica has shown, or null.</summary>
    public Violation? Wrong { get; private set; }

    protected override void Start()
    {
        Spawn(async () =>
        {
            while (true)
            {
                await Sleep(Random.Next(5.Milliseconds(), 25.Milliseconds()));
                foreach (var database in databases) Send(database, new Transfer(Random.Next(1, 10)));
            }
        });
        Spawn(async () =>
        {
            while (true)
            {
                await Sleep(Random.Next(1.Milliseconds(), 10.Milliseconds()));
                var asked = Random.Pick(databases);
                if (await Call<Seen>(
                    asked, new Look([.. Page.Accounts, Random.Pick(keys)]), 50.Milliseconds()) is { } seen)
                {
                    Audit(asked, seen);
                }
            }
        });
    }

    protected override void Receive(Message message, Sender from)
    {
    }

    private void Audit(NodeId asked, Seen seen)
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
