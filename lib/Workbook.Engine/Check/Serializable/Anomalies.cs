namespace Workbook.Check;

/// <summary>
/// The names of anomalies, as Adya and Elle use them, and their headlines in plain words. An
/// <em>anti-dependency</em> leads from a reader to the transaction that overwrites what it read.
/// </summary>
internal static class Anomalies
{
    public const string ImpossibleRead = "impossible";
    public const string AbortedRead = "G1a aborted read";
    public const string IntermediateRead = "G1b intermediate read";
    public const string LostUpdate = "lost update";
    public const string WriteConflict = "write conflict";

    /// <summary>A cycle of write dependencies.</summary>
    public const string G0 = "G0";

    /// <summary>A cycle of write and read dependencies.</summary>
    public const string G1c = "G1c";

    /// <summary>A cycle with exactly one anti-dependency.</summary>
    public const string GSingle = "G-single";

    /// <summary>A cycle with anti-dependencies on single records.</summary>
    public const string G2Item = "G2-item";

    /// <summary>A cycle with several anti-dependencies, but never two in a row.</summary>
    public const string GNonadjacent = "G-nonadjacent";

    // One of these may follow the name of a cycle.
    public const string WriteCycle = "write cycle";
    public const string CircularInformation = "circular information";
    public const string ReadSkew = "read skew";
    public const string WriteSkew = "write skew";
    public const string LongFork = "long fork";
    public const string InRealTime = "in real time";

    /// <param name="verdict">A verdict of no.</param>
    /// <param name="nameOf">Names a transaction, by its own name or by its client's.</param>
    public static string WriteHeadline(TransactionVerdict verdict, Func<RecordedTransaction, string> nameOf) =>
        (verdict.Anomaly, verdict.Cycle) switch
        {
            (ImpossibleRead, _) => "A transaction reads a value that cannot be there",
            (AbortedRead, _) => "A transaction reads a write that was aborted",
            (IntermediateRead, _) => "A transaction reads another one's unfinished work",
            (LostUpdate, [var step, ..]) => $"An update of {step.Key} is lost",
            // A cycle with anti-dependencies begins with one, so step.First has missed a write.
            ($"{GSingle} {ReadSkew}", [var step, { Kind: PrecedenceKind.WriteRead }]) =>
                $"{nameOf(step.First)} sees only half of a transaction",
            ($"{GSingle} {ReadSkew}", [var step, ..]) => $"{nameOf(step.First)} mixes old and new values",
            ($"{GSingle} {InRealTime}", [var step, ..]) => $"{nameOf(step.First)} misses a write that was already done",
            ($"{G2Item} {WriteSkew}", [var step, ..]) =>
                $"{nameOf(step.First)} and {nameOf(step.Second)} each miss the other's write",
            (WriteConflict, [var step, ..]) =>
                $"{nameOf(step.First)} and {nameOf(step.Second)} overlap and write the same record",
            ($"{GNonadjacent} {LongFork}", [var step, _, var other, _]) =>
                $"{nameOf(step.First)} and {nameOf(other.First)} see two writes in opposite orders",
            _ => Sim.Property.StrictSerializability.Headline,
        };
}
