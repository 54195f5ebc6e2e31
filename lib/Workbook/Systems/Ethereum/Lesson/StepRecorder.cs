using Workbook.Draw;

namespace Workbook.Ethereum;

/// <summary>
/// Records each instruction that the machine runs, so that a reader can step through them.
/// </summary>
internal sealed class StepRecorder(EthereumCluster world)
{
    private const int MaxSteps = 5000;
    private const int MaxVisibleWords = 6;

    private readonly List<ReplayStep> _steps = [];
    private readonly List<string> _nodes = [];
    private readonly List<long> _gasBeforeStep = [];
    private readonly Dictionary<string, Dictionary<string, string>> _storageByNode = [];

    /// <summary>Records an instruction that is about to run.</summary>
    public void RecordStep(Frame frame, int depth)
    {
        if (_steps.Count >= MaxSteps) return;

        var call = frame.Call;
        var contractName = world.NameOf(call.Self) ?? "new contract";
        var node = depth > 1 ? $"{contractName} ({depth} deep)" : contractName;
        if (!_nodes.Contains(node)) _nodes.Add(node);
        _gasBeforeStep.Add(frame.Gas);

        var opcode = Assembly.NameOf(call.Code.PaddedBytes[frame.ProgramCounter]);
        var operand = call.Code.OperandAt(frame.ProgramCounter);
        var instruction = operand.IsEmpty ? opcode : $"{opcode} {AbbreviateWord(UInt256.Read(operand))}";
        var storage = TrackStorage(node, frame, opcode);

        _steps.Add(new ReplayStep(TimeSpan.Zero, instruction, node)
        {
            Changes =
            [
                new(node, "gas left", frame.Gas),
                new(node, "stack", ReplayView.List(FormatStack(frame))),
                new(node, "memory", ReplayView.List(FormatMemory(frame))),
                new(node, "storage", ReplayView.List(storage)),
            ],
            Source = FindSourceLine(frame),
            Landmarks = opcode is "SSTORE" or "SLOAD" or "CALL" or "REVERT" ? [opcode] : [],
        });
    }

    /// <summary>
    /// Builds the replay. An instruction's cost is the drop in gas until the next instruction.
    /// </summary>
    public Replay ToReplay(string title) => new(title, _nodes, _steps.Select(WithCost));

    private ReplayStep WithCost(ReplayStep step, int index)
    {
        var next = index + 1;
        if (next == _steps.Count || _steps[next].Node != step.Node) return step;

        var cost = _gasBeforeStep[index] - _gasBeforeStep[next];
        return step with { Text = $"{step.Text} costs {cost:N0}" };
    }

    private ReplaySource? FindSourceLine(Frame frame)
    {
        if (world.ContractAt(frame.Call.CodeAddress) is not { } contract) return null;

        var line = contract.LineOf(frame.ProgramCounter);
        var excerpt = line == 0 ? "(finds the function that is called)" : contract.Source.Split('\n')[line - 1].Trim();
        return new ReplaySource(contract.Name, Math.Max(1, line)) { Excerpt = excerpt };
    }

    private static IEnumerable<string> FormatStack(Frame frame)
    {
        var wordsFromTop = frame.Stack.Take(frame.StackHeight).Reverse();
        return wordsFromTop.Take(MaxVisibleWords).Select(word => AbbreviateWord(word));
    }

    private static IEnumerable<string> FormatMemory(Frame frame)
    {
        var words = frame.Memory.Take(frame.MemorySize).Chunk(32);
        return words.Take(MaxVisibleWords).Select(word => AbbreviateWord(UInt256.Read(word)));
    }

    /// <summary>
    /// The slots that this call has written, as they will be after this instruction.
    /// </summary>
    private IEnumerable<string> TrackStorage(string node, Frame frame, string opcode)
    {
        _storageByNode.TryAdd(node, []);
        var valueBySlot = _storageByNode[node];
        if (opcode == "SSTORE" && frame.StackHeight >= 2)
        {
            var slot = AbbreviateWord(frame.Stack[frame.StackHeight - 1]);
            var value = AbbreviateWord(frame.Stack[frame.StackHeight - 2]);
            valueBySlot[slot] = value;
        }

        return valueBySlot.Select(pair => $"{pair.Key}: {pair.Value}");
    }

    /// <summary>A word in a few letters: a text, a number, or the beginning of a hash.</summary>
    private static string AbbreviateWord(in UInt256 word)
    {
        if (word.BitLength <= 32) return word.ToString();

        var text = Contract.FormatWord(word.ToBytes());
        var isNumber = text.All(char.IsAsciiDigit);
        if (!isNumber) return $"“{text}”";

        var firstDigits = Convert.ToHexStringLower(word.ToShortBytes().AsSpan(0, 4));
        return $"0x{firstDigits}…";
    }
}
