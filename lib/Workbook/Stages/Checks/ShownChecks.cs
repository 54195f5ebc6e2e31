using System.Reflection;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>The checks that were shown or played last, by their stages' names.</summary>
internal sealed class ShownChecks
{
    public const int Capacity = 32;

    private const string Prefix = "Workbook.Stages.CheckStage@";

    private readonly Lock _lock = new();

    /// <summary>The least recently used check comes first.</summary>
    private readonly OrderedDictionary<string, CheckStage> _checkByName = [];
    private long _addedCount;

    public static ShownChecks Shared { get; } = new();

    /// <summary>
    /// Remembers a check, and returns a new name for its stage. As in <see cref="StageName"/>, the
    /// name ends in the ID of the assembly that has the check's script.
    /// </summary>
    public string Add(CheckStage check, Assembly scriptAssembly)
    {
        using var lockScope = _lock.EnterScope();
        _addedCount++;
        var name = $"{Prefix}{_addedCount}@{StageName.CompilationIdOf(scriptAssembly)}";
        _checkByName.Add(name, check);
        if (_checkByName.Count > Capacity) _checkByName.RemoveAt(0);
        return name;
    }

    /// <summary>Null for the name of another kind of stage.</summary>
    /// <param name="name">A space and a schedule may follow it, to choose the run.</param>
    /// <exception cref="FormatException">The check is not known here.</exception>
    public CheckStage? Find(string name)
    {
        if (!name.StartsWith(Prefix, StringComparison.Ordinal)) return null;
        if (name.Split(' ', 2) is [var stageName, var schedule])
            return Find(stageName)?.WithSchedule(Schedule.Parse(schedule));

        // Removing the check and adding it again marks it as the most recently used.
        using var lockScope = _lock.EnterScope();
        if (!_checkByName.Remove(name, out var check))
            throw new FormatException("This check is not loaded: run its cell again.");
        _checkByName.Add(name, check);
        return check;
    }
}
