using System.Diagnostics;
using System.Text.RegularExpressions;
using Workbook.Cells;

namespace Workbook.Browser;

/// <summary>
/// Tracks the line that a cell is executing. The browser's runtime knows line numbers only in a
/// slow mode, so <see cref="TracedCell"/> makes cells call this class.
/// </summary>
public static partial class CellLine
{
    /// <summary>
    /// The key of the place in an exception's <c>Data</c>. The engine reads it, too
    /// (<c>Sim/Escapes/CodePlace.cs</c>).
    /// </summary>
    private const string PlaceKey = "Workbook.Place";

    /// <summary>The interpreter ends the program when its stack of 1 MB is full.</summary>
    private const int MaxStack = 400_000;

    /// <summary>
    /// A full stack takes a second to unwind, and a lab meets the same recursion in every run. So
    /// after the first one, the rest of the cell gets a smaller stack.
    /// </summary>
    private const int MaxStackAfterRecursion = 40_000;

    /// <summary>A loop looks at the clock once in so many turns.</summary>
    private const int TurnsPerLook = 256;

    /// <summary>A busy or sleeping machine alone makes no loop endless.</summary>
    private const int FewestLooks = 40;

    private const string Endless = "This loop does not end, and virtual time stands still meanwhile. "
        + "A loop that waits for something needs an await, such as await Sleep(…).";

    private const string TooDeep = "The calls go too deep. Does this method call itself forever?";

    private static readonly TimeSpan LongestEvent = TimeSpan.FromSeconds(2);
    private static readonly HashSet<(int Cell, int Line)> Callers = [];
    private static readonly Dictionary<string, Thrown> Seen = [];
    private static readonly HashSet<(int Cell, int Line)> Watched = [];
    private static nint _bottom;
    private static int _mostStack;
    private static int _turns;
    private static (object? Event, long Since, int Looks) _looped;

    /// <summary>
    /// Whether a replay wants to know the lines that run. Each statement asks, so it is a field.
    /// </summary>
#pragma warning disable CA2211
    public static bool IsWatched;
#pragma warning restore CA2211

    /// <summary>The line of the cell's own statement that runs, from 1 on.</summary>
    internal static int Now { get; private set; }

    /// <summary>Each of a cell's own statements calls this first.</summary>
    public static void At(int line) => Now = line;

    /// <summary>A line of a function runs while <see cref="IsWatched"/> is set.</summary>
    public static void Runs(int cell, int line) => Watched.Add((cell, line));

    /// <summary>
    /// Each turn of a function's loop calls this. It throws if one event of a lab's run does not
    /// end (<c>Labs/Harness/LabRunner.cs</c>).
    /// </summary>
    public static void Turn()
    {
        CellLoops.Turn();
        if (++_turns % TurnsPerLook != 0) return;
        var now = (AppContext.GetData("Workbook.CurrentEvent") as Func<object?>)?.Invoke();
        if (now is null || !now.Equals(_looped.Event)) _looped = (now, Stopwatch.GetTimestamp(), 0);
        else if (++_looped.Looks > FewestLooks && Stopwatch.GetElapsedTime(_looped.Since) > LongestEvent)
            throw new TimeoutException(Endless) { Source = "endless loop" };
    }

    /// <summary>Each function calls this first. It throws before the stack is full.</summary>
    public static void Enter()
    {
        if (Math.Abs(StackTop() - _bottom) <= _mostStack) return;
        Callers.Clear();
        throw new InsufficientExecutionStackException(TooDeep);
    }

    /// <summary>An exception leaves a function. The innermost function names the place.</summary>
    /// <returns>Whether this line is part of an endless recursion: the stack is full, and has the
    /// line twice. The innermost function may be an innocent one.</returns>
    public static bool Passes(Exception exception, int cell, int line)
    {
        if (exception.Data.Contains(PlaceKey)) return false;
        if (exception is InsufficientExecutionStackException) return !Callers.Add((cell, line));
        Note(exception, cell, line);
        return false;
    }

    /// <summary>The exception that a line of an endless recursion throws.</summary>
    public static Exception Recursion(int cell, int line)
    {
        _mostStack = MaxStackAfterRecursion;
        return Note(new InsufficientExecutionStackException(TooDeep), cell, line);
    }

    /// <summary>A cell begins to run.</summary>
    internal static void Begin()
    {
        (_bottom, _mostStack) = (StackTop(), MaxStack);
        Seen.Clear();
        TakeLines(watch: false);
    }

    /// <summary>The lines that have run since the last call: <c>cell 7, lines 12, 14</c>.</summary>
    /// <param name="watch">Whether to note the lines that run from now on.</param>
    internal static string TakeLines(bool watch)
    {
        IsWatched = watch;
        if (Watched.Count == 0) return "";
        var cells = from ran in Watched
                    orderby ran.Cell, ran.Line
                    group ran.Line by ran.Cell into lines
                    select $"{PageRun.Name(lines.Key)}, line{(lines.Count() > 1 ? "s" : "")} {string.Join(", ", lines)}";
        var text = string.Join("; ", cells);
        Watched.Clear();
        return text;
    }

    /// <summary>
    /// The place where an exception or its cause was thrown; null if that was outside any function.
    /// </summary>
    internal static string? PlaceOf(Exception? exception) =>
        exception is null ? null : PlaceOf(exception.InnerException) ?? exception.Data[PlaceKey] as string;

    /// <summary>
    /// The exceptions whose places appear in an output. The others were caught, so they do not
    /// matter.
    /// </summary>
    internal static IEnumerable<Thrown> NamedIn(string output) => Seen.Count == 0
        ? []
        : Place().Matches(output).Select(place => Seen.GetValueOrDefault(place.Value)).OfType<Thrown>().Distinct();

    private static Exception Note(Exception exception, int cell, int line)
    {
        var place = $"{PageRun.Name(cell)}, line {line}";
        exception.Data[PlaceKey] = place;
        Seen[place] = new Thrown(cell, line, exception);
        return exception;
    }

    private static unsafe nint StackTop()
    {
        var local = 0;
        return (nint)(&local);
    }

    [GeneratedRegex(@"cell \d+, line \d+")]
    private static partial Regex Place();

    /// <summary>An exception, with its cell (from 0 on) and its line (from 1 on).</summary>
    internal sealed record Thrown(int Cell, int Line, Exception Exception);
}
