using Workbook.Sim;

namespace Workbook.Transactions;

/// <summary>
/// The words of <see cref="TransactionStage"/>: labels, and a sentence for each event. It remembers
/// what the messages have revealed, and the stage draws some of that.
/// </summary>
internal sealed class TransactionCaptions(TransactionCluster bank, TransactionRules rules)
{
    private readonly HashSet<(string Transaction, string Topic)> _told = [];

    /// <summary>The client of each transaction.</summary>
    public Dictionary<string, NodeId> Clients { get; } = [];

    /// <summary>How often each server has asked for a decision.</summary>
    public Dictionary<(NodeId Server, string Transaction), int> Inquiries { get; } = [];

    /// <summary>The transactions that only read. Their commits get no sentences.</summary>
    public HashSet<string> Audits { get; } = [];

    /// <summary>The servers that have heard “commit” since the latest transaction began.</summary>
    public List<NodeId> Informed { get; } = [];

    /// <summary>Whether two transactions have waited for each other.</summary>
    public bool HasDeadlocked { get; private set; }

    public static string? Label(Message message) => message switch
    {
        Begin => "begin",
        Execute { Step: var step } => step.Verb == Verb.Get ? $"read {step.Key}" : $"{step.Key} {step.Number:+ 0;− 0}",
        Executed done => $"{done.Result.Number}",
        Refused => "refused",
        TryToCommit => "please finish",
        Prepare => "can you commit?",
        Vote vote => vote.IsYes ? "yes" : "no",
        Decide decide => decide.IsCommitted ? "commit" : "abort",
        Ended ended => Outcome(ended.IsCommitted),
        Inquire => "what was decided?",
        _ => "",
    };

    public string? Explain(TraceRecord record)
    {
        if (record.Node == TransactionCluster.Coordinator) return AtCoordinator(record);
        if (record.Node.Name is null || bank.ServerOn(record.Node) is not { } server) return null;
        var name = server.Self;
        if (record is { Kind: TraceKind.Delivered, Message: Decide { IsCommitted: true, Transaction: var decided } }
            && !Audits.Contains(decided) && IsFirst(decided, $"{name} knows"))
            Informed.Add(name);
        return (record.Kind, record.Message) switch
        {
            (TraceKind.Delivered, Execute execute) => Locking(server, execute),
            (TraceKind.Sent, Refused) => $"{name} has given up on {record.Peer}'s transaction, so it must abort.",
            (TraceKind.Sent, Vote { IsYes: false }) => $"{name} no longer has this transaction's work, so it votes no.",
            (TraceKind.Delivered, Prepare(var asked, _)) when HavePromised(asked) && IsFirst(asked, "yes") =>
                !rules.ForcePrepared
                    ? "A and B vote yes, but their promises are only in memory."
                    : "A and B save their halves on disk and vote yes. Now they are prepared, and must obey tc.",
            (TraceKind.Sent, Inquire inquire) => Inquiry(name, inquire.Transaction),
            (TraceKind.Delivered, Decide { IsCommitted: true } commit) when IsComplete(commit.Transaction) =>
                "Both servers have done their halves. First vote, then decide: this is two-phase commit.",
            (TraceKind.Fault, _) when record.Event is NodeRestarted && server.Promises.Any() =>
                $"{name} boots, finds its promise on disk, and waits for tc's decision.",
            _ => null,
        };
    }

    public static string Outcome(bool? isCommitted) =>
        isCommitted switch { true => "done", false => "aborted", null => "outcome unknown" };

    private string? AtCoordinator(TraceRecord record)
    {
        if (record.Kind != TraceKind.Sent) return null;
        if (record.Message is Begun begun && Clients.TryAdd(begun.Transaction, record.Peer)) Informed.Clear();
        if (record.Message is not Decide decide || Audits.Contains(decide.Transaction)) return null;
        if (!IsFirst(decide.Transaction, Outcome(decide.IsCommitted))) return null;
        if (!decide.IsCommitted) return "tc has no record of two yes votes, so it says “abort”.";
        return !rules.ForceDecision
            ? "tc has two yes votes, so it says “commit”. Its decision is only in memory."
            : "tc has two yes votes, so it writes “commit” to its disk. From now on there is no way back.";
    }

    private string? Locking(TransactionServer server, Execute execute)
    {
        var name = execute.Transaction;
        var key = execute.Step.Key;
        var holder = server.Held.FirstOrDefault().Holder;
        if (holder == name && execute.Step.Verb == Verb.Add && IsFirst("", "lock"))
            return $"{server.Self} locks {key} for {Clients[name]}, and changes only a copy for now.";
        if (!server.Waiting.Contains(name) || !IsFirst(name, key)) return null;
        var other = bank.ServerOn(server.Self == "A" ? "B" : "A");
        var isCircle = other is not null && other.Waiting.Contains(holder) && other.Held.First().Holder == name;
        HasDeadlocked |= isCircle;
        return $"{Clients[name]} must wait, because {Clients[holder]} has locked {key}."
            + (isCircle ? " Now each waits for the other: a deadlock." : "");
    }

    private string? Inquiry(NodeId server, string transaction)
    {
        var count = Inquiries[(server, transaction)] = Inquiries.GetValueOrDefault((server, transaction)) + 1;
        return count > 1 ? null : $"{server} has voted yes and heard no decision, so it asks tc.";
    }

    private bool HavePromised(string transaction) => !Audits.Contains(transaction)
        && bank.Servers.All(server => bank.ServerOn(server)?.Promises.Contains(transaction) == true);

    private bool IsComplete(string transaction) =>
        bank.Servers.All(server => bank.ServerOn(server)?.Records.Values.First().Writer == transaction)
        && IsFirst(transaction, "complete");

    /// <summary>Messages are sent again, but each topic is told once per transaction.</summary>
    private bool IsFirst(string transaction, string topic) => _told.Add((transaction, topic));
}
