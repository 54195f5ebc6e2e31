using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>A client that believes a result only when f + 1 replicas report it (§4.1).</summary>
/// <param name="group">The replicas.</param>
/// <param name="key">This client's own key.</param>
/// <param name="options">The timeouts and sizes.</param>
public sealed class PbftClient(PbftGroup group, SigningKey key, PbftRules rules, PbftOptions options)
    : StoreClient(new() { RetryAfter = options.RetryAfter })
{
    private readonly Proofs _proofs = new(group, key, rules, options);
    private readonly Dictionary<NodeId, Reply> _replyByReplica = [];
    private TaskCompletionSource<KeyValueReply?>? _currentAttempt;

    /// <summary>The request that has no result yet, if any.</summary>
    private Request? _pendingRequest;

    /// <summary>The highest view that f + 1 replies have vouched for.</summary>
    private long _view;

    /// <summary>Sends the pending request to all replicas, which then watch the primary.</summary>
    internal void BroadcastRequest()
    {
        if (_pendingRequest is null) return;
        foreach (var replica in group.Replicas) Send(replica, _pendingRequest);
    }

    /// <summary>
    /// The first attempt goes to the primary, and all later ones to every replica.
    /// </summary>
    protected override async Task<KeyValueReply?> Attempt(KeyValueRequest request, TimeSpan atMost)
    {
        if (_pendingRequest?.Operation == request)
        {
            BroadcastRequest();
        }
        else
        {
            _replyByReplica.Clear();
            _pendingRequest = key.Sign(new Request(request));
            Send(group.PrimaryOf(_view), _pendingRequest);
        }

        var thisAttempt = new TaskCompletionSource<KeyValueReply?>();
        _currentAttempt = thisAttempt;
        var timer = After(atMost, () => thisAttempt.TrySetResult(null));
        var result = await thisAttempt.Task;
        timer.Cancel();
        return result;
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (message is not Reply reply || !_proofs.IsValid(reply)) return;
        if (_pendingRequest?.Operation is not { } operation) return;
        if ((reply.Answer.ClientId, reply.Answer.Sequence) != (operation.ClientId, operation.Sequence)) return;
        _replyByReplica[reply.Signer] = reply;

        // One of f + 1 replicas is honest, and it replies only after the request has committed.
        var matchingReplies = _replyByReplica.Values.Where(other => other.Answer == reply.Answer).ToList();
        var neededCount = rules.MatchingReplies ? group.F + 1 : 1;
        if (matchingReplies.Count < neededCount) return;

        _view = Math.Max(_view, matchingReplies.Min(other => other.View));
        _pendingRequest = null;
        _currentAttempt!.TrySetResult(reply.Answer.Result);
    }
}
