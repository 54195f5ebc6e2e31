using Workbook.Crypto;
using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>A contract that is on the chain.</summary>
/// <param name="Contract">The contract that was deployed.</param>
/// <param name="Address">Its address on the chain.</param>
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
/// A user with a key, who signs transactions and submits them to a node. Amounts are in wei; see
/// <see cref="Ether"/>.
/// </summary>
[TypeFormatterSource]
public sealed class Wallet : IHasAddress, IDisplay
{
    /// <summary>The default gas limit of a call.</summary>
    public const ulong DefaultGas = 1_000_000;

    private readonly EthereumCluster _world;

    internal Wallet(EthereumCluster world, string name, PrivateKey key)
    {
        _world = world;
        Name = name;
        Key = key;
        Address = Address.Of(key.PublicKey);
    }

    /// <summary>The user's name in the notebook.</summary>
    public string Name { get; }

    /// <summary>The user's address, which is all that the chain knows about them.</summary>
    public Address Address { get; }

    /// <summary>
    /// The price that the user offers per gas, in wei. Miners run higher offers first.
    /// </summary>
    public UInt256 GasPrice { get; set; } = 10_000_000_000;

    /// <summary>The user's balance, in wei.</summary>
    public UInt256 Balance => _world.State.BalanceOf(Address);

    internal PrivateKey Key { get; }

    /// <summary>Puts a contract on the chain, and waits until it is there.</summary>
    /// <param name="pay">The contract's initial balance, in wei.</param>
    public DeployedContract Deploy(Contract contract, UInt256 pay = default)
    {
        ArgumentNullException.ThrowIfNull(contract);
        var receipt = _world.Send(Sign(to: null, contract.InitCode, pay));
        var address = receipt.Created ?? throw new EthereumException($"{contract.Name} could not be made: {receipt}.");
        return _world.RegisterContract(new DeployedContract(contract, address));
    }

    /// <summary>
    /// Calls a contract's function, and waits until all nodes have executed the call.
    /// </summary>
    /// <param name="function">The function's name.</param>
    /// <param name="first">Its first argument: a text, a number, or somebody with an
    /// address.</param>
    /// <param name="second">Its second argument.</param>
    /// <param name="third">Its third argument.</param>
    /// <param name="pay">The amount to send with the call, in wei.</param>
    /// <param name="gasLimit">The maximum gas that the call may use.</param>
    /// <exception cref="EthereumException">
    /// The node refuses the transaction. The message says why.
    /// </exception>
    public Receipt Call(
        DeployedContract contract,
        string function,
        object? first = null,
        object? second = null,
        object? third = null,
        UInt256 pay = default,
        ulong gasLimit = DefaultGas) =>
        _world.Send(Prepare(contract, function, first, second, third, pay, gasLimit));

    /// <summary>
    /// Makes a call like <see cref="Call"/>, and returns the tree of all the calls that it caused.
    /// </summary>
    /// <remarks>
    /// The tree comes from a trial run just before the call is mined. So a contract that reads its
    /// block's random number may take another path in the block.
    /// </remarks>
    /// <inheritdoc cref="Call"/>
    public CallTree CallAndTrace(
        DeployedContract contract,
        string function,
        object? first = null,
        object? second = null,
        object? third = null,
        UInt256 pay = default,
        ulong gasLimit = DefaultGas)
    {
        var transaction = Prepare(contract, function, first, second, third, pay, gasLimit);
        _world.Submit(transaction);
        var tree = _world.TraceCalls(transaction);
        var receipt = _world.AwaitReceipt(transaction);
        var isSamePath = (tree.Receipt!.Succeeded, tree.Receipt.GasUsed) == (receipt.Succeeded, receipt.GasUsed);
        tree.Caption = isSamePath
            ? $"{receipt}"
            : $"{receipt}. This tree is from a trial run: in its block, the call took another path.";
        return tree;
    }

    /// <summary>Makes a call like <see cref="Call"/>, and returns its answer.</summary>
    /// <returns>A text or a number, or else "no answer".</returns>
    public string CallForAnswer(DeployedContract contract, string function)
    {
        var output = Call(contract, function).Output;
        return output.Length == 0 ? "no answer" : Contract.FormatWord(output);
    }

    /// <summary>Pays somebody.</summary>
    /// <param name="to">The receiver.</param>
    /// <param name="amount">The amount, in wei.</param>
    /// <param name="gasLimit">
    /// The maximum gas. A payment to a contract runs that contract's program.
    /// </param>
    public Receipt Pay(IHasAddress to, UInt256 amount, ulong gasLimit = DefaultGas)
    {
        ArgumentNullException.ThrowIfNull(to);
        return _world.Send(Sign(to.Address, data: [], amount, gasLimit));
    }

    /// <summary>Builds and signs the transaction for a call, but does not send it.</summary>
    public Transaction Prepare(
        DeployedContract contract,
        string function,
        object? first = null,
        object? second = null,
        object? third = null,
        UInt256 pay = default,
        ulong gasLimit = DefaultGas)
    {
        ArgumentNullException.ThrowIfNull(contract);
        object?[] arguments = [first, second, third];
        var input = contract.Contract.EncodeCall(function, [.. arguments.OfType<object>()]);
        return Sign(contract.Address, input, pay, gasLimit);
    }

    /// <summary>Signs a transaction with the next nonce, but does not send it.</summary>
    public Transaction Sign(Address? to, byte[] data, UInt256 pay = default, ulong gasLimit = DefaultGas) =>
        Sign(to, data, pay, node: null, gasLimit);

    /// <summary>Signs a transaction with the next nonce that the given node would accept.</summary>
    internal Transaction Sign(Address? to, byte[] data, UInt256 pay, EthereumNode? node, ulong gasLimit = DefaultGas) =>
        new Transaction
        {
            ChainId = _world.ChainId,
            Nonce = _world.NextNonceOf(Address, node),
            MaxFee = GasPrice,
            GasLimit = gasLimit,
            To = to,
            Value = pay,
            Data = data,
        }.Sign(Key);

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(ToString());

    public override string ToString() => $"{Name} has {Ether.Format(Balance)}";
}
