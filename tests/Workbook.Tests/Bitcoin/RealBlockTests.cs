using System.Security.Cryptography;
using Workbook.Bitcoin;
using Workbook.Crypto;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.Bitcoin;

public sealed class RealBlockTests
{
    /// <summary>
    /// Height, hash and how many transactions: the facts that data/bitcoin/README.md names.
    /// </summary>
    public static TheoryData<int, string, int> Known => new()
    {
        { 0, "000000000019d6689c085ae165831e934ff763ae46a2a6c172b3f1b60a8ce26f", 1 },
        { 1, "00000000839a8e6886ab5951d76f411475428afc90947ee320161bbf18eb6048", 1 },
        { 2, "000000006a625f06636b8bb6ac7b960a8d03705d1ace08b1a19da3fdcc99ddbd", 1 },
        { 9, "000000008d9dc510f23c2657fc4f67bea30078cc05a90eb89e84cc475c080805", 1 },
        { 170, "00000000d1145790a8694403d4063f323d499e655c83426834d4ce2f8dd4a2ee", 2 },
        { 100_000, "000000000003ba27aa200b1cecaad478d2b00432346c3f1f3986da1afd33e506", 4 },
    };

    [Theory]
    [MemberData(nameof(Known))]
    public void A_real_block_is_read_and_written_byte_for_byte_and_is_what_its_hash_says(
        int height, string hash, int transactions)
    {
        var hex = BitcoinData.LoadHex(height).ReplaceLineEndings("");
        var block = BitcoinData.LoadBlock(height);

        Assert.Equal(hex, block.ToHex());
        Assert.Equal(hash, $"{block.Hash}");
        Assert.Equal(transactions, block.Transactions.Count);
        Assert.Equal(block.Header.MerkleRoot, block.MerkleTree.Root);
        Assert.True(block.Header.HasProofOfWork);
        Assert.Null(block.FindFault());
        Assert.Equal((hex.Length / 2, 4 * block.Size), (block.Size, block.Weight));
    }

    [Fact]
    public void The_files_are_those_whose_checksums_are_written_beside_them()
    {
        var guide = Repository.Text("data/bitcoin/README.md");

        foreach (var height in BitcoinData.Heights)
        {
            var file = File.ReadAllBytes(Repository.FullPath($"data/bitcoin/block-{height}.hex"));
            Assert.Contains(Convert.ToHexStringLower(SHA256.HashData(file)), guide);
            Assert.Contains($"{BitcoinData.LoadBlock(height).Hash}", guide);
        }
    }

    [Fact]
    public void Asking_for_a_block_that_is_not_embedded_is_refused() => Assert.Equal(
        "Block 3 is not among the blocks here; there are 0, 1, 2, 9, 170, 100000. (Parameter 'height')",
        Assert.Throws<ArgumentException>(() => BitcoinData.LoadBlock(3)).Message);

    [Fact]
    public void The_first_coinbase_holds_a_headline() =>
        Assert.Contains("The Times 03/Jan/2009 Chancellor on brink of second bailout for banks",
            System.Text.Encoding.ASCII.GetString(BitcoinData.LoadBlock(0).Transactions[0].Inputs[0].ScriptSig.Span));

    [Fact]
    public void The_first_payment_is_signed_by_the_key_that_block_9_paid()
    {
        var coinbase = BitcoinData.LoadBlock(9).Transactions[0];
        var payment = BitcoinData.LoadBlock(170).Transactions[1];

        Assert.Equal(coinbase.OutPointAt(0), payment.Inputs[0].Previous);
        Assert.Equal((10.Bitcoins(), 40.Bitcoins()), (payment.Outputs[0].Amount, payment.Outputs[1].Amount));
        var verdict = ScriptCheck.Of(payment, coinbase.Outputs[0], ScriptRules.Policy);
        Assert.True(verdict.IsValid, verdict.Reason);
        Assert.Equal(["scriptSig", "scriptPubKey", "scriptPubKey"], verdict.Steps.Select(step => step.Script));
    }

    [Fact]
    public void The_first_payment_changed_by_a_satoshi_is_not_signed()
    {
        var coinbase = BitcoinData.LoadBlock(9).Transactions[0];
        var payment = BitcoinData.LoadBlock(170).Transactions[1];
        var changed = payment with
        {
            Outputs = [payment.Outputs[0] with { Amount = payment.Outputs[0].Amount + 1 }, payment.Outputs[1]],
        };

        Assert.NotEqual(payment.Txid, changed.Txid);
        Assert.Equal("EvalFalse", ScriptCheck.Of(changed, coinbase.Outputs[0]).Error);
        Assert.Equal(
            "The script ends with false: a signature may be wrong.",
            ScriptCheck.Of(changed, coinbase.Outputs[0]).Reason);
    }

    [Fact]
    public void The_signatures_of_block_100000_are_by_the_keys_that_stand_beside_them()
    {
        foreach (var payment in BitcoinData.LoadBlock(100_000).Transactions.Skip(1))
        {
            // The input brings the key, and the output's script follows from the key's hash.
            var hash = Ripemd160.Hash160(payment.Inputs[0].ScriptSig.GetPushedItems()![1]);
            var spent = new TxOutput(0, StandardOutput.ToKeyHash(hash));

            Assert.Null(ScriptCheck.Of(payment, spent).Error);
            Assert.Equal("EvalFalse", ScriptCheck.Of(payment with { LockTime = 1 }, spent).Error);
        }
    }

    [Theory]
    [MemberData(nameof(Known))]
    public void A_single_bit_flipped_is_refused_and_named(int height, string hash, int transactions)
    {
        var bytes = BitcoinData.LoadBlock(height).ToBytes();
        var errors = new Dictionary<BitcoinError, int>();
        for (var bit = 0; bit < 8 * bytes.Length; bit++)
        {
            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
            var fault = ErrorOf(bytes);
            Assert.True(fault is not null, $"Bit {bit} of block {height} was flipped, and nothing is wrong with it.");
            errors[fault.Error] = errors.GetValueOrDefault(fault.Error) + 1;
            if (bit < 8 * BitcoinHeader.Size)
            {
                Assert.NotEqual(hash, $"{BitcoinHeader.Parse(bytes.AsSpan(0, BitcoinHeader.Size)).Hash}");
                Assert.Contains(fault.Error, (BitcoinError[])[BitcoinError.ProofOfWork, BitcoinError.BadTarget]);
            }

            bytes[bit / 8] ^= (byte)(1 << (bit % 8));
        }

        Assert.True(errors[BitcoinError.MerkleRoot] > 100 * transactions);
        Assert.All(errors.Keys, error => Assert.Contains(error, (BitcoinError[])[
            BitcoinError.ProofOfWork, BitcoinError.BadTarget, BitcoinError.MerkleRoot, BitcoinError.Truncated,
            BitcoinError.Overlong, BitcoinError.CountTooLarge, BitcoinError.NotMinimal, BitcoinError.WitnessForm,
        ]));
    }

    private static BitcoinException? ErrorOf(byte[] bytes)
    {
        try
        {
            return BitcoinBlock.Parse(bytes).FindFault();
        }
        catch (BitcoinException refused)
        {
            return refused;
        }
    }
}
