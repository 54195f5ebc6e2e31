namespace Workbook.Litmus;

/// <summary>
/// Up to four tiny client programs that run at the same time. Each program waits for a step's
/// answer before it begins the next step. An outcome is the list of values that the gets return.
/// </summary>
public sealed class LitmusTest
{
    /// <summary>The result of a get that finds no write.</summary>
    internal const string Initial = "0";

    private readonly bool[,] _precedes;

    /// <param name="steps">The steps, program by program.</param>
    internal LitmusTest(IReadOnlyList<LitmusStep> steps)
    {
        Steps = steps;
        Programs = [.. steps.Select(step => step.Program).Distinct()];
        Keys = [.. steps.Where(step => step.IsWrite || step.Verb == LitmusVerb.Get)
            .Select(step => step.Key).Distinct()];
        Transactions = LitmusTransaction.In(steps);
        _precedes = new bool[steps.Count, steps.Count];
        foreach (var step in steps) AddPredecessors(step, step);

        void AddPredecessors(LitmusStep step, LitmusStep of)
        {
            foreach (var earlier in AwaitedBy(of).Where(earlier => !Precedes(earlier, step)))
            {
                _precedes[earlier.Index, step.Index] = true;
                AddPredecessors(step, earlier);
            }
        }
    }

    /// <summary>The names of the programs, in the order in which they were written.</summary>
    public IReadOnlyList<string> Programs { get; }

    /// <summary>The steps, program by program.</summary>
    public IReadOnlyList<LitmusStep> Steps { get; }

    /// <summary>The keys that the programs use.</summary>
    internal IReadOnlyList<string> Keys { get; }

    /// <summary>The transactions. Every step but <c>after</c> belongs to one.</summary>
    internal IReadOnlyList<LitmusTransaction> Transactions { get; }

    /// <summary>The conceivable executions of the transactions, by their outcome.</summary>
    /// <exception cref="FormatException">There are too many.</exception>
    internal ILookup<string, Execution> Executions =>
        field ??= Execution.All(this).ToLookup(execution => Describe(execution.Results));

    /// <summary>Whether a transaction has several steps.</summary>
    internal bool HasTransactions => Transactions.Any(transaction => transaction.Steps.Count > 1);

    /// <summary>
    /// Reads programs such as <c>c1: put x 1; get y / c2: put y 1; get x</c>. A slash or a new line
    /// begins the next program. The name of a <see cref="ClassicTest"/> stands for its programs.
    /// </summary>
    /// <exception cref="FormatException">
    /// The programs cannot be read, or are too large. The message says what to write.
    /// </exception>
    public static LitmusTest Parse(string text) => LitmusParser.Read(ClassicTest.Find(text)?.Programs ?? text);

    /// <summary>The programs on one line, as <see cref="Parse"/> reads them.</summary>
    public override string ToString() =>
        string.Join(" / ", Programs.Select(program => $"{program}: {string.Join("; ", StepsOf(program))}"));

    internal IEnumerable<LitmusStep> StepsOf(string program) => Steps.Where(step => step.Program == program);

    internal LitmusTransaction? TransactionOf(LitmusStep step) => Transactions.FirstOrDefault(
        transaction => transaction.Steps[0].Index <= step.Index && step.Index <= transaction.Last.Index);

    internal IEnumerable<LitmusStep> WritesOf(string key) => Steps.Where(step => step.IsWrite && step.Key == key);

    /// <summary>Whether the first step ends before the second begins, in every run.</summary>
    internal bool Precedes(LitmusStep first, LitmusStep second) => _precedes[first.Index, second.Index];

    /// <summary>An outcome in words: <c>c1 y=0, c2 x=1 y=0</c>.</summary>
    /// <param name="results">The result of each step, by its index.</param>
    internal string Describe(IReadOnlyList<string> results) => string.Join(", ", Steps
        .Select(step => (step.Program, Text: TransactionOf(step)?.Shown(step, results)))
        .Where(part => part.Text is not null)
        .GroupBy(part => part.Program, part => part.Text)
        .Select(program => $"{program.Key} {string.Join(' ', program)}"));

    /// <summary>
    /// Every value that a key can hold, as the writes that make it: at most one put, and then
    /// appends in any order. The first is the initial value.
    /// </summary>
    internal IEnumerable<LitmusStep[]> ValuesOf(string key)
    {
        var writes = WritesOf(key).ToLookup(write => write.Verb);
        return writes[LitmusVerb.Put].Select(put => new[] { put }).Prepend([]).SelectMany(Extended);

        IEnumerable<LitmusStep[]> Extended(LitmusStep[] value) =>
            writes[LitmusVerb.Append].Except(value).SelectMany(append => Extended([.. value, append])).Prepend(value);
    }

    /// <summary>The value that these writes leave, as a get shows it.</summary>
    internal static string ValueAfter(IReadOnlyList<LitmusStep> writes) =>
        writes.Count == 0 ? Initial : string.Concat(writes.Select(write => write.Value));

    /// <summary>The writes that make a get's result; null if no writes make it.</summary>
    internal LitmusStep[]? SourcesOf(LitmusStep get, string result) =>
        ValuesOf(get.Key).FirstOrDefault(writes => ValueAfter(writes) == result);

    private IEnumerable<LitmusStep> AwaitedBy(LitmusStep step) => Steps.Where(other =>
        (other.Program == step.Program && other.Index < step.Index)
        || (step.Verb == LitmusVerb.After && other.Program == step.Key));
}
