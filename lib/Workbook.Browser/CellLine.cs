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
    /// The key of an exception's places in its <c>Data</c>, from the innermost. The engine reads
    /// them, too (<c>Sim/Escapes/CodePlace.cs</c>).
    /// </summary>
    private const string PlacesKey = "Workbook.Places";

    /// <summary>The interpreter ends the program when its stack of 1 MB is full.</summary>
    private const int MaxStackBytes = 400_000;

    /// <summary>
    /// A full stack takes a second to unwind, and a lab meets the same recursion in every run. So
    /// after the first one, the rest of the cell gets a smaller stack.
    /// </summary>
    private const int MaxStackBytesAfterRecursion = 40_000;

    private const int InitializerMarginBytes = 20_000;

    /// <summary>A loop reads the clock once in so many iterations.</summary>
    private const int IterationsPerClockCheck = 256;

    /// <summary>
    /// A loop counts as endless only after this many clock checks within one event. A timeout alone
    /// is not enough, because the machine may have been busy or asleep.
    /// </summary>
    private const int MinClockChecks = 40;

    private const string EndlessLoopMessage = "This loop does not end, and virtual time stands still meanwhile. "
        + "A loop that waits for something needs an await, such as await Sleep(…).";

    private const string TooDeepMessage = "The calls go too deep. Does this method call itself forever?";

    private const string EndlessCreationMessage =
        "The calls go too deep. Does each object create another one here, forever?";

    private static readonly TimeSpan EventTimeout = TimeSpan.FromSeconds(2);
    private static readonly HashSet<(int Cell, int Line)> LinesOnFullStack = [];
    private static readonly Dictionary<string, ThrownException> ExceptionsByPlace = [];
    private static readonly HashSet<(int Cell, int Line)> ExecutedLines = [];
    private static nint _stackBottom;
    private static int _stackLimit;
    private static int _iterations;
    private static object? _loopingEvent;
    private static long _loopingSince;
    private static int _clockChecks;

    /// <summary>
    /// Whether a replay wants to know the lines that run. Every traced statement reads this, so it
    /// is a field, which is faster than a property.
    /// </summary>
#pragma warning disable CA2211
    public static bool IsWatched;
