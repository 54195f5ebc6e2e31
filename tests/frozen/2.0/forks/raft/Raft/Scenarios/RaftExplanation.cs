using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Mutated.Raft;

/// <summary>An event that helps to explain a failure, with its caption.</summary>
internal sealed record Explanation(TraceRecord Record, string Sentence)
{
    /// <summary>
    /// Turns explanations into captions. The search for them runs only when a picture needs it.
    /// </summary>
    public static Func<TraceRecord, string?> ToCaptions(IEnumerable<Explanation?> explanations)
    {
        var lazyList = new Lazy<List<Explanation>>(() => [.. explanations.OfType<Explanation>()]);
        return record => lazyList.Value.Find(explanation => explanation.Record.Index == record.Index)?.Sentence;
    }
}

/// <summary>The moment when an entry was first committed.</summary>
internal readonly record struct Commitment(long Index, LogEntry Entry, NodeId Leader, long InTerm, Instant At);

/// <summary>Searches the trace of a broken run for the few events that explain it.</summary>
internal sealed class RaftExplanation(Simulation run)
{
    private IEnumerable<RaftServer> Servers =>
        run.Nodes.Select(node => (node.Process as Replica)?.Raft).OfType<RaftServer>();

    private RaftRules Rules => Servers.FirstOrDefault()?.Rules ?? RaftRules.All;

    /// <summary>Two majorities share a server, so that server has voted twice.</summary>
    public IEnumerable<Explanation?> ExplainTwoLeaders(NodeId first, NodeId second, long term)
    {
        yield return ExplainElection(term, remark: "", first);

        var votesByVoter = run.Trace.Records
            .Where(record => CandidateOf(record) == first || CandidateOf(record) == second)
            .DistinctBy(vote => (vote.Node, CandidateOf(vote)))
            .GroupBy(vote => vote.Node);
        var lastDoubleVote = votesByVoter.Where(votes => votes.Count() == 2).MaxBy(votes => votes.Last().Index);
        if (lastDoubleVote?.ToList() is not [var firstVote, var secondVote]) yield break;

        var voter = firstVote.Node;
        var howItRestarts = Rules.PersistVote ? "from its disk" : "with no memory of that vote";
        yield return new(firstVote, $"{voter} votes for {NameCandidate(firstVote)} in term {term}.");
        yield return CaptionLast(
            voter, IsRestartBetweenVotes, _ => $"{voter} has crashed, and restarts {howItRestarts}.");
        yield return new(secondVote, $"{voter} votes again in term {term}, now for {NameCandidate(secondVote)}.");

        bool IsRestartBetweenVotes(TraceRecord record) =>
            record.Event is NodeRestarted && record.Index > firstVote.Index && record.Index < secondVote.Index;

        // A candidate's vote for itself is no message, so its record has no peer.
        static string NameCandidate(TraceRecord vote) => vote.Peer.Name ?? "itself";

        // Null if the record is no vote in this term.
        NodeId? CandidateOf(TraceRecord record)
        {
            if (record.Event == new CandidateOfTerm(term)) return record.Node;
            if (record.Kind == TraceKind.Sent && record.Message == new RequestVoteReply(term, VoteGranted: true))
                return record.Peer;
            return null;
        }
    }

    /// <summary>Shows how an entry was committed, and how a server won without it.</summary>
    public IEnumerable<Explanation?> ExplainLostEntry(RaftServer leader, Commitment commit)
    {
        var changes = ExplainGroupChanges().TakeLast(2).ToList();
        var origins = changes.Count > 0 ? changes : ExplainEntryOrigins(leader, commit);
        foreach (var explanation in origins) yield return explanation;

        var isFigure8 = changes.Count == 0 && commit.Entry.Term < commit.InTerm;
        if (isFigure8)
            yield return ExplainElection(commit.InTerm, $" It has entry {commit.Index} from term {commit.Entry.Term}.");
        yield return ExplainCommit(commit);
        yield return CaptionLast(
            leader.Self,
            record => record is { Kind: TraceKind.Sent, Message: RequestVote } && leader.Votes.Contains(record.Peer),
            record => DescribeVoteRequest((RequestVote)record.Message!));

        var group = changes.Count > 0 ? $", a majority of the group that it knows ({leader.Configuration})" : "";
        var voters = Words.List(leader.Votes.Select(voter => voter.Name).Order());
        yield return CaptionLast(
            leader.Self,
            record => record is { Kind: TraceKind.Delivered, Message: RequestVoteReply { VoteGranted: true } },
            _ => $"{leader.Self} wins with the votes of {voters}{group}.");

        string DescribeVoteRequest(RequestVote request)
        {
            var logEnd = request.LastLogIndex == 0
                ? "is empty"
                : $"ends with entry {request.LastLogIndex}, from term {request.LastLogTerm}";
            var comparison = isFigure8 && request.LastLogTerm > commit.Entry.Term
                ? $" That beats a log that ends in term {commit.Entry.Term}."
                : "";
            return $"{leader.Self} asks for votes in term {request.Term}. Its log {logEnd}.{comparison}";
        }
    }

