using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>Requests for the blocks and transactions that a peer has heard of (§5).</summary>
public partial class BitcoinPeer
{
    /// <summary>
    /// The number of retries for a block. After that, the peer waits for a new announcement of that
    /// block, or of a later one.
    /// </summary>
    private const int MostTries = 30;

    private readonly Dictionary<Hash256, Instant> _asked = [];

    private void AskFor(Inventory inventory, NodeId from)
    {
        Hash256[] blocks = [.. inventory.Blocks.Select(Chain.Missing).OfType<Hash256>().Distinct().Where(IsToAsk)];
        Hash256[] transactions = [.. inventory.Transactions
            .Where(txid =>
                Pool.Find(txid) is null && Chain.BlockOf(txid) is null && !_refused.Contains(txid) && IsToAsk(txid))];
        if (blocks.Length + transactions.Length == 0) return;
        foreach (var txid in transactions) _asked[txid] = Now;
        foreach (var hash in blocks) Expect(hash, from);
        Send(from, new GetData(blocks, transactions));
    }

    private bool IsToAsk(Hash256 hash) => !_asked.TryGetValue(hash, out var at) || Now - at > AskAgain;

    /// <summary>
    /// Retries a request for a block, alternating between the first peer and a random neighbour.
    /// </summary>
    private void Expect(Hash256 hash, NodeId from, int tries = 0)
    {
        _asked[hash] = Now;
        After(AskAgain, () =>
        {
            if (tries >= MostTries || Chain.Has(hash)) return;
            var next = tries % 2 == 0 || _neighbours.Count == 0 ? from : Random.Pick(_neighbours);
            Expect(hash, from, tries + 1);
            Send(next, new GetData([hash], []));
        });
    }
}
