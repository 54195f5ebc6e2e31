using Workbook.Bitcoin;

namespace Workbook.Tests.Bitcoin.Chain;

/// <summary>
/// A block that breaks any one rule is not connected, and leaves the chain unchanged (§5
/// step 5, the notes' "validation checks").
/// </summary>
public sealed class BlockTests
{
    private readonly BlockChain _chain = new BlockChain(Chains.Cheap).Grow(5);

    [Fact]
    public void A_block_whose_transactions_are_not_those_of_its_root_is_refused_and_its_hash_stays_unmarked()
    {
        var block = _chain.BlockOn(_chain.Tip, Chains.Spend(0, 1, _chain.CoinOf(1)));
        Refused(BitcoinError.MerkleRoot, block with { Transactions = [block.Transactions[0]] });
        var three = _chain.BlockOn(
            _chain.Tip, Chains.Spend(0, 1, _chain.CoinOf(1)), Chains.Spend(0, 1, _chain.CoinOf(2)));
        Refused(
            BitcoinError.MerkleDuplicate, three with { Transactions = [.. three.Transactions, three.Transactions[2]] });
        Assert.Null(_chain.Find(block.Hash));
        Assert.Equal(BlockOutcome.Extended, _chain.Add(block).Outcome);
    }

    /// <summary>
    /// If forged witnesses could get a hash marked as invalid, an attacker could cut a peer
    /// off (BIP 141).
    /// </summary>
    [Fact]
    public void However_the_witnesses_are_changed_on_the_way_the_real_block_is_taken_after_it()
    {
        var owner = Chains.Key("owner");
        var paid = Chains.PayTo(StandardOutput.ToWitnessOf(owner.PublicKey), _chain.CoinOf(1));
        _chain.Add(_chain.BlockOn(_chain.Tip, paid));
        var block = _chain.BlockOn(
            _chain.Tip, Payment.Spend(WalletCoin.Of(paid, 0)).Pay(Chains.Anybody, 50.Bitcoins()).Sign(owner));
        var (coinbase, payment) = (block.Transactions[0], block.Transactions[1]);
        var large = new Witness(new byte[BitcoinBlock.MaxWeight]);
        BitcoinTransaction[][] changed =
        [
            [With(coinbase, Witness.Empty), With(payment, Witness.Empty)], [With(coinbase, Witness.Empty), payment],
            [coinbase, With(payment, Witness.Empty)], [coinbase, With(payment, large)],
            [With(coinbase, large), payment], [With(coinbase, new Witness(new byte[32], new byte[32])), payment],
        ];

        var waiting = new BlockChain(_chain.Rules);
        foreach (var transactions in changed)
        {
            var sent = block with { Transactions = transactions };
            Assert.Equal(block.Hash, sent.Hash);
            Refused(BitcoinError.WitnessCommitment, sent);
            Assert.Equal(BlockOutcome.Refused, waiting.Add(sent).Outcome);
        }

        Assert.Equal(BlockOutcome.Waiting, waiting.Add(block).Outcome);
        Assert.Equal(BlockOutcome.Extended, _chain.Add(block).Outcome);
    }

    [Fact]
    public void Before_there_are_witnesses_a_commitment_means_nothing_and_a_witness_is_not_the_miner_s()
    {
        var chain = new BlockChain(
            Chains.Cheap with { ScriptRulesFrom = [(0, ScriptRules.PayToScriptHash), (3, ScriptRules.Witness)] })
            .Grow(1);
        Assert.Equal(BlockOutcome.Extended, chain.Add(WithCommitment()).Outcome);
        Assert.Equal(BitcoinError.WitnessCommitment, chain.Add(WithCommitment()).Fault?.Error);
        chain.Grow(1);

        var early = new BlockChain(chain.Rules);
        var first = chain[1].Block!;
        var added = first with { Transactions = [With(first.Transactions[0], new Witness(new byte[32]))] };
        Assert.Equal(BitcoinError.WitnessCommitment, early.Add(added).Fault?.Error);
        Assert.Equal(BlockOutcome.Extended, early.Add(first).Outcome);
        var payment = With(Chains.Spend(0, 1, early.CoinOf(1)), new Witness(new byte[1]));
        Assert.Equal(BitcoinError.WitnessCommitment, new MemoryPool(early).Add(payment)?.Error);

        BitcoinBlock WithCommitment()
        {
            var block = chain.BlockOn(chain.Tip);
            var commitment = new TxOutput(
                0, BitcoinScript.Of(Opcode.OP_RETURN, (byte[])[0xaa, 0x21, 0xa9, 0xed, .. new byte[32]]));
            return chain.Finish(block with
            {
                Transactions =
                    [block.Transactions[0] with { Outputs = [.. block.Transactions[0].Outputs, commitment] }],
            });
        }
    }

