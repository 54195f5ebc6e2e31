namespace Workbook.Check;

/// <summary>
/// The operations of all clients and their results, in any order. A history can be checked against
/// a model.
/// </summary>
public sealed partial class History
{
    /// <summary>Creates a history, and checks it with <see cref="FindError"/>.</summary>
    /// <exception cref="ArgumentException">An operation is malformed, or a client has two calls
    /// open at once.</exception>
    public History(IEnumerable<Operation> operations)
    {
        Operations = [.. operations];
        if (FindError(Operations) is { } error) throw new ArgumentException(error.Message, nameof(operations));
    }

    /// <summary>The operations, in the order in which they were given.</summary>
    public IReadOnlyList<Operation> Operations { get; }

    /// <summary>The names of the clients, in the order of their first operation.</summary>
    public IReadOnlyList<string> Clients => [.. Operations.Select(operation => operation.Client).Distinct()];

    /// <summary>
    /// The history up to the given time. A call that was still open then never returns.
    /// </summary>
    internal History TruncateAt(long time) => new(Operations
        .Where(operation => operation.Invoked <= time)
        .Select(operation => operation.Returned <= time ? operation : operation.ToPending()));

    /// <summary>
    /// The failed operations that would have written a value. They help to explain a read of a
    /// value that nobody wrote.
    /// </summary>
    internal IEnumerable<Operation> FindFailedWrites(string? value, string? key) => Operations.Where(operation =>
        value is not null
        && operation.Outcome == Outcome.Failed
        && operation.Key == key
        && operation.Argument == value);

    /// <summary>
    /// Finds the first flaw in a list of operations; null if there is none. Each operation must
    /// return after it was invoked, and a client has one call open at a time. Parsers use this to
    /// name the line.
    /// </summary>
    public static HistoryError? FindError(IReadOnlyList<Operation> operations)
    {
        for (var index = 0; index < operations.Count; index++)
        {
            if (DescribeError(operations[index]) is { } sentence) return new(index, sentence);
        }

        // Sort by client and time. If any two calls of a client overlap, then two neighbors do.
        var order = Enumerable.Range(0, operations.Count).ToArray();
        Array.Sort(order, CompareByClientAndTime);

        HistoryError? firstError = null;
        for (var at = 1; at < order.Length; at++)
        {
            var previous = operations[order[at - 1]];
            var current = operations[order[at]];
            if (previous.Client != current.Client || previous.Returned <= current.Invoked) continue;

            // Of several overlaps, report the one that comes first in the list.
            if (firstError is { } error && error.Index <= order[at]) continue;
            firstError = new(
                order[at],
                $"Client {current.Client} calls {current} at {current.Invoked} while its {previous}, "
                    + $"called at {previous.Invoked}, is still open: a client has one call at a time, "
                    + "so give each thread a name of its own, or say when the client gave up.");
        }

        return firstError;

        int CompareByClientAndTime(int leftIndex, int rightIndex)
        {
            var left = operations[leftIndex];
            var right = operations[rightIndex];
            if (left.Client != right.Client) return string.CompareOrdinal(left.Client, right.Client);
            if (left.Invoked != right.Invoked) return left.Invoked.CompareTo(right.Invoked);
            if (left.Returned != right.Returned) return left.Returned.CompareTo(right.Returned);
            return leftIndex.CompareTo(rightIndex);
        }
    }

    private static string? DescribeError(Operation operation) => operation switch
    {
        { Client: null or "" } => $"The operation {operation} has no client: name who called it.",
        { Function: null or "" } =>
            $"An operation of client {operation.Client} at {operation.Invoked} has no function: name what was called.",
        { Returned: var returned, Invoked: var invoked } when returned < invoked =>
            $"Client {operation.Client}'s {operation} returns at {returned}, before it is invoked at {invoked}.",
        { Outcome: Outcome.Ok, Returned: Operation.Never } =>
            $"Client {operation.Client}'s {operation}, invoked at {operation.Invoked}, never returns, so its outcome cannot be Ok: make it Unknown.",
        _ => null,
    };

    public override string ToString() => string.Join(' ', Operations.OrderBy(operation => operation.Invoked));
}

/// <summary>A flaw in a list of operations.</summary>
/// <param name="Index">The operation's position in the list, from 0.</param>
/// <param name="Message">A sentence that says what is wrong, and what to do.</param>
public readonly record struct HistoryError(int Index, string Message);
