using Workbook.Draw;
using Workbook.Sim;
using Workbook.Transactions;
using static Workbook.Labs.CommitLog;

namespace Workbook.Labs;

/// <summary>Says why a transaction that should commit does not, and fails the test.</summary>
internal sealed class CommitProgress(CommitHarness harness)
{
    private CommitLog Log => harness.Log;

    /// <param name="transaction">The transaction, or its latest attempt.</param>
    /// <param name="circumstance">Says why it should have committed: <c>has no rival</c>.</param>
    public void ReportStuckTransaction(LabTransaction transaction, string circumstance)
    {
        var latest = transaction.LatestPacket!;
        var isAnswered = latest.To == transaction.Client;
        var request = isAnswered ? latest.RequestOrSelf : latest;
        var sentence = $"{transaction.Client} {circumstance}, but cannot commit: {DescribeLastExchange()}";

        var packets = Log.PacketsOf(transaction.Name);
        if (!isAnswered && packets.Find(reply => reply.Request?.Message == request.Message) is { } lostReply)
        {
            var retry = packets
                .Where(packet => packet.Message == request.Message && packet.ArrivedAt is not null)
                .FirstOrDefault(packet => lostReply.SentAt.IsBefore(packet.SentAt));
            var retryCaption = retry?.ToCaption($"{retry.From} asks again, but {retry.To} does not answer.");
            ReportViolation("Repeat is ignored", "A repeated request gets no answer", sentence,
                [CaptionOf(lostReply), retryCaption], context: []);
            return;
        }

        if (request.Message is Execute execute && FindLastAccess(execute) is { } lastAccess)
        {
            ReportHeldLock(lastAccess, execute.Step.Key, sentence);
            return;
        }

        var voting = packets.FindAll(packet => packet.Message is Prepare or Vote);
        var voters = voting.Select(packet => packet.From).ToHashSet();
        var ignoredPrepare = voting.Find(packet => packet.Message is Prepare && !voters.Contains(packet.To));
        var noVote = voting.Find(packet => packet.Message is Vote { IsYes: false });
        Caption?[] captions =
        [
            isAnswered
                ? CaptionOf(latest)
                : request.ToCaption($"{request.To} gets the request, but does not answer it."),
            ignoredPrepare?.ToCaption($"{ignoredPrepare.To} is asked to prepare, but does not vote."),
            CaptionOf(noVote),
        ];
        var kind = isAnswered ? "Needless abort" : LabFailures.NoAnswer;
        var headline = isAnswered ? "A transaction aborts for no reason" : Property.Answered.Headline;
        ReportViolation(kind, headline, sentence, captions, context: [request, .. voting]);

        string DescribeLastExchange()
        {
            var label = request.Message is Execute { Step: var step } ? $"“{step}”" : request.Message.GetType().Name;
            if (!isAnswered) return $"{request.To} does not answer {label}.";
            if (latest.Message is Ended) return $"{latest.From} aborts the transaction.";
            return $"{latest.From} refuses {label}.";
        }
    }

    /// <summary>Each of the two waits for a record that the other has.</summary>
    public void ReportDeadlock(LabTransaction first, LabTransaction second, TimeSpan waitingTime)
    {
        Packet[] lockGrants = [first.Steps[0].Reply, second.Steps[0].Reply];
        ReportViolation(
            "Deadlock",
            "Two transactions wait for each other",
            $"neither {first.Name} nor {second.Name} has had an answer for {Words.RoundTime(waitingTime)}.",
            [.. lockGrants.Select(CaptionOf), DescribeWait(first), DescribeWait(second)],
            context: lockGrants.Select(grant => grant.Request).OfType<Packet>());
    }

    private Caption DescribeWait(LabTransaction transaction)
    {
        var lastRequest = Log.PacketsOf(transaction.Name)
            .Where(packet => packet.Message is Execute)
            .DistinctBy(packet => packet.Message)
            .Last();
        var execute = (Execute)lastRequest.Message;
        return lastRequest.ToCaption($"{transaction.Name} waits for {execute.Step.Key}.");
    }

