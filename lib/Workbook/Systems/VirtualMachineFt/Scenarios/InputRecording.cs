using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// A recording of one side of a pair: the machine's initial state, and every input with its
/// instruction count. That is enough to rebuild the machine at any instruction, just as the backup
/// does from the log.
/// </summary>
/// <param name="node">The computer.</param>
/// <param name="machine">The running machine. The recording begins at its current state.</param>
public sealed class InputRecording(int pair, NodeId node, Cpu machine)
{
    private readonly Cpu _initialState = machine.Copy();
    private readonly List<LogEntry> _entries = [];
    private long? _finalInstruction;

    /// <summary>The pair.</summary>
    public int PairNumber => pair;

    /// <summary>The computer.</summary>
    public NodeId Node => node;

    /// <summary>The machine's inputs, and the points at which it produced output.</summary>
    public IReadOnlyList<LogEntry> Entries => _entries;

    /// <summary>The instruction count at which the recording begins.</summary>
    public long FirstInstruction => _initialState.Executed;

    /// <summary>The machine's instruction count now, or when it left the pair.</summary>
    public long LastInstruction => _finalInstruction ?? machine.Executed;

    /// <summary>Replays the recording from the beginning.</summary>
    internal Player CreatePlayer() => new(this);

    internal void Add(LogEntry entry) => _entries.Add(entry);

    internal void End() => _finalInstruction = machine.Executed;

    /// <summary>A machine that replays a recording.</summary>
    internal sealed class Player(InputRecording recording)
    {
        private readonly Cpu _cpu = recording._initialState.Copy();
        private int _nextEntry;

        /// <summary>
        /// The machine after that many instructions, with every input that came before the next
        /// instruction.
        /// </summary>
        public Cpu AdvanceTo(long instruction)
        {
            while (_nextEntry < recording._entries.Count)
            {
                var entry = recording._entries[_nextEntry];
                if (entry.At > instruction) break;
                _cpu.RunWithoutOutput(entry.At);

                // A clock reading belongs to the next instruction, which must not run yet.
                if (entry.Kind == EntryKind.Clock && entry.At == instruction) return _cpu;
                _cpu.Take(entry);
                _nextEntry++;
            }

            _cpu.RunWithoutOutput(instruction);
            return _cpu;
        }
    }
}
