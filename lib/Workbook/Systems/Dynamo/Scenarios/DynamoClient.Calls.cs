namespace Workbook.Dynamo;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class DynamoClient
{
    private int _valueCount;

    /// <summary>A value that nobody has put before: <c>c1.14</c></summary>
    public string NewValue()
    {
        _valueCount++;
        return $"{UniqueName}.{_valueCount}";
    }

    /// <summary>Reads a key. It asks one node after another, until one succeeds.</summary>
    /// <seealso cref="ReadKey"/>
    public async Task<Siblings> Get(string key) => (await ReadObserved(key, isSingleTry: false))!;

    /// <summary>
    /// Writes a value, which replaces the versions that this client has last read or written. It
    /// asks one node after another, until one succeeds. There is one exception. If the coordinator
    /// of the client's last put had made a version that the client had not read, this put does not
    /// replace that put: they become siblings, unless a get comes between them.
    /// </summary>
    /// <seealso cref="WriteKey"/>
    public Task Put(string key, string value) =>
        WriteObserved(CheckText(key), value, SeenVersionsOf(key), NextPutName());

    /// <summary>Asks only its contact, once. Returns null if that fails.</summary>
    /// <seealso cref="ReadKey"/>
    public Task<Siblings?> TryGet(string key) => ReadObserved(key, isSingleTry: true);

    /// <summary>Asks only its contact, once. A put that fails may still take effect.</summary>
    /// <seealso cref="WriteKey"/>
    public Task<bool> TryPut(string key, string value) =>
        WriteObserved(CheckText(key), value, SeenVersionsOf(key), NextPutName(), isSingleTry: true);

    /// <summary>Reads the cart, and returns its items.</summary>
    public Task<IReadOnlyList<string>> ViewCart() => ViewCart(CartKey);

    /// <summary>Reads the cart, adds an item, and writes it back.</summary>
    public Task AddToCart(string item) => AddToCart(item, CartKey);

    /// <summary>Reads the cart, removes an item, and writes it back.</summary>
    public Task RemoveFromCart(string item) => RemoveFromCart(item, CartKey);

    /// <summary>
    /// Adds an amount to a counter, and returns the count as this client knows it.
    /// </summary>
    public async Task<long> AddToCounter(string key, long amount)
    {
        var seen = await Get(key);
        var counter = MergeAndAdd(key, seen, amount);
        var added = new AmountAdded(UniqueName, key, seen, amount, counter);
        Announce(added);
        if (amount != 0) await WriteObserved(key, $"{counter}", seen, NextPutName());
        Announce(new AmountConfirmed(added));
        return counter.Value;
    }

    internal async Task<IReadOnlyList<string>> ViewCart(string key) => (await ReadCart(key)).Cart.Items;

    internal async Task AddToCart(string item, string key)
    {
        var (cart, seen) = await ReadCart(key);
        var putName = NextPutName();
        var newCart = cart.Add(item, tag: putName);
        await WriteObserved(key, $"{newCart}", seen, putName, new CartChange(item, IsAdd: true));
    }

    internal async Task RemoveFromCart(string item, string key)
    {
        var (cart, seen) = await ReadCart(key);
        var newCart = RemoveItem(cart, item);
        await WriteObserved(key, $"{newCart}", seen, NextPutName(), new CartChange(item, IsAdd: false));
    }

    private async Task<(ObservedRemoveSet Cart, Siblings Seen)> ReadCart(string key)
    {
        var seen = await Get(key);
        var cart = MergeCarts(seen);
        Announce(new CartRead(Self, key, seen, cart.Items));
        return (cart, seen);
    }

    private async Task<Siblings?> ReadObserved(string key, bool isSingleTry)
    {
        var seen = await ReadKey(CheckText(key), isSingleTry);
        if (seen is not null) Announce(new KeyRead(Self, key, seen));
        return seen;
    }

    private async Task<bool> WriteObserved(
        string key, string value, Siblings seen, string putName, CartChange? change = null, bool isSingleTry = false)
    {
        var put = new ClientPut(key, CheckText(value), seen.Context, putName);
        Announce(new PutBegun(Self, put, seen, change));
        var isWritten = await WriteKey(key, value, seen, putName, isSingleTry);
        if (isWritten) Announce(new PutAcknowledged(put));
        return isWritten;
    }
}
