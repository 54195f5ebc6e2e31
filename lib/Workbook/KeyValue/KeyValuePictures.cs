using Workbook.Draw;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The store's pictures. What clients saw is a history, and draws itself with its verdict:
/// <c>store.History.IsLinearizable()</c>.
/// </summary>
public static class KeyValuePictures
{
    /// <summary>How the store's messages are drawn, and Raft's below it.</summary>
    internal static TraceView View { get; } = RaftPictures.View with
    {
        Title = "A key/value store",
        Lifelines = [],
        Narrates = record => StoreWords.Narrate(record) ?? RaftPictures.View.Narrates(record),
        Label = message => message switch
        {
            KeyValueRequest or KeyValueReply => StoreWords.Of(message),
            _ => RaftPictures.View.Label(message),
        },
    };

    /// <summary>
    /// The share of reads that were answered by then, for each way to answer them.
    /// </summary>
    public static Figure Draw(this IEnumerable<ReadCost> costs)
    {
        var figure = new Figure("How long a read takes");
        foreach (var cost in costs)
            figure = figure.Distribution([.. cost.Times.Select(time => time.TotalMilliseconds)], cost.Name);
        return figure.XAxis("time from the client's request to its answer", "ms").YAxis("share of reads");
    }
}
