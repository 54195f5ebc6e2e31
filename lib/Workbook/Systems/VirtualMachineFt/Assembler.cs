using System.Globalization;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// Turns text into a program in two passes: the first places all labels, and the second reads the
/// instructions. Each error names its line.
/// </summary>
internal sealed class Assembler(string text)
{
    private const string DataDirective = "word";

    /// <summary>
    /// The operands of each instruction: r is a register, x a register or a number, m a memory
    /// address, and l a label.
    /// </summary>
    private static readonly Dictionary<string, (Op Op, string Operands)> InstructionSet = new()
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

    private readonly Dictionary<string, int> _targetByLabel = [];
    private readonly Dictionary<string, int> _addressByName = new()
    {
        ["packet"] = Cpu.PacketIn,
        ["out"] = Cpu.PacketOut,
        ["block"] = Cpu.DiskBlock,
    };
    private readonly List<int> _dataWords = [];
    private readonly List<int> _constants = [0];
    private readonly List<(string[] Words, int Line)> _instructions = [];
    private int _line;
    private int _lastLabelLine;

    public GuestProgram Assemble()
    {
        foreach (var line in text.ReplaceLineEndings("\n").Split('\n'))
        {
            _line++;
            ReadLine(SplitIntoWords(line));
        }

        CheckEnding();
        Instruction[] code = [.. _instructions.Select(source => ReadInstruction(source.Words, source.Line))];

        // The machine keeps its memory, its registers and the constants in one array.
        var words = new int[Cpu.MemorySize + Cpu.RegisterCount + _constants.Count];
        _dataWords.CopyTo(words);
        _constants.CopyTo(words, Cpu.MemorySize + Cpu.RegisterCount);

        var nameByAddress =
            new SortedList<int, string>(_addressByName.ToDictionary(name => name.Value, name => name.Key));
        return new GuestProgram(
            text, code, words, nameByAddress, _dataWords.Count, FindHandler("timer"), FindHandler("packet"));
    }

