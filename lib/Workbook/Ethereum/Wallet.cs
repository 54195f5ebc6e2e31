using Workbook.Draw;
using Workbook.Parts.Keys;

namespace Workbook.Ethereum;

/// <summary>A contract that is on the chain.</summary>
/// <param name="Contract">What it was made of.</param>
/// <param name="Address">Where it is.</param>
[TypeFormatterSource]
public sealed record DeployedContract(Contract Contract, Address Address) : IHasAddress, IDisplay
{
    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    /// <summary>The contract's program, which nobody can change any more.</summary>
    public Code Code => Contract.Code;

    public override string ToString() => $"{Contract.Name} at {Address}";
}

/// <summary>
/// Somebody with a key, who signs transactions and hands them to a node. Amounts are in wei;
/// <see cref="Ether"/> helps.
/// </summary>
[TypeFormatterSource]
public sealed class Wallet : IHasAddress, IDisplay
{
    /// <summary>How much gas a call may use where nothing is said.</summary>
    public const ulong UsualGas = 1_000_000;

    private readonly World _world;

    internal Wallet(World world, string name, PrivateKey key) =>
        (_world, Name, Key, Address) = (world, name, key, Address.Of(key.PublicKey));

    /// <summary>What the notebook calls them.</summary>
    public string Name { get; }

    /// <summary>The user's address, which is all that the chain knows about them.</summary>
    public Address Address { get; }

    /// <summary>What they pay for each gas, in wei. Whoever pays more comes first.</summary>
    public UInt256 GasPrice { get; set; } = 10_000_000_000;

    /// <summary>How much they have, in wei.</summary>
    public UInt256 Balance => _world.State.BalanceOf(Address);

    internal PrivateKey Key { get; }

    /// <summary>Puts a contract on the chain, and waits until it is there.</summary>
    /// <param name="contract">The contract.</param>
    /// <param name="pay">What it has in the beginning.</param>
    public DeployedContract Deploy(Contract contract, UInt256 pay = default)
    {
        ArgumentNullException.ThrowIfNull(contract);
        var receipt = _world.Send(Sign(null, contract.InitCode, pay));
        return _world.Named(new DeployedContract(
            contract,
            receipt.Created ?? throw new EthereumException($"{contract.Name} could not be made: {receipt}.")));
    }

    /// <summary>
    /// Calls a contract's function, and waits until all nodes have executed the call.
    /// </summary>
    /// <param name="contract">The contract.</param>
    /// <param name="function">The function's name.</param>
    /// <param name="first">Its first argument: a text, a number, or somebody with an
    /// address.</param>
    /// <param name="second">Its second one.</param>
    /// <param name="third">Its third one.</param>
    /// <param name="pay">What is sent along, in wei.</param>
    /// <param name="gasLimit">How much gas it may use.</param>
    /// <exception cref="EthereumException">No node takes it; the message says why.</exception>
    public Receipt Call(
        DeployedContract contract,
        string function,
        object? first = null,
        object? second = null,
        object? third = null,
        UInt256 pay = default,
        ulong gasLimit = UsualGas) => _world.Send(Prepare(contract, function, first, second, third, pay, gasLimit));

    /// <summary>Pays somebody.</summary>
    /// <param name="to">Who gets it.</param>
    /// <param name="amount">How much, in wei.</param>
    /// <param name="gasLimit">How much gas it may use: a contract can have a program for that,
    /// too.</param>
    public Receipt Pay(IHasAddress to, UInt256 amount, ulong gasLimit = UsualGas)
    {
        ArgumentNullException.ThrowIfNull(to);
        return _world.Send(Sign(to.Address, [], amount, gasLimit));
    }

    /// <summary>Builds and signs the transaction for a call, but does not send it.</summary>
    public Transaction Prepare(
        DeployedContract contract,
        string function,
        object? first = null,
        object? second = null,
        object? third = null,
        UInt256 pay = default,
        ulong gasLimit = UsualGas)
    {
        ArgumentNullException.ThrowIfNull(contract);
        object?[] arguments = [first, second, third];
        return Sign(
            contract.Address, contract.Contract.Input(function, [.. arguments.OfType<object>()]), pay, gasLimit);
    }

    /// <summary>Any transaction with the next nonce, signed and not sent yet.</summary>
    public Transaction Sign(Address? to, byte[] data, UInt256 pay = default, ulong gasLimit = UsualGas) =>
        Sign(to, data, pay, null, gasLimit);

    /// <summary>The same with the next nonce that a certain node would take.</summary>
    internal Transaction Sign(Address? to, byte[] data, UInt256 pay, EthereumNode? node, ulong gasLimit = UsualGas) =>
        new Transaction
        {
            ChainId = _world.ChainId,
            Nonce = _world.NextNonce(Address, node),
            MaxFee = GasPrice,
            GasLimit = gasLimit,
            To = to,
            Value = pay,
            Data = data,
        }.Sign(Key);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    public override string ToString() => $"{Name} has {Ether.Text(Balance)}";
}

/// <summary>Amounts of money, written as people do: <c>10.Ethers()</c>.</summary>
public static class Ether
{
    private static readonly UInt256 One = 1_000_000_000_000_000_000;

    /// <summary>So many ether in wei, of which one has 10¹⁸.</summary>
    public static UInt256 Ethers(this int count) => One * count;

    /// <inheritdoc cref="Ethers(int)"/>
    public static UInt256 Ethers(this double count) => (ulong)(count * 1e6) * (One / 1_000_000);

    /// <summary>An amount of wei in words.</summary>
    public static string Text(UInt256 wei) => !wei.IsZero && wei < 1_000_000_000 ? $"{wei} wei"
        : string.Create(System.Globalization.CultureInfo.InvariantCulture,
            $"{(double)(System.Numerics.BigInteger)wei / 1e18:#,0.####} ether");
}
