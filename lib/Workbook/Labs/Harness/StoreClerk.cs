using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>A test's handle on a clerk. Its requests and answers are recorded.</summary>
public sealed class StoreClerk
{
    private readonly ClerkHarness _harness;

    internal StoreClerk(ClerkHarness harness, NodeId name)
    {
        _harness = harness;
        Name = name;
    }

    /// <summary>Its node's name: c1, c2…</summary>
    public NodeId Name { get; }

    /// <summary>Returns the key's value, or the empty string if it has none.</summary>
    public async Task<string> Get(string key)
    {
        var value = await _harness.RunRequest(this, "get", key, argument: null, async clerk => await clerk.Get(key));
        return value ?? "";
    }

    /// <summary>Puts a value under a key.</summary>
    public Task Put(string key, string value) =>
        _harness.RunRequest(this, "put", key, value, clerk => AwaitWrite(clerk.Put(key, value)));

    /// <summary>Appends to a key's value.</summary>
    public Task Append(string key, string value) =>
        _harness.RunRequest(this, "append", key, value, clerk => AwaitWrite(clerk.Append(key, value)));

    /// <summary>Gets the key, and fails the test if it has another value.</summary>
    public async Task CheckValue(string key, string value)
    {
        var actual = await Get(key);
        if (actual != value)
        {
            _harness.Fail(
                LabFailures.WrongValue,
                $"{Name} got “{ClerkHarness.Abbreviate(actual)}” for key {key}, "
                    + $"but should get “{ClerkHarness.Abbreviate(value)}”.",
                isCertain: true);
        }
    }

    private static async Task<string?> AwaitWrite(Task request)
    {
        await request;
        return null;
    }
}
