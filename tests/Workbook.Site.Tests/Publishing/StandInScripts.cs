using Workbook.Downloads;
using Workbook.Site.Publishing;

namespace Workbook.Site.Tests.Publishing;

/// <summary>Needs no network: every script is this one file, or missing if it is null.</summary>
internal sealed class StandInScripts(string? file) : ScriptStore("")
{
    public override Task<IReadOnlyList<string>?> FindAllAsync(
        IReadOnlyList<NpmFile> scripts, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<string>?>(file is null ? null : [.. scripts.Select(_ => file)]);
}
