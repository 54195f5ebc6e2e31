using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running.Packages;

/// <summary>
/// Restores the packages of all cells of a notebook ahead, while the first cells run. Each cell's
/// packages are restored together with those of the cells before, so that one version of everything
/// fits them all.
/// </summary>
internal sealed class RestorePlan
{
    private readonly Dictionary<string, Task<RestoreResult>> _resultsByCellId = [];

    internal RestorePlan(IReadOnlyList<Cell> cells, PackageRestore restore, CancellationToken cancellationToken)
    {
        var earlierPackages = Task.FromResult<IReadOnlyList<PackageDirective>>([]);
        foreach (var cell in cells)
        {
            if (PackageDirective.FindAll(cell.Source) is not { Count: > 0 } packages) continue;
            NamesByCellId[cell.Id] = string.Join(", ", packages);
            var result = RestoreAsync(earlierPackages, packages, restore, cancellationToken);
            _resultsByCellId[cell.Id] = result;
            earlierPackages = AppendIfRestoredAsync(earlierPackages, packages, result);
        }
    }

    /// <summary>The packages that a cell asks for, by the cell's id.</summary>
    internal Dictionary<string, string> NamesByCellId { get; } = [];

    /// <summary>The result of restoring a cell's packages; null when it asks for none.</summary>
    internal Task<RestoreResult>? For(Cell cell) => _resultsByCellId.GetValueOrDefault(cell.Id);

    /// <summary>Waits until all restores have ended, successfully or not.</summary>
    internal async Task WaitForAllAsync() =>
        await ((Task)Task.WhenAll(_resultsByCellId.Values)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task<RestoreResult> RestoreAsync(
        Task<IReadOnlyList<PackageDirective>> earlierPackages,
        IReadOnlyList<PackageDirective> packages,
        PackageRestore restore,
        CancellationToken cancellationToken)
    {
        var earlier = await earlierPackages;
        return await restore.RestoreAsync([.. earlier, .. packages], cancellationToken);
    }

    private static async Task<IReadOnlyList<PackageDirective>> AppendIfRestoredAsync(
        Task<IReadOnlyList<PackageDirective>> earlierPackages,
        IReadOnlyList<PackageDirective> packages,
        Task<RestoreResult> result)
    {
        var earlier = await earlierPackages;
        return (await result).Problem is null ? [.. earlier, .. packages] : earlier;
    }
}
