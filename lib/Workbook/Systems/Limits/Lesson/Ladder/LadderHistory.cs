using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Limits;

/// <summary>
/// A history as the reader types it, in the forms that the ladder's checkers need. It holds either
/// transactions or single operations. Each single operation also counts as a tiny transaction.
/// </summary>
internal sealed class LadderHistory
{
    private const int MaxClients = 4;
    private const int MaxTurns = 6;
    private const int MaxTextLength = 400;
    private const string SkippedTurn = ".";
    private const string NoValue = "-";

    /// <summary>
    /// Finds the start of a transaction's steps, such as <c>: r </c> in <c>T1: r x 0</c>.
    /// </summary>
    private static readonly Regex TransactionStepPattern = new(@":[ \t]*(r|w|a|read|write|append)[ \t]");

    private static readonly Regex SingleStepPattern = new("^(?<letter>[WR])(?<key>[a-z]+)(?<value>[0-9]+|-)$");

    private LadderHistory(TransactionHistory transactions) => Transactions = transactions;

    public TransactionHistory Transactions { get; }

    /// <summary>The single operations without their times; null for transactions.</summary>
    public CausalHistory? Sessions { get; private init; }

    /// <summary>
    /// The single operations with their times; null for transactions. An operation has the same
    /// index here, in <see cref="Sessions"/> and in <see cref="Transactions"/>.
    /// </summary>
    public History? Operations { get; private init; }

    /// <summary>
    /// Reads transactions such as <c>T1 0-1: r x 0, w y 1</c>, or sessions such as <c>c1: Wx1 .
    /// Ry-</c>. Sessions go in turns: the first steps of all clients overlap, then the second ones,
    /// and so on. A dot skips a turn. A slash starts a new line.
    /// </summary>
    /// <exception cref="FormatException">The text is no history, or too large to draw.</exception>
    public static LadderHistory Parse(string text)
    {
        if (text.Length > MaxTextLength) throw CreateTooLargeError($"{MaxTextLength} letters");
        text = text.Replace('/', '\n');
        var history = TransactionStepPattern.IsMatch(text) ? ParseTransactions(text) : ParseSessions(text);

        var turnsByClient = history.Transactions.Transactions.CountBy(transaction => transaction.Client).ToDictionary();
        if (turnsByClient.Count > MaxClients) throw CreateTooLargeError($"{MaxClients} clients");
        if (turnsByClient.Values.Any(count => count > MaxTurns)) throw CreateTooLargeError($"{MaxTurns} turns");
        return history;
    }

    /// <summary>A single operation as the reader writes it: <c>Wx1</c>, <c>Ry-</c>.</summary>
    public static string FormatStep(CausalOperation step)
    {
        var letter = step.IsPut ? "W" : "R";
        var (key, value) = step.Values[0];
        return letter + key + (value ?? NoValue);
    }

    private static LadderHistory ParseTransactions(string text)
    {
        try
        {
            return new(TransactionHistory.Parse(text));
        }
        catch (HistoryFormatException exception)
        {
            throw new FormatException(Words.Capitalize(exception.Message), exception);
        }
    }

    private static LadderHistory ParseSessions(string text)
    {
        var timedSteps = ParseSteps(text);
        if (timedSteps.Count == 0) throw new FormatException("Nobody does anything yet: write “c1: Wx1 Ry-”.");

        var steps = timedSteps.ConvertAll(timedStep => timedStep.Step);
        foreach (var (write, count) in steps.Where(step => step.IsPut).CountBy(FormatStep))
        {
            if (count > 1) throw new FormatException($"{write} appears twice: give each write a value of its own.");
        }

        var sessions = new CausalHistory(steps);
        var turns = timedSteps.Select(timedStep => timedStep.Turn);
        var timedHistory = new History(sessions.AsHistory().Operations.Zip(turns, WithTimesOfTurn));
        var transactions = new TransactionHistory(timedHistory.Operations.Select(ToTransaction))
        {
            InitialValue = null,
        };
        return new(transactions) { Sessions = sessions, Operations = timedHistory };
    }

    /// <summary>The operations of one turn overlap, and return before the next turn.</summary>
    private static Operation WithTimesOfTurn(Operation operation, int turn) =>
        operation with { Invoked = 2 * turn, Returned = (2 * turn) + 1 };

    private static List<(CausalOperation Step, int Turn)> ParseSteps(string text)
    {
        var steps = new List<(CausalOperation Step, int Turn)>();
        var turnsByClient = new Dictionary<string, int>();
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            var parts = line.Split(':', 2, StringSplitOptions.TrimEntries);
            if (parts is not [var client, var words] || client == "")
                throw new FormatException($"“{line}” names no client: write “c1: Wx1 Ry-”.");
            foreach (var word in words.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            {
                var turn = turnsByClient.GetValueOrDefault(client) + 1;
                turnsByClient[client] = turn;
                if (turn > MaxTurns) throw CreateTooLargeError($"{MaxTurns} turns");
                if (word != SkippedTurn) steps.Add((ParseStep(client, word), turn));
            }
        }

        return steps;
    }

    private static CausalOperation ParseStep(string client, string word)
    {
        var match = SingleStepPattern.Match(word);
        var isWrite = match.Groups["letter"].Value == "W";
        var key = match.Groups["key"].Value;
        var valueText = match.Groups["value"].Value;
        var value = valueText == NoValue ? null : valueText;
        if (!match.Success || (isWrite && value is null))
            throw new FormatException($"“{word}” is no step: write Wx1, Rx1, Rx- or a dot.");
        return new(client, isWrite, [(key, value)]);
    }

    private static RecordedTransaction ToTransaction(Operation operation, int index) =>
        new($"T{index + 1}", operation.Client, operation.Invoked, operation.Returned)
        {
            Operations = operation.Argument is { } value
                ? [new(TransactionFunction.Write, operation.Key!, value)]
                : [new(TransactionFunction.Read, operation.Key!, operation.Result)],
        };

    private static FormatException CreateTooLargeError(string limit) =>
        new($"The ladder has room for {limit}: shorten the history, or use “workbook check”.");
}
