using Workbook.VirtualMachineFt;

namespace Workbook.Tests.VirtualMachineFt;

/// <summary>The machine and its assembler.</summary>
public sealed class CpuTests
{
    [Fact]
    public void A_program_counts_a_request_and_sends_the_answer()
    {
        var cpu = new Cpu(Programs.Counter);
        Assert.Equal(CpuStop.Waits, cpu.Run(100));
        cpu.Take(new LogEntry(EntryKind.Packet, cpu.Executed, [2, 1]));

        Assert.Equal(CpuStop.NeedsIo, cpu.Run(100));
        Assert.Equal(14, cpu.Executed);
        Assert.Equal([2, 1, 11], cpu.ExecuteIo()!.Take(3));
        Assert.Equal(CpuStop.Waits, cpu.Run(100));
        Assert.Equal(18, cpu.Executed);
    }

    [Fact]
    public void Waiting_is_no_instruction() => Assert.Equal(0, Waited(new Cpu(Programs.Counter)).Executed);

    [Fact]
    public void Each_instruction_does_what_it_says()
    {
        var cpu = new Cpu("""
            x:      word 7 8
            main:   set a 1
                    load b x+a            ; 8
                    sub b 10              ; -2
                    jneg b below
                    set c 99
            below:  add b a               ; -1
                    add b a               ; 0
                    jzero b zero
                    set c 98
            zero:   store a x
                    set h 1000
                    load d x+h            ; addresses go round: 1000 is 40 of 64
            end:    jump end
            """);
        cpu.Run(50);

        Assert.Equal([1, 0, 0, 0, 0, 0, 0, 1000], cpu.Words[Cpu.MemorySize..].ToArray());
        Assert.Equal([1, 8], cpu.Words[..2].ToArray());
    }

    [Fact]
    public void A_disk_operation_ends_where_the_handler_waits()
    {
        var cpu = Waited(new Cpu(Programs.Ledger));
        cpu.Take(new LogEntry(EntryKind.Packet, 0, [1, 1]));
        cpu.Run(100);
        Assert.Null(cpu.ExecuteIo());
        Assert.Null(cpu.Busy!.Words);
        Assert.False(cpu.CanTake(new LogEntry(EntryKind.Packet, 0, [])));
        Assert.Equal(CpuStop.Waits, cpu.Run(100));
        cpu.Take(new LogEntry(EntryKind.Disk, 0, [10]));
        cpu.Run(100);
        cpu.ExecuteIo();
        Assert.Equal(11, cpu.Busy!.Words![0]);
    }

    [Theory]
    [InlineData(
        "main: set a 1\n mul a 3\n jump main", "Line 2: the machine has no instruction “mul”; it has set, add, ")]
    [InlineData("main: set a 1\n\n jump nowhere",
        "Line 3: it jumps to “nowhere”, and no instruction has that label; there are main.")]
    [InlineData("add a\njump x", "Line 1: “add” takes a register and a register or a number.")]
    [InlineData("set i 1\njump x", "Line 1: “i” is no register; they are a to h.")]
    [InlineData("set a 99999999999\njump x", "Line 1: “99999999999” is neither a register nor a number.")]
    [InlineData("main: load a hat\njump main", "Line 1: “hat” is no place in memory; names are packet, out, block")]
    [InlineData("main: jump main\nmain: jump main", "Line 2: there is a “main” already.")]
    [InlineData("a: jump a", "Line 1: “a” cannot be a label; take a word of two letters or more.")]
    [InlineData("x1: word\nmain: jump main", "Line 1: say what the words are at first: word 0.")]
    [InlineData("main: set a 1", "Line 1: nothing follows the last instruction; end with a jump or a return.")]
    [InlineData("main: jump main\nend:", "Line 2: nothing follows the label “end”.")]
    [InlineData("", "The program has no instruction; the shortest is “main: jump main”.")]
    public void An_error_in_a_program_names_its_line(string text, string sentence) =>
        Assert.StartsWith(
            sentence, Assert.Throws<FormatException>(() => GuestProgram.Parse(text)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("word 7\nmain: jump main", 0, "word 0")]
    [InlineData("word 7\nvalue: word 8\nmain: jump main", 0, "word 0")]
    [InlineData("word 7\nvalue: word 8\nmain: jump main", 1, "value")]
    public void Only_data_before_the_first_label_is_named_by_its_address(string text, int address, string name) =>
        Assert.Equal(name, GuestProgram.Parse(text).NameOf(address));

    [Fact]
    public void A_recording_has_the_machine_at_any_instruction()
    {
        var cpu = new Cpu(Programs.Spin);
        var recording = new InputRecording(1, "s1", cpu);
        cpu.Run(10);
        var tick = new LogEntry(EntryKind.Timer, 10, []);
        recording.Add(tick);
        cpu.Take(tick);
        cpu.Run(20);

        Assert.Equal("11 instructions, next: return", $"{recording.CreatePlayer().AdvanceTo(11)}");
        Assert.Empty(recording.CreatePlayer().AdvanceTo(20).DifferencesTo(cpu));
    }

    private static Cpu Waited(Cpu cpu)
    {
        Assert.Equal(CpuStop.Waits, cpu.Run(100));
        return cpu;
    }
}
