using System.Globalization;
using Workbook.Check;
using Workbook.Clusters;
using Workbook.Notebooks;
using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.KeyValue;

/// <summary>
/// Checks the exercises on the key/value store (lecture 7). Each check says what is wrong, not just
/// that something is.
/// </summary>
public static class KeyValueExercises
{
    /// <summary>Is the history linearizable? The checker's reason is the hint.</summary>
    public static ExerciseResult CheckLinearizable(History history)
    {
        ArgumentNullException.ThrowIfNull(history);
        var result = history.IsLinearizable(limits: SearchLimits.ForOneRun);
        return result.Verdict == Verdict.Yes
            ? ExerciseResult.Right("This history is linearizable.")
            : ExerciseResult.NotYet($"The checker says {result}");
    }

    /// <summary>
    /// Given the requests in a group's log, in order, what is each key's final value? The logs come
    /// from twenty runs in which messages are lost and duplicated and leaders crash, so many
    /// requests appear in the log twice.
    /// </summary>
    public static ExerciseResult CheckReplay(
        Func<IReadOnlyList<KeyValueRequest>, IReadOnlyDictionary<string, string>> replay)
    {
        for (var seed = 0UL; seed < 20; seed++)
        {
            var (log, data) = GenerateLogAndData(seed);
            var replayedData = replay(log);
            foreach (var (key, value) in data)
            {
                var replayedValue = replayedData.GetValueOrDefault(key, "");
                if (replayedValue == value) continue;
                var duplicate = log.GroupBy(request => (request.ClientId, request.Sequence))
                    .First(copies => copies.Count() > 1)
                    .First();
                return ExerciseResult.NotYet(replayedValue.Length > value.Length
                    ? $"Seed {seed}: {key} is too long. The request {duplicate.ClientId}#{duplicate.Sequence} "
                        + "is in that log more than once, and so are others. Execute each only once."
                    : $"Seed {seed}: {key} is “{Shorten(replayedValue)}”, and on the servers it is “{Shorten(value)}”. "
                        + "A request was left out, although it is no duplicate.");
            }

            if (replayedData.Keys.Except(data.Keys).FirstOrDefault() is { } extraKey)
                return ExerciseResult.NotYet($"Seed {seed}: nothing was ever put under {extraKey}.");
        }

        return ExerciseResult.Right(
            "Twenty logs, and each leads to what the servers have. That is all there is to a server's state: "
                + "its clients' last numbers, and the data.");
    }

    /// <summary>
    /// For how long, by its own clock, may a leader answer reads after sending a message that a
    /// majority acknowledged? After hearing from the leader, followers vote for nobody else until
    /// <paramref name="timeout"/> has passed on their own clocks. Clocks drift apart by up to
    /// <paramref name="drift"/>.
    /// </summary>
    public static ExerciseResult CheckLease(TimeSpan timeout, double drift, TimeSpan answer)
    {
        var longestLease = timeout * (1 - drift);
        if ((answer - longestLease).Duration() <= 1.Milliseconds())
            return ExerciseResult.Right(string.Create(CultureInfo.InvariantCulture,
                $"{longestLease.TotalMilliseconds:0.#} ms: when the slowest clock has counted that, "
                + $"the fastest has counted {timeout.TotalMilliseconds:0.#} ms."));

        if (answer < longestLease)
            return ExerciseResult.NotYet("That is safe, but wastes time in which the leader could answer.");
        if (answer >= timeout)
            return ExerciseResult.NotYet(
                "Before this lease ends, a follower with a correct clock may vote for somebody else.");
        return ExerciseResult.NotYet(
            "Let the leader's clock be as slow as it may be. "
            + "How much time has really passed when it has counted that?");
    }

    /// <summary>
    /// Make a store answer a get with a stale value. The store lacks only one rule: it does
    /// not confirm gets. Create it with <c>rules: KeyValueRules.All with { ConfirmGets = false
    /// }</c> and <see cref="KeyValueOptions.Paper"/>, and drive it with partitions, puts and gets.
    /// </summary>
    public static ExerciseResult CheckStaleGet(KeyValueCluster store)
    {
        // Only two rules may be off: ConfirmGets, and CheckQuorum, which the paper's Raft lacks.
        var hasOtherStoreRules = (store.Options.Rules with { ConfirmGets = true }) == KeyValueRules.All;
        var hasPaperRules = (store.Options.Raft.Rules with { CheckQuorum = true }) == RaftRules.All;
        if (!hasOtherStoreRules || !hasPaperRules)
        {
            return ExerciseResult.NotYet(
                "Other rules are off too; that makes it too easy. Switch off ConfirmGets alone.");
        }

        var history = store.History;
        var gets = history.Operations.Where(operation => operation is { Function: "get", Outcome: Outcome.Ok })
            .ToList();
        if (gets.Count == 0) return ExerciseResult.NotYet("No client has an answer to a get yet.");
        var verdict = StoreJudge.CheckLinearizability(history);
        if (verdict.Verdict == Verdict.No) return ExerciseResult.Right($"Stale, and provably so: {verdict.Reason}");
        return ExerciseResult.NotYet(store.Raft.Safety.LeaderByTerm.Count < 2
            ? "All is linearizable so far, and there was only one leader: cut it off, with a client on its side, and wait until the others have another."
            : "All is linearizable so far. Ask the old leader after the new one has acknowledged a put, and in the name of a client that still reaches it.");
    }

    private static (IReadOnlyList<KeyValueRequest> Log, IReadOnlyDictionary<string, string> Data) GenerateLogAndData(
        ulong seed)
    {
        var store = KeyValueScenarios.PlayAppendsWithoutSnapshots(seed);
        var server = store.Leader!;
        var entries = server.Log.Entries.Take((int)server.LastApplied).Where(entry => entry.Kind == EntryKind.Command);
        var requests = entries.Select(entry => RecordText.Parse<KeyValueRequest>(entry.Command));
        return ([.. requests], store[server.Self].Data);
    }

    private static string Shorten(string text) => text.Length <= 20 ? text : $"…{text[^20..]}";
}
