using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// The alternative to proof of work: peers vote on which of two payments came first, with one vote
/// per identity (§4, "one-IP-address-one-vote").
/// </summary>
public partial class BitcoinPeer
{
    private readonly Dictionary<TxOutPoint, Hash256> _firstSpenderByCoin = [];
    private readonly Dictionary<TxOutPoint, OpenPoll> _pollByCoin = [];

    /// <summary>
    /// Asks all identities that it knows of which payment of a coin came first, and accepts what
    /// most of them say.
    /// </summary>
    internal void StartPoll(TxOutPoint coin, IReadOnlyList<NodeId> identities)
    {
        _pollByCoin[coin] = new OpenPoll(Voters: [.. identities], Votes: []);
        foreach (var identity in identities) Send(identity, new WhichFirst(coin));
    }

    private void OnWhichFirst(WhichFirst question, Sender from)
    {
        Hash256? firstSpender = _firstSpenderByCoin.TryGetValue(question.Coin, out var txid) ? txid : null;
        Send(from, new Vote(question.Coin, firstSpender));
    }

    private void OnVote(Vote vote, Sender from)
    {
        if (!_pollByCoin.TryGetValue(vote.Coin, out var poll) || !poll.Voters.Contains(from.Node)) return;

        poll.Votes[from.Node] = vote.Transaction;
        if (poll.FindWinner() is { } winner && !_settings.Rules.CountWorkNotIdentities)
            Wallet.Accept(winner, Now.SinceStart);
    }

    private sealed record OpenPoll(HashSet<NodeId> Voters, Dictionary<NodeId, Hash256?> Votes)
    {
        /// <summary>The payment that a majority of all voters has named, if there is one.</summary>
        public Hash256? FindWinner()
        {
            var tally = Votes.Values.OfType<Hash256>().CountBy(txid => txid);
            foreach (var (txid, voteCount) in tally)
            {
                if (2 * voteCount > Voters.Count) return txid;
            }

            return null;
        }
    }
}
