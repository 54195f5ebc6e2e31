using System.Reflection;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>The checks that were shown or played last, by their stages' names.</summary>
internal sealed class ShownChecks
{
    public const int Capacity = 32;

    private const string Prefix = "Workbook.Stages.CheckStage@";

    private readonly Lock _gate = new();
    private readonly OrderedDictionary<string, CheckStage> _checks = [];
    private long _added;

    public static ShownChecks Shared { get; } = new();

    /// <summary>The name ends in the compilation, as in <see cref="StageName"/>.</summary>
    public string Add(CheckStage check, Assembly code)
    {
        using var held = _gate.EnterScope();
        _added++;
        var name = $"{Prefix}{_added}@{StageName.Compilation(code)}";
        _checks.Add(name, check);
        if (_checks.Count > Capacity) _checks.RemoveAt(0);
        return name;
    }

    /// <summary>Null for the name of another kind of stage.</summary>
    /// <param name="name">A space and a schedule may follow it, to choose the run.</param>
    /// <exception cref="FormatException">The check is not known here.</exception>
    public CheckStage? Find(string name)
    {
        if (!name.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        if (name.Split(' ', 2) is [var bare, var schedule]) return Find(bare)?.WithSchedule(Schedule.Parse(schedule));
        using var held = _gate.EnterScope();
        if (!_checks.Remove(name, out var check))
            throw new FormatException("This check is not loaded: run its cell again.");
        _checks.Add(name, check);
        return check;
    }
}
