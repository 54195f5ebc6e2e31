using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>A test's handle on a clerk. Its requests and answers are recorded.</summary>
public sealed class StoreClerk
{
    private readonly ClerkBench _bench;

    internal StoreClerk(ClerkBench bench, NodeId name) => (_bench, Name) = (bench, name);

    /// <summary>Its node's name: c1, c2…</summary>
    public NodeId Name { get; }

    /// <summary>Returns the key's value, or the empty string if it has none.</summary>
    public async Task<string> Get(string key) =>
        await _bench.Ask(this, "get", key, null, async clerk => await clerk.Get(key)) ?? "";

    /// <summary>Puts a value under a key.</summary>
    public Task Put(string key, string value) =>
        _bench.Ask(this, "put", key, value, clerk => Done(clerk.Put(key, value)));

    /// <summary>Appends to a key's value.</summary>
    public Task Append(string key, string value) =>
        _bench.Ask(this, "append", key, value, clerk => Done(clerk.Append(key, value)));

    /// <summary>Gets the key, and fails the test if it has another value.</summary>
    public async Task Check(string key, string value)
    {
        var found = await Get(key);
        if (found != value)
        {
            _bench.Fail(
                "Wrong value",
                $"{Name} got “{ClerkBench.Short(found)}” for key {key}, but should get “{ClerkBench.Short(value)}”.",
                isCertain: true);
        }
    }

    private static async Task<string?> Done(Task request)
    {
        await request;
        return null;
    }
}
