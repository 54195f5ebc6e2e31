using Workbook.Cells;
using Workbook.Kernel.Notebooks;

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
        var protocolIndex = FindBlock(section.Protocol);
        var checkIndex = FindBlock(section.Check);
        if (protocolIndex < 0 || checkIndex < 0) return;

        var blocksBetween = blocks[(protocolIndex + 1)..checkIndex];
        var isOnlyProseBetween = blocksBetween.All(block => block is TextBlock { Level: null });
        if (!isOnlyProseBetween) return;

        var protocol = (CodeCellBlock)blocks[protocolIndex];
        protocol = protocol with { Html = recording.MarkKeyLine(protocol.Html), Workbench = ("code", "") };
        var check = (CodeCellBlock)blocks[checkIndex] with
        {
            Checks = section.Exercise is { } exercise ? (exercise.Id, "protocol") : null,
            IsInputFolded = true,
            IsOutputFolded = false,
            CheckedProtocolId = protocol.Id,
            Outputs = [recording.DescribeVerdicts()],
            Workbench = ("tests", "the check"),
        };
        blocks[protocolIndex] = new ProtocolBlock(protocol, check, file);
        blocks.RemoveAt(checkIndex);

        int FindBlock(Cell cell) => blocks.FindIndex(block =>
            block is CodeCellBlock { CanRun: true, IsInputRemoved: false } code && code.Id == PageIds.OfCell(cell.Id));
    }
}
