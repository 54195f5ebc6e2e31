using Workbook.Clusters;

namespace Workbook.Memcache;

internal sealed record ReadCall(string Key) : ObservedCall<Row>;

internal sealed record WriteCall(string Key, string Value) : ObservedCall<Row>;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
public sealed partial class WebServer
{
    private int _valueCount;

    /// <summary>The number of user requests that are still running.</summary>
    public int OpenRequests { get; private set; }

    /// <summary>A value that nobody has written before: <c>c1.14</c></summary>
    public string NewValue()
    {
        _valueCount++;
        return $"{UniqueName}.{_valueCount}";
    }

    /// <summary>Reads a key.</summary>
    /// <seealso cref="FetchRow"/>
    public async Task<string> Read(string key) =>
        (await ServeUser(new ReadCall(CheckText(key)), () => FetchRow(key))).Value;

    /// <summary>
    /// Writes a key. It changes the database first, then deletes the cached value, and only then
    /// returns (§2).
    /// </summary>
    /// <seealso cref="WriteRow"/>
    public async Task Write(string key, string value) =>
        await ServeUser(new WriteCall(CheckText(key), CheckText(value)), () => WriteRow(key, value));

    private async Task<Row> ServeUser(ObservedCall<Row> call, Func<Task<Row>> protocol)
    {
        OpenRequests++;
        var row = await RunObserved(call, protocol);
        OpenRequests--;
        RecordAnswer();
        return row;
    }
}
