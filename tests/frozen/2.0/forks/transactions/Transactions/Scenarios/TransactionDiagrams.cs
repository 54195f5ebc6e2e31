using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Mutated.Transactions;

/// <summary>The pictures of transactions.</summary>
internal static class TransactionDiagrams
{
    /// <summary>The labels of messages. Raft's messages are hidden.</summary>
    public static TraceView View { get; } = new()
    {
        Title = "Transactions",
        Shows = message => message is not (RaftMessage or Acknowledged or NotLeader or Begin or Begun),
        Label = LabelOf,
        Describes = record => record.Kind == TraceKind.Note
            ? $"{record.Node} {record.Text}"
            : Describe(record.Message, record.Node, record.Peer),
        Colors =
        [
            ("phase 1: prepare and vote", message => message is Prepare or Vote),
            ("phase 2: decision", message => message is Decide),
            ("asks for the decision", message => message is Inquire),
        ],
    };

    /// <summary>Only the transactions' steps and outcomes, with captions.</summary>
    public static TraceView StepsView { get; } = View with
    {
        Title = "The steps of each transaction",
        Shows = message => message is Execute or Executed or Refused or TryToCommit or Ended,
        Explains = ExplainStep,
    };

    /// <summary>Only the messages of two-phase commit, with captions.</summary>
    public static TraceView CreateCommitsView(TransactionRules rules) => View with
    {
        Title = "Two-phase commit",
        Shows = message => message is TryToCommit or Prepare or Vote or Decide or Acknowledged or Inquire or Ended,
        Explains = record => ExplainCommit(record, rules),
    };

    private static string? ExplainStep(TraceRecord record) => (record.Kind, record.Message) switch
    {
        (TraceKind.Note, _) when record.Event is LockAwaited or IdleWorkDropped => $"{record.Node} {record.Text}.",
        (TraceKind.Sent, Executed or Refused or Ended) => $"{Describe(record.Message, record.Node, record.Peer)}.",
        _ => null,
    };

    private static string? ExplainCommit(TraceRecord record, TransactionRules rules)
    {
        var node = record.Node;
        return (record.Kind, record.Message) switch
        {
            (TraceKind.Sent, TryToCommit request) =>
                $"{node} has done all steps of {request.Transaction}, and asks {record.Peer} to commit it.",
            (TraceKind.Sent, Vote { IsYes: false }) => $"{node} votes no.",
            (TraceKind.Sent, Vote) when rules.ForcePrepared => $"{node} logs its promise, and votes yes.",
            (TraceKind.Sent, Vote) => $"{node} votes yes, but its promise is only in memory.",
            (TraceKind.Sent, Decide { IsCommitted: false } abort) => $"{node} says “abort {abort.Transaction}”.",
            // The sentence names no machine, so a new leader's repetition gets no second caption.
            (TraceKind.Sent, Decide commit) when rules.ForceDecision =>
                $"The coordinator logs “commit {commit.Transaction}”, which is the commit point. "
                    + "Then it tells the others.",
            (TraceKind.Sent, Decide commit) => $"{node} says “commit {commit.Transaction}”, but does not log it.",
            (TraceKind.Sent, Inquire) => $"{node} has heard no decision, so it asks.",
            (TraceKind.Sent, Acknowledged) => $"{node} acknowledges the decision, and holds no more locks for it.",
            _ => null,
        };
    }

    private static string? Describe(Message? message, NodeId from, NodeId to) => message switch
    {
        Execute execute => $"{from} sends “{execute.Step}” to {to} for {execute.Transaction}",
        Executed { Request.Step.Verb: Verb.Get } reply =>
            $"{to}'s {reply.Request.Transaction} reads {LabelOf(reply)} at {from}",
        Executed reply => $"{to}'s {reply.Request.Transaction} changes {reply.Request.Step.Key} "
            + $"from {reply.Before.Number} to {reply.Result.Number} at {from}",
        Refused refused => $"{from} turns {to} down, because {refused.Why}",
        TryToCommit request => $"{from} asks {to} to commit {request.Transaction}",
        Prepare prepare => $"{from} asks {to} to prepare {prepare.Transaction}",
        Vote => $"{from} votes {LabelOf(message)}",
        Decide => $"{from} tells {to} to {LabelOf(message)}",
        Ended => $"{from} tells {to} that {LabelOf(message)}",
        Inquire inquire => $"{from} asks {to} for the outcome of {inquire.Transaction}",
        _ => null,
    };

    private static string LabelOf(Message message) => message switch
    {
        Execute execute => $"{execute.Transaction}: {execute.Step}",
        Executed reply => $"{reply.Request.Step.Key} = {reply.Result.Number}",
        Refused => "refused",
        TryToCommit request => $"end {request.Transaction}",
        Ended ended => ended.IsCommitted ? $"{ended.Transaction} committed" : $"{ended.Transaction} aborted",
        Prepare prepare => $"prepare {prepare.Transaction}",
        Vote vote => vote.IsYes ? "yes" : "no",
        Decide decide => decide.IsCommitted ? $"commit {decide.Transaction}" : $"abort {decide.Transaction}",
        Acknowledged => "ack",
        Inquire inquire => $"outcome of {inquire.Transaction}?",
        _ => message.GetType().Name,
    };
}
