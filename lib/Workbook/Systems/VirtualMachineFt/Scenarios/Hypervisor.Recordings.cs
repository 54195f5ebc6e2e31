using Workbook.Sim;

namespace Workbook.VirtualMachineFt;

// The recordings are no part of the protocol. An observer makes them, to compare the two guests.
public sealed partial class Hypervisor
{
    private readonly List<InputRecording> _recordings = [];

    /// <summary>The inputs of this computer's guest, one recording per pair.</summary>
    public IReadOnlyList<InputRecording> Recordings => _recordings;

    /// <summary>Records the inputs of all guests in a run, as long as they belong to a pair.</summary>
    internal static void RecordInputs(Simulation run) => run
        .Observe<PairJoined>((computer, _) => ((Hypervisor)computer).BeginRecording())
        .Observe<InputDelivered>((computer, input) => ((Hypervisor)computer).RecordInput(input.Entry))
        .Observe<WentLive>((computer, _) => ((Hypervisor)computer)._recordings[^1].End());

    private void BeginRecording() => _recordings.Add(new InputRecording(PairNumber, Self, Guest!));

    private void RecordInput(LogEntry entry)
    {
        if (Role != FtRole.Live) _recordings[^1].Add(entry);
    }
}
