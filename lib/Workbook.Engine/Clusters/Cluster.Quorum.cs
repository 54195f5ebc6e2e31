using Workbook.Sim;

namespace Workbook.Clusters;

// What a system says about the machines that it can do without.
public abstract partial class Cluster<TSelf>
{
    /// <summary>
    /// The machines that may fail for good, while the system must go on answering; none by default.
    /// A machine may fail if some tolerance names it, and all that name it allow that.
    /// </summary>
    /// <remarks>
    /// The list may depend on the machines' state, such as the present members of a group. It is
    /// read again while requests wait, and they are excused if it no longer covers the failures.
    /// </remarks>
    /// <example><c>ListTolerances() => [Tolerance.Minority(Servers)]</c></example>
    protected virtual IEnumerable<Tolerance> ListTolerances() => [];

    /// <summary>
    /// The requests that must succeed while the tolerated machines are faulty. By default, they are
    /// all <see cref="Simulation.Operations"/>.
    /// </summary>
    protected virtual IEnumerable<ClientOperation> ListQuorumRequests() => Run.Operations;

    void ICluster.ServeWithQuorum(Swarm swarm)
    {
        if (!ListTolerances().Any() || !Repair()) return;
        new QuorumStep(Run, swarm, ListTolerances, ListQuorumRequests, WaitLimit).Play();
    }
}
