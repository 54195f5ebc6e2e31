using Workbook.Check;
using Workbook.Sim;

namespace Workbook.Mutated.Cops;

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

    /// <summary>
    /// Two servers that have the same writes must pick the same winner. Waiting would not repair a
    /// disagreement, so this part of convergence is a safety property.
    /// </summary>
    internal static readonly Property SameWinner = Convergence with { Kind = PropertyKind.Safety };

    internal static readonly Property Durability = new(
        "Durability", "A server keeps every write that it has acknowledged.", "An acknowledged write is lost");

    internal static readonly Property TwoRounds = new(
        "Two rounds",
        "While nothing fails, a get transaction ends after two rounds, however fast others write.",
        "A get transaction starts over",
        PropertyKind.Cost);

    /// <summary>An anomaly that clients saw comes before any other violation.</summary>
    public static ScenarioRun Judge(ScenarioRun run, Causality causality)
    {
        // Without an anomaly, the nodes' last three notes in the trace serve as the explanation.
        if (causality.Verdict != Verdict.No)
            return run.WithExplanation(trace => trace.FindRemarks().DistinctBy(remark => remark.Text).TakeLast(3));

        var violation = new Violation(Causal, causality.Reason) { Headline = causality.Headline };
        return run.WithViolation(violation).WithExplanation(trace => ExplainAnomaly(trace, causality));
    }

    /// <summary>
    /// Picks the records that show an anomaly. The checker's evidence is a causal chain of
    /// operations. We show its last step, its likeliest cause, and a few earlier steps.
    /// </summary>
    private static IEnumerable<TraceRecord> ExplainAnomaly(List<TraceRecord> trace, Causality causality)
    {
        var chain = causality.Evidence;
        var lastStep = chain.TakeLast(1).SelectMany(step => FindArrivals(trace, step)).TakeLast(1).ToList();
        var earlierSteps = chain.SkipLast(1).SelectMany(step => FindArrivals(trace, step).Take(1)).ToList();
        var values = chain.Select(step => step.Values[0].Value).ToList();

        // The cause is a note about these values or machines. A node writes it while handling a
        // message, so it may be the record just after the last arrival.
        var lastTwoSenders = lastStep.Concat(earlierSteps.TakeLast(1)).Select(arrival => arrival.Peer.Name);
        List<string> machines = [.. lastTwoSenders, .. chain.Select(step => step.Session)];
        var endIndex = lastStep.Concat(earlierSteps).Select(record => record.Index).DefaultIfEmpty().Max();
        var traceUntilEnd = trace.FindAll(record => record.Index <= endIndex + 1);
        var cause = RankCauses(traceUntilEnd, values, machines).Take(1);

        // A chain that ends with a put needs a read to show that the clients disagree.
        var reads = trace.FindArrivals(message => message is Found found && values.Contains(found.Stored.Value));
        var disagreement = chain is [.., { IsPut: true }] ? reads.TakeLast(1) : [];
        return [.. lastStep, .. disagreement, .. cause, .. earlierSteps.Take(2), .. earlierSteps.TakeLast(1)];
    }

    /// <summary>
    /// The remarks (notes in the trace) about these values or machines. The most relevant come
    /// first, and among equals the latest.
    /// </summary>
    private static IEnumerable<TraceRecord> RankCauses(
        List<TraceRecord> trace, List<string?> values, List<string> machines) =>
        from remark in trace.FindRemarks().Reverse()
        let isAboutValues = remark.Event is WriteEvent write && values.Contains(write.Value)
        let sharedMachines = MachinesOf(remark).Intersect(machines).Count()
        where isAboutValues || sharedMachines > 0
        orderby isAboutValues descending, sharedMachines descending
        select remark;

    /// <summary>The arrivals of a put at its server, or of a get's result at its client.</summary>
    private static IEnumerable<TraceRecord> FindArrivals(List<TraceRecord> trace, CausalOperation step)
    {
        if (step.IsPut)
            return trace.FindArrivals(message => message is PutAfter put && step.Values.Contains((put.Key, put.Value)));

        return trace
            .FindArrivals(message => message is Found found && step.Values.Contains((found.Key, found.Stored.Value)))
            .Where(record => record.Node == step.Session);
    }

    private static string[] MachinesOf(TraceRecord remark) =>
        remark.Event is ReplicationAbandoned { To: var to } ? [remark.Node.Name, to.Name] : [remark.Node.Name];
}
