using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// Records the operations of programs on workstations, for the checker. As on any computer, a crash
/// may undo unsaved changes. So a dead workstation's operations since its last save have an unknown
/// outcome.
/// </summary>
internal sealed class FrangipaniPrograms(Simulation run)
{
    // The search is bounded in steps, so that every machine reaches the same verdict.
    private static readonly SearchLimits Limits = new() { Steps = 2_000_000, Time = 1.Hours(), Workers = 1 };

    private readonly HistoryRecorder _recorder = new(run);
    private readonly List<(int Operation, Workstation On)> _unsaved = [];
    private readonly HashSet<string> _made = [];
    private readonly HashSet<string?> _ignored = [];

    /// <summary>All operations, on the contents of files and on the names in directories.</summary>
    public History History
    {
        get
        {
            var lost = _unsaved.Where(done => IsGone(done.On))
                .Select(done => done.Operation)
                .ToHashSet();
            return new History(_recorder.ToHistory().Operations.Select((operation, number) =>
                lost.Contains(number) ? operation with { Outcome = Outcome.Unknown, Result = null } : operation));
        }
    }

    /// <summary>
    /// An anomaly that a single disk without caches could not produce, or a search that gave up.
    /// Null if the history is linearizable.
    /// </summary>
    public Linearizability? Wrong => History.Operations.Where(call => !_ignored.Contains(call.Key)).GroupBy(
        operation => operation.Function is FunctionNames.Add or FunctionNames.Read ? Model.Set : Model.KeyValue)
        .Select(alike => new History(alike).IsLinearizable(alike.Key, Limits))
        .Where(seen => seen.Verdict != Verdict.Yes && !seen.IsUnanswered)
        .MinBy(seen => seen.Verdict == Verdict.No ? 0 : 1);

    /// <summary>The history knows no deletions or moves, so it can't judge their files.</summary>
    public void IgnoreFile(int directory, string name)
    {
        _ignored.Add(Path(directory, name));
        if (_made.Contains(name)) _ignored.Add(Path(directory, ""));
    }

    /// <summary>Writes an existing file.</summary>
    public async Task<bool> Write(Workstation workstation, int directory, string name, string text)
    {
        var (number, call) = Invoke(workstation, FunctionNames.Put, Path(directory, name), text);
        if (!await workstation.Write(directory, name, text))
        {
            call.Fail();
            return false;
        }

        End(workstation, number, call);
        return true;
    }

    /// <summary>Reads a file; null when there is none.</summary>
    public async Task<string?> Read(Workstation workstation, int directory, string name)
    {
        var (number, call) = Invoke(workstation, FunctionNames.Get, Path(directory, name));
        var text = await workstation.Read(directory, name);
        End(workstation, number, call, text);
        return text;
    }

    /// <summary>Creates a file with a unique name.</summary>
    public async Task<string> Make(Workstation workstation, int directory)
    {
        var name = $"{workstation.Self}-{_made.Count + 1}";
        _made.Add(name);
        var (number, call) = Invoke(workstation, FunctionNames.Add, Path(directory, ""), name);
        await workstation.Create(directory, name);
        End(workstation, number, call);
        return name;
    }

    /// <summary>
    /// Lists a directory. The history includes only the files that <see cref="Make"/> created.
    /// </summary>
    public async Task<IReadOnlyList<string>> List(Workstation workstation, int directory)
    {
        var (number, call) = Invoke(workstation, FunctionNames.Read, Path(directory, ""));
        var names = await workstation.List(directory);
        End(workstation, number, call, string.Join(' ', names.Where(_made.Contains)));
        return names;
    }

    /// <summary>Saves all earlier operations of a workstation.</summary>
    public async Task Sync(Workstation workstation)
    {
        var done = _unsaved.Where(done => done.On == workstation).ToHashSet();
        await workstation.Sync();
        _unsaved.RemoveAll(done.Contains);
    }

    /// <summary>Whether a workstation has crashed, or its lease is over.</summary>
    public bool IsGone(Workstation workstation) =>
        run[workstation.Self].Process != workstation || workstation.IsLost
        || workstation.LeaseEnds() <= run[workstation.Self].Clock.Now;

    private static string Path(int directory, string name) =>
        $"{Inode.NameOf(directory)}/{name}";

    private (int Number, HistoryRecorder.Call Call) Invoke(
        Workstation workstation, string function, string key, string? argument = null) =>
        (_recorder.Count, _recorder.Invoke(_recorder.UnusedClientName(workstation.Self.Name), function, key, argument));

    private void End(Workstation workstation, int number, HistoryRecorder.Call call, string? result = null)
    {
        call.Return(result);
        _unsaved.Add((number, workstation));
    }
}
