using Workbook.Cells;
using Workbook.Site.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>A protocol beside the run of its check.</summary>
/// <param name="Protocol">The protocol's cell.</param>
/// <param name="Check">The check's cell.</param>
/// <param name="File">The address of its <see cref="ProtocolRecording"/>.</param>
public sealed record ProtocolBlock(CodeCellBlock Protocol, CodeCellBlock Check, string File) : PageBlock
{
    /// <summary>
    /// Joins a section's two cells, and the text between them then follows both. They stay apart
    /// if one is folded away, or if a heading or a prediction separates them.
    /// </summary>
    internal static void JoinCells(
        List<PageBlock> blocks, ProtocolSection section, ProtocolRecording recording, string file)
    {
        var first = FindBlock(section.Protocol);
        var last = FindBlock(section.Check);
        if (first < 0 || last < 0) return;
        if (blocks[(first + 1)..last].Any(block => block is not TextBlock { Level: null })) return;

        var protocol = (CodeCellBlock)blocks[first];
        protocol = protocol with { Html = recording.MarkKeyLine(protocol.Html), Workbench = ("code", "") };
        var check = (CodeCellBlock)blocks[last] with
        {
            Checks = section.Exercise is { } exercise ? (exercise.Id, "protocol") : null,
            Hidden = true,
            IsOutputFolded = false,
            Judges = protocol.Id,
            Outputs = [recording.DescribeVerdicts()],
            Workbench = ("tests", "the check"),
        };
        blocks[first] = new ProtocolBlock(protocol, check, file);
        blocks.RemoveAt(last);

        int FindBlock(Cell cell) => blocks.FindIndex(block =>
            block is CodeCellBlock { CanRun: true, IsInputRemoved: false } code && code.Id == PageIds.OfCell(cell.Id));
    }
}
