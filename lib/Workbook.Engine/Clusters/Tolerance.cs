using Workbook.Sim;

namespace Workbook.Clusters;

/// <summary>The ways in which a machine can fail for good.</summary>
[Flags]
public enum MachineFaults
{
    /// <summary>It has crashed, and does not restart.</summary>
    Dead = 1,

    /// <summary>It runs, but no message reaches it or leaves it.</summary>
    CutOff = 2,

    /// <summary>
    /// Its messages arrive, but it receives none. So it looks alive to the others.
    /// </summary>
    Deaf = 4,

    /// <summary>Every kind.</summary>
    Any = Dead | CutOff | Deaf,
}

/// <summary>
/// A promise of a system's design: it goes on answering while some of these machines are faulty.
/// The <see cref="HardScenario"/> holds a cluster to the tolerances that it lists.
/// </summary>
/// <param name="Machines">The machines, such as the replicas of one group.</param>
/// <param name="Count">The number of them that may be faulty at once.</param>
/// <param name="Faults">The ways in which they may fail; every way by default.</param>
public sealed record Tolerance(IReadOnlyList<NodeId> Machines, int Count, MachineFaults Faults = MachineFaults.Any)
{
    /// <summary>The system needs a majority of these machines.</summary>
    public static Tolerance Minority(IReadOnlyList<NodeId> machines, MachineFaults faults = MachineFaults.Any) =>
        new(machines, (machines.Count - 1) / 2, faults);

    /// <summary>The system needs just one of these machines.</summary>
    public static Tolerance AllButOne(IReadOnlyList<NodeId> machines, MachineFaults faults = MachineFaults.Any) =>
        new(machines, machines.Count - 1, faults);
}
