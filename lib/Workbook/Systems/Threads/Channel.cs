using Workbook.Sim;

namespace Workbook.Threads;

/// <summary>
/// Passes items from thread to thread in order, like Go's <c>chan</c>. A sender waits while the
/// buffer is full. Without a buffer, every sender waits until another thread receives.
/// </summary>
/// <typeparam name="T">The type of the items.</typeparam>
public sealed class Channel<T> : SharedObject
{
    private readonly Queue<Envelope> _queue = new();

    // The send of item n completes once item (n - capacity) is received. So that receive happens
    // before the end of the send. The race detector learns this when the sender merges the vector
    // clock that the receiver had then.
    private readonly Dictionary<int, VectorClock> _receiverClockByItem = [];
    private readonly int _capacity;
    private int _sentCount;
    private int _receivedCount;

    internal Channel(ThreadGroup threads, string name, int capacity) : base(threads, name) => _capacity = capacity;

    /// <summary>Sends an item, and waits until the channel has room for it.</summary>
    public async Task Send(T item)
    {
        var itemIndex = 0;
        await Threads.TakeStep(StepKind.Send, "sends to", this, thread =>
        {
            itemIndex = _sentCount;
            _sentCount++;
            _queue.Enqueue(new Envelope(item, thread.Clock));
            if (HasRoom(itemIndex)) MergeReceiverClock(thread, itemIndex);
            return item;
        });
        if (HasRoom(itemIndex)) return;

        var wait = new WaitCondition(() => HasRoom(itemIndex), () => $"a receiver on {this}");
        await Threads.TakeStep(
            StepKind.FinishSend, "has sent to", this, thread => MergeReceiverClock(thread, itemIndex), wait: wait);
    }

    /// <summary>Waits until an item is available, and takes it.</summary>
    public Task<T> Receive()
    {
        var wait = new WaitCondition(() => _queue.Count > 0, () => $"a sender on {this}");
        return Threads.TakeStep(StepKind.Receive, "receives from", this, TakeItem, wait: wait);
    }

    private T TakeItem(GroupThread thread)
    {
        var envelope = _queue.Dequeue();
        thread.MergeClock(envelope.SenderClock);
        _receiverClockByItem[_receivedCount] = thread.Clock;
        _receivedCount++;
        return envelope.Item;
    }

    private bool HasRoom(int itemIndex) => itemIndex < _receivedCount + _capacity;

    private void MergeReceiverClock(GroupThread thread, int itemIndex)
    {
        if (_receiverClockByItem.Remove(itemIndex - _capacity, out var clock)) thread.MergeClock(clock);
    }

    private sealed record Envelope(T Item, VectorClock SenderClock);
}
