using Workbook.Sim;

namespace Workbook.Redis;

/// <summary>A client that tries each call once.</summary>
internal sealed partial class RedisClient : Process
{
    private static readonly TimeSpan Timeout = 1500.Milliseconds();

    /// <summary>Does nothing: a client gets only replies, and <c>Call</c> returns those.</summary>
    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task<bool> SendOrder(NodeId server, string order) =>
        await Call(server, new AddOrder(order), Timeout) is not null;

    private async Task<IReadOnlyList<string>?> FetchOrders(NodeId server) =>
        (await Call(server, new ReadOrders(), Timeout))?.Orders;
}
