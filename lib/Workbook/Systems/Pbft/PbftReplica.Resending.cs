using Workbook.Sim;

namespace Workbook.Pbft;

// The paper leaves out lost messages. Here each replica says how far it is, and the others resend.
public partial class PbftReplica
{
    private void MulticastStatus()
    {
        Multicast(new Status(View, IsChangingView, StableCheckpoint.Number, LastExecuted));
        After(options.StatusEvery, MulticastStatus);
    }

    private void OnStatus(Status status, NodeId peer)
    {
        var isPeerBehindInView = status.View < View || (status.View == View && status.IsChangingView);
        if (isPeerBehindInView) Resend(_viewMessage);

        var state = status.Executed < StableCheckpoint.Number
            ? _snapshots.GetValueOrDefault(StableCheckpoint.Number)
            : null;
        if (status.Stable < StableCheckpoint.Number || state is not null)
            Resend(new StateTransfer(StableCheckpoint, state));

        foreach (var (number, votes) in _checkpointVotes)
        {
            if (number > status.Stable) Resend(votes.GetValueOrDefault(Self));
        }

        foreach (var (number, slot) in _log)
        {
            if (number <= status.Executed) continue;
            Resend(slot.CommitCertificate);
            if (slot.CommitCertificate is not null || status.View != View) continue;
            if (ProposalIn(slot) is not { } proposal) continue;
            Resend(IsPrimary ? proposal : slot.Prepares.GetValueOrDefault(Self));
            Resend(slot.Commits.GetValueOrDefault(Self));
        }

        void Resend(PbftMessage? message)
        {
            if (message is not null) SendMessage(peer, message);
        }
    }

    /// <summary>
    /// A commit certificate holds in every view. So a replica catches up even if the primary tells
    /// it nothing, or if it is the only one that has left the view.
    /// </summary>
    private void OnCommitCertificate(CommitCertificate certificate)
    {
        var number = certificate.Commits[0].Number;
        if (_proofs.IsInWindow(number, StableCheckpoint)) Decide(SlotOf(number), certificate);
    }
}
