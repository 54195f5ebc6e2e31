using Workbook.Check;
using Workbook.Sim;
using Workbook.Transactions;
using static Workbook.Labs.CommitLog;

namespace Workbook.Labs;

/// <summary>
/// Watches the safety of two-phase commit, from the messages alone. It judges each decision and
/// each read as it arrives, and the whole history whenever a transaction commits.
/// </summary>
internal sealed class CommitJudge(CommitHarness harness, TransactionRecorder history)
{
    private static readonly Property Unanimity = new(
        "Unanimity", "A transaction commits only if every participant has voted yes.", "A commit lacks a vote");

    private static readonly Property OneDecision = new(
        "One decision", "The coordinator never changes a decision.", "The coordinator says both commit and abort");

    private static readonly Property Isolation = new(
        "Isolation", "A transaction sees its own changes, and those that have committed.", "A step sees a wrong value");

    private static readonly Property UniqueNames = new(
        "Unique names", "No two transactions have the same name.", "Two transactions get one name");

    private readonly Dictionary<string, (LabTransaction Transaction, Packet Begun)> _named = [];

    private CommitLog Log => harness.Log;

    /// <summary>Whether a new transaction has a name of its own; the test fails if not.</summary>
    public bool Admits(LabTransaction transaction)
    {
        var (name, begun) = (transaction.Name, transaction.Latest!);
        if (_named.TryAdd(name, (transaction, begun))) return true;
        var first = _named[name].Begun;
        var crash = Log.Crash(begun.From, first.Sent, begun.Sent);
        harness.Break(
            crash is null ? "One name" : "One name after a crash",
            new(UniqueNames, $"the coordinator calls a second transaction {name}."),
            [Told(first), crash, begun.Told($"{begun.From} gives {begun.To}'s new transaction the same name.")],
            [first.Request ?? first, begun.Request ?? begun]);
        return false;
    }

    public void Arriving(Packet packet)
    {
        if (packet.Arrivals.Count > 1 || NameOf(packet) is not { } name) return;
        if (packet is { Message: Executed done, Request.Message: Execute execute }) CheckStep(packet, execute, done);
        if (Decision(packet) == true) CheckCommit(packet, name);

        // Once a server knows of the commit, the coordinator may forget it and presume an abort.
        if (Decision(packet) == false && packet.Message is Decide
            && Log.Heard(name, packet.To, commit: true)?.Arrived!.IsBefore(packet.Sent) != true)
        {
            CheckAbort(packet, name);
        }
    }

    public void Ended(LabTransaction transaction)
    {
        if (transaction.IsCommitted == false) CheckAbort(transaction.Latest!, transaction.Name);
        if (transaction.IsCommitted == true) CheckHistory();
    }

    private void CheckStep(Packet reply, Execute execute, Executed done)
    {
        var (name, _, step) = execute;
        if (done.Before is null || done.Result != step.On(done.Before, name))
        {
            Break("Wrong result", new(Isolation, $"{reply.From}'s answer to “{step}” has Before = {Text(done.Before)} "
                + $"and Result = {Text(done.Result)}. The result must be Step.On(Before, Transaction).")
            {
                Headline = "A step has a wrong result",
            }, reply.From, [Told(reply.Request), Told(reply)], name);
            return;
        }

        if (step.Verb == Verb.Put || done.Before.Writer is not { } writer || writer == name) return;
        if (Log.Decided(writer, commit: true)?.Sent.IsBefore(reply.Sent) == true) return;
        var write = Log.Of(writer).FindLast(packet => packet.From == reply.From && packet.Sent.IsBefore(reply.Sent)
            && packet is { Message: Executed, Request.Message: Execute other } && other.Step.Key == step.Key);
        var (yes, abort) = (Log.Yes(writer, reply.From), Log.Heard(writer, reply.From, commit: false));
        var crash = Log.Crash(reply.From, write?.Sent, reply.Sent);
        Break(
            abort is not null ? "Aborted write is read" : crash is not null ? "Dirty read after a crash"
                : yes is not null ? "Dirty read after yes" : "Dirty read",
            new(Isolation, $"{name} sees {step.Key} = {done.Before.Number}, which {writer} has written. "
                + $"But the coordinator has not committed {writer}.")
            {
                Headline = $"{name} sees a change that is not committed",
            },
            reply.From,
            [Told(write), Told(yes), crash, Told(abort), Told(reply)],
            name,
            writer);
    }