#pragma warning restore CA2211

    /// <summary>The line of the cell's own statement that runs, from 1 on.</summary>
    internal static int CurrentLine { get; private set; }

    /// <summary>Each of a cell's own statements calls this first.</summary>
    public static void SetLine(int line) => CurrentLine = line;

    /// <summary>A line of a function runs while <see cref="IsWatched"/> is set.</summary>
    public static void RecordLine(int cell, int line) => ExecutedLines.Add((cell, line));

    /// <summary>
    /// Each iteration of a function's loop calls this. It throws if one event of a lab's run does
    /// not end (<c>Labs/Harness/LabRunner.cs</c>).
    /// </summary>
    [StackTraceHidden]
    public static void CheckLoop()
    {
        CellLoops.CountIteration();
        _iterations++;
        if (_iterations % IterationsPerClockCheck != 0) return;

        var getCurrentEvent = AppContext.GetData("Workbook.CurrentEvent") as Func<object?>;
        var currentEvent = getCurrentEvent?.Invoke();
        if (currentEvent is null || !currentEvent.Equals(_loopingEvent))
        {
            _loopingEvent = currentEvent;
            _loopingSince = Stopwatch.GetTimestamp();
            _clockChecks = 0;
            return;
        }

        _clockChecks++;
        if (_clockChecks > MinClockChecks && Stopwatch.GetElapsedTime(_loopingSince) > EventTimeout)
            throw new TimeoutException(EndlessLoopMessage) { Source = "endless loop" };
    }

    /// <summary>Each function calls this first. It throws before the stack is full.</summary>
    [StackTraceHidden]
    public static void CheckStack()
    {
        if (Math.Abs(GetStackTop() - _stackBottom) <= _stackLimit) return;
        LinesOnFullStack.Clear();
        throw new InsufficientExecutionStackException(TooDeepMessage);
    }

    /// <summary>
    /// A field that creates an object calls this first, because its class may create itself
    /// without any function. Its limit is higher, so that a recursive function is blamed first.
    /// </summary>
    /// <returns>Always true, so that an expression can call it.</returns>
    [StackTraceHidden]
    public static bool CheckInitializer(int cell, int line)
    {
        if (Math.Abs(GetStackTop() - _stackBottom) <= _stackLimit + InitializerMarginBytes) return true;
        _stackLimit = MaxStackBytesAfterRecursion;
        throw RecordPlace(new InsufficientExecutionStackException(EndlessCreationMessage), cell, line);
    }

    /// <summary>
    /// The exception filter of every traced function. It records the line of each one.
    /// </summary>
    /// <returns>
    /// Whether this line is part of an endless recursion, because it occurs twice on a full stack.
    /// The function in which the stack filled up need not be recursive itself.
    /// </returns>
    public static bool FilterException(Exception exception, int cell, int line)
    {
        if (exception.Data[PlacesKey] is string[] places)
        {
            exception.Data[PlacesKey] = places.Union([DescribePlace(cell, line)]).ToArray();
            return false;
        }

        if (exception is InsufficientExecutionStackException)
        {
            var isFirstOccurrence = LinesOnFullStack.Add((cell, line));
            return !isFirstOccurrence;
        }

        RecordPlace(exception, cell, line);
        return false;
    }

    /// <summary>The exception that a line of an endless recursion throws.</summary>
    public static Exception CreateRecursionException(int cell, int line)
    {
        _stackLimit = MaxStackBytesAfterRecursion;
        return RecordPlace(new InsufficientExecutionStackException(TooDeepMessage), cell, line);
    }

    /// <summary>A cell begins to run.</summary>
    internal static void BeginCell()
    {
        _stackBottom = GetStackTop();
        _stackLimit = MaxStackBytes;
        ExceptionsByPlace.Clear();
        TakeLines(watch: false);
    }

    /// <summary>The lines that have run since the last call: <c>cell 7, lines 12, 14</c>.</summary>
    /// <param name="watch">Whether to note the lines that run from now on.</param>
    internal static string TakeLines(bool watch)
    {
        IsWatched = watch;
        if (ExecutedLines.Count == 0) return "";
        var cells = ExecutedLines.Order().GroupBy(place => place.Cell, place => place.Line).Select(DescribeLines);
        var text = string.Join("; ", cells);
        ExecutedLines.Clear();
        return text;
    }

    /// <summary>
    /// The place where an exception or its cause was thrown; null if that was outside any function.
    /// </summary>
    internal static string? PlaceOf(Exception? exception)
    {
        if (exception is null) return null;
        return PlaceOf(exception.InnerException) ?? (exception.Data[PlacesKey] as string[])?[0];
    }

    /// <summary>
    /// The exceptions whose places appear in an output. The others were caught, so they do not
    /// matter.
    /// </summary>
    internal static IEnumerable<ThrownException> FindExceptionsIn(string output)
    {
        if (ExceptionsByPlace.Count == 0) return [];
        return PlacePattern().Matches(output)
            .Select(place => ExceptionsByPlace.GetValueOrDefault(place.Value))
            .OfType<ThrownException>()
            .Distinct();
    }

    private static string DescribeLines(IGrouping<int, int> linesOfCell)
    {
        var noun = linesOfCell.Count() > 1 ? "lines" : "line";
        return $"{PageRun.NameOf(linesOfCell.Key)}, {noun} {string.Join(", ", linesOfCell)}";
    }

    private static string DescribePlace(int cell, int line) => $"{PageRun.NameOf(cell)}, line {line}";

    private static Exception RecordPlace(Exception exception, int cell, int line)
    {
        var place = DescribePlace(cell, line);
        exception.Data[PlacesKey] = new[] { place };
        ExceptionsByPlace[place] = new ThrownException(cell, line, exception);
        return exception;
    }

    private static unsafe nint GetStackTop()
    {
        var local = 0;
        return (nint)(&local);
    }

    [GeneratedRegex(@"cell \d+, line \d+")]
    private static partial Regex PlacePattern();

    /// <summary>An exception, with its cell (from 0 on) and its line (from 1 on).</summary>
    internal sealed record ThrownException(int Cell, int Line, Exception Exception);
}
