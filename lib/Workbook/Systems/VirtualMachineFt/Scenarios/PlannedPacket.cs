using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

/// <summary>
/// A request that a client will make, unless it is still waiting for an earlier answer. Shrinking a
/// run may remove it.
/// </summary>
/// <param name="At">The time of the request.</param>
/// <param name="Client">The client that asks.</param>
/// <param name="Data">The request's further words.</param>
public sealed record PlannedPacket(TimeSpan At, NodeId Client, params IReadOnlyList<int> Data) : PlannedFault(At)
{
    internal override void Apply(Simulation run) => run.Invoke<FtClient>(Client, client =>
    {
        if (!client.IsWaiting) client.StartRequest(Data);
    });

    /// <summary><c>0.005s c1 asks</c></summary>
    public override string ToString() => FormatLine($"{Client} asks");
}
