using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// One of the many identities of an attacker (a Sybil): it tells each asker what the attacker wants
/// it to believe.
/// </summary>
internal sealed class SybilIdentity(IReadOnlyDictionary<NodeId, Hash256> answerByAsker) : Process
{
    protected override void Receive(Message message, Sender from)
    {
        if (message is not WhichFirst question) return;
        Hash256? answer = answerByAsker.TryGetValue(from.Node, out var txid) ? txid : null;
        Send(from, new Vote(question.Coin, answer));
    }
}
