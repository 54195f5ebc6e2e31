using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Redis;

/// <summary>A client that tries each call once, and writes it into a history.</summary>
/// <param name="history">The history of all clients.</param>
internal sealed class RedisClient(HistoryRecorder history) : Process
{
    private static readonly TimeSpan Timeout = 1500.Milliseconds();

    /// <summary>Whether it waits for an answer. A client has one call at a time.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Adds an order; false if no answer comes in time.</summary>
    public async Task<bool> Add(NodeId server, string order)
    {
        var call = history.Invoke(Self.Name, "add", "orders", order);
        var reply = await SendRequest<AddOrderReply>(server, new AddOrder(order));
        if (reply is null) call.GiveUp();
        else call.Return();
        return reply is not null;
    }

    /// <summary>Reads all orders; null if no answer comes in time.</summary>
    public async Task<IReadOnlyList<string>?> Read(NodeId server)
    {
        var call = history.Invoke(Self.Name, "read", "orders");
        var reply = await SendRequest<ReadOrdersReply>(server, new ReadOrders());
        if (reply is null) call.GiveUp();
        else call.Return(string.Join(' ', reply.Orders));
        return reply?.Orders;
    }

    /// <summary>Does nothing: a client gets only replies, and <c>Call</c> returns those.</summary>
    protected override void Receive(Message message, Sender from)
    {
    }

    private async Task<TReply?> SendRequest<TReply>(NodeId server, Message request) where TReply : Message
    {
        IsBusy = true;
        var reply = await Call<TReply>(server, request, Timeout);
        IsBusy = false;
        return reply;
    }
}
