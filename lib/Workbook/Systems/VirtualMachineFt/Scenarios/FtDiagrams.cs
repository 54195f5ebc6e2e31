using Workbook.Clusters;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>Draws both processors side by side.</summary>
public static class FtDiagrams
{
    private const double ColumnWidth = 10;
    private const double RightColumnStart = ColumnWidth + 0.5;

    /// <summary>
    /// Draws both processors side by side after the same instruction: around two inputs, and at the
    /// end. Cells that differ are red.
    /// </summary>
    /// <param name="pair">The computers.</param>
    /// <param name="first">
    /// Inputs before this instruction are skipped. By default, those before the first packet are.
    /// </param>
    /// <exception cref="ArgumentException">
    /// One of the machines has not reached that instruction.
    /// </exception>
    public static Story DrawLockStep(this FtCluster pair, long? first = null)
    {
        var sides = FindSides(pair);
        var end = sides.Min(side => side.LastInstruction);
        if (end == 0) throw new ArgumentException("The backup has replayed nothing yet: let more time pass.");

        var start = first ?? FindFirstPacket(sides, before: end);
        if (start > end)
            throw new ArgumentException($"Both machines have executed {end:N0} instructions; begin before that.");

        var inputs = from side in sides
                     from entry in side.Entries
                     where entry.Kind != EntryKind.Output && entry.At >= start && entry.At < end
                     select (entry.At, Clause: $"{side.Node} takes {FtExplanation.NameOf(entry)}");
        var clausesByInstruction = inputs.ToLookup(input => input.At, input => input.Clause);

        // With fewer than two inputs, the story shows plain instructions instead.
        var inputInstructions = clausesByInstruction.Select(group => group.Key).Order().ToList();
        var firstInput = inputInstructions.Count > 0 ? inputInstructions[0] : start;
        var secondInput = inputInstructions.Count > 1 ? inputInstructions[1] : firstInput + 1;
        long[] wantedInstructions = [firstInput - 1, firstInput, secondInput, end - 1];
        var frames = wantedInstructions
            .Select(instruction => Math.Clamp(instruction, sides[0].FirstInstruction, end))
            .Distinct()
            .Order()
            .Select(DrawFrame);

        var violation = FtJudge.CheckLockStep(sides);
        return new(violation?.Headline ?? "Both machines stay identical", [.. frames])
        {
            Subtitle = violation?.Property.Subtitle ?? "",
        };

        StoryFrame DrawFrame(long instruction, int frameIndex) =>
            new(WriteCaption(instruction, frameIndex), DrawSideBySide(sides, instruction))
            {
                IsWhereRuleActs = clausesByInstruction.Contains(instruction),
            };

        string WriteCaption(long instruction, int frameIndex)
        {
            var clauses = clausesByInstruction[instruction].Distinct();
            if (clauses.Any()) return $"{Words.List(clauses)}.";
            if (frameIndex == 0) return "The next input is about to arrive.";
            return instruction < end - 1 ? "Both execute one more instruction." : "Both run on to the end.";
        }
    }

    /// <summary>
    /// Records a run so that a reader can step through it. Returns null unless the whole trace is
    /// kept.
    /// </summary>
    internal static ReplayRecorder? CreateRecorder(FtCluster pair)
    {
        var traceLimit = pair.Run.Schedule.Trace ?? TraceLimit.Unlimited;
        if (traceLimit != TraceLimit.Unlimited) return null;
        return new ReplayRecorder(pair.Run, DescribeProcess).Landmark("role", "role");
    }

