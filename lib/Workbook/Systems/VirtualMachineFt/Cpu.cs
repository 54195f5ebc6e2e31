using System.Runtime.CompilerServices;

namespace Workbook.VirtualMachineFt;

/// <summary>The reason why a machine stopped executing.</summary>
public enum CpuStop
{
    /// <summary>It has executed the requested number of instructions.</summary>
    Reached,

    /// <summary>
    /// It is blocked until an interrupt has been handled or its disk operation has ended.
    /// </summary>
    Waits,

    /// <summary>
    /// Its next instruction needs the outside world: <c>clock</c>, <c>send</c>, <c>read</c> or
    /// <c>write</c>.
    /// </summary>
    NeedsIo,
}

/// <summary>A disk operation in progress. It is part of the machine's state.</summary>
/// <param name="At">
/// The machine's instruction count when the operation began, so later operations have higher
/// numbers.
/// </param>
/// <param name="Block">The block's number.</param>
/// <param name="Words">The words to write; null for a read.</param>
public sealed record DiskOperation(long At, int Block, IReadOnlyList<int>? Words);

/// <summary>
/// A machine small enough to read in full: registers <c>a</c> to <c>h</c>, 64 words of memory (all
/// 32 bits wide), and a separate program. Its next state depends only on its current state, until
/// an instruction needs the outside world. Then it stops, just as a virtual machine traps to its
/// hypervisor.
/// </summary>
public sealed class Cpu
{
    /// <summary>The memory address of the incoming packet, which has 8 words.</summary>
    public const int PacketIn = 16;

    /// <summary>The memory address of the outgoing packet, which has 8 words.</summary>
    public const int PacketOut = 24;

    /// <summary>The memory address of the disk block, which has 8 words.</summary>
    public const int DiskBlock = 32;

    internal const int MemorySize = 64;
    internal const int RegisterCount = 8;
    internal const int PacketSize = 8;

    private readonly Instruction[] _code;

    // One array holds the memory, then the registers, then the program's constants, so every
    // operand is an index into it.
    private readonly int[] _words;
    private int _programCounter;
    private int _returnAddress;

    /// <summary>Whether a handler has returned since the main program's last <c>wait</c>.</summary>
    private bool _hasHandledInterrupt;

    /// <summary>A machine that has executed nothing yet.</summary>
    public Cpu(GuestProgram program)
    {
        Program = program;
        _code = program.Code;
        _words = [.. program.Words];
    }

    private Cpu(Cpu other)
        : this(other.Program)
    {
        other._words.CopyTo(_words, 0);
        _programCounter = other._programCounter;
        _returnAddress = other._returnAddress;
        _hasHandledInterrupt = other._hasHandledInterrupt;
        InHandler = other.InHandler;
        Executed = other.Executed;
        Ticks = other.Ticks;
        Busy = other.Busy;
    }

    /// <summary>The program that the machine executes.</summary>
    public GuestProgram Program { get; }

    /// <summary>The number of instructions executed so far. Waiting does not count.</summary>
    public long Executed { get; private set; }

    /// <summary>The number of timer interrupts taken so far.</summary>
    public long Ticks { get; private set; }

    /// <summary>
    /// Whether the machine is in an interrupt handler. Other interrupts wait until the handler
    /// returns.
    /// </summary>
    public bool InHandler { get; private set; }

    /// <summary>The disk operation in progress; null when there is none.</summary>
    public DiskOperation? Busy { get; private set; }

    /// <summary>Whether the machine is blocked until its disk operation ends.</summary>
    public bool WaitsForDisk =>
        Busy is not null && (Next.UsesDisk || (Next.Op == Op.Wait && InHandler));

    /// <summary>The next instruction.</summary>
    internal Instruction Next => _code[_programCounter];

    /// <summary>Its memory and its registers.</summary>
    internal ReadOnlySpan<int> Words => _words.AsSpan(0, MemorySize + RegisterCount);

    /// <summary>Copies the machine at its current instruction.</summary>
    public Cpu Copy() => new(this);

    /// <summary>
    /// Runs until the machine has executed the given total number of instructions, or cannot
    /// continue by itself.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public CpuStop Run(long until)
    {
        var words = _words;
        while (Executed < until)
        {
            ref readonly var instruction = ref _code[_programCounter];
            var nextAddress = _programCounter + 1;
            switch (instruction.Op)
            {
                case Op.Set:
                    words[instruction.A] = words[instruction.B];
                    break;
                case Op.Add:
                    words[instruction.A] += words[instruction.B];
                    break;
                case Op.Sub:
                    words[instruction.A] -= words[instruction.B];
                    break;
                case Op.Load:
                    words[instruction.A] = words[AddressOf(instruction)];
                    break;
                case Op.Store:
                    words[AddressOf(instruction)] = words[instruction.A];
                    break;
                case Op.Jump:
                    nextAddress = instruction.B;
                    break;
                case Op.JumpIfZero:
                    if (words[instruction.A] == 0) nextAddress = instruction.B;
                    break;
                case Op.JumpIfNegative:
                    if (words[instruction.A] < 0) nextAddress = instruction.B;
                    break;

                // In a handler, wait waits for the disk. In the main program, for an interrupt.
                case Op.Wait when InHandler:
                    if (Busy is not null) return CpuStop.Waits;
                    break;
                case Op.Wait:
                    if (!_hasHandledInterrupt) return CpuStop.Waits;
                    _hasHandledInterrupt = false;
                    break;
                case Op.Return:
                    nextAddress = _returnAddress;
                    InHandler = false;
                    _hasHandledInterrupt = true;
                    break;
                default:
                    return WaitsForDisk ? CpuStop.Waits : CpuStop.NeedsIo;
            }

            _programCounter = nextAddress;
            Executed++;
        }

        return CpuStop.Reached;
    }

