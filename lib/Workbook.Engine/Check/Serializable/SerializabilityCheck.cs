namespace Workbook.Check;

public sealed partial class TransactionHistory
{
    /// <summary>
    /// Checks whether the committed transactions would have read the same values in some serial
    /// order. The search can reach its limits, and say <em>unknown</em>, if transactions write
    /// registers that they have not read.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    /// <exception cref="ArgumentException">A value was read that two transactions wrote to the same
    /// record, and nothing says whose was seen.</exception>
    public Serializability IsSerializable(SearchLimits? limits = null) =>
        new SerializabilityCheck(new(this, isStrict: false), limits ?? new()).Run();

    /// <summary>
    /// Checks for strict serializability: the serial order must also respect real time, so a
    /// transaction that ended before another began comes first.
    /// </summary>
    /// <param name="limits">The search's limits; 30 seconds by default.</param>
    /// <exception cref="ArgumentException">A value was read that two transactions wrote to the same
    /// record, and nothing says whose was seen.</exception>
    public Serializability IsStrictlySerializable(SearchLimits? limits = null) =>
        new SerializabilityCheck(new(this, isStrict: true), limits ?? new()).Run();
}

/// <summary>
/// Serializability forbids every cycle of constraints. The search orders <em>points</em> in time,
/// and here each transaction is a single point.
/// </summary>
internal sealed class SerializabilityCheck(Serializability blankVerdict, SearchLimits limits)
    : TransactionCheck<Serializability>(blankVerdict, limits)
{
    protected override bool HasSnapshots => false;

    protected override bool IsRefuted(Dependencies dependencies, PrecedenceGraph graph, PrecedenceKind timeEdges) =>
        graph.HasCycle(DataEdges | timeEdges);

    protected override SerialOrderSearch CreateSearch(Dependencies dependencies, SearchLimits limits) =>
        new(dependencies.Graph, dependencies.Chains, limits);

    protected override Serializability WithOrder(
        Serializability verdict, Dependencies dependencies, IEnumerable<int> points) =>
        verdict with { Order = [.. points.Select(dependencies.TransactionAt)] };

    protected override Edge ToTransactionEdge(Edge edge) => edge;

    protected override Anomaly FindG2Cycle(PrecedenceGraph graph, PrecedenceKind timeEdges)
    {
        var cycle = new CycleFinder(graph).FindShortest(ReadWrite, DataEdges | timeEdges, mustExist: true)!;
        return new(Anomalies.G2Item, cycle, cycle.Count == 2 ? Anomalies.WriteSkew : "");
    }
}
