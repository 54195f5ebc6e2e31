using Workbook.Check;
using Workbook.Draw;
using Workbook.Litmus;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// Runs litmus tests on up to two groups of three replicas. A transaction without a put reads a
/// snapshot, and takes no locks.
/// </summary>
internal sealed class SpannerLitmus : TransactionSystem
{
    /// <summary>A wrong clock is off by up to this many times the error that it admits.</summary>
    private const int WrongClockFactor = 8;

    public override string Name => "Spanner";

    public override bool HasClocks => true;

    internal override IRuleTable RuleTable => SpannerRules.Table;

    internal override TimeSpan ReplicationTime => 20.Milliseconds();

    internal override TimeSpan MaxLinkDelay => 40.Milliseconds();

    internal override TimeSpan RequestTime => 15.Milliseconds();

    internal override TimeSpan RecoveryTime => 400.Milliseconds();

    /// <summary>
    /// Locks and growing timestamps order the transactions. Clocks only tie that order to real
    /// time.
    /// </summary>
    internal override ConsistencyModel ModelFor(LitmusQuestion question) =>
        question.WrongClocks ? TransactionModel.Serializable : TransactionModel.StrictlySerializable;

    internal override IEnumerable<string> ListNotes(LitmusQuestion question)
    {
        foreach (var note in base.ListNotes(question)) yield return note;
        yield return "A transaction without a put reads a snapshot, and takes no locks.";
        if (question.Test.Transactions.Any(ReadsOwnPut))
            yield return "Our client lets a get see the puts of its own transaction. In the paper, it does not see "
                + "them (§4.2.1).";
        if (question.WrongClocks)
            yield return "Our leaders have no leases. The leases of the real Spanner depend on clocks, so wrong "
                + "clocks could do more harm there.";
    }

    internal override LitmusCluster Boot(LitmusQuestion question, Schedule schedule)
    {
        var test = question.Test;
        var spanner = new SpannerCluster(
            [.. test.Keys], initialValue: 0, groups: Math.Min(2, test.Keys.Count), replicas: 3,
            clients: test.Programs.Count, schedule, question.CreateRules<SpannerRules>());
        if (question.WrongClocks)
        {
            foreach (var node in spanner.Run.Nodes) spanner.ClockOf(node.Id).ErrorShare *= WrongClockFactor;
        }

        spanner.RunUntilLeaders().RunFor(ReplicationTime);
        NodeId[] servers = [.. spanner.Groups.SelectMany(spanner.MembersOf)];
        return new(spanner.Run, spanner.Clients, servers, new TransactionSteps(this, test).RunStep)
        {
            Note = () => question.WrongClocks ? DescribeClocks(spanner) : null,
        };
    }

    internal override async Task<bool?> Transact(
        Process client, LitmusTransaction transaction, Func<Records, Task> code)
    {
        var spanner = (SpannerClient)client;
        if (transaction.Steps.Any(step => step.IsWrite))
            return await spanner.Run(attempt => code(ToRecords(attempt)));

        string[] keys = [.. transaction.Accesses.Select(get => get.Key).Distinct()];
        if (await spanner.ReadSnapshot(keys) is not { } snapshot) return false;
        await code(new Records(
            key => Task.FromResult(snapshot[Array.IndexOf(keys, key)]),
            (_, _) => throw new InvalidOperationException("A read-only transaction has no put.")));
        return true;
    }

    private static bool ReadsOwnPut(LitmusTransaction transaction)
    {
        foreach (var stepsOnKey in transaction.Accesses.GroupBy(step => step.Key))
        {
            var stepsFromFirstPut = stepsOnKey.SkipWhile(step => !step.IsWrite);
            if (stepsFromFirstPut.Any(step => step.IsGet)) return true;
        }

        return false;
    }

    /// <summary>
    /// A get in Spanner does not see its own transaction's puts (§4.2.1). A litmus test expects it
    /// to, so this adapter looks in the write buffer first.
    /// </summary>
    private static Records ToRecords(SpannerTransaction attempt) => new(
        key => attempt.Writes.TryGetValue(key, out var bufferedValue)
            ? Task.FromResult(bufferedValue)
            : attempt.Get(key),
        (key, number) =>
        {
            attempt.Put(key, number);
            return Task.CompletedTask;
        });

    /// <summary>The clocks that pick timestamps, and how wrong they are.</summary>
    private static string DescribeClocks(SpannerCluster spanner)
    {
        var leaders = spanner.Groups.Select(spanner.LeaderOf).OfType<NodeId>();
        var errors = spanner.Clients.Concat(leaders).Select(DescribeError);
        var claimedBound = Words.Time(spanner.ClockOf(spanner.Clients[0]).Error);
        return $"Each clock claims to be right within {claimedBound}, but {Words.List(errors)}.";

        string DescribeError(NodeId node)
        {
            var clock = spanner.ClockOf(node);
            var error = Math.Round(clock.ErrorShare * clock.Error.TotalMilliseconds);
            var direction = error < 0 ? "behind" : "ahead";
            return $"{node} is {Words.Number(Math.Abs(error))} ms {direction}";
        }
    }
}
