using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// A faulty replica that listens, and sends only what a script tells it to. It has its own key and
/// no other.
/// </summary>
internal sealed class Puppet(SigningKey key) : Process
{
    private readonly List<Message> _receivedMessages = [];

    /// <summary>Called for each message that arrives.</summary>
    public Action<Message>? OnMessage { get; set; }

    /// <summary>The messages of one kind that it has received since it booted.</summary>
    public IEnumerable<T> GetReceived<T>() => _receivedMessages.OfType<T>();

    public T Sign<T>(T message) where T : SignedMessage => key.Sign(message);

    /// <summary>
    /// Signs a message, unless it is of a kind that has no signature, and sends it.
    /// </summary>
    public void SignAndSend(PbftMessage message, params IEnumerable<NodeId> receivers)
    {
        if (message is SignedMessage unsigned) message = key.Sign(unsigned);
        foreach (var receiver in receivers) Send(receiver, message);
    }

    protected override void Receive(Message message, Sender from)
    {
        if (message is not Status) _receivedMessages.Add(message);
        OnMessage?.Invoke(message);
    }
}
