using System.Text.RegularExpressions;
using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Limits;

/// <summary>
/// A history as the reader types it, in the forms that the ladder's checkers need. It holds either
/// transactions or single operations. Each single operation also counts as a tiny transaction.
/// </summary>
internal sealed partial class LadderHistory
{
    private const int MaxClients = 4;
    private const int MaxTurns = 6;
    private const int MaxLetters = 400;
    private const string Gap = ".";

    private LadderHistory(TransactionHistory transactions) => Transactions = transactions;

    public TransactionHistory Transactions { get; }

    /// <summary>The single operations without their times; null for transactions.</summary>
    public CausalHistory? Sessions { get; private init; }

    /// <summary>The same with their times. All three forms list them in the same order.</summary>
    public History? Operations { get; private init; }

    /// <summary>
    /// Reads transactions such as <c>T1 0-1: r x 0, w y 1</c>, or sessions such as <c>c1: Wx1 .
    /// Ry-</c>. Sessions go in turns: the first steps of all clients overlap, then the second ones,
    /// and so on. A dot skips a turn. A slash starts a new line.
    /// </summary>
    /// <exception cref="FormatException">The text is no history, or too large to draw.</exception>
    public static LadderHistory Parse(string text)
    {
        if (text.Length > MaxLetters) throw TooLarge($"{MaxLetters} letters");
        text = text.Replace('/', '\n');
        var history = TransactionStep().IsMatch(text) ? OfTransactions(text) : OfSessions(text);
        var clients = history.Transactions.Transactions.CountBy(transaction => transaction.Client).ToList();
        if (clients.Count > MaxClients) throw TooLarge($"{MaxClients} clients");
        return clients.Exists(client => client.Value > MaxTurns) ? throw TooLarge($"{MaxTurns} turns") : history;
    }

    /// <summary>A single operation as the reader writes it: <c>Wx1</c>, <c>Ry-</c>.</summary>
    public static string Written(CausalOperation step) =>
        $"{(step.IsPut ? "W" : "R")}{step.Values[0].Key}{step.Values[0].Value ?? "-"}";

    private static LadderHistory OfTransactions(string text)
    {
        try
        {
            return new(TransactionHistory.Parse(text));
        }
        catch (HistoryFormatException wrong)
        {
            throw new FormatException(Words.Capital(wrong.Message), wrong);
        }
    }

    private static LadderHistory OfSessions(string text)
    {
        var steps = new List<(CausalOperation Step, int Turn)>();
        var turns = new Dictionary<string, int>();
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (line.Split(':', 2, StringSplitOptions.TrimEntries) is not [{ Length: > 0 } client, var words])
                throw new FormatException($"“{line}” names no client: write “c1: Wx1 Ry-”.");
            foreach (var word in words.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries))
            {
                var turn = turns[client] = turns.GetValueOrDefault(client) + 1;
                if (turn > MaxTurns) throw TooLarge($"{MaxTurns} turns");
                if (word != Gap) steps.Add((Step(client, word), turn));
            }
        }

        if (steps.Count == 0) throw new FormatException("Nobody does anything yet: write “c1: Wx1 Ry-”.");
        if (steps.Where(timed => timed.Step.IsPut).CountBy(timed => Written(timed.Step))
            .FirstOrDefault(counted => counted.Value > 1).Key is { } twice)
        {
            throw new FormatException($"{twice} appears twice: give each write a value of its own.");
        }

        var sessions = new CausalHistory(steps.Select(timed => timed.Step));
        var operations = new History(sessions.AsHistory().Operations.Zip(
            steps, (operation, timed) => operation with { Invoked = 2 * timed.Turn, Returned = (2 * timed.Turn) + 1 }));
        return new(new(operations.Operations.Select(AsTransaction)) { InitialValue = null })
        {
            Sessions = sessions,
            Operations = operations,
        };
    }

    private static CausalOperation Step(string client, string word) => SingleStep().Match(word) is
    { Success: true, Groups: [_, var letter, var key, var value] } and not { Value: ['W', .., '-'] }
        ? new(client, letter.Value == "W", [(key.Value, value.Value == "-" ? null : value.Value)])
        : throw new FormatException($"“{word}” is no step: write Wx1, Rx1, Rx- or a dot.");

    private static RecordedTransaction AsTransaction(Operation operation, int index) =>
        new($"T{index + 1}", operation.Client, operation.Invoked, operation.Returned)
        {
            Operations = operation.Argument is { } value
                ? [new(TransactionFunction.Write, operation.Key!, value)]
                : [new(TransactionFunction.Read, operation.Key!, operation.Result)],
        };

    private static FormatException TooLarge(string limit) =>
        new($"The ladder has room for {limit}: shorten the history, or use “workbook check”.");

    [GeneratedRegex(@":[ \t]*(r|w|a|read|write|append)[ \t]")]
    private static partial Regex TransactionStep();

    [GeneratedRegex("^([WR])([a-z]+)([0-9]+|-)$")]
    private static partial Regex SingleStep();
}
