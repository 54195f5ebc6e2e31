using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Frangipani;

/// <summary>
/// What programs on workstations did and saw, for judging. As on any computer, a crash may take
/// back what was not saved: what a dead workstation did since it last saved is known to nobody.
/// </summary>
internal sealed class FrangipaniPrograms(Simulation run)
{
    private readonly HistoryRecorder _recorder = new(run);
    private readonly List<(int Operation, Workstation On)> _unsaved = [];
    private readonly HashSet<string> _made = [];

    /// <summary>All of it: texts of files, and names in directories.</summary>
    public History History
    {
        get
        {
            var lost = _unsaved.Where(done => run[done.On.Self].Process != done.On || done.On.IsLost)
                .Select(done => done.Operation)
                .ToHashSet();
            return new History(_recorder.ToHistory().Operations.Select((operation, number) =>
                lost.Contains(number) ? operation with { Outcome = Outcome.Unknown, Result = null } : operation));
        }
    }

    /// <summary>What cannot be if there were one disk and no caches; null when all can.</summary>
    public Linearizability? Wrong => History.Operations.GroupBy(
        operation => operation.Function is FunctionNames.Add or FunctionNames.Read ? Model.Set : Model.KeyValue)
        .Select(alike => new History(alike).IsLinearizable(alike.Key))
        .FirstOrDefault(seen => seen.Verdict == Verdict.No);

    /// <summary>Writes a file that is there.</summary>
    public async Task<bool> Write(Workstation on, int directory, string name, string text)
    {
        var (number, call) = Invoke(on, FunctionNames.Put, Path(directory, name), text);
        if (!await on.Write(directory, name, text))
        {
            call.Fail();
            return false;
        }

        End(on, number, call);
        return true;
    }

    /// <summary>Reads a file; null when there is none.</summary>
    public async Task<string?> Read(Workstation on, int directory, string name)
    {
        var (number, call) = Invoke(on, FunctionNames.Get, Path(directory, name));
        var text = await on.Read(directory, name);
        End(on, number, call, text);
        return text;
    }

    /// <summary>Makes a file that nobody else makes.</summary>
    public async Task<string> Make(Workstation on, int directory)
    {
        var name = $"{on.Self}-{_made.Count + 1}";
        _made.Add(name);
        var (number, call) = Invoke(on, FunctionNames.Add, Path(directory, ""), name);
        await on.Create(directory, name);
        End(on, number, call);
        return name;
    }

    /// <summary>The names in a directory. Those of files made here are judged.</summary>
    public async Task<IReadOnlyList<string>> List(Workstation on, int directory)
    {
        var (number, call) = Invoke(on, FunctionNames.Read, Path(directory, ""));
        var names = await on.List(directory);
        End(on, number, call, string.Join(' ', names.Where(_made.Contains)));
        return names;
    }

    /// <summary>Saves all that was done before.</summary>
    public async Task Sync(Workstation on)
    {
        var done = _unsaved.Where(done => done.On == on).ToHashSet();
        await on.Sync();
        _unsaved.RemoveAll(done.Contains);
    }

    private static string Path(int directory, string name) =>
        $"{FrangipaniPictures.NameOf(directory)}/{name}";

    private (int Number, HistoryRecorder.Call Call) Invoke(
        Workstation on, string function, string key, string? argument = null) =>
        (_recorder.Count, _recorder.Invoke(_recorder.FreeName(on.Self.Name), function, key, argument));

    private void End(Workstation on, int number, HistoryRecorder.Call call, string? result = null)
    {
        call.Return(result);
        _unsaved.Add((number, on));
    }
}
