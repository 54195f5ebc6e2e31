using Workbook.Sim;

namespace Workbook.Gfs;

/// <summary>
/// Watches clients from outside; it is no part of GFS. A client reports that an operation begins,
/// and later passes the outcome to the action that it got back.
/// </summary>
internal interface IGfsObserver
{
    Action<Message> BeginAppend(string file, GfsRecord record);

    /// <summary>A client has opened a file, and reads all its records without duplicates.</summary>
    Action<IReadOnlyList<GfsRecord>> BeginRead(NodeId reader, string file);

    /// <summary>A client writes bytes at an offset, or appends them if there is none.</summary>
    Action<Message> BeginMutation(string file, long? offset, byte[] bytes);

    /// <summary>A client reads a part of a file, and has cached none of its locations.</summary>
    Action<Message> BeginRead(string file, long offset, int length);

    Action<Message> BeginOrder(FileOrder order);
}