    private void CheckCommit(Packet commit, string name)
    {
        var servers = _named.TryGetValue(name, out var known) ? known.Transaction.Servers : [];
        foreach (var server in servers.Where(server => Log.Yes(name, server)?.Sent.IsBefore(commit.Sent) != true))
        {
            var no = Log.Of(name).Find(packet => packet.From == server && packet.Message is Vote { IsYes: false });
            var asked = Log.Of(name).Find(packet => packet.To == server && packet.Message is Prepare);
            var inquiry = commit.Request?.Message is Inquire ? commit.Request : null;
            Break(
                inquiry is not null ? "Commit is presumed" : no is not null ? "Commit despite a no"
                    : asked is null ? "Commit without asking" : "Commit without a vote",
                new(Unanimity, $"the coordinator commits {name}, although {server} has "
                    + (no is not null ? "voted no." : asked is null ? "not been asked to prepare." : "not voted."))
                {
                    Headline = $"{name} commits without {server}'s yes",
                },
                commit.From,
                [Told(no ?? asked), Told(inquiry), Told(commit)],
                name);
        }

        if (Log.Decided(name, commit: false) is { } abort && abort.Sent.IsBefore(Log.Decided(name, true)!.Sent))
            Contradicts(abort, commit, name);
    }

    private void CheckAbort(Packet abort, string name)
    {
        if (Log.Decided(name, commit: true) is { } commit && commit.Sent.IsBefore(abort.Sent))
            Contradicts(commit, abort, name);
    }

    private void Contradicts(Packet first, Packet second, string name)
    {
        var crash = Log.Crash(first.From, first.Sent, second.Sent);
        var missed = Log.Of(name).Find(packet => packet.To == second.To && Decision(packet) == Decision(first));
        var (was, now) = Decision(first) == true ? ("commit", "abort") : ("abort", "commit");
        Break(
            (second.Message is Ended ? "Client hears " : "Turns to ") + now + (crash is null ? "" : " after a crash"),
            new(OneDecision, $"the coordinator has said “{was}” for {name}, and now tells {second.To} “{now}”."),
            first.From,
            [
                Told(first.Request?.Message is Inquire ? first.Request : null), Told(first), Told(missed), crash,
                Told(second.Request), Told(second),
            ],
            name);
    }

    /// <summary>
    /// Under two-phase locking, transactions seem to run in the order in which they ask to commit.
    /// So this runs them again in that order, and finds the first step that saw something else.
    /// If that step saw an old value, another order may still explain it, and the checker decides.
    /// </summary>
    private void CheckHistory()
    {
        var writes = new Dictionary<string, Use>();
        var committed = new HashSet<(string Key, Cell Cell)>();
        foreach (var (transaction, _) in _named.Values
            .Where(named => named.Transaction.Ending is not null)
            .Where(named => Log.Decided(named.Transaction.Name, commit: true) is not null)
            .OrderBy(named => named.Transaction.Ending!.Order))
        {
            foreach (var (step, done, reply) in transaction.Steps)
            {
                var use = new Use(transaction.Name, step.Key, done, reply);
                var write = writes.GetValueOrDefault(step.Key);
                if (step.Verb != Verb.Put && done.Before != (write?.Done.Result ?? CommitHarness.Initially))
                {
                    var isOld = done.Before == CommitHarness.Initially || committed.Contains((step.Key, done.Before));
                    if (!isOld || write is null || write.Name == use.Name) WrongValue(use, write, isOld);
                    else if (history.ToHistory().IsStrictlySerializable(SearchLimits.ForRuns).Verdict != Verdict.Yes)
                        Missed(use, write);
                    return;
                }

                if (step.Verb != Verb.Get) writes[step.Key] = use;
            }

            committed.UnionWith(writes.Select(write => (write.Key, write.Value.Done.Result)));
        }
    }

    /// <summary>
    /// A step saw a value that no transaction has left, or missed its own change.
    /// </summary>
    private void WrongValue(Use use, Use? write, bool isOld)
    {
        var (server, writer) = (use.Reply.From, isOld ? use.Name : use.Done.Before.Writer);
        var steps = Log.Of(writer).FindAll(packet => packet.To == server && packet.Arrived is not null
            && packet.Message is Execute { Step: { Verb: not Verb.Get } step } && step.Key == use.Key);
        var copies = steps.SelectMany(packet => packet.Arrivals.Select(at => (Packet: packet, At: at)))
            .Where(copy => copy.At.IsBefore(use.Reply.Sent)).OrderBy(copy => copy.At.Order)
            .GroupBy(copy => copy.Packet.Message).FirstOrDefault(same => same.Count() > 1)?.ToList();
        var crash = Log.Crash(server, steps.FirstOrDefault()?.Arrived, Log.Yes(writer, server)?.Sent);
        var said = $"{use.Name} sees {use.Key} = {use.Done.Before.Number}, but should see "
            + $"{(write?.Done.Result ?? CommitHarness.Initially).Number}.";
        if (crash is not null)
        {
            Fail("Steps are lost", $"{writer} commits without one of its steps",
                Told(steps[0]), crash, Told(Log.Yes(writer, server)));
        }
        else if (!isOld && copies is [var first, .., var last])
        {
            var told = Log.Heard(writer, server, commit: true);
            var isLate = told?.Arrived!.IsBefore(last.At) == true;
            Fail(isLate ? "Late copy is executed" : "Step is executed twice", $"{writer}'s step is executed twice",
                Told(first.Packet), Told(isLate ? told : null), new(last.At, $"The same step reaches {server} again."));
        }
        else
        {
            Fail(isOld ? "Own write is missed" : "Wrong value",
                isOld ? $"{use.Name} does not see its own change" : Isolation.Headline,
                Told(write?.Reply),
                new(use.Reply.Sent, $"{server} begins a later step from {use.Key} = {use.Done.Before.Number}."));
        }

        void Fail(string kind, string headline, params Caption?[] captions) =>
            Break(kind, new(Isolation, said) { Headline = headline }, server, [.. captions, Told(use.Reply)],
                use.Name, writer);
    }

