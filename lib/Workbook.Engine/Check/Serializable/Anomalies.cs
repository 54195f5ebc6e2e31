namespace Workbook.Check;

/// <summary>Says in plain words what the literature calls G-single, G2-item and so on.</summary>
internal static class Anomalies
{
    /// <param name="verdict">A verdict of no.</param>
    /// <param name="nameOf">Names a transaction, by its own name or by its client's.</param>
    public static string WriteHeadline(TransactionVerdict verdict, Func<RecordedTransaction, string> nameOf) =>
        (verdict.Anomaly, verdict.Cycle) switch
        {
            ("impossible", _) => "A transaction reads a value that cannot be there",
            ("G1a aborted read", _) => "A transaction reads a write that was aborted",
            ("G1b intermediate read", _) => "A transaction reads another one's unfinished work",
            ("lost update", [var step, ..]) => $"An update of {step.Key} is lost",
            ("G-single read skew", [var step, { Kind: PrecedenceKind.WriteRead }]) =>
                $"{nameOf(step.First)} sees only half of a transaction",
            ("G-single read skew", [var step, ..]) => $"{nameOf(step.First)} mixes old and new values",
            ("G-single in real time", [var step, ..]) => $"{nameOf(step.First)} misses a write that was already done",
            ("G2-item write skew", [var step, ..]) =>
                $"{nameOf(step.First)} and {nameOf(step.Second)} each miss the other's write",
            ("write conflict", [var step, ..]) =>
                $"{nameOf(step.First)} and {nameOf(step.Second)} overlap and write the same record",
            ("G-nonadjacent long fork", [var step, _, var other, _]) =>
                $"{nameOf(step.First)} and {nameOf(other.First)} see two writes in opposite orders",
            _ => Sim.Property.StrictSerializability.Headline,
        };
}
