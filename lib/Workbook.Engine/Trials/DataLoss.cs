using Workbook.Check;

namespace Workbook.Trials;

/// <summary>
/// Decides whether a trial would have noticed if its servers had lost all their data at some time.
/// If not, a crash at that time has tested nothing.
/// </summary>
/// <param name="WouldShowAt">Takes that time, in ticks.</param>
/// <param name="Advice">How clients can make a loss show, for the property that is judged.</param>
internal sealed record DataLoss(Func<long, bool> WouldShowAt, string Advice)
{
    private const string ReadFirst = "After the crash, read what was written before it, and only then overwrite it.";

    /// <summary>
    /// A loss would have shown if the later answers about some key are impossible without the calls
    /// that had been answered by then.
    /// </summary>
    public static DataLoss OfCalls(History history, Model model)
    {
        var partitions = model.Partition(history.Operations.Where(call => call.Outcome != Outcome.Failed)).ToList();
        return new(time => partitions.Exists(calls => NeedsEarlierCalls(calls, model, time)), ReadFirst);
    }

    /// <summary>
    /// Causal consistency allows many stale reads, so the checker judges the answers that a server
    /// would have given after the loss.
    /// </summary>
    /// <param name="isViolation">Whether the checker refutes a history.</param>
    public static DataLoss OfCausalCalls(History history, Func<History, bool> isViolation)
    {
        return new(
            time => isViolation(new History([.. ForgetWrites(time)])),
            $"{ReadFirst} The reader must be a client that has written or seen that value before.");

        IEnumerable<Operation> ForgetWrites(long time)
        {
            var lostValues = history.Operations
                .Where(call => FunctionNames.IsWrite(call.Function) && IsAnsweredBefore(call, time))
                .Select(write => (write.Key, write.Argument))
                .ToHashSet();
            return history.Operations.Select(call =>
                call.Invoked >= time && lostValues.Contains((call.Key, call.Result))
                    ? call with { Result = null }
                    : call);
        }
    }

    /// <summary>The same for transactions, whose serial order may also allow stale reads.</summary>
    /// <inheritdoc cref="OfCausalCalls"/>
    public static DataLoss OfTransactions(
        TransactionHistory history, bool isStrict, Func<TransactionHistory, bool> isViolation) => new(
        time => isViolation(ForgetCommits(history, time)),
        isStrict
            ? ReadFirst
            : "After the crash, read and update an older value in one transaction, or judge strictly, because "
                + "serializability alone allows a stale read.");

    private static bool IsAnsweredBefore(Operation call, long time) =>
        call.Outcome == Outcome.Ok && call.Returned < time;

    private static bool NeedsEarlierCalls(IReadOnlyList<Operation> calls, Model model, long time)
    {
        if (!calls.Any(call => IsAnsweredBefore(call, time) && HistoryGaps.MayChangeState(call))) return false;

        // A call that was still open may have taken effect on either side of the loss.
        var openCalls = calls
            .Where(call => call.Invoked < time && !IsAnsweredBefore(call, time) && HistoryGaps.MayChangeState(call))
            .Select(call => call.ToPending());
        List<Operation> rest = [.. openCalls, .. calls.Where(call => call.Invoked >= time)];
        return rest.Exists(HistoryGaps.ObservesState)
            && PartitionVerdict.Of(rest, model, SearchLimits.ForRuns, shouldStop: null).End == SearchEnd.NoOrder;
    }

    /// <summary>The history in which later reads miss all commits from before that time.</summary>
    private static TransactionHistory ForgetCommits(TransactionHistory history, long time)
    {
        var lostValues = CollectWrites(IsLost);
        lostValues.ExceptWith(CollectWrites(other => !IsLost(other) && other.Outcome != TransactionOutcome.Aborted));
        return history.WithTransactions(history.Transactions.Select(transaction => transaction.Invoked < time
            ? transaction
            : transaction with { Operations = [.. transaction.Operations.Select(Forget)] }));

        bool IsLost(RecordedTransaction transaction) =>
            transaction.Outcome == TransactionOutcome.Committed && transaction.Returned < time;

        HashSet<(string Key, string? Value)> CollectWrites(Func<RecordedTransaction, bool> filter) =>
        [
            .. from transaction in history.Transactions.Where(filter)
               from step in transaction.Operations
               where step.Function != TransactionFunction.Read
               select (step.Key, step.Value),
        ];

        TransactionOperation Forget(TransactionOperation step)
        {
            if (step.Function != TransactionFunction.Read) return step;
            if (step.Elements is { } list)
                return step with { Elements = [.. list.Where(element => !lostValues.Contains((step.Key, element)))] };
            return lostValues.Contains((step.Key, step.Value))
                ? step with { Value = history.InitialValueOf(step.Key), Writer = null }
                : step;
        }
    }
}
