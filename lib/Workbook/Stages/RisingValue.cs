using System.Globalization;
using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>
/// The key x on a store's stage. It starts at 0, and one client puts 1, 2, 3 and so on, so a
/// reader sees at once which value is older.
/// </summary>
internal sealed class RisingValue
{
    private const int HueCount = 5;

    private int _putCount;
    private string? _staleReadMessage;

    /// <summary>The highest value whose put is done.</summary>
    public int HighestWritten { get; private set; }

    /// <summary>The highest value that a get has returned.</summary>
    public int HighestRead { get; private set; }

    /// <summary>Whether there has been a put, and the latest one is done.</summary>
    public bool IsLatestPutDone => _putCount > 0 && HighestWritten == _putCount;

    public static int ParseValue(string? value) => int.Parse(value ?? "0", CultureInfo.InvariantCulture);

    /// <summary>A value has the same color on every machine.</summary>
    public static Chip ChipOf(string? value) => new(value ?? "none", ParseValue(value) % HueCount);

    /// <summary>The label of a client's request or its answer; null for other messages.</summary>
    public static string? LabelOf(Message message) => message switch
    {
        Put put => $"put x = {put.Value}",
        Clusters.Get => "get x",
        KeyValueReply reply => reply.Value is { Length: > 0 } value ? $"x is {value}" : "done",
        _ => null,
    };

    public async Task<string> Put(Process client)
    {
        _putCount++;
        var value = _putCount;
        await ((StoreClient)client).Put("x", $"{value}");
        HighestWritten = value;
        return $"{value} is stored";
    }

    public async Task<string> Get(Process client)
    {
        var writtenBefore = HighestWritten;
        var readBefore = HighestRead;
        var reply = await ((StoreClient)client).Get("x");
        var value = ParseValue(reply.Value);
        HighestRead = Math.Max(HighestRead, value);

        if (value < writtenBefore)
            _staleReadMessage = $"{client.Self} reads x = {value}, although “put x = {writtenBefore}” was done.";
        else if (value < readBefore)
            _staleReadMessage = $"{client.Self} has read x = {readBefore}, and now it reads the older x = {value}.";
        else
            _staleReadMessage = null;
        return $"{value}";
    }

    /// <summary>
    /// If the latest get was stale, replaces the checker's message with a plainer one.
    /// </summary>
    public Violation? RewordStaleRead(Violation? verdict) =>
        verdict is null || _staleReadMessage is null ? verdict : verdict with { Message = _staleReadMessage };
}
