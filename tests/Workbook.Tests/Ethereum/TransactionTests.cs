using Workbook.Crypto;
using Workbook.Ethereum;

namespace Workbook.Tests.Ethereum;

/// <summary>Transactions as wallets write them, and what a node does with bad ones.</summary>
public sealed class TransactionTests
{
    private static readonly PrivateKey Key = PrivateKey.Parse(Enumerable.Repeat((byte)0x46, 32).ToArray());

    [Fact]
    public void The_example_of_EIP_155_comes_out_byte_for_byte()
    {
        var transaction = new Transaction
        {
            Nonce = 9,
            MaxFee = 20_000_000_000,
            To = Address.Parse("0x3535353535353535353535353535353535353535"),
            Value = 1_000_000_000_000_000_000,
        };
        var signed = transaction.Sign(Key);

        Assert.Equal(
            "f86c098504a817c800825208943535353535353535353535353535353535353535880de0b6b3a76400008025a028ef61340bd939bc2195fe537567866003e1a15d3c71ff63e1590620aa636276"
            + "a067cbe9d8997f761aecb703304b3800ccf555c9f3dc64214b297fb1966a3b6d83",
            Convert.ToHexStringLower(signed.ToBytes()));
        Assert.Equal("0x9d8a62f656a8d1615c1294fd71e9cfb3e4855a4f", signed.RecoverSender().ToString());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_type_comes_back_from_its_bytes(int type)
    {
        var transaction = new Transaction
        {
            Type = type,
            Nonce = 3,
            MaxFee = 7,
            MaxTip = type >= 2 ? 2 : 0,
            GasLimit = 50_000,
            Data = [1, 2, 3],
            To = new Address(5),
            AccessList = type >= 1 ? [new AccessEntry(new Address(9), [1, 2])] : [],
            MaxFeePerBlobGas = type == 3 ? 1 : 0,
            BlobHashes = type == 3 ? [(UInt256)1 << 248] : [],
        }.Sign(Key);
        var read = Transaction.Parse(transaction.ToBytes());

        Assert.Equal(transaction.ToBytes(), read.ToBytes());
        Assert.Equal(Address.Of(Key.PublicKey), read.RecoverSender());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void The_largest_numbers_come_back_from_their_bytes_with_the_same_hash_and_sender(int type)
    {
        var most = ~default(UInt256);
        var transaction = new Transaction
        {
            Type = type,
            ChainId = ulong.MaxValue,
            Nonce = ulong.MaxValue,
            MaxFee = most,
            MaxTip = type >= 2 ? most : 0,
            GasLimit = ulong.MaxValue,
            Value = most,
            MaxFeePerBlobGas = type == 3 ? most : 0,
        }.Sign(Key);
        var read = Transaction.Parse(transaction.ToBytes());

        Assert.Equal(transaction.Hash, read.Hash);
        Assert.Equal(Address.Of(Key.PublicKey), read.RecoverSender());
        Assert.Equal(
            (transaction.ChainId, transaction.Nonce, transaction.GasLimit), (read.ChainId, read.Nonce, read.GasLimit));
        Assert.Equal(
            (most, transaction.MaxTip, most, transaction.MaxFeePerBlobGas),
            (read.MaxFee, read.MaxTip, read.Value, read.MaxFeePerBlobGas));
    }

    [Fact]
    public void A_transaction_that_allows_more_gas_than_a_block_has_is_refused()
    {
        var greedy = new Transaction { GasLimit = 1UL << 63, To = new Address(5) }.Sign(Key);
        var refused = Assert.Throws<EthereumException>(
            () => new TransactionRun(new WorldState(), new BlockContext()).Run(greedy));
        Assert.Contains("the block has only 30,000,000 gas left", refused.Message);
    }

    [Fact]
    public void Bad_encodings_are_refused_in_a_sentence()
    {
        var good = new Transaction { To = new Address(5) }.Sign(Key).ToBytes();
        for (var at = 0; at < good.Length; at++)
        {
            foreach (var change in (byte[])[1, 0x80, 0xff])
            {
                byte[] bad = [.. good];
                bad[at] ^= change;
                try
                {
                    // A changed signature may fit another key, but never this one.
                    Assert.NotEqual(Address.Of(Key.PublicKey), Transaction.Parse(bad).RecoverSender());
                }
                catch (FormatException exception)
                {
                    Assert.EndsWith(".", exception.Message);
                }
            }

            Assert.Throws<FormatException>(() => Transaction.Parse(good.AsSpan(0, at)));
        }
    }

    [Fact]
    public void Lists_nested_very_deep_are_refused_at_once()
    {
        byte[] nested = [0xc0];
        for (var depth = 0; depth < 54; depth++) nested = [(byte)(0xc0 + nested.Length), .. nested];
        Assert.Equal(nested, Rlp.Parse(nested).ToBytes());

        // 100,000 lists, each in the next one, written from the inside.
        var headers = new List<byte[]>();
        for (int depth = 0, length = 0; depth < 100_000; depth++)
        {
            byte[] header = length < 56
                ? [(byte)(0xc0 + length)]
                : [0xf7 + 3, (byte)(length >> 16), (byte)(length >> 8), (byte)length];
            if (length is >= 56 and < 256) header = [0xf8, (byte)length];
            else if (length is >= 256 and < 65_536) header = [0xf9, (byte)(length >> 8), (byte)length];
            headers.Add(header);
            length += header.Length;
        }

        headers.Reverse();
        Assert.Contains(
            "nested",
            Assert.Throws<FormatException>(() => Rlp.Parse([.. headers.SelectMany(header => header)])).Message);
    }
}
