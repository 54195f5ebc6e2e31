using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// One of the many identities of an attacker (a Sybil): it tells each asker what the attacker wants
/// it to believe.
/// </summary>
internal sealed class SybilIdentity(IReadOnlyDictionary<NodeId, Hash256> lies) : Process
{
    protected override void Receive(Message message, Sender from)
    {
        if (message is WhichFirst asked)
            Send(from, new Vote(asked.Coin, lies.TryGetValue(from.Node, out var lie) ? lie : null));
    }
}
