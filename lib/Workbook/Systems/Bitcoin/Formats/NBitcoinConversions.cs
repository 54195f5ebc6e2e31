using NBitcoin;

namespace Workbook.Bitcoin;

/// <summary>
/// Converts between our types and NBitcoin's. Each result is a copy with the same hash, so a later
/// change to NBitcoin's object does not affect ours.
/// </summary>
/// <remarks>
/// Except here and in <see cref="NonceHasher"/>, NBitcoin's types appear only inside methods, so a
/// page without Bitcoin never loads it.
/// The library avoids <c>Network.Main</c>, which makes a page fetch more assemblies.
/// </remarks>
public static class NBitcoinConversions
{
    /// <summary>The same hash, for NBitcoin.</summary>
    public static uint256 ToNBitcoin(this Hash256 hash) => new(hash.ToBytes());

    /// <summary>The same hash, for this library.</summary>
    public static Hash256 ToWorkbook(this uint256 hash) => new(hash.ToBytes());

    /// <summary>The same header, for NBitcoin.</summary>
    public static BlockHeader ToNBitcoin(this BitcoinHeader header)
    {
        var factory = new ConsensusFactory();
        var copy = factory.CreateBlockHeader();
        copy.ReadWrite(header.ToBytes(), factory);
        return copy;
    }

    /// <summary>The same header, for this library.</summary>
    public static BitcoinHeader ToWorkbook(this BlockHeader header) => BitcoinHeader.Parse(header.ToBytes());

    /// <summary>The same block with its witnesses, for NBitcoin.</summary>
    public static Block ToNBitcoin(this BitcoinBlock block)
    {
        var copy = new ConsensusFactory().CreateBlock();
        copy.Header = block.Header.ToNBitcoin();
        foreach (var transaction in block.Transactions) copy.Transactions.Add(transaction.ToNBitcoin());
        return copy;
    }

    /// <summary>The same block with its witnesses, for this library.</summary>
    public static BitcoinBlock ToWorkbook(this Block block)
    {
        var transactions = new List<BitcoinTransaction>();
        foreach (var transaction in block.Transactions) transactions.Add(transaction.ToWorkbook());
        return new(block.Header.ToWorkbook(), transactions);
    }

    /// <summary>The same transaction with its witnesses, for NBitcoin.</summary>
    public static Transaction ToNBitcoin(this BitcoinTransaction transaction)
    {
        // This copies fields, because the bytes of a draft without inputs look like a witness form.
        var copy = new ConsensusFactory().CreateTransaction();
        copy.Version = (uint)transaction.Version;
        copy.LockTime = transaction.LockTime;
        foreach (var input in transaction.Inputs)
        {
            var previous = new OutPoint(input.Previous.Txid.ToNBitcoin(), input.Previous.Index);
            copy.Inputs.Add(new TxIn(previous)
            {
                ScriptSig = new Script(input.ScriptSig.ToBytes()),
                Sequence = input.Sequence,
                WitScript = new WitScript(input.Witness.Select(item => item.ToArray())),
            });
        }

        foreach (var output in transaction.Outputs) copy.Outputs.Add(output.ToNBitcoin());
        return copy;
    }

    /// <summary>The same transaction with its witnesses, for this library.</summary>
    public static BitcoinTransaction ToWorkbook(this Transaction transaction)
    {
        var inputs = new List<TxInput>();
        var outputs = new List<TxOutput>();
        foreach (var input in transaction.Inputs)
        {
            var previous = new TxOutPoint(input.PrevOut.Hash.ToWorkbook(), input.PrevOut.N);
            var scriptSig = new BitcoinScript(input.ScriptSig.ToBytes());
            var witnessItems = input.WitScript.Pushes.Select(item => (ReadOnlyMemory<byte>)item.ToArray());
            inputs.Add(new TxInput(previous, scriptSig, input.Sequence) { Witness = new Witness(witnessItems) });
        }

        foreach (var output in transaction.Outputs) outputs.Add(output.ToWorkbook());
        return new(inputs, outputs, (int)transaction.Version, transaction.LockTime);
    }

    /// <summary>The same output, for NBitcoin.</summary>
    public static TxOut ToNBitcoin(this TxOutput output) =>
        new(new Money(output.Amount), new Script(output.ScriptPubKey.ToBytes()));

    /// <summary>The same output, for this library.</summary>
    public static TxOutput ToWorkbook(this TxOut output) =>
        new(output.Value.Satoshi, new BitcoinScript(output.ScriptPubKey.ToBytes()));
}
