namespace Workbook.Check;

/// <summary>
/// Names for programs that run beside each other on one machine: <c>ws1</c>, <c>ws1/2</c>. Each has
/// one call open at a time.
/// </summary>
internal static class ProgramName
{
    /// <summary>The first name on that machine that is not taken.</summary>
    public static string FindUnused(string machine, Func<string, bool> isTaken)
    {
        var name = machine;
        for (var number = 2; isTaken(name); number++) name = $"{machine}/{number}";
        return name;
    }

    /// <summary>Whether the program of that name runs on that machine.</summary>
    public static bool IsOn(string machine, string name) =>
        name.StartsWith(machine, StringComparison.Ordinal)
        && (name.Length == machine.Length || name[machine.Length] == '/');
}
