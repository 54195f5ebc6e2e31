using System.Text.Json;

namespace Workbook.Site.Pages;

/// <summary>
/// All that the render tells a page about running its cells. <c>page-plan.js</c> and
/// <c>PageRun.cs</c> read it. Cells are numbered from 0, without the empty ones.
/// </summary>
/// <param name="RunsAllCells">
/// Whether a cell runs after all earlier ones. Our own lectures share nothing but names between
/// their cells, so they run only the cells that are needed.
/// </param>
/// <param name="Inputs">For each cell, the earlier cells on which its result depends.</param>
/// <param name="ThrowingCells">The cells whose error the author expects.</param>
/// <param name="TestCells">The cells that run a lab's tests, or a protocol's check.</param>
internal sealed record PagePlan(
    bool RunsAllCells,
    IReadOnlyList<IReadOnlyList<int>> Inputs,
    IReadOnlyList<int> ThrowingCells,
    IReadOnlyList<int> TestCells)
{
    /// <summary>The public path of the folder in which the cells run.</summary>
    public string Folder { get; init; } = "notebooks";

    /// <summary>The name of the pack with the course's own files. It may not exist.</summary>
    public string Pack { get; init; } = "";

    /// <summary>The cells that may use a file that the site does not publish.</summary>
    public IReadOnlyList<int> CellsLackingFiles { get; init; } = [];

    /// <summary>The cells of a lab's workbench.</summary>
    public IReadOnlyList<int> LabCells { get; init; } = [];

    /// <summary>The classes that those cells declare as they are published.</summary>
    public IReadOnlyList<string> SkeletonClasses { get; init; } = [];

    public string ToHtml() => "<script type=\"application/json\" data-plan>"
        + $"{JsonSerializer.Serialize(this, JsonSerializerOptions.Web)}</script>";
}