    /// <summary>
    /// Shows how two leaders filled one index, and how a server kept the wrong entry.
    /// </summary>
    public IEnumerable<Explanation?> ExplainWrongEntry(RaftServer server, Commitment? commit)
    {
        if (commit is not null)
        {
            foreach (var explanation in ExplainEntryOrigins(server, commit.Value)) yield return explanation;
            yield return ExplainCommit(commit.Value);
        }

        yield return CaptionLast(server.Self, IsConflictingAppend, DescribeConflict);

        bool IsConflictingAppend(TraceRecord record) =>
            record is { Kind: TraceKind.Delivered, Message: AppendEntries append }
            && record.Time == run.Now
            && server.Log.TermAt(append.PrevLogIndex) is { } ownTerm
            && ownTerm != append.PrevLogTerm;

        string DescribeConflict(TraceRecord record)
        {
            var append = (AppendEntries)record.Message!;
            var index = append.PrevLogIndex;
            var commitClause = append.LeaderCommit >= index ? ", and that it is committed" : "";
            return $"{record.Peer} says that entry {index} is from term {append.PrevLogTerm}{commitClause}. "
                + $"{server.Self}'s entry {index} is from term {server.Log.TermAt(index)}, yet {server.Self} accepts "
                + "the message, and trusts its own log up to there.";
        }
    }

    /// <summary>
    /// Shows how a server lost an entry that it had confirmed, or never confirmed it.
    /// </summary>
    public IEnumerable<Explanation?> ExplainMissingCopy(NodeId server, long index)
    {
        var arrival = run.Trace.Records.LastOrDefault(record => record.Kind == TraceKind.Delivered);

        // The leader has misread a reply if one has just come from this server, and confirms less
        // than the leader now counts.
        var isMisreadReply =
            arrival.Time == run.Now && arrival.Peer == server && ConfirmedIndexOf(arrival.Message) < index;
        var explanations = isMisreadReply ? ExplainMisreadReply(arrival, index) : ExplainLostCopy(server, index);
        foreach (var explanation in explanations) yield return explanation;
    }

    private IEnumerable<Explanation?> ExplainMisreadReply(TraceRecord reply, long index)
    {
        var leader = reply.Node;
        var follower = reply.Peer;
        var confirmedIndex = ConfirmedIndexOf(reply.Message);
        yield return CaptionLast(
            leader,
            record => record.Kind == TraceKind.Sent && record.Peer == follower && HasEntry(record.Message, index),
            _ => $"{leader} sends entry {index} to {follower}.");
        yield return CaptionLast(
            follower,
            record => record.Kind == TraceKind.Delivered && LastIndexOf(record.Message) == confirmedIndex,
            _ => $"{follower} receives the log up to entry {confirmedIndex}, and replies.");
        yield return new(reply, $"{follower}'s reply arrives. It confirms the log up to entry {confirmedIndex}.");
    }

    private IEnumerable<Explanation?> ExplainLostCopy(NodeId server, long index)
    {
        var confirmation = CaptionLast(
            server,
            record => record.Kind == TraceKind.Sent && ConfirmedIndexOf(record.Message) >= index,
            reply => $"{server} tells {reply.Peer} that it has the log up to entry {ConfirmedIndexOf(reply.Message)}.");
        var restart = CaptionLast(
            server,
            record => record.Event is NodeRestarted && record.Index > confirmation?.Record.Index,
            _ => $"{server} restarts with what its disk holds.");
        if (confirmation is not null && restart is not null && !Rules.PersistLog)
        {
            var sentence = $"{confirmation.Sentence} But entry {index} is only in its memory, not on its disk.";
            confirmation = confirmation with { Sentence = sentence };
        }

        yield return confirmation;
        var causes = restart is null ? ExplainLateMessage(server, index) : ExplainCrash(restart);
        foreach (var explanation in causes) yield return explanation;
    }

    private IEnumerable<Explanation?> ExplainCrash(Explanation restart)
    {
        var server = restart.Record.Node;
        var rewriteClause = Rules.PersistSnapshotWithLog ? "" : ", and starts to rewrite its whole log file";
        var crashClause = Rules.PersistSnapshotWithLog ? "" : " before the rewrite is finished";
        yield return CaptionLast(server, record => record.Event is LogCompacted, DescribeCompaction);
        yield return CaptionLast(server, record => record.Event is NodeCrashed, _ => $"{server} crashes{crashClause}.");
        yield return restart;

        string DescribeCompaction(TraceRecord record)
        {
            var compaction = (LogCompacted)record.Event!;
            return $"{server} replaces its log up to entry {compaction.Index} with a snapshot{rewriteClause}.";
        }
    }

