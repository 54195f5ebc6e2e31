using System.Globalization;
using Workbook.Check;
using Workbook.Draw;

namespace Workbook.KeyValue;

/// <summary>
/// The histories of <see cref="LinearizabilityToy"/>: four clients read and write x, which starts
/// at 0. As text, a history is <c>Alice write 1 4-30, Carol read 1 22-54</c>.
/// </summary>
internal static class SharedX
{
    public const string InitialValue = "0";
    public const int EndTime = 200;
    private const int MaxOperations = 12;

    public static IReadOnlyList<string> Clients { get; } = ["Alice", "Bob", "Carol", "Dave"];

    public static IReadOnlyList<string> Values { get; } = [InitialValue, "1", "2", "3"];

    public static Model Register { get; } = Model.Register.StartingAt(InitialValue);

    extension(Operation operation)
    {
        public bool IsWrite => operation.Function == "write";

        /// <summary>The value that it writes or reads.</summary>
        public string Value => operation.Argument ?? operation.Result!;
    }

    /// <summary>Reads a history, and sorts its operations by client and then by time.</summary>
    /// <exception cref="FormatException">One sentence says what is wrong with the text.</exception>
    public static History Parse(string text)
    {
        var parts = text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (parts.Length is 0 or > MaxOperations)
            throw new FormatException($"A history here has 1 to {MaxOperations} operations.");
        var operations = parts.Select(ParseOperation)
            .OrderBy(operation => operation.Client, StringComparer.Ordinal)
            .ThenBy(operation => operation.Invoked)
            .ToList();
        foreach (var (first, next) in operations.Zip(operations.Skip(1)))
        {
            if (first.Client == next.Client && !first.Precedes(next))
                throw new FormatException($"{first.Client} must get an answer before the next request begins.");
        }

        return new History(operations);
    }

    private static Operation ParseOperation(string text)
    {
        var words = text.Split(' ', '-');
        if (words is not [var client, var function, var value, var from, var to] || function is not ("read" or "write"))
            throw new FormatException($"“{Words.Cut(text, 30)}” is not an operation like “Alice write 1 4-30”.");
        if (!Clients.Contains(client)) throw new FormatException($"The clients are {Words.List(Clients)}.");
        if (!Values.Contains(value)) throw new FormatException($"The values are {Words.List(Values)}.");
        var operation = new Operation(client, function, ParseTime(from), ParseTime(to)) { Key = "x" };
        if (operation.Returned < operation.Invoked)
            throw new FormatException($"{client}’s {function} can’t end before it begins.");
        return operation.IsWrite ? operation with { Argument = value } : operation with { Result = value };
    }

    private static int ParseTime(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var time) && time <= EndTime
            ? time
            : throw new FormatException($"A time is a whole number from 0 to {EndTime}.");
}
