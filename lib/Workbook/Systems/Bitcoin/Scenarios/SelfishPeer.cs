namespace Workbook.Bitcoin;

/// <summary>
/// Eyal and Sirer's Algorithm 1 (2014) on a full peer. It adds its own blocks to its chain at once,
/// but announces them only when it must.
/// </summary>
internal sealed class SelfishPeer(PeerSettings settings) : BitcoinPeer(settings)
{
    private readonly List<BitcoinBlock> _secretBlocks = [];

    // The paper's privateBranchLen: its own blocks since the fork, whether published or not.
    private int _privateBranchLength;

    // Both start at the chain's height, which is known only after the peer has booted.
    private int? _publicHeight;
    private int? _ownHeight;

    private int PublicHeight
    {
        get => _publicHeight ??= Chain.Height;
        set => _publicHeight = value;
    }

    private int OwnHeight
    {
        get => _ownHeight ??= Chain.Height;
        set => _ownHeight = value;
    }

    private protected override bool IsSecret(Hash256 hash) => _secretBlocks.Exists(block => block.Hash == hash);

    private protected override void OnBlockFound(BitcoinBlock block)
    {
        var wasTied = OwnHeight == PublicHeight;
        _secretBlocks.Add(block);
        ProcessBlock(block, from: null);
        OwnHeight = Chain.Height;
        _privateBranchLength++;

        // Its one block was tied with an honest one, so this second block wins the race.
        if (wasTied && _privateBranchLength == 2) PublishAll();
    }

    private protected override void OnBlockReceived(KnownBlock block)
    {
        if (block.Height <= PublicHeight) return;
        var previousLead = OwnHeight - PublicHeight;
        PublicHeight = block.Height;
        switch (previousLead)
        {
            case <= 0:
                // The others have won, so start again on their chain.
                _secretBlocks.Clear();
                OwnHeight = block.Height;
                _privateBranchLength = 0;
                break;
            case 2:
                // The lead has shrunk to one block, so take the win now.
                PublishAll();
                break;
            default:
                // Publish as many blocks as the others have. With a lead of one, this starts a
                // race.
                PublishUpTo(block.Height);
                break;
        }
    }

    private void PublishAll()
    {
        PublishUpTo(OwnHeight);
        PublicHeight = OwnHeight;
        _privateBranchLength = 0;
    }

    private void PublishUpTo(int height)
    {
        BitcoinBlock[] blocksToPublish = [.. _secretBlocks.Where(block => Chain.Find(block.Hash)!.Height <= height)];
        _secretBlocks.RemoveAll(blocksToPublish.Contains);
        RevealBlocks(blocksToPublish);
    }
}
