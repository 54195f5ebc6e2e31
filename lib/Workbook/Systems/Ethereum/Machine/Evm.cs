namespace Workbook.Ethereum;

/// <summary>The facts about the current block that programs can read.</summary>
public sealed record BlockContext
{
    /// <summary>The number of blocks before this one.</summary>
    public ulong Number { get; init; } = 1;

    /// <summary>Seconds since 1970.</summary>
    public ulong Time { get; init; }

    /// <summary>The account that receives the fees.</summary>
    public Address Coinbase { get; init; }

    /// <summary>The maximum gas for all of the block's transactions together.</summary>
    public long GasLimit { get; init; } = 30_000_000;

    /// <summary>
    /// The minimum price per gas, in wei. This part of a fee is burned (EIP-1559).
    /// </summary>
    public UInt256 BaseFee { get; init; }

    /// <summary>
    /// A random number. It is unknown long before the block, but every program in the block can
    /// read it.
    /// </summary>
    public UInt256 PrevRandao { get; init; }

    /// <summary>The chain's id, which prevents replaying a transaction on another chain.</summary>
    public ulong ChainId { get; init; } = 1;

    /// <summary>
    /// The blob gas used above the target, which sets the price of blobs (EIP-4844).
    /// </summary>
    public UInt256 ExcessBlobGas { get; init; }

    /// <summary>The hash of each of the last 256 blocks.</summary>
    public Func<ulong, UInt256> HashOf { get; init; } = _ => default;

    /// <summary>
    /// The price per blob gas is eˣ, where x is the excess divided by a constant. EIP-4844 computes
    /// it in whole numbers, from the Taylor series.
    /// </summary>
    internal UInt256 BlobBaseFee
    {
        get
        {
            // The EIP calls this constant BLOB_BASE_FEE_UPDATE_FRACTION.
            var denominator = new UInt256(3338477);
            var sum = default(UInt256);
            var term = denominator;
            for (ulong i = 1; !term.IsZero; i++)
            {
                sum += term;
                term = term * ExcessBlobGas / (denominator * i);
            }

            return sum / denominator;
        }
    }
}

/// <summary>
/// The Ethereum virtual machine. It runs a call, and all nested calls, on a state. Each running
/// call has a frame, and the interpreter works on the newest one. A nested call pushes a frame.
/// When that call ends, its caller resumes with the result. A failed call is rolled back first.
/// </summary>
/// <param name="state">The state that it changes.</param>
/// <param name="block">The facts about the block that programs can read.</param>
/// <param name="fork">The rules.</param>
internal sealed partial class Evm(WorldState state, BlockContext block, Fork fork)
{
    private const int MaxCallDepth = 1024;
    private const int MaxCodeSize = 24_576;

    /// <summary>No new contract may begin with this byte (EIP-3541).</summary>
    private const byte ReservedCodePrefix = 0xef;

    private readonly List<Frame> _frames = [];

    /// <summary>The nested call for which the newest frame has just been suspended.</summary>
    private Call? _nestedCall;

    /// <summary>The sender of the transaction.</summary>
    public Address Origin { get; init; }

    public UInt256 GasPrice { get; init; }

    public IReadOnlyList<UInt256> BlobHashes { get; init; } = [];

    /// <summary>Called before each instruction, with the number of running calls.</summary>
    public Action<Frame, int>? OnStep { get; init; }

    /// <summary>
    /// Called when a call begins (with a null result) and when it ends, with the call's depth.
    /// </summary>
    public Action<Call, int, CallResult?>? OnCall { get; init; }

    /// <summary>
    /// Whether a failed call is rolled back. Without this rule, its changes stay.
    /// </summary>
    public bool RevertsOnFailure { get; init; } = true;

    /// <summary>Runs a call to its end.</summary>
    public CallResult Run(Call call)
    {
        // The result of the call that has just ended; null while the newest frame has more to run.
        var result = BeginCall(call);
        while (true)
        {
            if (result is null)
            {
                var frame = _frames[^1];
                var exitReason = OnStep is null ? RunFrame<TracingOff>(frame) : RunFrame<TracingOn>(frame);
                result = exitReason == ExitReason.Suspended ? BeginCall(_nestedCall!) : EndCall(frame, exitReason);
            }

            if (result is not { } callResult) continue;
            if (_frames.Count == 0) return callResult;
            ResumeCaller(_frames[^1], callResult);
            result = null;
        }
    }

