using Workbook.Bitcoin;
using Workbook.Crypto;
using Workbook.Sim;

namespace Workbook.Tests.Bitcoin.Scripts;

/// <summary>Our code around NBitcoin: rules, steps, counts, and bytes from an attacker.</summary>
public sealed class ScriptTests
{
    private static readonly PrivateKey X = PrivateKey.FromText("X");
    private static readonly TxInput Input = new(new TxOutPoint(Hash256.DoubleSha256([1]), 0), BitcoinScript.Empty);
    private static readonly byte[] TaprootKey = X.PublicKey.ToBytes()[1..];

    [Theory]
    [InlineData("1 OP_CHECKLOCKTIMEVERIFY", ScriptRules.CheckLockTime, "UnsatisfiedLockTime")]
    [InlineData("1 OP_CHECKSEQUENCEVERIFY", ScriptRules.CheckSequence, "UnsatisfiedLockTime")]
    [InlineData("1 0 0 OP_CHECKMULTISIG", ScriptRules.NullDummy, "SigNullDummy")]
    [InlineData("1 1 OP_CHECKSIG OP_NOT", ScriptRules.StrictDer, "SigDer")]
    public void A_rule_refuses_what_was_allowed_without_it(string script, ScriptRules rule, string error)
    {
        Assert.Null(Check(Input, Parse(script), ScriptRules.Consensus & ~rule).Error);
        Assert.Equal(error, Check(Input, Parse(script), ScriptRules.Consensus).Error);
    }

    [Theory]
    [InlineData("764c")]
    [InlineData("7605aa")]
    public void A_push_that_lacks_its_bytes_is_not_shown_as_a_number(string hex) =>
        Assert.Equal("OP_DUP [cut off]", new BitcoinScript(Convert.FromHexString(hex)).ToString());

    [Fact]
    public void Anybody_could_spend_a_Taproot_coin_before_the_rule()
    {
        AssertUnchecked(Check(Input, BitcoinScript.Of(1, TaprootKey), ScriptRules.Witness));
        Assert.False(Check(Input, BitcoinScript.Of(1, TaprootKey), ScriptRules.Taproot).IsValid);
    }

    [Fact]
    public void A_witness_of_a_future_version_is_valid_but_is_not_passed_on()
    {
        Assert.True(Check(Input, BitcoinScript.Of(2, TaprootKey), ScriptRules.Consensus).IsValid);
        Assert.False(Check(Input, BitcoinScript.Of(2, TaprootKey), ScriptRules.Policy).IsValid);
    }

    [Fact]
    public void A_witness_program_without_a_meaning_is_reported_as_not_checked()
    {
        var taproot = BitcoinScript.Of(1, TaprootKey);
        var nested = Input with { ScriptSig = BitcoinScript.Of(taproot.ToBytes()) };

        AssertUnchecked(Check(Input, BitcoinScript.Of(2, TaprootKey), ScriptRules.Consensus));
        AssertUnchecked(Check(Input, BitcoinScript.Of(1, TaprootKey[..20]), ScriptRules.Consensus));
        AssertUnchecked(Check(nested, ToHashOf(taproot), ScriptRules.Consensus));
        Assert.Equal("The output may be spent.", Check(Input, BitcoinScript.Of(1), ScriptRules.Consensus).Reason);
    }

    [Theory]
    [InlineData("00", 0xc2, "DiscourageUpgradableTaprootVersion")]
    [InlineData("0050", 0xc0, "DiscourageOpSuccess")]
    [InlineData("5151ac", 0xc0, "DiscourageUpgradablePubKeyType")]
    [InlineData("51b3", 0xc0, "DiscourageUpgradableNops")]
    public void A_reserved_part_of_a_Taproot_script_is_reported_as_not_checked(string hex, byte version, string error)
    {
        var leaf = new NBitcoin.TapScript(NBitcoin.Script.FromHex(hex), (NBitcoin.TapLeafVersion)version);
        var key = new NBitcoin.TaprootInternalPubKey(TaprootKey).GetTaprootFullPubKey(leaf.LeafHash);
        byte[] control = [(byte)(version + (key.OutputKeyParity ? 1 : 0)), .. TaprootKey];
        var input = Input with { Witness = new(Hex.Parse(hex), control) };

        var verdict = Check(input, new(key.ScriptPubKey.ToBytes()), ScriptRules.Consensus);

        AssertUnchecked(verdict);
        Assert.Equal(error, verdict.IgnoredError);
    }

