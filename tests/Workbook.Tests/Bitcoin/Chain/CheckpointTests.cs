using Workbook.Bitcoin;

namespace Workbook.Tests.Bitcoin.Chain;

/// <summary>A light client that lacks the blocks before its checkpoint.</summary>
public sealed class CheckpointTests
{
    private const int RealStart = 822_528;

    private static readonly BitcoinHeader Checkpoint = BitcoinData.LoadBlock(100_000).Header;
    private static readonly ChainRules WithoutWork = ChainRules.Main with { ProofOfWork = false };

    [Theory]
    [InlineData(24, false)]
    [InlineData(25, true)]
    [InlineData(400, true)]
    [InlineData(401, false)]
    public void The_first_new_target_is_only_bounded_and_the_client_says_so(int percent, bool isAccepted)
    {
        var client = new LightClient(WithoutWork, Checkpoint, height: 4031);

        var fault = client.Add(Next(client) with { Bits = CompactTarget.Of(Checkpoint.Bits.Target * percent / 100) });

        Assert.Equal(isAccepted ? null : BitcoinError.WrongTarget, fault?.Error);
        Assert.Equal(isAccepted, $"{client}".Contains("for an exact check, start at height 2,016"));
    }

    [Theory]
    [InlineData(3)]
    [InlineData(4)]
    public void A_target_is_checked_exactly_once_its_whole_interval_is_known(int height)
    {
        var client = new LightClient(WithoutWork with { RetargetInterval = 4 }, Checkpoint, height);
        while (client.Height < 7) Assert.Null(client.Add(Next(client)));

        Assert.Equal(BitcoinError.WrongTarget, client.Add(Next(client))?.Error);
        Assert.Null(client.Add(Next(client) with { Bits = CompactTarget.Of(Checkpoint.Bits.Target * 3 / 4) }));
    }

    [Fact]
    public void A_time_is_too_old_only_when_six_known_blocks_are_later()
    {
        var client = new LightClient(WithoutWork, Checkpoint, height: 100);
        for (var known = 1; known <= 6; known++)
        {
            var early = Next(client) with { Time = Checkpoint.Time - 1 };
            Assert.Equal(known < 6 ? null : BitcoinError.TimeTooOld, client.Tree.FindFault(early)?.Error);
            client.Add(Next(client));
        }

        Assert.StartsWith("Times up to height 106", Assert.Single(client.Unchecked));
    }

    [Fact]
    public void A_checkpoint_needs_its_proof_of_work() =>
        Assert.Throws<BitcoinException>(() => new LightClient(ChainRules.Main, Checkpoint with { Nonce = 0 }, 1));

    [Fact]
    public void A_checkpoint_may_have_the_easiest_target_but_no_easier_one()
    {
        var easyHeader = ChainRules.Small.FirstBlock.Header;

        var fault = Assert.Throws<BitcoinException>(() => new LightClient(ChainRules.Main, easyHeader, 2016));

        Assert.Equal(BitcoinError.WrongTarget, fault.Error);
        Assert.Equal(2016, new LightClient(ChainRules.Small, easyHeader, 2016).Height);
    }

    [Fact, Slow]
    public void Every_real_header_works_as_a_checkpoint()
    {
        var headers = RealHeaders();

        Assert.All(headers, (header, index) => Assert.Null(
            new LightClient(ChainRules.Main, header, RealStart + index).Add(headers.Skip(index).Take(4))));
    }

    [Theory, Slow]
    [InlineData(0, 1)]
    [InlineData(500, 2)]
    public void Real_headers_lead_past_a_real_fork_to_the_known_tip(int skipped, int incompleteChecks)
    {
        var headers = RealHeaders();
        var (height, stale) = HeaderFile.ReadWithHeights(OutsideData.PathOf("bitcoin/stale-header.txt")).Single();
        var client = new LightClient(ChainRules.Main, headers[skipped], RealStart + skipped);

        Assert.Null(client.Add(headers.Take(skipped..(height - RealStart)).Append(stale)));
        Assert.Equal(stale, client.Tip.Header);
        Assert.Null(client.Add(headers.Skip(skipped)));

        Assert.Equal("00000000000000000000506183a8b30fa3224b85e82a70416e1d594bdb632fdb", $"{client.Tip.Hash}");
        Assert.Equal((830_592, incompleteChecks), (client.Height, client.Unchecked.Count()));
    }

    [Fact, Slow]
    public void All_real_changes_of_the_target_are_within_the_bounds() => Assert.All(
        HeaderFile.ReadWithHeights(OutsideData.PathOf("bitcoin/retargets.txt")).Skip(1).Chunk(2),
        pair => Assert.Null(new LightClient(ChainRules.Main, pair[0].Header, pair[0].Height).Add(pair[1].Header)));

    private static IReadOnlyList<BitcoinHeader> RealHeaders() =>
        HeaderFile.Read(OutsideData.PathOf("bitcoin/headers-822528-830592.bin"));

    private static BitcoinHeader Next(LightClient client) =>
        client.Tip.Header with { Previous = client.Tip.Hash, Time = client.Tip.Header.Time + 600 };
}
