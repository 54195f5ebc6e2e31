using NBitcoin;
using Workbook.Bitcoin;

namespace Workbook.Tests.Bitcoin.Formats;

/// <summary>Each library writes its own bytes, so equal bytes show that nothing is lost.</summary>
public sealed class NBitcoinConversionTests
{
    private static readonly BitcoinBlock Real = BitcoinData.LoadBlock(100_000);

    [Fact]
    public void A_block_keeps_its_witnesses_and_odd_numbers_both_ways()
    {
        var input = Real.Transactions[1].Inputs[0];
        var witness = new Witness(Array.Empty<byte>(), new byte[] { 1 }, new byte[600]);
        var witnessed = input with { Sequence = 7, Witness = witness };
        var payment = Real.Transactions[1] with { Inputs = [input, witnessed], Version = -2, LockTime = uint.MaxValue };
        var block = new BitcoinBlock(Real.Header with { Bits = new(0x1d0000ff) }, [.. Real.Transactions, payment]);

        var theirs = block.ToNBitcoin();

        Assert.Equal(block.ToBytes(), theirs.ToBytes());
        Assert.Equal(block.ToBytes(), theirs.ToWorkbook().ToBytes());
        Assert.Equal(payment.Wtxid, theirs.Transactions[^1].GetWitHash().ToWorkbook());
    }

    [Fact]
    public void A_draft_without_inputs_keeps_its_output()
    {
        var draft = Real.Transactions[0] with { Inputs = [] };

        Assert.Equal(Money.Coins(50), draft.ToNBitcoin().TotalOut);
        Assert.Equal(draft, draft.ToNBitcoin().ToWorkbook());
    }
}
