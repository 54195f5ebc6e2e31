using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

internal enum Op
{
    Set,
    Add,
    Sub,
    Load,
    Store,
    Jump,
    JumpIfZero,
    JumpIfNegative,
    Wait,
    Return,
    Clock,
    Send,
    Read,
    Write,
}

/// <summary>
/// An instruction. Its operands are indexes into the machine's words, or into the program for a
/// jump.
/// </summary>
internal readonly record struct Instruction(Op Op, int A, int B, int Index, int Line, string Text)
{
    public override string ToString() => Text;
}

/// <summary>A program for <see cref="Cpu"/>. A string converts to a program implicitly.</summary>
[TypeFormatterSource]
public sealed record GuestProgram : IDisplay
{
    private readonly SortedList<int, string> _names;
    private readonly int _own;

    internal GuestProgram(
        string text,
        Instruction[] code,
        int[] words,
        SortedList<int, string> names,
        int own,
        int? timer,
        int? packet) =>
        (Text, Code, Words, _names, _own, Timer, Packet) = (text, code, words, names, own, timer, packet);

    /// <summary>The program as it was written.</summary>
    public string Text { get; }

    /// <summary>
    /// Checks the clients' history against the program's property. Returns the violation or null,
    /// and whether the checker gave up.
    /// </summary>
    internal Func<History, (Violation? Violation, bool GaveUp)> CheckProperty { get; init; } = _ => (null, false);

    internal Instruction[] Code { get; }

    /// <summary>The initial values of the machine's words.</summary>
    internal int[] Words { get; }

    /// <summary>The timer interrupt's handler; null when the program ignores ticks.</summary>
    internal int? Timer { get; }

    /// <summary>The packet interrupt's handler; null when the program ignores packets.</summary>
    internal int? Packet { get; }

    /// <summary>
    /// The program's variables, each with its name, its address and its number of words.
    /// </summary>
    internal IEnumerable<(string Name, int Place, int Count)> Own
    {
        get
        {
            int[] places = [.. _names.Keys.Where(place => place < _own), _own];
            for (var index = 0; index + 1 < places.Length; index++)
                yield return (_names[places[index]], places[index], places[index + 1] - places[index]);
        }
    }

    /// <summary>Parses a program.</summary>
    /// <param name="text">
    /// One instruction per line: <c>main: load a value ; a remark</c>. The folder's README lists
    /// all instructions.
    /// </param>
    /// <exception cref="FormatException">
    /// The text has an error, such as an unknown instruction or label. The message names the line
    /// and says what to do.
    /// </exception>
    public static GuestProgram Parse(string text) => new Assembler(text).Assemble();

    public static implicit operator GuestProgram(string text) => Parse(text);

    /// <summary>
    /// The program's name for one of the machine's words: <c>value</c>, <c>packet+1</c>,
    /// <c>register a</c>.
    /// </summary>
    internal string NameOf(int place)
    {
        if (place >= Cpu.MemorySize) return $"register {(char)('a' + place - Cpu.MemorySize)}";
        if (place >= _own && place is < Cpu.PacketIn or >= Cpu.DiskBlock + Cpu.PacketSize) return $"word {place}";
        var known = _names.Keys.Last(begin => begin <= place);
        return place == known ? _names[known] : $"{_names[known]}+{place - known}";
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => MimeBundle.Text(Text);

    public override string ToString() => Text;
}