    /// <summary>
    /// Draws both processors, starting at the first input that only one of them took.
    /// </summary>
    internal static IReadOnlyList<StoryFrame> DrawDivergence(FtCluster pair)
    {
        var inputs = FindSides(pair).SelectMany(side => side.Entries).Where(entry => entry.Kind != EntryKind.Output);

        // An input that both machines took at the same instruction occurs twice, with equal texts.
        var unsharedInputs = inputs.GroupBy(entry => entry.ToString())
            .Where(group => group.Count() == 1)
            .Select(group => group.Single());
        var end = FindSides(pair).Min(side => side.LastInstruction);
        var firstInstruction = unsharedInputs.Select(entry => entry.At).Append(end).Min();
        return pair.DrawLockStep(firstInstruction).Frames;
    }

    private static IEnumerable<(string Field, ReplayView View)> DescribeProcess(Process process) => process switch
    {
        Hypervisor { Guest: { } guest } server =>
        [
            ("role", ReplayView.Text($"{server.Role}", (int)server.Role)),
            ("instructions", guest.Executed),
            ("held back", server.HeldOutputs),
            ("entries to replay", server.EntriesToReplay),
            .. FormatVariables(guest).Select(variable => (variable.Name, ReplayView.Text(variable.Value))),
        ],
        Hypervisor => [("role", ReplayView.Text("Spare", (int)FtRole.Spare))],
        FtClient client => [("requests", client.Requests), ("last answer", client.Answer)],
        SharedDisk disk =>
            [("flags", ReplayView.List(disk.WinnerByPair.Select(flag => $"pair {flag.Key}: {flag.Value}")))],
        _ => [],
    };

    /// <summary>The two recordings of the last pair that had both a primary and a backup.</summary>
    private static InputRecording[] FindSides(FtCluster pair)
    {
        var sides = pair.Recordings.GroupBy(side => side.PairNumber).Last(group => group.Count() == 2);
        return [.. sides.OrderBy(side => side.Node.Name)];
    }

    /// <summary>The instruction at which a side first took a packet; 0 if none did.</summary>
    private static long FindFirstPacket(InputRecording[] sides, long before) => sides
        .SelectMany(side => side.Entries)
        .Where(entry => entry.Kind == EntryKind.Packet && entry.At < before)
        .Select(entry => entry.At)
        .DefaultIfEmpty()
        .Min();

    private static StripDiagram DrawSideBySide(InputRecording[] sides, long instruction)
    {
        var leftHeading = DrawLeftCell(sides[0].Node.Name) with { Hue = 1 };
        var rightHeading = DrawRightCell(sides[1].Node.Name) with { Hue = 2 };
        List<Strip> rows = [new("", [leftHeading, rightHeading])];

        var leftFields = FormatFields(sides[0].CreatePlayer().AdvanceTo(instruction));
        var rightFields = FormatFields(sides[1].CreatePlayer().AdvanceTo(instruction));
        foreach (var (left, right) in leftFields.Zip(rightFields))
        {
            var accent = left == right ? Accent.Normal : Accent.Culprit;
            rows.Add(new(left.Name, [DrawLeftCell(left.Value, accent), DrawRightCell(right.Value, accent)]));
        }

        return new(FormattableString.Invariant($"After {instruction:N0} instructions"), rows);
    }

    private static StripCell DrawLeftCell(string label, Accent accent = Accent.Normal) =>
        new(0, ColumnWidth, label, Accent: accent);

    private static StripCell DrawRightCell(string label, Accent accent = Accent.Normal) =>
        new(RightColumnStart, RightColumnStart + ColumnWidth, label, Accent: accent);

    private static IEnumerable<(string Name, string Value)> FormatFields(Cpu cpu) =>
    [
        ("next", cpu.Next.Text),
        ("registers", FormatWords(cpu, Cpu.MemorySize, Cpu.RegisterCount)),
        .. FormatVariables(cpu),
    ];

    private static IEnumerable<(string Name, string Value)> FormatVariables(Cpu cpu) =>
        cpu.Program.Variables.Select(variable => (variable.Name, FormatWords(cpu, variable.Address, variable.Length)));

    private static string FormatWords(Cpu cpu, int start, int length) =>
        string.Join(' ', cpu.Words.Slice(start, length).ToArray());
}
