using Workbook.Draw;
using Workbook.Parts;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The store's pictures. The clients' history draws itself, with its verdict:
/// <c>store.History.IsLinearizable()</c>.
/// </summary>
public static class KeyValuePictures
{
    /// <summary>The labels and colours of the store's messages, and of Raft's.</summary>
    internal static TraceView View { get; } = RaftPictures.View with
    {
        Title = "A key/value store",
        Lifelines = [],
        Describes = record => StoreWords.Describe(record) ?? RaftPictures.View.Describes(record),
        Label = message => message switch
        {
            KeyValueRequest or KeyValueReply => StoreWords.Of(message),
            _ => RaftPictures.View.Label(message),
        },
    };

    /// <summary>
    /// Plots the fraction of reads that were answered within a given time, one curve per read mode.
    /// </summary>
    public static Figure Draw(this IEnumerable<ReadCost> costs)
    {
        var figure = new Figure("How long a read takes");
        foreach (var cost in costs)
            figure = figure.Distribution([.. cost.Times.Select(time => time.TotalMilliseconds)], cost.Name);
        return figure.XAxis("time from the client's request to its answer", "ms").YAxis("share of reads");
    }
}
