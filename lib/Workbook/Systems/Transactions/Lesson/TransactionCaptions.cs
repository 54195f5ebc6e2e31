using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// The words of <see cref="TransactionStage"/>: labels, and a sentence for each event. It remembers
/// what the messages have revealed, and the stage draws some of that.
/// </summary>
internal sealed class TransactionCaptions(TransactionCluster bank, TransactionRules rules)
{
    private readonly HashSet<(string Transaction, string Topic)> _mentionedTopics = [];

    /// <summary>The client of each transaction.</summary>
    public Dictionary<string, NodeId> ClientsByTransaction { get; } = [];

    /// <summary>How often each server has asked for a decision.</summary>
    public Dictionary<(NodeId Server, string Transaction), int> InquiryCounts { get; } = [];

    /// <summary>The transactions that only read. Their commits get no sentences.</summary>
    public HashSet<string> Audits { get; } = [];

    /// <summary>The servers that have heard “commit” since the latest transaction began.</summary>
    public List<NodeId> InformedServers { get; } = [];

    /// <summary>Whether two transactions have waited for each other.</summary>
    public bool HasDeadlocked { get; private set; }

    public static string? LabelOf(Message message) => message switch
    {
        Begin => "begin",
        Execute { Step.Verb: Verb.Get } read => $"read {read.Step.Key}",
        // The format always shows a sign: “x + 1” or “y − 1”.
        Execute write => $"{write.Step.Key} {write.Step.Number:+ 0;− 0}",
        Executed reply => $"{reply.Result.Number}",
        Refused => "refused",
        TryToCommit => "please finish",
        Prepare => "can you commit?",
        Vote vote => vote.IsYes ? "yes" : "no",
        Decide decide => decide.IsCommitted ? "commit" : "abort",
        Ended ended => DescribeOutcome(ended.IsCommitted),
        Inquire => "what was decided?",
        _ => "",
    };

    public string? Explain(TraceRecord record)
    {
        if (record.Node == TransactionCluster.Coordinator) return ExplainCoordinator(record);
        if (record.Node.Name is null || bank.ServerOn(record.Node) is not { } server) return null;

        var name = server.Self;
        if (record is { Kind: TraceKind.Delivered, Message: Decide { IsCommitted: true } decision })
        {
            var isTransfer = !Audits.Contains(decision.Transaction);
            if (isTransfer && TryMention(decision.Transaction, $"{name} knows")) InformedServers.Add(name);
        }

        return (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Execute execute) => ExplainLocking(server, execute),
            (TraceKind.Sent, Refused) => $"{name} has given up on {record.Peer}'s transaction, so it must abort.",
            (TraceKind.Sent, Vote { IsYes: false }) => $"{name} no longer has this transaction's work, so it votes no.",
            (TraceKind.Delivered, Prepare prepare) => ExplainYesVotes(prepare.Transaction),
            (TraceKind.Sent, Inquire inquire) => ExplainInquiry(name, inquire.Transaction),
            (TraceKind.Delivered, Decide { IsCommitted: true } commit) => ExplainCompletion(commit.Transaction),
            (TraceKind.Fault, _) when record.Event is NodeRestarted && server.PreparedTransactions.Any() =>
                $"{name} boots, finds its promise on disk, and waits for tc's decision.",
            _ => null,
        };
    }

    public static string DescribeOutcome(bool? isCommitted) =>
        isCommitted switch { true => "done", false => "aborted", null => "outcome unknown" };

    private string? ExplainCoordinator(TraceRecord record)
    {
        if (record.Kind != TraceKind.Sent) return null;
        if (record.Message is Begun begun && !ClientsByTransaction.ContainsKey(begun.Transaction))
        {
            ClientsByTransaction[begun.Transaction] = record.Peer;
            InformedServers.Clear();
        }

        if (record.Message is not Decide decide || Audits.Contains(decide.Transaction)) return null;
        if (!TryMention(decide.Transaction, DescribeOutcome(decide.IsCommitted))) return null;
        if (!decide.IsCommitted) return "tc has no record of two yes votes, so it says “abort”.";
        return !rules.ForceDecision
            ? "tc has two yes votes, so it says “commit”. Its decision is only in memory."
            : "tc has two yes votes, so it writes “commit” to its disk. From now on there is no way back.";
    }

    private string? ExplainLocking(TransactionServer server, Execute execute)
    {
        var name = execute.Transaction;
        var key = execute.Step.Key;

        // Each server has one record, and so at most one lock.
        var holder = server.HeldLocks.FirstOrDefault().Holder;

        // This topic belongs to no transaction, so only the run's first such lock gets a sentence.
        if (holder == name && execute.Step.Verb == Verb.Add && TryMention(transaction: "", "lock"))
            return $"{server.Self} locks {key} for {ClientsByTransaction[name]}, and changes only a copy for now.";
        if (!server.LockWaiters.Contains(name) || !TryMention(name, key)) return null;

        var otherServer = bank.ServerOn(server.Self == "A" ? "B" : "A");
        var isDeadlock = otherServer is not null
            && otherServer.LockWaiters.Contains(holder)
            && otherServer.HeldLocks.First().Holder == name;
        HasDeadlocked |= isDeadlock;
        return $"{ClientsByTransaction[name]} must wait, because {ClientsByTransaction[holder]} has locked {key}."
            + (isDeadlock ? " Now each waits for the other: a deadlock." : "");
    }

    private string? ExplainInquiry(NodeId server, string transaction)
    {
        var count = InquiryCounts.GetValueOrDefault((server, transaction)) + 1;
        InquiryCounts[(server, transaction)] = count;
        return count > 1 ? null : $"{server} has voted yes and heard no decision, so it asks tc.";
    }

    private string? ExplainYesVotes(string transaction)
    {
        if (Audits.Contains(transaction)) return null;

        var haveAllPromised = IsTrueOfAllServers(server => server.PreparedTransactions.Contains(transaction));
        if (!haveAllPromised || !TryMention(transaction, "yes")) return null;
        return rules.ForcePrepared
            ? "A and B save their halves on disk and vote yes. Now they are prepared, and must obey tc."
            : "A and B vote yes, but their promises are only in memory.";
    }

    private string? ExplainCompletion(string transaction)
    {
        var haveAllCommitted = IsTrueOfAllServers(server => server.Records.Values.First().Writer == transaction);
        if (!haveAllCommitted || !TryMention(transaction, "complete")) return null;
        return "Both servers have done their halves. First vote, then decide: this is two-phase commit.";
    }

    private bool IsTrueOfAllServers(Func<TransactionServer, bool> condition) =>
        bank.Servers.All(name => bank.ServerOn(name) is { } server && condition(server));

    /// <summary>
    /// Returns true only the first time that a topic comes up for a transaction, so that a resent
    /// message gets no second sentence.
    /// </summary>
    private bool TryMention(string transaction, string topic) => _mentionedTopics.Add((transaction, topic));
}
