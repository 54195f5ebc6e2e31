using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Sundr;

/// <summary>The operations of users and of the server, and the verdict on them.</summary>
public sealed partial class SundrCluster
{
    /// <summary>
    /// The fork checker's verdict. It takes only a few interrupted writes, so they are settled
    /// first: one that nobody has read is left out, and any other ends with its user's next answer.
    /// </summary>
    internal ForkConsistency ForkConsistency()
    {
        var all = History.Operations;
        var read = all.Where(operation => operation.Function == "read")
            .Select(operation => (operation.Key, operation.Result)).ToHashSet();
        return new ForkSearch([.. all.Select(Settled)]).Run();

        Operation Settled(Operation write, int place) =>
            write is not { Function: "write", Outcome: Outcome.Unknown } ? write
            : !read.Contains((write.Key, write.Argument)) ? write with { Outcome = Outcome.Failed }
            : write with
            {
                Outcome = Outcome.Ok,
                Returned = all.Skip(place).FirstOrDefault(
                    next => next.Client == write.Client && next.Outcome == Outcome.Ok)?.Returned ?? Operation.Never,
            };
    }

    /// <summary>A user's operations on these files. No text is written twice.</summary>
    internal static IEnumerable<ClientOperation> OperationsOf(
        string user, IEnumerable<string> written, IEnumerable<string> read)
    {
        foreach (var path in written)
        {
            yield return new(user, $"write {path}", async process =>
            {
                var client = (SundrClient)process;
                await client.Write(path, client.NewText());
                return Answer(client, "done");
            });
        }

        foreach (var path in read)
        {
            var operation = new ClientOperation(user, $"read {path}", async process =>
            {
                var client = (SundrClient)process;
                var text = await client.Read(path);
                return Answer(client, text is null ? "there is no such file" : $"{path} = {text}");
            });
            yield return operation with { IsRead = true };
        }

        static string Answer(SundrClient client, string answer) => client.Found is { } lie ? $"refuses: {lie}" : answer;
    }

    /// <summary>Users take turns, and each turn of a long queue may begin with a retry.</summary>
    protected override TimeSpan Patience => 1.Minutes();

    /// <summary>
    /// Checks the users' history. A violation that users can see is reported before an internal
    /// one.
    /// </summary>
    protected override SceneRun Judged(SceneRun played)
    {
        var fooled = Users.Where(user => Run[user].IsUp)
            .Select(User)
            .FirstOrDefault(user => _isHonest && user.Found is not null);
        if (fooled is not null)
            return Broken(SundrGuarantees.NoFalseAlarm, $"The server never lied, yet {fooled.Self} stops using it");
        var history = History;
        var intruded = _intruder is null ? null : history.Operations.FirstOrDefault(
            read => read.Function == "read" && read.Result is not null && history.Operations.Any(write =>
                write.Function == "write"
                && write.Key == read.Key
                && write.Argument == read.Result
                && write.Client == _intruder));
        if (intruded is not null)
            return Broken(SundrGuarantees.MembersOnly,
                $"{intruded.Client} trusts a version of {intruded.Key} that the outsider {_intruder} wrote");
        var seen = ForkConsistency();
        if (seen.Verdict == Verdict.No) return Broken(SundrGuarantees.ForkConsistent, seen.Reason);
        var order = _isHonest ? history.IsLinearizable(Model.Register) : null;
        if (order?.Verdict == Verdict.No) return Broken(Guarantee.Linearizability, order.Reason);
        return seen.Reason == ForkSearch.GivenUp || order is { GaveUp: true } ? played.Undecided() : played;

        SceneRun Broken(Guarantee promise, string? what) => played.Breaking(new(promise, $"{what}."));
    }

    /// <summary>
    /// The operations that make the server fork the last user, and undo the fork.
    /// </summary>
    private IEnumerable<ClientOperation> Lies()
    {
        var last = Users[^1];
        yield return new(SundrWorld.Server, $"hide all news from {last}", _ => Lie(() => Fork(last)));
        yield return new(SundrWorld.Server, "show everybody everything", _ => Lie(Join));

        static Task<string> Lie(Func<SundrCluster> lie)
        {
            lie();
            return Task.FromResult("done");
        }
    }
}
