using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>
/// Counts how often one client tries again within a request. A store's client says that itself. Any
/// other has tried again if it repeats a call, or sends a message again whose answer it gave up on.
/// </summary>
internal sealed class RetryCounter
{
    private readonly Dictionary<Message, Attempt> _unansweredByMessage = [];
    private readonly HashSet<long> _calls = [];
    private Instant? _lastRetryAt;
    private int _ownCountBefore;
    private bool _watchesMessages;

    private sealed record Attempt(Instant SentAt, long Call);

    public int Count { get; private set; }

    public void BeginRequest(Process client)
    {
        _unansweredByMessage.Clear();
        _calls.Clear();
        _watchesMessages = client is not StoreClient;
        _ownCountBefore = GetOwnCount(client);
    }

    public void EndRequest(Process client)
    {
        _watchesMessages = false;
        Count += GetOwnCount(client) - _ownCountBefore;
    }

    public void OnSending(Delivery delivery, Instant now)
    {
        if (!_watchesMessages || delivery.IsAnswer) return;

        // Copies that leave at the same moment are a broadcast, and count as one attempt.
        var repeatsCall = delivery.Kind == DeliveryKind.Request && !_calls.Add(delivery.CallNumber);
        var earlier = _unansweredByMessage.GetValueOrDefault(delivery.Message);
        var repeatsMessage = earlier?.SentAt < now
            && delivery.From.Host?.FindCall(earlier.Call) is not { IsOver: false };
        _unansweredByMessage[delivery.Message] = new(now, delivery.CallNumber);
        if (!(repeatsCall || repeatsMessage) || _lastRetryAt == now) return;
        _lastRetryAt = now;
        Count++;
    }

    public void OnArriving(Delivery delivery)
    {
        if (!_watchesMessages || delivery.Kind != DeliveryKind.Reply) return;
        var answered = _unansweredByMessage.FirstOrDefault(sent => sent.Value.Call == delivery.CallNumber).Key;
        if (answered is not null) _unansweredByMessage.Remove(answered);
    }

    private static int GetOwnCount(Process client) =>
        client is StoreClient store ? store.Attempts - store.RequestCount : 0;
}
