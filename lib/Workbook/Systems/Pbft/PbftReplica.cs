using Workbook.Clusters;
using Workbook.Sim;

namespace Workbook.Pbft;

/// <summary>
/// A replica of a key/value store that trusts no single other replica. This file has its state and
/// its disk. The other parts follow the paper: the normal case, checkpoints and view changes.
/// </summary>
/// <param name="group">The replicas.</param>
/// <param name="key">This replica's own key.</param>
/// <param name="options">The timeouts and sizes.</param>
public partial class PbftReplica(PbftGroup group, SigningKey key, PbftRules rules, PbftOptions options) : Process
{
    private const string LogFile = "log";
    private const string NextLogFile = "log.next";

    private readonly Proofs _proofs = new(group, key, rules, options);

    /// <summary>The slots by number. All numbers lie between the water marks.</summary>
    private readonly SortedDictionary<long, Slot> _log = [];
    private readonly SortedDictionary<string, string> _store = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, Answer> _lastAnswerByClient = new(StringComparer.Ordinal);

    /// <summary>The view that it is in, or that it wants to enter.</summary>
    public long View { get; private set; }

    /// <summary>Whether it has left its old view, and waits for the new one to start.</summary>
    public bool IsChangingView => _viewMessage is ViewChange;

    /// <summary>Whether it is the primary of its view.</summary>
    public bool IsPrimary => group.PrimaryOf(View) == Self;

    /// <summary>The number up to which it has executed all requests.</summary>
    public long LastExecuted { get; private set; }

    /// <summary>Its newest stable checkpoint, whose number is the low water mark.</summary>
    public StableCheckpoint StableCheckpoint { get; private set; } = StableCheckpoint.Initial;

    /// <summary>Its copy of the store.</summary>
    public IReadOnlyDictionary<string, string> Store => _store;

    internal IReadOnlyDictionary<long, Slot> Log => _log;

    private int Quorum => _proofs.Quorum;

    protected override bool AreAllRulesOn { get; } = rules == PbftRules.All;

    /// <summary>
    /// Reads the log, because a replica that forgot its votes could vote twice, like a liar. The
    /// store restarts from the stable checkpoint, and the requests after that commit again.
    /// </summary>
    protected override void Start()
    {
        foreach (var record in new Journal<PbftMessage>(Disk, LogFile).Read()) Apply(record);
        if (_snapshots.TryGetValue(StableCheckpoint.Number, out var state)) InstallSnapshot(state);
        foreach (var slot in _log.Values) AdvanceSlot(slot);
        MakeProgress();
        After(options.StatusEvery, MulticastStatus);
    }

    /// <inheritdoc/>
    protected override void Receive(Message message, Sender from)
    {
        if (!_proofs.IsValid(message))
        {
            Note(new Rejected(message, from.Node));
            return;
        }

        switch (message)
        {
            case Request request: OnRequest(request, from.Node); break;
            case PrePrepare proposal: OnPrePrepare(proposal); break;
            case Vote vote: OnVote(vote); break;
            case Checkpoint checkpoint: OnCheckpoint(checkpoint); break;
            case StateTransfer transfer: OnStateTransfer(transfer); break;
            case ViewChange change: OnViewChange(change); break;
            case NewView newView: OnNewView(newView); break;
            case Status status: OnStatus(status, from.Node); break;
            case CommitCertificate certificate: OnCommitCertificate(certificate); break;
        }

        MakeProgress();
    }

    /// <summary>Every message leaves through here. A liar changes it on the way.</summary>
    private protected virtual void SendMessage(NodeId to, PbftMessage message) => Send(to, message);

    private void Multicast(PbftMessage message)
    {
        foreach (var replica in group.Replicas)
        {
            if (replica != Self) SendMessage(replica, message);
        }
    }

    /// <summary>Does the work that the last event has made possible.</summary>
    private void MakeProgress()
    {
        ExecuteInOrder();
        while (TryProposeNextRequest()) ExecuteInOrder();
        WatchOldestRequest();
    }

    private Slot SlotOf(long number)
    {
        if (!_log.ContainsKey(number)) _log[number] = new Slot();
        return _log[number];
    }

    /// <summary>Writes a record to the disk, before any message can reveal it.</summary>
    private void Persist(PbftMessage record)
    {
        new Journal<PbftMessage>(Disk, LogFile).Append([record]);
        Apply(record);
    }

    /// <summary>Replaces the log on the disk in one step, and so drops what is obsolete.</summary>
    private void PersistAll()
    {
        PbftMessage?[] records =
        [
            StableCheckpoint,
            .. _snapshots.Values,
            _viewMessage,
            .. _log.Values.Select(slot => slot.PrePrepare),
            .. _log.Values.Select(slot => slot.PreparedCertificate),
        ];
        Disk.Delete(NextLogFile);
        new Journal<PbftMessage>(Disk, NextLogFile).Append(records.OfType<PbftMessage>());
        Disk.Rename(NextLogFile, LogFile);
        Disk.Flush();
    }

    private void Apply(PbftMessage record)
    {
        switch (record)
        {
            case PrePrepare proposal:
                SlotOf(proposal.Number).PrePrepare = proposal;
                break;
            case PreparedCertificate certificate:
                SlotOf(certificate.PrePrepare.Number).PreparedCertificate = certificate;
                break;
            case Snapshot state:
                _snapshots[state.Number] = state;
                break;
            case StableCheckpoint stable:
                StableCheckpoint = stable;
                break;
            case ViewChange change:
                View = change.View;
                _viewMessage = change;
                _viewChanges[Self] = change;
                break;
            case NewView newView:
                View = newView.View;
                _viewMessage = newView;
                break;
        }
    }
}
