using System.Collections.Concurrent;
using Workbook.Cells;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Registers a callback by which the library knows that it runs in an editor, and makes its stages
/// interactive. The library plays stages on threads of its own. The callback gives such a thread an
/// interrupt, and the console of the cell that declared the stage.
/// </summary>
internal sealed class StageThreads
{
    /// <summary>The cell that loaded each assembly, by the assembly's module version id.</summary>
    private readonly ConcurrentDictionary<string, CellSink> _sinksByCompilation = [];

    internal StageThreads()
    {
        AppContext.SetData("Workbook.AdoptThread", new Action<string, CancellationToken>(AdoptThread));
        AppDomain.CurrentDomain.AssemblyLoad += (_, loaded) =>
        {
            if (!loaded.LoadedAssembly.IsDynamic && LatestCell is { } cell)
                _sinksByCompilation[$"{loaded.LoadedAssembly.ManifestModule.ModuleVersionId:N}"] = cell;
        };
    }

    /// <summary>The cell that is being compiled or run, or that ran last.</summary>
    internal CellSink? LatestCell { get; set; }

    private void AdoptThread(string compilation, CancellationToken interrupt)
    {
        // A reader's stage may print or read, which must not disturb the cell that runs now.
        if (_sinksByCompilation.TryGetValue(compilation, out var cell)) CurrentSink.JoinCell(cell);
        Interruption.SetToken(interrupt);
    }
}
