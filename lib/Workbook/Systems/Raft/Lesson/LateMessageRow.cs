using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Raft;

/// <summary>
/// The last row of a <see cref="LabQuestionsStage"/>: the latest message that is held back or out
/// of date. It is lined up with the logs, to show which entries it covers.
/// </summary>
/// <param name="From">Its sender.</param>
/// <param name="To">Its receiver.</param>
internal sealed record LateMessageRow(NodeId From, NodeId To, Message Message)
{
    /// <summary>The row while no message has been late.</summary>
    public static RowView Empty { get; } = new(new TextView("no late message"), []) { IsFaded = true };

    /// <summary>
    /// While the message is held back, its position among the messages from its sender to its
    /// receiver. The release button names it by that number. Null once it is released.
    /// </summary>
    public int? HeldNumber { get; init; }

    public bool HasArrived { get; init; }

    /// <param name="logs">The picture with whose columns it is lined up.</param>
    /// <param name="label">The words for a message without entries.</param>
    public RowView Draw(LogStagePicture logs, string label)
    {
        var head = StackView.Column(
            new TextView("**Late message**"), new TextView($"from {From} to {To}"), new TextView(DescribeState()));
        return new(head with { Wraps = true }, logs.AlignWithColumns(index => TileAt(index, label)))
        {
            IsFaded = true,
            Button = HeldNumber is { } number
                ? new("release") { Move = $"release message {number} from {From} to {To}" }
                : null,
        };
    }

    private string DescribeState()
    {
        if (HeldNumber is not null) return "held back";
        return HasArrived ? "has arrived" : "was let go";
    }

    private TileView? TileAt(long index, string label)
    {
        switch (Message)
        {
            case AppendEntries { Entries.Count: > 0 } request:
                var offset = (int)(index - request.PrevLogIndex - 1);
                var entry = request.Entries.ElementAtOrDefault(offset);
                return entry is null ? null : DrawTile(entry.Command, entry.Term);
            case AppendEntriesReply { Success: true } reply:
                var isConfirmed = reply.PrevLogIndex < index && index <= reply.MatchIndex;
                return isConfirmed ? DrawTile("stored", reply.Term) : null;
            default:
                // Other messages are about no entry, so their label goes into the first column.
                return index == 1 ? new(label) { Hue = Hue.Gray } : null;
        }
    }

    private static TileView DrawTile(string text, long term) => new(text) { Note = $"term {term}", Hue = (int)term };
}
