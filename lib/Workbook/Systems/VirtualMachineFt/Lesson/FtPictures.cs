using Workbook.Draw;

namespace Workbook.VirtualMachineFt;

/// <summary>Tables of a virtual machine's instructions and of its log.</summary>
public static class FtPictures
{
    private const int MaxInstructions = 100;

    /// <summary>An answer has the client's number, the request's number and one value.</summary>
    private const int AnswerLength = 3;

    /// <summary>
    /// Gives a machine a packet, and shows each instruction that it executes until it waits. The
    /// table lists at most 100 instructions, each with the changes it made.
    /// </summary>
    /// <param name="cpu">The machine. This call advances it.</param>
    /// <param name="packet">
    /// The packet's words: the client's number, the request's number, and any data.
    /// </param>
    public static Table ShowSteps(this Cpu cpu, params IReadOnlyList<int> packet)
    {
        var rows = new List<(long Number, string Instruction, string Changed)>();
        cpu.Run(cpu.Executed + MaxInstructions);
        var entry = new LogEntry(EntryKind.Packet, cpu.Executed, packet);
        if (cpu.CanTake(entry)) cpu.Take(entry);

        while (rows.Count < MaxInstructions)
        {
            var before = cpu.Copy();
            var stop = cpu.RunWithoutOutput(cpu.Executed + 1);
            if (stop != CpuStop.Reached) break;
            rows.Add((cpu.Executed, before.Next.Text, DescribeEffect(before, cpu)));
        }

        return Table.Of(
            "Instruction by instruction",
            rows,
            ("", row => row.Number),
            ("instruction", row => row.Instruction),
            ("what it changed", row => row.Changed));
    }

    /// <summary>The last entries that the primary has sent to its backup.</summary>
    public static Table ShowLog(this FtCluster pair, int last = 12)
    {
        // The primary has the longer recording of the newest pair.
        var primaryRecording = pair.Recordings.OrderBy(side => side.PairNumber).ThenBy(side => side.Entries.Count)
            .Last();
        return Table.Of(
            "The log",
            primaryRecording.Entries.TakeLast(last),
            ("after instruction", entry => entry.At),
            ("event", entry => $"{entry.Kind}"),
            ("data", entry => string.Join(' ', entry.Data)));
    }

    private static string DescribeEffect(Cpu before, Cpu after)
    {
        if (before.Next.Op == Op.Send)
        {
            var answer = after.Words.Slice(Cpu.PacketOut, AnswerLength).ToArray();
            return $"a packet leaves: {string.Join(' ', answer)}";
        }

        var changes = before.DifferencesTo(after).Where(change => change.Address is not null);
        return string.Join(", ", changes.Select(change => $"{change.Name}: {change.Value} → {change.OtherValue}"));
    }
}
