using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// An application that uses Dynamo (§4.1). A get may return several versions. The application
/// merges them, and its next put replaces them all.
/// </summary>
public sealed class DynamoClient : ScriptedProcess<DynamoClient>
{
    /// <summary>The key of the shopping cart.</summary>
    public const string CartKey = "cart";

    private readonly IReadOnlyList<NodeId> _servers;
    private readonly DynamoRules _rules;
    private readonly Action<ClientEvent> _report;
    private readonly TimeSpan _timeout;

    /// <summary>The versions that this client's next put of each key will replace.</summary>
    private readonly Dictionary<string, Siblings> _seen = [];
    private readonly Dictionary<string, PnCounter> _counters = [];
    private int _puts;
    private int _values;

    internal DynamoClient(
        NodeId contact, IReadOnlyList<NodeId> servers, DynamoRules rules, DynamoOptions options,
        Action<ClientEvent> report)
    {
        Contact = contact;
        _servers = servers;
        _rules = rules;
        _report = report;

        // A node may wait for each replica in turn, and then for fallback nodes.
        _timeout = options.Timeout * (options.N + 2);
    }

    /// <summary>The node that this client asks first: the last one that served it.</summary>
    public NodeId Contact { get; set; }

    /// <summary>A value that nobody has put before: <c>c1.14</c></summary>
    public string NewValue() => $"{UniqueName}.{++_values}";

    /// <summary>Reads a key. It asks one node after another, until one succeeds.</summary>
    public async Task<Siblings> Get(string key) => (await Read(key, isOnce: false))!;

    /// <summary>
    /// Writes a value, which replaces the versions that this client has last read or written. It
    /// asks one node after another, until one succeeds. If the client's last put met a version that
    /// it had not read, that put stays as a sibling until the client has read the key again.
    /// </summary>
    public Task Put(string key, string value) => Write(key, value, Seen(key), NewName());

    /// <summary>Asks only its contact, once. Returns null if that fails.</summary>
    public Task<Siblings?> TryGet(string key) => Read(key, isOnce: true);

    /// <summary>Asks only its contact, once. A put that fails may still take effect.</summary>
    public Task<bool> TryPut(string key, string value) => Write(key, value, Seen(key), NewName(), isOnce: true);

    /// <summary>Reads the cart, and returns its items.</summary>
    public async Task<IReadOnlyList<string>> ViewCart() => (await ReadCart()).Cart.Items;

    /// <summary>Reads the cart, adds an item, and writes it back.</summary>
    public async Task AddToCart(string item)
    {
        var (cart, seen) = await ReadCart();
        var name = NewName();
        await Write(CartKey, $"{cart.Add(item, tag: name)}", seen, name, new CartChange(item, IsAdd: true));
    }

    /// <summary>Reads the cart, removes an item, and writes it back.</summary>
    public async Task RemoveFromCart(string item)
    {
        var (cart, seen) = await ReadCart();
        var smaller = _rules.ObservedRemove ? cart.Remove(item) : cart.Forget(item);
        await Write(CartKey, $"{smaller}", seen, NewName(), new CartChange(item, IsAdd: false));
    }

    /// <summary>
    /// Adds an amount to a counter, and returns the count as this client knows it.
    /// </summary>
    public async Task<long> AddToCounter(string key, long amount)
    {
        var seen = await Get(key);

        // A get may miss this client's own last put, so the client remembers its totals.
        var known = _counters.GetValueOrDefault(key, PnCounter.Zero);
        var merged = seen.Values.Select(PnCounter.Parse).Aggregate(known, (all, sibling) => all.Merge(sibling));
        var counter = _counters[key] = merged.Add(UniqueName, amount);
        var added = new AmountAdded(UniqueName, key, seen, amount, counter);
        _report(added);
        if (amount != 0) await Write(key, $"{counter}", seen, NewName());
        _report(new AmountConfirmed(added));
        return counter.Value;
    }

    /// <summary>The versions that this client has last read or written.</summary>
    internal Siblings Seen(string key) => _seen.GetValueOrDefault(key, Siblings.None);

    private async Task<(ObservedRemoveSet Cart, Siblings Seen)> ReadCart()
    {
        var seen = await Get(CartKey);
        var cart = seen.Values.Select(ObservedRemoveSet.Parse)
            .Aggregate(ObservedRemoveSet.Empty, (all, sibling) => all.Merge(sibling));
        _report(new CartRead(Self, seen, cart.Items));
        return (cart, seen);
    }

    private async Task<Siblings?> Read(string key, bool isOnce)
    {
        if (await Ask(new ClientGet(key), isOnce) is not Versions found) return null;
        _report(new KeyRead(Self, key, found.Siblings));
        return _seen[key] = found.Siblings;
    }

    private async Task<bool> Write(
        string key, string value, Siblings seen, string name, CartChange? change = null, bool isOnce = false)
    {
        var put = new ClientPut(key, value, seen.Context, name);
        _report(new PutBegun(Self, put, seen, change));
        if (await Ask(put, isOnce) is not Written { Version: var version }) return false;
        _report(new PutAcknowledged(put));

        // A clock with a gap would also cover versions that this client has never seen.
        if (!version.HasGap) _seen[key] = new Siblings([version]);
        return true;
    }

    private async Task<Message?> Ask(Message request, bool isOnce)
    {
        var attempts = new RetriedCall(reply => reply is not Unavailable);
        for (var place = _servers.TakeWhile(server => server != Contact).Count(); ; place++)
        {
            var server = _servers[place % _servers.Count];
            var retry = Now + _timeout;
            var reply = await Call<Message>(server, request, _timeout, attempts);
            if (isOnce) return reply;
            if (reply is not (null or Unavailable))
            {
                Contact = server;
                return reply;
            }

            if (retry > Now) await Sleep(retry - Now);
        }
    }

    private string NewName() => $"{UniqueName}/{++_puts}";
}
