using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Dynamo;

/// <summary>
/// An application that uses Dynamo (§4.1). A get may return several versions. The application
/// merges them, and its next put replaces them all. Overlapping calls run side by side, so
/// overlapping puts of one key become siblings. All scripts on a client share what it has read and
/// written, so give each user a separate client.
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
    private readonly Dictionary<string, Siblings> _seenByKey = [];
    private readonly Dictionary<string, PnCounter> _countersByKey = [];
    private int _putCount;
    private int _valueCount;

    internal DynamoClient(
        NodeId contact, IReadOnlyList<NodeId> servers, DynamoRules rules, DynamoOptions options,
        Action<ClientEvent> report)
    {
        ContactNode = contact;
        _servers = servers;
        _rules = rules;
        _report = report;

        // A node may wait for each of N replicas in turn. Two more timeouts cover fallback nodes.
        _timeout = options.Timeout * (options.N + 2);
    }

    /// <summary>The node that this client asks first: the last one that served it.</summary>
    public NodeId ContactNode { get; set; }

    /// <summary>A value that nobody has put before: <c>c1.14</c></summary>
    public string NewValue()
    {
        _valueCount++;
        return $"{UniqueName}.{_valueCount}";
    }

    /// <summary>Reads a key. It asks one node after another, until one succeeds.</summary>
    public async Task<Siblings> Get(string key) => (await ReadKey(key, isSingleTry: false))!;

    /// <summary>
    /// Writes a value, which replaces the versions that this client has last read or written. It
    /// asks one node after another, until one succeeds. There is one exception. If the coordinator
    /// of the client's last put had made a version that the client had not read, this put does not
    /// replace that put: they become siblings, unless a get comes between them.
    /// </summary>
    public Task Put(string key, string value) => WriteKey(CheckText(key), value, SeenVersionsOf(key), NextPutName());

    /// <summary>Asks only its contact, once. Returns null if that fails.</summary>
    public Task<Siblings?> TryGet(string key) => ReadKey(key, isSingleTry: true);

    /// <summary>Asks only its contact, once. A put that fails may still take effect.</summary>
    public Task<bool> TryPut(string key, string value) =>
        WriteKey(CheckText(key), value, SeenVersionsOf(key), NextPutName(), isSingleTry: true);

    /// <summary>Reads the cart, and returns its items.</summary>
    public async Task<IReadOnlyList<string>> ViewCart() => (await ReadCart()).Cart.Items;

    /// <summary>Reads the cart, adds an item, and writes it back.</summary>
    public async Task AddToCart(string item)
    {
        var (cart, seen) = await ReadCart();
        var putName = NextPutName();
        var newCart = cart.Add(item, tag: putName);
        await WriteKey(CartKey, $"{newCart}", seen, putName, new CartChange(item, IsAdd: true));
    }

    /// <summary>Reads the cart, removes an item, and writes it back.</summary>
    public async Task RemoveFromCart(string item)
    {
        var (cart, seen) = await ReadCart();
        var newCart = _rules.ObservedRemove ? cart.Remove(item) : cart.Forget(item);
        await WriteKey(CartKey, $"{newCart}", seen, NextPutName(), new CartChange(item, IsAdd: false));
    }

    /// <summary>
    /// Adds an amount to a counter, and returns the count as this client knows it.
    /// </summary>
    public async Task<long> AddToCounter(string key, long amount)
    {
        var seen = await Get(key);

        // A get may miss this client's own last put, so the client remembers its totals.
        var ownCounter = _countersByKey.GetValueOrDefault(key, PnCounter.Zero);
        var merged = seen.Values.Select(PnCounter.Parse)
            .Aggregate(ownCounter, (all, sibling) => all.Merge(sibling));
        var counter = merged.Add(UniqueName, amount);
        _countersByKey[key] = counter;

        var added = new AmountAdded(UniqueName, key, seen, amount, counter);
        _report(added);
        if (amount != 0) await WriteKey(key, $"{counter}", seen, NextPutName());
        _report(new AmountConfirmed(added));
        return counter.Value;
    }

    /// <summary>The versions that this client has last read or written.</summary>
    internal Siblings SeenVersionsOf(string key) => _seenByKey.GetValueOrDefault(key, Siblings.None);

    private async Task<(ObservedRemoveSet Cart, Siblings Seen)> ReadCart()
    {
        var seen = await Get(CartKey);
        var cart = seen.Values.Select(ObservedRemoveSet.Parse)
            .Aggregate(ObservedRemoveSet.Empty, (all, sibling) => all.Merge(sibling));
        _report(new CartRead(Self, seen, cart.Items));
        return (cart, seen);
    }

    private async Task<Siblings?> ReadKey(string key, bool isSingleTry)
    {
        var reply = await SendRequest(new ClientGet(CheckText(key)), isSingleTry);
        if (reply is not Versions found) return null;

        _report(new KeyRead(Self, key, found.Siblings));
        _seenByKey[key] = found.Siblings;
        return found.Siblings;
    }

    private async Task<bool> WriteKey(
        string key, string value, Siblings seen, string putName, CartChange? change = null, bool isSingleTry = false)
    {
        var put = new ClientPut(key, CheckText(value), seen.Context, putName);
        _report(new PutBegun(Self, put, seen, change));
        var reply = await SendRequest(put, isSingleTry);
        if (reply is not Written { Version: var version }) return false;
        _report(new PutAcknowledged(put));

        // With a gap, the clock covers unread versions, which the next put must not replace.
        if (!version.HasGap) _seenByKey[key] = new Siblings([version]);
        return true;
    }

    /// <summary>Asks the nodes in turn, beginning with the contact, until one succeeds.</summary>
    private async Task<Message?> SendRequest(Message request, bool isSingleTry)
    {
        var attempts = new AttemptGroup(reply => reply is not Unavailable);
        var contactIndex = _servers.TakeWhile(server => server != ContactNode).Count();
        for (var index = contactIndex; ; index++)
        {
            var server = _servers[index % _servers.Count];
            var retryAt = Now + _timeout;
            var reply = await Call<Message>(server, request, _timeout, attempts);
            var isAnswered = reply is not (null or Unavailable);
            if (isAnswered) RecordAnswer();
            else if (isSingleTry) RecordFailure(FailureKind.Aborted, $"has tried {server} once, in vain");

            if (isSingleTry) return reply;
            if (isAnswered)
            {
                ContactNode = server;
                return reply;
            }

            if (retryAt > Now) await Sleep(retryAt - Now);
        }
    }

    private string NextPutName()
    {
        _putCount++;
        return $"{UniqueName}/{_putCount}";
    }
}