    /// <summary>
    /// Begins a call. Returns its result if it ends at once, or null if it has a frame to run.
    /// </summary>
    private CallResult? BeginCall(Call call)
    {
        var lacksFunds = call.MovesValue && state.BalanceOf(call.Caller) < call.Value;
        if (_frames.Count > MaxCallDepth || lacksFunds) return new(ExitReason.Reverted, call.Gas, Output: []);
        if (call.IsCreation)
        {
            var failure = BeginCreation(call);
            if (failure is not null) return failure;
        }

        var checkpoint = state.Checkpoint;
        if (call.IsCreation) state.CreateContract(call.Self);
        if (call.MovesValue) state.Transfer(call.Caller, call.Self, call.Value);
        OnCall?.Invoke(call, _frames.Count, null);

        if (!call.IsCreation && Precompiles.Find(call.CodeAddress) is { } precompile)
            return RunPrecompile(precompile, call, checkpoint);
        _frames.Add(new Frame(call, checkpoint));
        return null;
    }

    /// <summary>
    /// The creator's nonce rises and the address stays warm, even if the creation fails.
    /// </summary>
    private CallResult? BeginCreation(Call call)
    {
        var nonce = state.NonceOf(call.Caller);
        if (nonce == ulong.MaxValue) return new(ExitReason.Reverted, call.Gas, []);
        state.SetNonce(call.Caller, nonce + 1);
        state.WarmUp(call.Self);

        var isAddressTaken = state.NonceOf(call.Self) != 0
            || state.CodeOf(call.Self).Length > 0
            || state.StorageOf(call.Self).Count > 0;
        return isAddressTaken ? CallResult.Halted : null;
    }

    private CallResult RunPrecompile(Precompile precompile, Call call, int checkpoint)
    {
        var gasLeft = call.Gas - precompile.ComputeGas(call.Input);
        var output = gasLeft >= 0 ? precompile.Run(call.Input) : null;
        var result = output is null
            ? CallResult.Halted with { IsOutOfGas = gasLeft < 0 }
            : new CallResult(ExitReason.Stopped, gasLeft, output);
        if (result.ExitReason == ExitReason.Halted) state.RollBackTo(checkpoint);
        OnCall?.Invoke(call, _frames.Count, result);
        return result;
    }

    private CallResult EndCall(Frame frame, ExitReason exitReason)
    {
        var call = frame.Call;
        var output = frame.ReturnData;
        if (exitReason == ExitReason.Stopped && call.IsCreation)
        {
            var isValidCode = output.Length <= MaxCodeSize && output is not [ReservedCodePrefix, ..];
            if (isValidCode && frame.ChargeGas(GasCosts.DeployedByte * output.Length))
                state.SetCode(call.Self, new Code(output));
            else
                exitReason = ExitReason.Halted;
        }

        if (exitReason != ExitReason.Stopped && RevertsOnFailure) state.RollBackTo(frame.Checkpoint);
        _frames.RemoveAt(_frames.Count - 1);
        frame.ReleaseBuffers();

        var result = exitReason switch
        {
            ExitReason.Halted => CallResult.Halted with { IsOutOfGas = frame.Gas < 0 },
            ExitReason.Stopped when call.IsCreation =>
                new(exitReason, frame.Gas, Output: [], CreatedAddress: call.Self),
            _ => new(exitReason, frame.Gas, output),
        };
        OnCall?.Invoke(call, _frames.Count, result);
        return result;
    }

    /// <summary>Resumes the caller with the call's status, output and remaining gas.</summary>
    private void ResumeCaller(Frame frame, in CallResult result)
    {
        frame.Gas += result.GasLeft;
        frame.ReturnData = result.Output;

        // The status is 0 for a failure, and otherwise 1 or the new contract's address.
        var successStatus = result.CreatedAddress?.Word ?? 1;
        frame.Push(result.ExitReason == ExitReason.Stopped ? successStatus : UInt256.Zero);

        var (offset, size) = frame.OutputRange;
        if (size == 0) return;
        var output = result.Output.AsSpan(0, Math.Min(size, result.Output.Length));
        output.CopyTo(frame.Memory.AsSpan(offset));
    }
}
