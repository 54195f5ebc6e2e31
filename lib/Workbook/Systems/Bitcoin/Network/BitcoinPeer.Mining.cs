using Workbook.Sim;

namespace Workbook.Bitcoin;

/// <summary>
/// §5, steps 3 and 4: gathering transactions into a block and finding its proof of work.
/// </summary>
public partial class BitcoinPeer
{
    /// <summary>
    /// A simulated peer's hashes are tried on one core, so that a run is the same everywhere.
    /// </summary>
    private static readonly MiningOptions OneCore = new() { Threads = 1 };

    /// <summary>About thirty years. A much longer wait would overflow a TimeSpan.</summary>
    private const double MaxWaitSeconds = 1e9;

    private double _hashRate;
    private TimerHandle? _miningTimer;
    private StepwiseMiner? _search;

    /// <summary>The hashes per second of virtual time, or 0 if the peer does not mine.</summary>
    public double HashRate
    {
        get => _hashRate;
        set
        {
            ArgumentOutOfRangeException.ThrowIfNegative(value);
            _hashRate = value;
            RestartMiningTimer();
        }
    }

    /// <summary>Whether this peer keeps a block secret.</summary>
    private protected virtual bool IsSecret(Hash256 hash) => false;

    /// <summary>The chain that it tries to extend.</summary>
    internal virtual BlockChain MiningChain => Chain;

    /// <summary>The block that it mines.</summary>
    private protected virtual BlockTemplate CreateMiningTemplate() =>
        Pool.CreateTemplate(Wallet.Script, UnixTime, Self.Name);

    /// <summary>Handles a block that this peer has found.</summary>
    private protected virtual void OnBlockFound(BitcoinBlock block) => ProcessBlock(block, from: null);

    /// <summary>Handles a valid block from another peer.</summary>
    private protected virtual void OnBlockReceived(KnownBlock block)
    {
    }

    /// <summary>
    /// Draws the time until the next block is found. Mining is memoryless, so the timer keeps
    /// running when the tip changes. It restarts only when the target or the hash rate changes.
    /// </summary>
    private protected void RestartMiningTimer()
    {
        if (_hashRate <= 0)
        {
            _miningTimer?.Cancel();
            return;
        }

        var target = MiningChain.Tree.GetNextTarget(MiningChain.Tip);
        var meanSeconds = (double)target.Work / _hashRate;
        var waitSeconds = Random.NextExponential(meanSeconds);
        var wait = TimeSpan.FromSeconds(Math.Min(MaxWaitSeconds, waitSeconds));
        if (_miningTimer is null) _miningTimer = After(wait, Mine);
        else _miningTimer.Restart(wait);
    }

    /// <summary>Finds a block now, as if it were lucky.</summary>
    internal void Mine() => CompleteMining(CreateMiningTemplate().Mine(OneCore));

    /// <summary>Hashes its next block with one more nonce, and keeps a block that wins.</summary>
    internal MiningAttempt TryNonce()
    {
        if (_search is null || _search.PreviousHash != MiningChain.Tip.Hash)
            _search = new StepwiseMiner(Self, CreateMiningTemplate(), extraNonce: Random.Next(int.MaxValue));
        var attempt = _search.TryNext();
        if (attempt.Wins) CompleteMining(_search.BuildBlock());
        return attempt;
    }

    private protected void CompleteMining(BitcoinBlock block)
    {
        Note(new BlockMined(MiningChain.Height + 1));
        _settings.OnFound?.Invoke(Self, block);
        OnBlockFound(block);
        RestartMiningTimer();
    }
}