    /// <summary>
    /// The nodes of a level of the tree have the same root as the block; where they can be read as
    /// transactions, they must not stand for it.
    /// </summary>
    [Fact]
    public void A_hash_is_not_marked_for_what_may_be_nodes_of_its_tree()
    {
        var node = new BitcoinTransaction(
            [new TxInput(_chain.CoinOf(1).OutPoint, BitcoinScript.Empty)],
            [new TxOutput(1, new BitcoinScript(new byte[4]))]);
        Assert.Equal(64, node.Size);
        var block = _chain.BlockOn(_chain.Tip, node);
        var nodes = _chain.Finish(block with { Transactions = [node] });
        Refused(BitcoinError.Coinbase, nodes);
        Assert.Null(_chain.Find(nodes.Hash));
        Assert.Equal(BlockOutcome.Extended, _chain.Add(block).Outcome);
    }

    [Fact]
    public void A_block_begins_with_its_only_coinbase()
    {
        var block = _chain.BlockOn(_chain.Tip, Chains.Spend(0, 1, _chain.CoinOf(1)));
        Refused(BitcoinError.Coinbase, _chain.Finish(block with { Transactions = [.. block.Transactions.Reverse()] }));
        Refused(BitcoinError.Coinbase, _chain.Finish(block with
        {
            Transactions = [.. block.Transactions, _chain.BlockOn(_chain.Tip, "other").Transactions[0]],
        }));
        Refused(BitcoinError.Coinbase, block with { Transactions = [] });
    }

    [Fact]
    public void A_coinbase_pays_the_subsidy_and_the_fees_and_not_a_satoshi_more()
    {
        var template = _chain.Tree.CreateTemplate(_chain.Tip, Chains.Anybody, Chains.Now) with
        {
            Transactions = [Chains.Spend(700, 1, _chain.CoinOf(1))],
        };
        Refused(BitcoinError.CoinbaseAmount, (template with { Fees = 701 }).Build());
        Assert.Equal(BlockOutcome.Extended, _chain.Add((template with { Fees = 700 }).Build()).Outcome);
        Assert.Equal(6 * 50.Bitcoins(), _chain.Unspent.TotalAmount);
    }

    [Fact]
    public void A_coinbase_begins_with_its_height() =>
        Refused(
            BitcoinError.CoinbaseHeight,
            (_chain.Tree.CreateTemplate(_chain.Tip, Chains.Anybody, Chains.Now) with { Height = 7 }).Build());

    [Fact]
    public void A_block_that_weighs_too_much_is_refused() =>
        Refused(BitcoinError.Weight, _chain.BlockOn(_chain.Tip, Enumerable.Range(0, 5)
            .Select(i => new BitcoinTransaction(
                [new TxInput(_chain.CoinOf(1).OutPoint, BitcoinScript.Empty)],
                [new TxOutput(i, new BitcoinScript(new byte[240_000]))]))
            .ToList()));