    [Fact]
    public void The_steps_show_the_stack_and_end_at_the_first_failure()
    {
        var coin = new WalletCoin(Input.Previous, new TxOutput(1, StandardOutput.ToHashOf(X.PublicKey)));
        var payment = Payment.Spend(coin).Pay(BitcoinScript.Of(1), 1).Sign(X);
        var steps = ScriptCheck.Of(payment, coin.Output).Steps;
        var foreign = new TxOutput(1, StandardOutput.ToKeyHash(new byte[20]));

        Assert.Equal([1, 2, 3, 3, 4, 2, 1], steps.Select(step => step.Stack.Count));
        Assert.Equal(Ripemd160.Hash160(X.PublicKey.ToBytes()), steps[3].Stack[^1]);
        Assert.Equal(("OP_CHECKSIG", "01"), (steps[^1].Operation, Hex.Of(steps[^1].Stack[0])));
        Assert.Equal("OP_EQUALVERIFY", ScriptCheck.Of(payment, foreign).Steps[^1].Operation);
        Assert.Throws<ArgumentException>(() => ScriptCheck.Of(payment with { Inputs = [Input, Input] }, foreign));
    }

    [Fact]
    public void Random_bytes_unlock_no_coin_and_throw_nothing()
    {
        var random = new Rng(1);
        BitcoinScript[] outputs =
        [
            StandardOutput.To(X.PublicKey), StandardOutput.ToHashOf(X.PublicKey),
            StandardOutput.ToWitnessOf(X.PublicKey), BitcoinScript.Of(0, TaprootKey), BitcoinScript.Of(1, TaprootKey),
            ToHashOf(StandardOutput.To(X.PublicKey)),
        ];
        int[] sizes = [0, 1, 2, 3, 33, 64, 65];
        for (var round = 0; round < 1_000; round++)
        {
            var items = Enumerable.Range(0, random.Next(4)).Select(_ => (ReadOnlyMemory<byte>)Bytes());
            var input = random.Chance(0.5) ? Input with { ScriptSig = new BitcoinScript(Bytes()) }
                : Input with { Witness = new Witness(items) };
            Assert.All(outputs, output => Assert.False(Check(input, output, ScriptRules.Consensus).IsValid));
            Assert.NotEmpty(Check(input, new BitcoinScript(Bytes()), ScriptRules.Consensus).Reason);
        }

        byte[] Bytes() =>
            [.. Enumerable.Range(0, sizes[random.Next(sizes.Length)]).Select(_ => (byte)random.Next(256))];
    }

    [Theory]
    [InlineData("6a02abcd", "abcd")]
    [InlineData("6a", null)]
    [InlineData("6a03abcd", null)]
    [InlineData("6a02abcd76", null)]
    [InlineData("5102abcd", null)]
    public void Only_whole_pushes_after_OP_RETURN_are_data(string script, string? data) =>
        Assert.Equal(
            data, StandardOutput.ReadData(new BitcoinScript(Hex.Parse(script))) is { } found ? Hex.Of(found) : null);

    [Fact]
    public void Signature_checks_are_counted_before_anything_runs()
    {
        var (three, witness) = (Parse("3 OP_CHECKMULTISIG"), StandardOutput.ToWitnessOf(X.PublicKey));

        Assert.Equal(0, Cost(Input, StandardOutput.ToHashOf(X.PublicKey)));
        Assert.Equal(1, Cost(Input, witness));
        Assert.Equal(1, Cost(Input with { ScriptSig = BitcoinScript.Of(witness.ToBytes()) }, ToHashOf(witness)));
        Assert.Equal(12, Cost(Input with { ScriptSig = BitcoinScript.Of(0, three.ToBytes()) }, ToHashOf(three)));
        Assert.Equal(3, Cost(Input with { Witness = new(three.ToBytes()) }, BitcoinScript.Of(0, new byte[32])));
        Assert.Equal(0, Cost(Input with { Witness = new(three.ToBytes()) }, BitcoinScript.Of(1, TaprootKey)));
        Assert.Equal(80, SignatureCheckCost.Of(new([Input], [new(1, three)]), new TxOutput(1, BitcoinScript.Empty)));
        Assert.Throws<ArgumentException>(() => SignatureCheckCost.Of(Spend(Input)));

        static long Cost(TxInput input, BitcoinScript spent) =>
            SignatureCheckCost.Of(Spend(input), new TxOutput(1, spent));
    }

    private static void AssertUnchecked(ScriptVerdict verdict)
    {
        Assert.True(verdict.IsValid);
        Assert.StartsWith("Not checked", verdict.Reason);
    }

    private static BitcoinScript Parse(string text) => new(new NBitcoin.Script(text).ToBytes());

    private static BitcoinScript ToHashOf(BitcoinScript redeem) =>
        BitcoinScript.Of(Opcode.OP_HASH160, Ripemd160.Hash160(redeem.Span), Opcode.OP_EQUAL);

    private static BitcoinTransaction Spend(TxInput input) => new([input], [new TxOutput(1, BitcoinScript.Empty)]);

    private static ScriptVerdict Check(TxInput input, BitcoinScript spent, ScriptRules rules) =>
        ScriptCheck.Of(Spend(input), new TxOutput(1, spent), rules);
}