    /// <summary>
    /// Runs like <see cref="Run"/>, but discards all output: packets are dropped, and disk
    /// operations never reach a disk. It stops before a <c>clock</c>.
    /// </summary>
    public CpuStop RunWithoutOutput(long until)
    {
        while (true)
        {
            var stop = Run(until);
            if (stop != CpuStop.NeedsIo || Next.Op == Op.Clock) return stop;
            ExecuteIo();
        }
    }

    /// <summary>
    /// Executes the next instruction, which must be <c>send</c>, <c>read</c> or <c>write</c>.
    /// </summary>
    /// <returns>
    /// The outgoing packet; null for a disk operation, which is then in <see cref="Busy"/>.
    /// </returns>
    /// <exception cref="InvalidOperationException">
    /// The next instruction is of another kind.
    /// </exception>
    public IReadOnlyList<int>? ExecuteIo()
    {
        var instruction = Next;
        if (instruction.Op is not (Op.Send or Op.Read or Op.Write))
            throw new InvalidOperationException($"“{instruction}” asks nothing of anybody; execute it by Run.");

        if (instruction.UsesDisk)
        {
            var wordsToWrite = instruction.Op == Op.Write ? ReadBuffer(DiskBlock) : null;
            Busy = new DiskOperation(Executed, _words[instruction.A], wordsToWrite);
        }

        _programCounter++;
        Executed++;
        return instruction.Op == Op.Send ? ReadBuffer(PacketOut) : null;
    }

    /// <summary>Whether the log entry's event can happen at the current instruction.</summary>
    public bool CanTake(LogEntry entry) => entry.Kind switch
    {
        EntryKind.Timer or EntryKind.Packet => !InHandler,
        EntryKind.Disk => WaitsForDisk,
        EntryKind.Clock => Next.Op == Op.Clock,
        EntryKind.Output => Next.Op is Op.Send or Op.Write,
        _ => true,
    };

    /// <summary>
    /// Delivers an input between two instructions: an interrupt with its data, the end of a disk
    /// operation, or the time.
    /// </summary>
    public void Take(LogEntry entry)
    {
        switch (entry.Kind)
        {
            case EntryKind.Timer:
                Ticks++;
                EnterHandler(Program.TimerHandler);
                break;
            case EntryKind.Packet:
                WriteBuffer(PacketIn, entry.Data);
                EnterHandler(Program.PacketHandler);
                break;
            case EntryKind.Disk:
                WriteBuffer(DiskBlock, entry.Data);
                Busy = null;
                break;
            case EntryKind.Clock:
                _words[Next.A] = entry.Data[0];
                _programCounter++;
                Executed++;
                break;
            case EntryKind.Word:
                var address = entry.Data[0];
                _words[address] = entry.Data[1];
                break;
        }
    }

    /// <summary>
    /// The differences between two machines, each with its name and both values. A difference in
    /// memory or a register also has the index of that word.
    /// </summary>
    internal IEnumerable<Difference> DifferencesTo(Cpu other)
    {
        for (var address = 0; address < MemorySize + RegisterCount; address++)
        {
            if (_words[address] != other._words[address])
                yield return new(Program.NameOf(address), $"{_words[address]}", $"{other._words[address]}", address);
        }

        if (_programCounter != other._programCounter)
            yield return new("the next instruction", $"“{Next}”", $"“{other.Next}”");
        if (_returnAddress != other._returnAddress && InHandler)
        {
            yield return new(
                "the way back from the handler", $"“{_code[_returnAddress]}”", $"“{_code[other._returnAddress]}”");
        }

        if (Ticks != other.Ticks) yield return new("the number of ticks", $"{Ticks}", $"{other.Ticks}");
    }

    /// <summary><c>68 instructions, next: wait</c></summary>
    public override string ToString() => FormattableString.Invariant($"{Executed:N0} instructions, next: {Next}");

    private void EnterHandler(int? handler)
    {
        if (handler is null) return;
        _returnAddress = _programCounter;
        _programCounter = handler.Value;
        InHandler = true;
    }

    /// <summary>The address of a load or store. It wraps around at the memory's end.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private int AddressOf(in Instruction access) => (access.B + _words[access.Index]) & (MemorySize - 1);

    private void WriteBuffer(int address, IReadOnlyList<int> data)
    {
        for (var word = 0; word < data.Count && word < PacketSize; word++) _words[address + word] = data[word];
    }

    private int[] ReadBuffer(int address) => _words[address..(address + PacketSize)];

    internal sealed record Difference(string Name, string Value, string OtherValue, int? Address = null);
}
