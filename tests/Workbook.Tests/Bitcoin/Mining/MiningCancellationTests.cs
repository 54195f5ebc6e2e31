using System.Numerics;
using Workbook.Bitcoin;

namespace Workbook.Tests.Bitcoin.Mining;

/// <summary>A miner stops when it is canceled.</summary>
public sealed class MiningCancellationTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(4)]
    public void A_canceled_search_stops_and_nothing_keeps_running(int threads)
    {
        using var cancel = new CancellationTokenSource();
        var options = new MiningOptions { Threads = threads };
        var run = new MiningRun(
            new HeaderHasher(MiningHeaders.FirstBlock.ToBytes()),
            TargetWords.ForLeadingZeroBits(255),
            options.ValidateAndResolve(),
            cancel.Token);
        var canceler = new Thread(() =>
        {
            SpinWait.SpinUntil(() => run.Hashes > 0, TimeSpan.FromMinutes(1));
            cancel.Cancel();
        });
        canceler.Start();
        var stopped = Assert.Throws<OperationCanceledException>(run.RunToEnd);
        canceler.Join();
        var hashes = run.Hashes;

        Assert.Equal(cancel.Token, stopped.CancellationToken);
        Miner.Mine(MiningHeaders.FirstBlock, 255, new MiningOptions { Range = new(0, 500_000), Threads = 1 });
        Assert.Equal(hashes, run.Hashes);
        Assert.InRange(hashes, 1, 1L << 30);
    }

    [Fact]
    public void A_search_canceled_beforehand_hashes_nothing()
    {
        var work = new HeaderHasher(MiningHeaders.FirstBlock.ToBytes());
        var run = new MiningRun(
            work,
            TargetWords.Of(BigInteger.One),
            new MiningOptions().ValidateAndResolve(),
            new CancellationToken(canceled: true));
        Assert.Throws<OperationCanceledException>(run.RunToEnd);
        Assert.Equal(0, run.Hashes);
    }
}
