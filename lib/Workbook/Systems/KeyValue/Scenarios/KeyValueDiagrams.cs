using Workbook.Clusters;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// The store's pictures. The clients' history draws itself, with its verdict:
/// <c>store.History.IsLinearizable()</c>.
/// </summary>
internal static class KeyValueDiagrams
{
    /// <summary>The labels and colors of the store's messages, and of Raft's.</summary>
    internal static TraceView View { get; } = RaftDiagrams.View with
    {
        Title = "A key/value store",
        // Unlike Raft's pictures, these show no log beside a server's line.
        LaneFields = [],
        Describes = record => StoreWords.Describe(record) ?? RaftDiagrams.View.Describes(record),
        Label = message => message switch
        {
            KeyValueRequest or KeyValueReply => StoreWords.Of(message),
            _ => RaftDiagrams.View.Label(message),
        },
    };
}
