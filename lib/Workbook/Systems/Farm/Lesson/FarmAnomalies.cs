using Workbook.Sim;

namespace Workbook.Farm;

/// <summary>
/// The judge of <see cref="FarmStage"/>. It knows the two anomalies that the stage's buttons can
/// cause, and calls them by their names.
/// </summary>
internal sealed class FarmAnomalies
{
    public static readonly Property LostUpdate = new(
        "No lost update", "Only one transaction may replace each version of an object.", "An update is lost");

    public static readonly Property WriteSkew = new(
        "No write skew",
        "Two transactions never both miss each other's write.",
        "Each client misses the other's write");

    private readonly List<FarmTransaction> _committedTransactions = [];

    /// <summary>The latest anomaly, or null.</summary>
    public Violation? LatestAnomaly { get; private set; }

    /// <summary>The two transactions of that anomaly; empty while there is none.</summary>
    public IReadOnlyList<FarmTransaction> ClashingTransactions { get; private set; } = [];

    /// <summary>Compares a transaction that has written this key with the earlier ones.</summary>
    public void CheckCommit(FarmTransaction transaction, string key)
    {
        var rival = _committedTransactions.Find(
            other => HasMissedWrite(transaction, other) && HasMissedWrite(other, transaction));
        if (rival is not null)
        {
            ClashingTransactions = [rival, transaction];
            LatestAnomaly = DescribeAnomaly(transaction, rival, key);
        }

        _committedTransactions.Add(transaction);
    }

    private static Violation DescribeAnomaly(FarmTransaction transaction, FarmTransaction rival, string key)
    {
        if (!rival.Writes.ContainsKey(key))
            return new(WriteSkew, "Both commit, and each missed the other's write. No serial order explains that.");

        var oldValue = transaction.ReadSet[key].Value;
        return new(LostUpdate, $"Both clients read {key} = {oldValue} and commit. One write is lost.");
    }

    /// <summary>Whether a transaction read a version that another one replaced.</summary>
    private static bool HasMissedWrite(FarmTransaction reader, FarmTransaction writer) =>
        writer.Writes.Keys.Any(key => reader.ReadSet.GetValueOrDefault(key)?.Version == writer.ReadSet[key].Version);
}