    /// <summary>A step saw an old value, and missed a committed change.</summary>
    private void Missed(Use use, Use write)
    {
        var (server, key, seen) = (use.Reply.From, use.Key, use.Done.Before.Number);
        var told = Log.Heard(write.Name, server, commit: true);
        if (told is not null && use.Reply.Sent.IsBefore(told.Arrived)) told = null;
        var (kind, vote, cause) = WhyMissed(use, write, told);
        var decision = told ?? Log.Of(write.Name).Find(packet => packet.To == server && Decision(packet) == true)
            ?? Log.Decided(write.Name, commit: true);

        // A decision after both steps is no part of the cause.
        if (use.Reply.Sent.IsBefore(decision!.Sent)) decision = null;
        var done = $"{write.Name} changes {key} to {write.Done.Result.Number} and commits";
        var violation = told is null
            ? new Violation(Property.StrictSerializability, $"{done}. {use.Name} sees {key} = {seen}, and commits, "
                + "too. No order of the transactions explains all that they have seen.")
            {
                Headline = $"{use.Name} misses {write.Name}'s change of {key}",
            }
            : new Violation(TransactionProperties.Atomicity, $"{done}. But afterwards {use.Name} sees {key} = {seen}.")
            {
                Headline = $"{write.Name}'s committed change of {key} is lost",
            };
        Break(kind, violation, server, [Told(write.Reply), Told(vote), cause, Told(decision), Told(use.Reply)],
            use.Name, write.Name);
    }

    /// <summary>The events at the server between the change and the step say why.</summary>
    /// <param name="use">The step.</param>
    /// <param name="write">The change that it has missed.</param>
    /// <param name="told">The change's commit, if it reached the server before the step.</param>
    private (string Kind, Packet? Vote, Caption? Cause) WhyMissed(Use use, Use write, Packet? told)
    {
        var (server, seen) = (use.Reply.From, use.Reply.Sent);
        var (yes, ownYes) = (Log.Yes(write.Name, server), Log.Yes(use.Name, server));
        if (Log.Crash(server, write.Reply.Sent, yes?.Sent) is { } early) return ("Steps are lost", yes, early);
        if (Log.Crash(server, seen, ownYes?.Sent) is { } own) return ("Lock is lost in a crash", ownYes, own);
        if (Log.Crash(server, yes?.Sent, told?.Arrived ?? seen) is { } crash)
        {
            // A server that still knew of its promise would have asked for the decision by now.
            var isForgotten = told is not null || seen.Time - crash.At.Time > 2.Seconds();
            return (isForgotten ? "Promise is forgotten" : "Promise has no lock", yes, crash);
        }

        if (told?.Arrived is { } heard)
        {
            if (Log.Crash(server, heard, seen) is { } late) return ("Commit is forgotten", yes, late);
            var stale = Log.Of(use.Done.Before.Writer).Where(packet => packet.To == server && Decision(packet) == true)
                .SelectMany(packet => packet.Arrivals).LastOrDefault(at => heard.IsBefore(at) && at.IsBefore(seen));
            return stale is null ? ("Commit is not applied", yes, null)
                : ("Old commit is repeated", yes, new(stale, $"A copy of an older commit reaches {server}."));
        }

        if (yes?.Sent.IsBefore(seen) == true) return ("Unlocked after yes", yes, null);
        if (write.Reply.Sent.IsBefore(seen)) return ("Lock is ignored", null, null);
        return (use.Done.Result == use.Done.Before ? "Read has no lock" : "Write has no lock", null, null);
    }

    private static string Text(Cell? cell) => cell is null ? "null" : $"({cell.Number}, {cell.Writer ?? "null"})";

    private void Break(string kind, Violation violation, NodeId server, Caption?[] captions, params string?[] names) =>
        harness.Break(kind, violation, captions, Log.Context(server, names));

    /// <summary>One step of a committed transaction.</summary>
    private sealed record Use(string Name, string Key, Executed Done, Packet Reply);
}
