using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Cops;

/// <summary>The properties of COPS, and the events that show how one was broken.</summary>
internal static class CopsProperties
{
    internal static readonly Property Causal = new(
        "Causal+ consistency",
        "A client that sees a write also sees its causes, and all clients agree on which write wins.",
        "A client sees an effect without its cause");

    internal static readonly Property Convergence = new(
        "Convergence",
        "Once the writes stop, all data centers end up with the same values.",
        "The data centers never agree",
        PropertyKind.Liveness);

    /// <summary>No delay explains two servers that have the same writes and disagree.</summary>
    internal static readonly Property SameWinner = Convergence with { Kind = PropertyKind.Safety };

    internal static readonly Property Durability = new(
        "Durability", "A server keeps every write that it has acknowledged.", "An acknowledged write is lost");

    internal static readonly Property TwoRounds = new(
        "Two rounds",
        "While nothing fails, a get transaction ends after two rounds, however fast others write.",
        "A get transaction starts over",
        PropertyKind.Cost);

    /// <summary>An anomaly that clients saw comes before any other violation.</summary>
    public static ScenarioRun Judge(ScenarioRun played, Causality seen) => seen.Verdict == Verdict.No
        ? played.WithViolation(new(Causal, seen.Reason) { Headline = seen.Headline })
            .ShownBy(trace => Chain(trace, seen))
        : played.ShownBy(trace => trace.Remarks().DistinctBy(remark => remark.Text).TakeLast(3));

    private static IEnumerable<TraceRecord> Chain(List<TraceRecord> trace, Causality seen)
    {
        var steps = seen.Evidence;
        var last = steps.TakeLast(1).SelectMany(Events).TakeLast(1).ToList();
        var links = steps.SkipLast(1).SelectMany(step => Events(step).Take(1)).ToList();
        var values = steps.Select(step => step.Values[0].Value).ToList();
        List<string> place = [.. last.Concat(links.TakeLast(1)).Select(read => read.Peer.Name)];
        var end = last.Concat(links).Select(record => record.Index).DefaultIfEmpty().Max();
        var before = trace.FindAll(record => record.Index <= end + 1);
        place.AddRange(steps.Select(step => step.Session));
        var causes =
            from remark in before.Remarks().Reverse()
            let isAboutChain = remark.Event is WriteEvent write && values.Contains(write.Value)
            let nearness = Machines(remark).Intersect(place).Count()
            where isAboutChain || nearness > 0
            orderby isAboutChain descending, nearness descending
            select remark;
        var disagreement = steps is [.., { IsPut: true }]
            ? trace.Arrivals(message => message is Found found && values.Contains(found.Stored.Value)).TakeLast(1)
            : [];
        return [.. last, .. disagreement, .. causes.Take(1), .. links.Take(2), .. links.TakeLast(1)];

        IEnumerable<TraceRecord> Events(CausalOperation step) => trace.Arrivals(message => message switch
        {
            PutAfter put => step.IsPut && step.Values.Contains((put.Key, put.Value)),
            Found found => !step.IsPut && step.Values.Contains((found.Key, found.Stored.Value)),
            _ => false,
        }).Where(record => step.IsPut || record.Node == step.Session);
    }

    private static string[] Machines(TraceRecord remark) =>
        remark.Event is ReplicationAbandoned { To: var to } ? [remark.Node.Name, to.Name] : [remark.Node.Name];
}
