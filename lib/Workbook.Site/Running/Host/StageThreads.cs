using System.Collections.Concurrent;
using Workbook.Cells;

namespace Workbook.Site.Running.Host;

/// <summary>
/// Tells the library that an editor shows its outputs, so that it makes stages live. It plays them
/// on its own threads, which get the console of the stage's cell and an interrupt here.
/// </summary>
internal sealed class StageThreads
{
    /// <summary>The cell that loaded each compilation. A stage's name ends in such a key.</summary>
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
