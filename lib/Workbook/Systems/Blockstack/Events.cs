using Workbook.Sim;

namespace Workbook.Blockstack;

/// <summary>A user finds no file that it can trust.</summary>
internal sealed record VisitAbandoned(string Why) : TraceEvent
{
    public override string Text => $"gives up, because {Why}";
}
