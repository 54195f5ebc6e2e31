using Workbook.Check;
using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Trials;

/// <summary>A fault in a trial.</summary>
/// <param name="Where">The node, link or partition: <c>r1</c>, <c>r1 → r2</c>.</param>
/// <param name="What">The kind: down, paused, cut, cut off, or slow by some time.</param>
/// <param name="From">The time when it began.</param>
public sealed record RecordedFault(string Where, string What, Instant From)
{
    internal const string Down = "down";
    internal const string Paused = "paused";
    internal const string Cut = "cut";
    internal const string CutOff = "cut off";

    /// <summary>The time when it ended; null if it lasted to the end.</summary>
    public Instant? To { get; init; }

    /// <summary>
    /// Whether the fault affected nothing: no bytes waited at the link, or nobody talked to the
    /// node. Such a fault has tested nothing.
    /// </summary>
    public bool IsIdle { get; init; }

    /// <summary>Whether it is a crash or a pause, and not a fault of the network.</summary>
    internal bool IsNodeFault => What is Down or Paused;

    /// <summary><c>r1 was down</c>.</summary>
    public override string ToString() => $"{Where} was {What}";
}

/// <summary>
/// The calls, transactions and faults of a <see cref="Trial"/>. No seed repeats a real run, but a
/// recording can be saved and judged again anywhere, also in a browser.
/// </summary>
/// <param name="History">The calls. Times are ticks of 100 ns since the trial began.</param>
/// <param name="Transactions">The transactions, on the same clock.</param>
/// <param name="Date">The day of the trial, in UTC.</param>
public sealed record Recording(
    History History, TransactionHistory Transactions, IReadOnlyList<RecordedFault> Faults, DateOnly Date)
{
    /// <summary>The name of the only object, in a history whose calls have no keys.</summary>
    internal const string DefaultKey = "x";

    /// <summary>
    /// The most frequent reasons why calls failed. They are not saved with the recording.
    /// </summary>
    internal IReadOnlyList<string> CommonFailures { get; init; } = [];

    /// <summary>
    /// Whether the trial was judged before some planned faults had begun. This is not saved with
    /// the recording.
    /// </summary>
    internal bool HasUnstartedPlans { get; init; }

    /// <summary>Reads a file that <see cref="Save"/> wrote.</summary>
    /// <exception cref="HistoryFormatException">A line is wrong; the message names it.</exception>
    public static Recording Load(string path) => Parse(File.ReadAllText(path));

    /// <summary>Reads a text that <see cref="ToText"/> wrote.</summary>
    /// <exception cref="HistoryFormatException">A line is wrong; the message names it.</exception>
    public static Recording Parse(string text) => RecordingText.Read(text);

    /// <summary>Writes <see cref="ToText"/> to a file, and makes its folder if needed.</summary>
    public void Save(string path)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
        File.WriteAllText(path, ToText());
    }

    /// <summary>One line per fault, call and transaction, with times in milliseconds.</summary>
    public string ToText() => RecordingText.Write(this);

    /// <summary>Judges if the calls are linearizable.</summary>
    /// <param name="model">The behavior of a single correct server. If not given, it is guessed
    /// from the names of the operations.</param>
    /// <param name="limits">The limits of the search; 30 seconds if not given.</param>
    public TrialVerdict JudgeLinearizable(Model? model = null, SearchLimits? limits = null)
    {
        var result = History.IsLinearizable(model, limits);
        var reason = DescribeStaleRead(result.Cycle) + result.Reason;

        // The model tells which reads saw a write. Only a yes needs that evidence.
        var usedModel = result.Verdict == Verdict.Yes ? result.Model : null;
        var loss = usedModel is null ? null : DataLoss.OfCalls(History, usedModel);
        var evidence = TrialEvidence.Of(this, usedModel, loss);
        return new(this, evidence, "linearizable", result.Verdict, reason)
        {
            Linearizability = result,
        };
    }

    /// <summary>Judges if the transactions are serializable.</summary>
    /// <param name="strictly">If true, their order must also agree with real time.</param>
    /// <param name="limits">The limits of the search; 30 seconds if not given.</param>
    public TrialVerdict JudgeSerializable(bool strictly = false, SearchLimits? limits = null)
    {
        var result = Check(Transactions);
        var property = strictly ? "strictly serializable" : "serializable";
        var loss = result.Verdict == Verdict.Yes
            ? DataLoss.OfTransactions(Transactions, strictly, history => Check(history).Verdict == Verdict.No)
            : null;
        return new(this, TrialEvidence.OfTransactions(this, loss), property, result.Verdict, result.Reason)
        {
            Serializability = result,
        };

        Serializability Check(TransactionHistory history) =>
            strictly ? history.IsStrictlySerializable(limits) : history.IsSerializable(limits);
    }

    /// <summary>Judges if the reads and writes are causally consistent.</summary>
    /// <exception cref="InvalidOperationException">The history has other operations.</exception>
    public TrialVerdict JudgeCausal()
    {
        var result = Check(History);
        var loss = result.Verdict == Verdict.Yes
            ? DataLoss.OfCausalCalls(History, history => Check(history).Verdict == Verdict.No)
            : null;
        var evidence = TrialEvidence.Of(this, model: null, loss);
        return new(this, evidence, "causally consistent", result.Verdict, result.Reason)
        {
            Causality = result,
        };

        static Causality Check(History history) => new CausalHistory(ToCausalOperations(history)).IsCausal();
    }

    /// <summary><c>120 calls, 0 transactions and 2 faults, recorded on 2026-12-25</c>.</summary>
    public override string ToString()
    {
        var calls = Words.Count(History.Operations.Count, "call");
        var transactions = Words.Count(Transactions.Transactions.Count, "transaction");
        var faults = Words.Count(Faults.Count, "fault");
        return $"{calls}, {transactions} and {faults}, recorded on {Date:O}";
    }

    /// <summary>
    /// Explains the most common violation in plain words; empty for any other cycle.
    /// </summary>
    private static string DescribeStaleRead(IReadOnlyList<Constraint> cycle)
    {
        if (cycle.Count != 2) return "";
        var realTimeOrder = cycle.FirstOrDefault(step => step.Kind == ConstraintKind.Time);
        if (realTimeOrder is null) return "";

        var write = realTimeOrder.First;
        var read = realTimeOrder.Second;
        if (!FunctionNames.IsWrite(write.Function) || !FunctionNames.IsRead(read.Function)) return "";

        var key = write.Key ?? DefaultKey;
        var staleResult = read.Result is null ? "nothing" : $"the older value {read.Result}";
        return $"The write of {key} = {write.Argument} was acknowledged, but a later read returned {staleResult}. ";
    }

    /// <summary>
    /// A write without an answer may happen at any later time or never. So it gets a session of its
    /// own: its client's later reads need not see it.
    /// </summary>
    private static IEnumerable<CausalOperation> ToCausalOperations(History history)
    {
        foreach (var (number, call) in history.Operations.OrderBy(call => call.Invoked).Index())
        {
            var isWrite = FunctionNames.IsWrite(call.Function);
            if (!isWrite && !FunctionNames.IsRead(call.Function))
            {
                throw new InvalidOperationException(
                    $"JudgeCausal knows only reads and writes: judge {call} with JudgeLinearizable.");
            }

            var key = call.Key ?? DefaultKey;
            var value = isWrite ? call.Argument : call.Result;
            (string, string?)[] values = [(key, value)];
            if (call.Outcome == Outcome.Ok) yield return new(call.Client, isWrite, values);
            if (call.Outcome == Outcome.Unknown && isWrite)
                yield return new(Session: $"{call.Client}/{number}", IsPut: true, values);
        }
    }
}
