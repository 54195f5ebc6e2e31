using Workbook.Raft;
using Workbook.Sim;

namespace Workbook.Labs;

/// <summary>
/// The service above Raft in lab 2. It passes each applied command and snapshot on to the harness.
/// </summary>
internal sealed class LabService(RaftHarness harness, NodeId server) : ReplicatedService
{
    protected override void Start() => harness.OnBoot(server);

    protected internal override void Applied(long index, string command) => harness.OnApply(server, index, command);

    protected internal override void Restored(long index, string state) => harness.OnRestore(server, index, state);

    protected override void Receive(Message message, Sender from) => throw new InvalidOperationException(
        $"{from} sent {message}, which no peer receives: derive {message.GetType().Name} from RaftMessage, "
            + "then it reaches Receive of the peer");
}
