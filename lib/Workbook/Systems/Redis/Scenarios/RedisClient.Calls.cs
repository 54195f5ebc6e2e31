using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Redis;

// The calls that a program makes. They are recorded here, so no change of the protocol can hide one.
internal sealed partial class RedisClient(HistoryRecorder history)
{
    /// <summary>Whether it waits for an answer. A client has one call at a time.</summary>
    public bool IsBusy { get; private set; }

    /// <summary>Adds an order; false if no answer comes in time.</summary>
    public async Task<bool> Add(NodeId server, string order)
    {
        var call = history.Invoke(Self.Name, "add", "orders", order);
        IsBusy = true;
        var isAdded = await SendOrder(server, order);
        IsBusy = false;
        if (isAdded) call.Return();
        else call.GiveUp();
        return isAdded;
    }

    /// <summary>Reads all orders; null if no answer comes in time.</summary>
    public async Task<IReadOnlyList<string>?> Read(NodeId server)
    {
        var call = history.Invoke(Self.Name, "read", "orders");
        IsBusy = true;
        var orders = await FetchOrders(server);
        IsBusy = false;
        if (orders is null) call.GiveUp();
        else call.Return(string.Join(' ', orders));
        return orders;
    }
}
