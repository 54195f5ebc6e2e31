using System.Globalization;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// Turns text into a program in two passes: the first places all labels, and the second reads the
/// instructions. Each error names its line.
/// </summary>
internal sealed class Assembler(string text)
{
    private const string Data = "word";

    /// <summary>
    /// The operands of each instruction: r is a register, x a register or a number, m a memory
    /// address, and l a label.
    /// </summary>
    private static readonly Dictionary<string, (Op Op, string Operands)> Known = new()
    {
        ["set"] = (Op.Set, "rx"),
        ["add"] = (Op.Add, "rx"),
        ["sub"] = (Op.Sub, "rx"),
        ["load"] = (Op.Load, "rm"),
        ["store"] = (Op.Store, "rm"),
        ["jump"] = (Op.Jump, "l"),
        ["jzero"] = (Op.JumpIfZero, "rl"),
        ["jneg"] = (Op.JumpIfNegative, "rl"),
        ["wait"] = (Op.Wait, ""),
        ["return"] = (Op.Return, ""),
        ["clock"] = (Op.Clock, "r"),
        ["send"] = (Op.Send, ""),
        ["read"] = (Op.Read, "r"),
        ["write"] = (Op.Write, "r"),
    };

    private readonly Dictionary<string, int> _labels = [];
    private readonly Dictionary<string, int> _names = new()
    {
        ["packet"] = Cpu.PacketIn,
        ["out"] = Cpu.PacketOut,
        ["block"] = Cpu.DiskBlock,
    };
    private readonly List<int> _own = [];
    private readonly List<int> _constants = [0];
    private readonly List<(string[] Words, int Line)> _instructions = [];
    private int _line;
    private int _lastLabel;

    public GuestProgram Assemble()
    {
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n'))
        {
            _line++;
            ReadLine(line.Split(';')[0].Replace(":", ": ").Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries));
        }

        if (_instructions.Count == 0)
            throw new FormatException("The program has no instruction; the shortest is “main: jump main”.");
        _line = _instructions[^1].Line;
        if (_instructions[^1].Words[0] is not ("jump" or "return"))
            throw Wrong("nothing follows the last instruction; end with a jump or a return");
        _line = _lastLabel;
        if (_labels.FirstOrDefault(label => label.Value == _instructions.Count) is { Key: { } last })
            throw Wrong($"nothing follows the label “{last}”");
        Instruction[] code = [.. _instructions.Select(source => ReadInstruction(source.Words, source.Line))];
        var words = new int[Cpu.MemorySize + Cpu.RegisterCount + _constants.Count];
        _own.CopyTo(words);
        _constants.CopyTo(words, Cpu.MemorySize + Cpu.RegisterCount);
        var names = new SortedList<int, string>(_names.ToDictionary(name => name.Value, name => name.Key));
        return new GuestProgram(text, code, words, names, _own.Count, Handler("timer"), Handler("packet"));
    }

    private int? Handler(string label) => _labels.TryGetValue(label, out var begin) ? begin : null;

    private void ReadLine(Span<string> words)
    {
        while (words.Length > 0 && words[0].EndsWith(':'))
        {
            var label = words[0][..^1];
            words = words[1..];
            _lastLabel = _line;
            if (label.Length == 0 || Register(label) is not null || !char.IsLetter(label[0]))
                throw Wrong($"“{label}” cannot be a label; take a word of two letters or more");
            var isData = words.Length > 0 && words[0] == Data;
            if (!(isData ? _names : _labels).TryAdd(label, isData ? _own.Count : _instructions.Count))
                throw Wrong($"there is a “{label}” already");
        }

        if (words.Length == 0) return;
        if (words[0] == Data)
        {
            if (words.Length == 1) throw Wrong("say what the words are at first: word 0");
            foreach (var value in words[1..])
                _own.Add(Number(value) ?? throw Wrong($"“{value}” is no whole number of 32 bits"));
            if (_own.Count > Cpu.PacketIn)
                throw Wrong($"a program has {Cpu.PacketIn} words of its own, and these are more");
            return;
        }

        if (!Known.TryGetValue(words[0], out var known))
            throw Wrong(
                $"the machine has no instruction “{words[0]}”; it has {string.Join(", ", Known.Keys)}, and word for data");

        if (words.Length != known.Operands.Length + 1) throw Wrong($"“{words[0]}” takes {Operands(known.Operands)}");
        _instructions.Add((words.ToArray(), _line));
    }

    private Instruction ReadInstruction(string[] words, int line)
    {
        _line = line;
        var (op, operands) = Known[words[0]];
        var (a, b, index) = (0, 0, Constant(0));
        for (var place = 0; place < operands.Length; place++)
        {
            var word = words[place + 1];
            if (operands[place] == 'r') a = Register(word) ?? throw Wrong($"“{word}” is no register; they are a to h");
            if (operands[place] == 'x')
            {
                b = Register(word) ?? (Number(word) is { } number
                    ? Constant(number)
                    : throw Wrong($"“{word}” is neither a register nor a number"));
            }

            if (operands[place] == 'm') (b, index) = Memory(word);
            if (operands[place] == 'l' && !_labels.TryGetValue(word, out b))
                throw Wrong($"it jumps to “{word}”, and no instruction has that label; {Labels()}");
        }

        return new(op, a, b, index, line, string.Join(' ', words));
    }

    /// <summary>
    /// Parses a memory address: a sum of numbers, names and at most one register, such as
    /// <c>last+e</c>.
    /// </summary>
    private (int Place, int Index) Memory(string word)
    {
        var (place, index) = (0, Constant(0));
        foreach (var part in word.Split('+'))
        {
            if (Register(part) is { } register && index == Constant(0))
                index = register;
            else if (Number(part) is { } number)
                place += number;
            else if (_names.TryGetValue(part, out var named))
                place += named;
            else
                throw Wrong(
                    $"“{part}” is no place in memory; names are {string.Join(", ", _names.Keys)}, and of registers one can be added");
        }

        return (place, index);
    }

    private int Constant(int value)
    {
        if (!_constants.Contains(value)) _constants.Add(value);
        return Cpu.MemorySize + Cpu.RegisterCount + _constants.IndexOf(value);
    }

    private static int? Register(string word) => word is [>= 'a' and <= 'h'] ? Cpu.MemorySize + word[0] - 'a' : null;

    private static int? Number(string word) =>
        int.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string Labels() => _labels.Count == 0 ? "there are none" : $"there are {string.Join(", ", _labels.Keys)}";

    private static string Operands(string operands) =>
        operands.Length == 0 ? "nothing" : string.Join(" and ", operands.Select(kind => kind switch
        {
            'r' => "a register",
            'x' => "a register or a number",
            'm' => "a place in memory",
            _ => "a label",
        }));

    private FormatException Wrong(string what) => new($"Line {_line}: {what}.");
}
