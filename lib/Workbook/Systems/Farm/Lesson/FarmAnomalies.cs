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

    private readonly List<FarmTransaction> _committed = [];

    /// <summary>The latest anomaly, or null.</summary>
    public Violation? Found { get; private set; }

    /// <summary>The two transactions of that anomaly; empty while there is none.</summary>
    public IReadOnlyList<FarmTransaction> Clash { get; private set; } = [];

    /// <summary>Compares a transaction that has written this key with the earlier ones.</summary>
    public void Committed(FarmTransaction done, string key)
    {
        if (_committed.Find(other => Misses(done, other) && Misses(other, done)) is { } rival)
        {
            Clash = [rival, done];
            Found = rival.Writes.ContainsKey(key)
                ? new(LostUpdate, $"Both clients read {key} = {done.Seen[key].Value} and commit. One write is lost.")
                : new(WriteSkew, "Both commit, and each missed the other's write. No serial order explains that.");
        }

        _committed.Add(done);
    }

    /// <summary>Whether a transaction read a version that another one replaced.</summary>
    private static bool Misses(FarmTransaction reader, FarmTransaction writer) =>
        writer.Writes.Keys.Any(key => reader.Seen.GetValueOrDefault(key)?.Version == writer.Seen[key].Version);
}