    private static string[] SplitIntoWords(string line)
    {
        var withoutComment = line.Split(';')[0];
        char[]? anyWhiteSpace = null;
        return withoutComment.Replace(":", ": ").Split(anyWhiteSpace, StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Rejects a program that could run past its last instruction.</summary>
    private void CheckEnding()
    {
        if (_instructions.Count == 0)
            throw new FormatException("The program has no instruction; the shortest is “main: jump main”.");

        _line = _instructions[^1].Line;
        if (_instructions[^1].Words[0] is not ("jump" or "return"))
            throw CreateError("nothing follows the last instruction; end with a jump or a return");

        _line = _lastLabelLine;
        foreach (var (label, target) in _targetByLabel)
        {
            if (target == _instructions.Count) throw CreateError($"nothing follows the label “{label}”");
        }
    }

    private int? FindHandler(string label) => _targetByLabel.TryGetValue(label, out var target) ? target : null;

    private void ReadLine(Span<string> words)
    {
        while (words.Length > 0 && words[0].EndsWith(':'))
        {
            var label = words[0][..^1];
            words = words[1..];
            DefineLabel(label, isData: words.Length > 0 && words[0] == DataDirective);
        }

        if (words.Length == 0) return;
        if (words[0] == DataDirective) AddData(words[1..]);
        else AddInstruction(words);
    }

    private void DefineLabel(string label, bool isData)
    {
        _lastLabelLine = _line;
        if (label.Length == 0 || ParseRegister(label) is not null || !char.IsLetter(label[0]))
            throw CreateError($"“{label}” cannot be a label; take a word of two letters or more");

        var symbols = isData ? _addressByName : _targetByLabel;
        if (symbols.ContainsKey(label)) throw CreateError($"there is a “{label}” already");
        symbols[label] = isData ? _dataWords.Count : _instructions.Count;
    }

    private void AddData(Span<string> values)
    {
        if (values.Length == 0) throw CreateError("say what the words are at first: word 0");
        foreach (var value in values)
        {
            var number = ParseNumber(value) ?? throw CreateError($"“{value}” is no whole number of 32 bits");
            _dataWords.Add(number);
        }

        if (_dataWords.Count > Cpu.PacketIn)
            throw CreateError($"a program has {Cpu.PacketIn} words of its own, and these are more");
    }

    private void AddInstruction(Span<string> words)
    {
        var mnemonic = words[0];
        if (!InstructionSet.TryGetValue(mnemonic, out var format))
        {
            var mnemonics = string.Join(", ", InstructionSet.Keys);
            throw CreateError($"the machine has no instruction “{mnemonic}”; it has {mnemonics}, and word for data");
        }

        if (words.Length != format.Operands.Length + 1)
            throw CreateError($"“{mnemonic}” takes {DescribeOperands(format.Operands)}");
        _instructions.Add((words.ToArray(), _line));
    }

    private Instruction ReadInstruction(string[] words, int line)
    {
        _line = line;
        var (op, operands) = InstructionSet[words[0]];
        var register = 0;
        var operand = 0;

        // An instruction without an index register adds the constant 0 to its address.
        var index = InternConstant(0);
        foreach (var (kind, word) in operands.Zip(words.Skip(1)))
        {
            switch (kind)
            {
                case 'r':
                    register = ParseRegister(word) ?? throw CreateError($"“{word}” is no register; they are a to h");
                    break;
                case 'x':
                    operand = ParseRegisterOrNumber(word);
                    break;
                case 'm':
                    (operand, index) = ParseAddress(word);
                    break;
                case 'l':
                    operand = ResolveLabel(word);
                    break;
            }
        }

        return new(op, register, operand, index, line, string.Join(' ', words));
    }

    private int ParseRegisterOrNumber(string word)
    {
        if (ParseRegister(word) is { } register) return register;
        if (ParseNumber(word) is { } number) return InternConstant(number);
        throw CreateError($"“{word}” is neither a register nor a number");
    }

    private int ResolveLabel(string label)
    {
        if (_targetByLabel.TryGetValue(label, out var target)) return target;

        var knownLabels = _targetByLabel.Count == 0 ? "none" : string.Join(", ", _targetByLabel.Keys);
        throw CreateError($"it jumps to “{label}”, and no instruction has that label; there are {knownLabels}");
    }

    /// <summary>
    /// Parses a memory address: a sum of numbers, names and at most one register, such as
    /// <c>last+e</c>.
    /// </summary>
    private (int BaseAddress, int Index) ParseAddress(string word)
    {
        var baseAddress = 0;
        int? indexRegister = null;
        foreach (var part in word.Split('+'))
        {
            if (indexRegister is null && ParseRegister(part) is { } register) indexRegister = register;
            else baseAddress += ParseNumber(part) ?? ResolveName(part);
        }

        return (baseAddress, indexRegister ?? InternConstant(0));
    }

    private int ResolveName(string name)
    {
        if (_addressByName.TryGetValue(name, out var address)) return address;

        var knownNames = string.Join(", ", _addressByName.Keys);
        throw CreateError($"“{name}” is no place in memory; names are {knownNames}, and of registers one can be added");
    }

    /// <summary>Returns a constant's index among the words, and adds it if it is new.</summary>
    private int InternConstant(int value)
    {
        if (!_constants.Contains(value)) _constants.Add(value);
        return Cpu.MemorySize + Cpu.RegisterCount + _constants.IndexOf(value);
    }

    /// <summary>
    /// A register's index among the machine's words; null if the word names none.
    /// </summary>
    private static int? ParseRegister(string word)
    {
        var isRegister = word.Length == 1 && char.IsBetween(word[0], 'a', 'h');
        return isRegister ? Cpu.MemorySize + (word[0] - 'a') : null;
    }

    private static int? ParseNumber(string word) =>
        int.TryParse(word, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;

    private static string DescribeOperands(string operands) =>
        operands.Length == 0 ? "nothing" : string.Join(" and ", operands.Select(DescribeOperand));

    private static string DescribeOperand(char kind) => kind switch
    {
        'r' => "a register",
        'x' => "a register or a number",
        'm' => "a place in memory",
        _ => "a label",
    };

    private FormatException CreateError(string problem) => new($"Line {_line}: {problem}.");
}