    [Fact]
    public void An_output_is_spent_once_in_a_block_and_in_a_chain()
    {
        var (one, other) = (Chains.Spend(0, 1, _chain.CoinOf(1)), Chains.Spend(1, 1, _chain.CoinOf(1)));
        Refused(BitcoinError.NotUnspent, _chain.BlockOn(_chain.Tip, one, other));
        _chain.Add(_chain.BlockOn(_chain.Tip, one));
        Refused(BitcoinError.NotUnspent, _chain.BlockOn(_chain.Tip, other));
        Refused(
            BitcoinError.NotUnspent,
            _chain.BlockOn(
                _chain.Tip, Chains.Spend(0, 1, new WalletCoin(new TxOutPoint(one.Txid, 1), one.Outputs[0]))));
        Refused(
            BitcoinError.DuplicateInput,
            _chain.BlockOn(_chain.Tip, Chains.Spend(0, 1, _chain.CoinOf(2), _chain.CoinOf(2))));
    }

    [Fact]
    public void Without_looking_whether_an_output_is_unspent_the_same_coin_is_spent_twice()
    {
        var chain = new BlockChain(Chains.Cheap, BitcoinRules.All with { SpendOnlyUnspentOnThisBranch = false })
            .Grow(5);
        chain.Add(chain.BlockOn(chain.Tip, Chains.Spend(0, 1, chain.CoinOf(1))));
        Assert.Equal(
            BlockOutcome.Extended, chain.Add(chain.BlockOn(chain.Tip, Chains.Spend(1, 1, chain.CoinOf(1)))).Outcome);
        Assert.True(chain.Unspent.TotalAmount > chain.Height * 50.Bitcoins());
    }

    [Fact]
    public void A_transaction_may_spend_what_one_before_it_in_the_block_makes_but_not_one_after_it()
    {
        var first = Chains.Spend(0, 2, _chain.CoinOf(1));
        var second = Chains.Spend(0, 1, WalletCoin.Of(first, 1));
        Refused(BitcoinError.NotUnspent, _chain.BlockOn(_chain.Tip, second, first));
        Assert.Equal(BlockOutcome.Extended, _chain.Add(_chain.BlockOn(_chain.Tip, first, second)).Outcome);
    }

    [Fact]
    public void A_coinbase_must_mature()
    {
        Refused(BitcoinError.Immature, _chain.BlockOn(_chain.Tip, Chains.Spend(0, 1, _chain.CoinOf(5))));
        Assert.Equal(
            BlockOutcome.Extended,
            _chain.Add(_chain.BlockOn(_chain.Tip, Chains.Spend(0, 1, _chain.CoinOf(4)))).Outcome);
    }

    [Fact]
    public void A_transaction_cannot_pay_more_than_its_inputs_hold()
    {
        Refused(BitcoinError.NotEnough, _chain.BlockOn(_chain.Tip, Chains.Spend(-1, 1, _chain.CoinOf(1))));
        Refused(BitcoinError.Amount, _chain.BlockOn(_chain.Tip, Chains.Spend(50.Bitcoins() + 1, 1, _chain.CoinOf(1))));
    }

    [Fact]
    public void A_transaction_with_a_lock_time_waits_for_it()
    {
        Refused(BitcoinError.NotFinal, _chain.BlockOn(_chain.Tip, Locked(6)));
        Refused(BitcoinError.NotFinal, _chain.BlockOn(_chain.Tip, Locked(_chain.Tip.MedianTime)));
        Assert.Equal(BlockOutcome.Extended, _chain.Add(_chain.BlockOn(_chain.Tip, Locked(5))).Outcome);
        BitcoinTransaction Locked(uint time) => new(
            [new TxInput(_chain.CoinOf(1).OutPoint, BitcoinScript.Empty, 0)],
            [new TxOutput(1, Chains.Anybody)],
            lockTime: time);
    }

    [Fact]
    public void A_coinbase_with_a_lock_time_waits_for_it_too()
    {
        Refused(BitcoinError.NotFinal, Locked(6, 0));
        Refused(BitcoinError.NotFinal, Locked(_chain.Tip.MedianTime, 0));
        Assert.Equal(BlockOutcome.Extended, _chain.Add(Locked(5, 0)).Outcome);
        Assert.Equal(BlockOutcome.Extended, _chain.Add(Locked(100, TxInput.FinalSequence)).Outcome);

        BitcoinBlock Locked(uint time, uint sequence)
        {
            var block = _chain.BlockOn(_chain.Tip);
            var coinbase = block.Transactions[0];
            return _chain.Finish(block with
            {
                Transactions =
                    [coinbase with { LockTime = time, Inputs = [coinbase.Inputs[0] with { Sequence = sequence }] }],
            });
        }
    }

