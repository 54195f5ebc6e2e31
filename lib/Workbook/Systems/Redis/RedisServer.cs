using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Redis;

/// <summary>A primary, which serves clients, or a replica, which copies its orders.</summary>
/// <param name="isPrimary">The role in which it boots.</param>
/// <param name="replica">The server that copies this one, if any.</param>
/// <param name="waitsForReplica">
/// Whether an order is confirmed only once the replica has it, like Redis's <c>WAIT 1 0</c> (wait
/// for one replica, without a timeout).
/// </param>
internal sealed class RedisServer(bool isPrimary, NodeId? replica, bool waitsForReplica) : Process
{
    private static readonly TimeSpan ResendInterval = 1200.Milliseconds();

    private readonly List<string> _orders = [];

    /// <summary>Each client waits until the replica has at least OrderCount orders.</summary>
    private readonly Queue<(Caller Client, int OrderCount)> _waitingClients = [];

    /// <summary>The number of orders that the replica has acknowledged.</summary>
    private int _copiedCount;
    private TimerHandle? _resendTimer;

    public bool IsPrimary { get; private set; } = isPrimary;

    /// <summary>Its orders, the oldest first.</summary>
    public IReadOnlyList<string> Orders => _orders;

    private Journal<AddOrder> Journal => new(Disk);

    /// <summary>Stops following the old primary, like <c>REPLICAOF NO ONE</c>.</summary>
    public void BecomePrimary() => IsPrimary = true;

    protected override void Start()
    {
        _orders.AddRange(Journal.Read().Select(entry => entry.Order));
        SendCopy();
    }

    protected override void Receive(Message message, Sender from)
    {
        switch (message)
        {
            case AddOrder add when IsPrimary:
                StoreOrder(add.Order);
                if (waitsForReplica && replica is not null) _waitingClients.Enqueue((from.Caller, _orders.Count));
                else from.Reply(new AddOrderReply());
                SendCopy();
                break;
            case ReadOrders when IsPrimary:
                from.Reply(new ReadOrdersReply([.. _orders]));
                break;
            case Copy copy when !IsPrimary:
                foreach (var order in copy.Orders.Skip(_orders.Count)) StoreOrder(order);
                Send(from, new CopyReply(_orders.Count));
                break;
            case CopyReply reply:
                _copiedCount = Math.Max(_copiedCount, reply.Count);
                ConfirmCopiedOrders();
                break;
        }
    }

    private void ConfirmCopiedOrders()
    {
        while (_waitingClients.TryPeek(out var waiter) && waiter.OrderCount <= _copiedCount)
        {
            _waitingClients.Dequeue();
            Reply(waiter.Client, new AddOrderReply());
        }
    }

    private void StoreOrder(string order)
    {
        _orders.Add(order);
        Journal.Append([new(order)]);
    }

    private void SendCopy()
    {
        _resendTimer?.Cancel();
        if (replica is not { } receiver || _copiedCount == _orders.Count) return;
        Send(receiver, new Copy([.. _orders]));
        _resendTimer = After(ResendInterval, SendCopy);
    }
}