    private IEnumerable<Explanation?> ExplainLateMessage(NodeId server, long index)
    {
        var arrival = CaptionLast(
            server,
            record => record.Kind == TraceKind.Delivered && LastIndexOf(record.Message) < index,
            record => $"{record.Peer}'s old {NameMessage(record)} arrives late. "
                + $"It ends at entry {LastIndexOf(record.Message)}.");
        if (arrival is null) yield break;

        yield return CaptionLast(
            arrival.Record.Peer,
            record => record.MessageId == arrival.Record.MessageId,
            record => $"{record.Node} sends its {NameMessage(record)} to {server}. The network delays it.");
        yield return arrival;

        static string NameMessage(TraceRecord record) =>
            record.Message is InstallSnapshot ? "snapshot" : "AppendEntries";
    }

    /// <summary>Shows who made the committed entry, and the rival's entry at that index.</summary>
    private IEnumerable<Explanation?> ExplainEntryOrigins(RaftServer rival, Commitment commit)
    {
        List<long> terms = [commit.Entry.Term];
        if (rival.Log.TermAt(commit.Index) is { } rivalTerm) terms.Add(rivalTerm);
        foreach (var term in terms)
        {
            if (rival.Role == Role.Leader && term == rival.CurrentTerm) continue;
            yield return ExplainNewEntry(term, commit.Index)
                ?? ExplainElection(term, $" Later it adds entry {commit.Index} to its log.");
        }
    }

    /// <summary>The first message with the entry that a term's leader put at this index.</summary>
    private Explanation? ExplainNewEntry(long term, long index)
    {
        var copies = run.Trace.Records
            .Where(record => record.Message is AppendEntries append && append.Term == term && HasEntry(append, index))
            .ToList();
        if (copies is not [{ Kind: TraceKind.Sent } first, ..]) return null;

        var firstBroadcast = copies.Where(copy => copy.Kind == TraceKind.Sent && copy.Time == first.Time);
        var remark = firstBroadcast.All(IsDropped) ? " The copies that it sends are lost." : "";
        return new(first, $"{first.Node} leads term {term}, and adds entry {index} to its log.{remark}");

        bool IsDropped(TraceRecord send) =>
            copies.Exists(copy => copy.Kind == TraceKind.Dropped && copy.MessageId == send.MessageId);
    }

    /// <summary>The first delivery of each configuration entry.</summary>
    private IEnumerable<Explanation?> ExplainGroupChanges()
    {
        var explainedEntries = new HashSet<LogEntry>();
        foreach (var record in run.Trace.Records)
        {
            if (record is not { Kind: TraceKind.Delivered, Message: AppendEntries append }) continue;
            foreach (var entry in append.Entries.Where(entry => entry.Kind == EntryKind.Configuration))
            {
                if (!explainedEntries.Add(entry)) continue;
                yield return new(record, $"{record.Peer} tells {record.Node} that the group is now ({entry.Command}).");
            }
        }
    }

    private Explanation? ExplainCommit(Commitment commit)
    {
        var termClause = commit.Entry.Term < commit.InTerm ? $", which is from term {commit.Entry.Term}" : "";
        return CaptionLast(
            commit.Leader,
            record => record.Kind == TraceKind.Delivered && record.Time == commit.At,
            record => $"{record.Peer} confirms its copy. {commit.Leader}, the leader of term {commit.InTerm}, "
                + $"counts a majority and commits entry {commit.Index}{termClause}.");
    }

    private Explanation? ExplainElection(long term, string remark, NodeId? winner = null) => CaptionLast(
        winner,
        record => record.Event == new LeaderOfTerm(term),
        record => $"{record.Node} wins term {term}.{remark}");

    /// <summary>Captions the last matching event, on one server or (for null) on any.</summary>
    private Explanation? CaptionLast(NodeId? server, Func<TraceRecord, bool> isMatch, Func<TraceRecord, string> caption)
    {
        var records = run.Trace.Records.Where(record => server is null || record.Node == server);
        return records.Where(isMatch).Select(record => new Explanation(record, caption(record))).LastOrDefault();
    }

    private static bool HasEntry(Message? message, long index) =>
        message is AppendEntries append && append.PrevLogIndex < index && index <= LastIndexOf(append);

    private static long? LastIndexOf(Message? request) => request is AppendEntries append
        ? append.PrevLogIndex + append.Entries.Count
        : (request as InstallSnapshot)?.LastIncludedIndex;

    private static long? ConfirmedIndexOf(Message? reply) => reply is AppendEntriesReply { Success: true } append
        ? append.MatchIndex
        : (reply as InstallSnapshotReply)?.LastIncludedIndex;
}
