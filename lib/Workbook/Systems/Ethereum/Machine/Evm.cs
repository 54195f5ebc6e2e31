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

    internal UInt256 BlobBaseFee
    {
        get
        {
            var (quotient, sum, part) = (new UInt256(3338477), default(UInt256), new UInt256(3338477));
            for (ulong i = 1; !part.IsZero; i++)
            {
                sum += part;
                part = part * ExcessBlobGas / (quotient * i);
            }

            return sum / quotient;
        }
    }
}

/// <summary>
/// The Ethereum virtual machine. It runs a call, and all nested calls, on a state.
/// </summary>
/// <param name="state">The state that it changes.</param>
/// <param name="block">The facts about the block that programs can read.</param>
/// <param name="fork">The rules.</param>
internal sealed partial class Evm(WorldState state, BlockContext block, Fork fork)
{
    private const int DeepestCall = 1024;
    private const int LargestCode = 24_576;

    private readonly List<Frame> _frames = [];
    private Call? _next;

    /// <summary>The sender of the transaction.</summary>
    public Address Origin { get; init; }

    public UInt256 GasPrice { get; init; }

    public IReadOnlyList<UInt256> BlobHashes { get; init; } = [];

    /// <summary>Called before each instruction.</summary>
    public Action<Frame, int>? Watch { get; init; }

    /// <summary>Called when a call begins and when it ends, with the call's depth.</summary>
    public Action<Call, int, CallResult?>? WatchCalls { get; init; }

    /// <summary>
    /// Whether a failed call is rolled back. Without this rule, its changes stay.
    /// </summary>
    public bool FallsBack { get; init; } = true;

    /// <summary>Runs a call to its end.</summary>
    public CallResult Run(Call call)
    {
        var result = Begin(call);
        while (true)
        {
            if (result is null)
            {
                var frame = _frames[^1];
                var ending = Watch is null ? Loop<Unwatched>(frame) : Loop<Watched>(frame);
                result = ending == Ending.Calls ? Begin(_next!) : End(frame, ending);
            }

            if (result is not { } ended) continue;
            if (_frames.Count == 0) return ended;
            Resume(_frames[^1], ended);
            result = null;
        }
    }

    /// <summary>
    /// Begins a call. Returns its result if it ends at once, or null if it has a frame to run.
    /// </summary>
    private CallResult? Begin(Call call)
    {
        if (_frames.Count > DeepestCall || (call.MovesValue && state.BalanceOf(call.Caller) < call.Value))
            return new(Ending.Reverted, call.Gas, []);
        if (call.IsCreation && BeginCreation(call) is { } failure) return failure;
        var mark = state.Mark;
        if (call.IsCreation) state.Create(call.Self);
        if (call.MovesValue) state.Move(call.Caller, call.Self, call.Value);
        WatchCalls?.Invoke(call, _frames.Count, null);
        if (!call.IsCreation && Precompiles.Find(call.From) is { } precompile)
            return RunPrecompile(precompile, call, mark);
        _frames.Add(new Frame(call, mark));
        return null;
    }

    /// <summary>
    /// The creator's nonce rises and the address stays warm, even if the creation fails.
    /// </summary>
    private CallResult? BeginCreation(Call call)
    {
        var nonce = state.NonceOf(call.Caller);
        if (nonce == ulong.MaxValue) return new(Ending.Reverted, call.Gas, []);
        state.SetNonce(call.Caller, nonce + 1);
        state.WarmUp(call.Self);
        var isTaken = state.NonceOf(call.Self) != 0
            || state.CodeOf(call.Self).Length > 0
            || state.StorageOf(call.Self).Count > 0;
        return isTaken ? new(Ending.Halted, 0, []) : null;
    }

    private CallResult RunPrecompile(Precompile precompile, Call call, int mark)
    {
        var rest = call.Gas - precompile.Price(call.Input);
        var result = rest >= 0 && precompile.Run(call.Input) is { } output
            ? new CallResult(Ending.Stopped, rest, output)
            : new(Ending.Halted, 0, []);
        if (result.Ending == Ending.Halted) state.FallBack(mark);
        WatchCalls?.Invoke(call, _frames.Count, result);
        return result;
    }

    private CallResult End(Frame frame, Ending ending)
    {
        var (call, output) = (frame.Call, frame.Returned);
        if (ending == Ending.Stopped && call.IsCreation)
        {
            if (output.Length > LargestCode || output is [0xef, ..] || !frame.Pay(200L * output.Length))
                ending = Ending.Halted;
            else
                state.SetCode(call.Self, new Code(output));
        }

        if (ending != Ending.Stopped && FallsBack) state.FallBack(frame.Mark);
        _frames.RemoveAt(_frames.Count - 1);
        frame.End();
        var isMade = call.IsCreation && ending == Ending.Stopped;
        var result = ending == Ending.Halted
            ? new CallResult(ending, 0, [])
            : new(ending, frame.Gas, isMade ? [] : output, isMade ? call.Self : null);
        WatchCalls?.Invoke(call, _frames.Count, result);
        return result;
    }

    /// <summary>Resumes the caller with the call's status, output and remaining gas.</summary>
    private void Resume(Frame frame, in CallResult result)
    {
        frame.Gas += result.Gas;
        frame.Returned = result.Output;
        frame.Push(result.Ending != Ending.Stopped ? default : result.Created?.Word ?? 1);
        var (at, size) = frame.Output;
        if (size > 0) result.Output.AsSpan(0, Math.Min(size, result.Output.Length)).CopyTo(frame.Memory.AsSpan(at));
    }
}