    /// <summary>
    /// Reports a record that stays locked. The access is the last reply that gave the record to a
    /// transaction, which probably still holds the lock.
    /// </summary>
    private void ReportHeldLock(Packet access, string key, string sentence)
    {
        var server = access.From;
        var holder = TransactionOf(access);
        var laterPackets = Log.PacketsOf(holder)
            .Where(packet => packet.From == server || packet.To == server)
            .Where(packet => access.SentAt.IsBefore(packet.Arrivals.LastOrDefault() ?? packet.SentAt))
            .ToList();
        var yesVote = laterPackets.Find(packet => packet.Message is Vote { IsYes: true });
        var decision = laterPackets.Find(packet => packet is { Message: Decide, ArrivedAt: not null });
        var inquiry = laterPackets.FindLast(packet => packet is { Message: Inquire, ArrivedAt: not null });
        var crash = Log.FindCrash(server, access.SentAt, until: null);
        var lostPrepare = Log.PacketsOf(holder)
            .Find(packet => packet.Message is Prepare && !harness.Run[packet.To].IsUp);

        List<Caption?> captions = [CaptionOf(access), CaptionOf(yesVote), crash, CaptionOf(decision)];
        if (decision is null)
        {
            var lostDecision = laterPackets.Find(packet => packet.Message is Decide);
            captions.Add(CaptionOf(lostDecision ?? lostPrepare));
            captions.Add(Log.FindCrash(CommitHarness.Coordinator, access.SentAt, until: null));
            captions.Add(inquiry?.ToCaption($"{server} asks for the outcome of {holder}, but gets no answer."));
        }

        var stuckSince = decision?.ArrivedAt ?? crash?.At ?? access.SentAt;
        var nextRequest = harness.Packets
            .Where(packet => packet.Message is Execute other && other.Step.Key == key && other.Transaction != holder)
            .FirstOrDefault(packet => packet.ArrivedAt is not null && stuckSince.IsBefore(packet.SentAt));
        captions.Add(
            nextRequest?.ToCaption($"{TransactionOf(nextRequest)} asks for {key}. No transaction gets it any more."));

        var (kind, headline) = ClassifyFailure();
        ReportViolation(kind, headline, sentence, captions, Log.SelectContext(server, holder));

        (string Kind, string Headline) ClassifyFailure()
        {
            if (decision?.Message is Decide decide)
            {
                var staysLocked = $"{key} stays locked after {holder} has ended";
                if (crash is not null) return ("Locked after a crash", staysLocked);
                return (decide.IsCommitted ? "Locked after commit" : "Locked after abort", staysLocked);
            }

            if (yesVote is null) return ("Locked for nobody", $"{key} stays locked for {holder}, which never votes");

            var neverLearns = $"{server} never learns the outcome of {holder}";
            if (inquiry is null) return (crash is null ? "Never asks" : "Never asks after a crash", neverLearns);
            if (lostPrepare is not null && Log.FindDecision(holder, commit: false) is null)
                return ("Waits for a vote", $"{key} stays locked while {lostPrepare.To} is down");
            return ("Inquiry is ignored", neverLearns);
        }
    }

    /// <summary>The server's last answer that gave the record to another transaction.</summary>
    private Packet? FindLastAccess(Execute execute) => harness.Packets.LastOrDefault(
        packet => IsAccessTo(execute.Step.Key, packet) && TransactionOf(packet) != execute.Transaction);

    private void ReportViolation(
        string kind, string headline, string sentence, IEnumerable<Caption?> captions, IEnumerable<Packet> context)
    {
        var violation = new Violation(TransactionProperties.Progress, sentence)
        {
            Headline = headline,
            IsLiveness = true,
        };
        harness.ReportViolation(kind, violation, captions, context);
    }
}
