using Workbook.Check;

namespace Workbook.Litmus;

/// <summary>
/// One conceivable way in which transactions run: which of them abort, and whose put each get sees.
/// It need not be serializable.
/// </summary>
internal sealed class Execution
{
    private const int MostExecutions = 1024;

    /// <summary>The first letter of a record that stands for real time. No key has it.</summary>
    private const char RealTime = '<';

    private readonly LitmusTest _test;
    private readonly LitmusStep?[] _sources;
    private readonly LitmusTransaction[] _aborted;

    /// <summary>The number that each get returns, and that each put writes.</summary>
    private readonly long?[] _numbers;

    /// <param name="test">The programs.</param>
    /// <param name="sources">
    /// The put that each get sees, by its index; null for the initial value.
    /// </param>
    /// <param name="aborted">The transactions that abort.</param>
    private Execution(LitmusTest test, LitmusStep?[] sources, LitmusTransaction[] aborted)
    {
        (_test, _sources, _aborted, _numbers) = (test, sources, aborted, new long?[sources.Length]);
        for (var isGrowing = true; isGrowing;)
        {
            isGrowing = false;
            foreach (var transaction in test.Transactions)
            {
                foreach (var step in transaction.Accesses.Where(step => _numbers[step.Index] is null))
                {
                    _numbers[step.Index] = step.IsWrite ? transaction.ValueOf(step, get => _numbers[get.Index])
                        : sources[step.Index] is { } put ? _numbers[put.Index] : 0;
                    isGrowing |= _numbers[step.Index] is not null;
                }
            }
        }

        Results = [.. test.Steps.Select(ResultOf)];
    }

    /// <summary>The result of each step, by its index.</summary>
    public string[] Results { get; }

    /// <summary>False if a value depends on itself.</summary>
    private bool HasValues =>
        _test.Transactions.SelectMany(transaction => transaction.Accesses)
            .All(step => _numbers[step.Index] is not null);

    /// <exception cref="FormatException">There are too many.</exception>
    public static IEnumerable<Execution> All(LitmusTest test)
    {
        var readings = Choices(test.Steps.Select(step => SourcesFor(test, step)));
        var endings = Choices(test.Transactions.Select(bool[] (transaction) =>
            transaction.RollsBack ? [true] : transaction.IsTriedOnce ? [false, true] : [false]));
        if (readings.Count * endings.Count > MostExecutions) throw TooMany();
        return from ending in endings
               from sources in readings
               let execution = new Execution(test, sources, [.. test.Transactions.Where((_, index) => ending[index])])
               where execution.HasValues
               select execution;
    }

    public static FormatException TooMany() =>
        new("These programs have too many conceivable outcomes: remove a get or a put.");

    /// <summary>Whether this step of a cycle stands for real time.</summary>
    public static bool IsRealTime(Precedence step) => step.Key.StartsWith(RealTime);

    /// <summary>The transactions, as the checker takes them.</summary>
    /// <param name="withRealTime">
    /// Whether a transaction must follow those that are always over before it begins. Times would
    /// order more pairs than the programs do. So each such pair gets a record of its own, which the
    /// first one writes and the second one reads.
    /// </param>
    public TransactionHistory History(bool withRealTime) => new(_test.Transactions.Select(transaction =>
        new RecordedTransaction(transaction.Name, transaction.Name, 0, 0)
        {
            Outcome = _aborted.Contains(transaction) ? TransactionOutcome.Aborted : TransactionOutcome.Committed,
            Operations = [.. transaction.Accesses.Select(Recorded), .. withRealTime ? Links(transaction) : []],
        }));

    /// <summary>
    /// A get sees its transaction's own put, or else any put that may come earlier.
    /// </summary>
    private static LitmusStep?[] SourcesFor(LitmusTest test, LitmusStep step)
    {
        if (step.Verb != LitmusVerb.Get) return [null];
        var puts = test.WritesOf(step.Key).Where(put => !test.Precedes(step, put)).ToList();
        return puts.FindLast(test.TransactionOf(step)!.Steps.Contains) is { } own ? [own] : [null, .. puts];
    }

    /// <summary>Every way to pick one item from each list.</summary>
    private static List<T[]> Choices<T>(IEnumerable<T[]> lists) => lists.Aggregate((List<T[]>)[[]], (picks, items) =>
        picks.Count * items.Length > MostExecutions
            ? throw TooMany()
            : [.. from picked in picks from item in items select (T[])[.. picked, item]]);

    private string ResultOf(LitmusStep step) => step.Verb switch
    {
        LitmusVerb.Get => LitmusTransaction.Text(_numbers[step.Index] ?? 0),
        LitmusVerb.Commit or LitmusVerb.Abort =>
            _aborted.Contains(_test.TransactionOf(step)) ? LitmusTransaction.Aborted : LitmusTransaction.Committed,
        _ => "",
    };

    private TransactionOperation Recorded(LitmusStep step) => step.IsWrite
        ? new(TransactionFunction.Write, step.Key, LitmusTransaction.Text(_numbers[step.Index]!.Value))
        : new(TransactionFunction.Read, step.Key, Results[step.Index])
        {
            Writer = _sources[step.Index] is { } put ? _test.TransactionOf(put)!.Name : TransactionOperation.Initially,
        };

    private IEnumerable<TransactionOperation> Links(LitmusTransaction transaction) =>
        from first in _test.Transactions.Except(_aborted)
        from second in _test.Transactions.Except(_aborted)
        where (first == transaction || second == transaction) && _test.Precedes(first.Last, second.Steps[0])
        select new TransactionOperation(
            first == transaction ? TransactionFunction.Write : TransactionFunction.Read,
            $"{RealTime}{first.Last.Index} {second.Last.Index}",
            "1");
}