    [Fact]
    public void A_sequence_number_waits_for_blocks_or_for_seconds()
    {
        const uint time = 1 << 22;
        Refused(BitcoinError.NotFinal, _chain.BlockOn(_chain.Tip, Waiting(4, 3)));
        Refused(BitcoinError.NotFinal, _chain.BlockOn(_chain.Tip, Waiting(3, time | 100)));
        Assert.Equal(
            BlockOutcome.Extended, _chain.Add(_chain.BlockOn(_chain.Tip, Waiting(4, 2), Waiting(3, time | 1))).Outcome);
        BitcoinTransaction Waiting(int height, uint sequence) =>
            new(
                [new TxInput(_chain.CoinOf(height).OutPoint, BitcoinScript.Empty, sequence)],
                [new TxOutput(1, Chains.Anybody)],
                version: 2);
    }

    [Fact]
    public void A_signature_by_somebody_else_s_key_spends_nothing()
    {
        var (owner, thief) = (Chains.Key("owner"), Chains.Key("thief"));
        var paid = Chains.PayTo(StandardOutput.ToHashOf(owner.PublicKey), _chain.CoinOf(1));
        _chain.Add(_chain.BlockOn(_chain.Tip, paid));
        var good = Payment.Spend(WalletCoin.Of(paid, 0)).Pay(Chains.Anybody, 50.Bitcoins()).Sign(owner);
        var thiefs =
            WalletCoin.Of(paid, 0)
                with
            { Output = new TxOutput(50.Bitcoins(), StandardOutput.ToHashOf(thief.PublicKey)) };
        var stolen = Payment.Spend(thiefs).Pay(Chains.Anybody, 50.Bitcoins()).Sign(thief);

        Refused(BitcoinError.Script, _chain.BlockOn(_chain.Tip, stolen));
        var taking = new BlockChain(_chain.Rules with { ChecksScripts = false });
        foreach (var block in _chain.Blocks.Skip(1)) taking.Add(block.Block!);
        Assert.Equal(BlockOutcome.Extended, taking.Add(taking.BlockOn(taking.Tip, stolen)).Outcome);
        Assert.Equal(BlockOutcome.Extended, _chain.Add(_chain.BlockOn(_chain.Tip, good)).Outcome);
    }

    [Fact]
    public void A_block_on_one_that_is_not_valid_is_not_valid()
    {
        var bad = _chain.BlockOn(_chain.Tip, Chains.Spend(-1, 1, _chain.CoinOf(1)));
        var other = new BlockChain(_chain.Rules with { Subsidy = 100.Bitcoins() });
        Assert.Equal(BlockOutcome.Refused, _chain.Add(bad).Outcome);
        var marked = _chain.Find(bad.Hash)!;
        Assert.Equal(BitcoinError.NotEnough, marked.Fault!.Error);
        Refused(BitcoinError.InvalidParent, other.BlockOn(marked));
        Refused(BitcoinError.NotEnough, bad);
    }

    private static BitcoinTransaction With(BitcoinTransaction transaction, Witness witness) =>
        transaction with { Inputs = [transaction.Inputs[0] with { Witness = witness }] };

    private void Refused(BitcoinError error, BitcoinBlock block)
    {
        var (tip, height, total, count) = (_chain.Tip, _chain.Height, _chain.Unspent.TotalAmount, _chain.Unspent.Count);
        var change = _chain.Add(block);
        Assert.Equal((BlockOutcome.Refused, error), (change.Outcome, change.Fault?.Error));
        Assert.Equal(
            (tip, height, total, count, false),
            (_chain.Tip, _chain.Height, _chain.Unspent.TotalAmount, _chain.Unspent.Count, change.IsChanged));
        Assert.True(_chain.Unspent.HasSameOutputsAs(_chain.Rebuilt()));
    }
}
