using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <content>Requests that wait for their replies.</content>
public abstract partial class Process
{
    /// <summary>
    /// Sends a request and waits for its reply. Returns null if no reply of that type arrives
    /// within <paramref name="timeout"/>. A reply of another type gives null at once, and a
    /// script's counterexample points that out.
    /// </summary>
    /// <param name="timeout">The longest wait, on this node's clock; 0 or more.</param>
    /// <param name="attempts">
    /// Shared by all attempts of a request that is sent again: a late reply to an earlier attempt
    /// counts. Without it, a reply that comes after the timeout is lost.
    /// </param>
    protected async Task<TReply?> Call<TReply>(
        NodeId to, Message request, TimeSpan timeout, AttemptGroup? attempts = null)
        where TReply : Message
    {
        var reply = await Host.Call(to, request, timeout, attempts);
        if (reply is not null && reply is not TReply && Host is SimulatedHost host)
            host.Node.Simulation.OnWrongReply?.Invoke(new WrongReply(Self, to, request, reply, typeof(TReply)));
        return reply as TReply;
    }

    /// <summary>
    /// Sends a request once, and waits for its reply without a timeout. If the request or the reply
    /// is lost, the call never returns.
    /// </summary>
    /// <exception cref="InvalidOperationException">The reply has another type.</exception>
    protected async Task<TReply> Call<TReply>(NodeId to, Message request) where TReply : Message
    {
        var reply = await Host.Call(to, request, TimeSpan.MaxValue);
        return CastReply<TReply>(to, request, reply!);
    }

    /// <summary>
    /// Sends a request to several nodes, and waits until a quorum of them has replied. Each node
    /// counts once. The call never gives up.
    /// </summary>
    /// <param name="quorum">The number of replies; from 1 to the number of nodes.</param>
    /// <param name="every">
    /// The time after which a silent node gets the request again, until the quorum is complete. By
    /// default, the request is sent once.
    /// </param>
    /// <returns>The first <paramref name="quorum"/> replies, in the order of arrival.</returns>
    /// <exception cref="ArgumentException">The quorum is out of range.</exception>
    protected Task<IReadOnlyList<TReply>> CallQuorum<TReply>(
        IEnumerable<NodeId> to, Message request, int quorum, TimeSpan? every = null) where TReply : Message
    {
        var nodes = to.Distinct().ToList();
        if (quorum < 1 || quorum > nodes.Count)
            throw new ArgumentException($"A quorum of {quorum} is impossible: choose from 1 to {nodes.Count}.");

        var replies = new List<TReply>();
        var completion = new TaskCompletionSource<IReadOnlyList<TReply>>();
        foreach (var node in nodes) Spawn(() => CollectReply(node));
        return completion.Task;

        async Task CollectReply(NodeId node)
        {
            var attempts = new AttemptGroup { Quorum = completion.Task };
            Message? reply = null;
            while (reply is null)
            {
                reply = await Host.Call(node, request, every ?? TimeSpan.MaxValue, attempts);
                if (replies.Count == quorum) return;
            }

            replies.Add(CastReply<TReply>(node, request, reply));
            if (replies.Count == quorum) completion.SetResult([.. replies]);
        }
    }

    /// <summary>
    /// Resends a request until a reply arrives, so the receiver may get it several times. A late
    /// reply to an earlier attempt counts. The call never gives up.
    /// </summary>
    /// <param name="every">The time to wait for a reply before sending the request again.</param>
    protected async Task<TReply> CallWithRetry<TReply>(
        NodeId to, Message request, TimeSpan every) where TReply : Message
    {
        var attempts = new AttemptGroup(answer => answer is TReply);
        while (true)
        {
            var reply = await Call<TReply>(to, request, every, attempts);
            if (reply is not null) return reply;
        }
    }

    // A request that names its reply needs no type argument. With one, it fits both overloads, so
    // these give way.

    /// <inheritdoc cref="Call{TReply}(NodeId, Message, TimeSpan, AttemptGroup?)"/>
    [OverloadResolutionPriority(-1)]
    protected Task<TReply?> Call<TReply>(
        NodeId to, IRequest<TReply> request, TimeSpan timeout, AttemptGroup? attempts = null)
        where TReply : Message => Call<TReply>(to, (Message)request, timeout, attempts);

    /// <inheritdoc cref="Call{TReply}(NodeId, Message)"/>
    [OverloadResolutionPriority(-1)]
    protected Task<TReply> Call<TReply>(NodeId to, IRequest<TReply> request) where TReply : Message =>
        Call<TReply>(to, (Message)request);

    /// <inheritdoc cref="CallQuorum{TReply}(IEnumerable{NodeId}, Message, int, TimeSpan?)"/>
    [OverloadResolutionPriority(-1)]
    protected Task<IReadOnlyList<TReply>> CallQuorum<TReply>(
        IEnumerable<NodeId> to, IRequest<TReply> request, int quorum, TimeSpan? every = null)
        where TReply : Message => CallQuorum<TReply>(to, (Message)request, quorum, every);

    /// <inheritdoc cref="CallWithRetry{TReply}(NodeId, Message, TimeSpan)"/>
    [OverloadResolutionPriority(-1)]
    protected Task<TReply> CallWithRetry<TReply>(NodeId to, IRequest<TReply> request, TimeSpan every)
        where TReply : Message => CallWithRetry<TReply>(to, (Message)request, every);

    private static TReply CastReply<TReply>(NodeId from, Message request, Message reply) where TReply : Message =>
        reply as TReply ?? throw new InvalidOperationException($"{from} answered {request.GetType().Name} with "
            + $"{reply.GetType().Name}, but this call expects {typeof(TReply).Name}.");
}
