using Workbook.Sim;

namespace Workbook.Pbft;

// View changes (§4.4, §4.5.2) replace a primary that makes no progress. A replica whose oldest
// request waits too long stops voting, and sends its prepared certificates to all. The next primary
// collects a quorum of these view changes. It starts its view by proposing again every request that
// may have committed, under the same number.
public partial class PbftReplica
{
    /// <summary>
    /// The timeout stops doubling here, so that it can't overflow. By then it lasts for days.
    /// </summary>
    private const int MaxDoublings = 22;

    /// <summary>Each replica's request for the highest view.</summary>
    private readonly Dictionary<NodeId, ViewChange> _viewChanges = [];

    /// <summary>Its own view change, or the new view that it has entered; null in view 0.</summary>
    private SignedMessage? _viewMessage;

    /// <summary>The request for which the timer runs; null during a view change.</summary>
    private Request? _timedRequest;
    private TimerHandle? _timer;
    private int _timeoutsInARow;

    /// <summary>
    /// Each view that fails doubles this, until it outlasts the network's delays.
    /// </summary>
    public TimeSpan Timeout
    {
        get
        {
            var doublings = rules.DoubleTimeout ? Math.Clamp(_timeoutsInARow - 1, 0, MaxDoublings) : 0;
            return options.ViewTimeout * (1 << doublings);
        }
    }

    /// <summary>The start and the length of the timer that is running, if any.</summary>
    internal (Instant Since, TimeSpan Length)? Countdown { get; private set; }

    /// <summary>
    /// Keeps the timer running for the oldest pending request. If any executed request stopped the
    /// timer, a primary could starve one client as long as it served another.
    /// </summary>
    private void WatchOldestRequest()
    {
        if (IsChangingView || _timedRequest == _pendingRequests.FirstOrDefault()) return;
        StopTimer();
        _timedRequest = _pendingRequests.FirstOrDefault();
        if (_timedRequest is not null) StartTimer();
    }

    private void StartTimer()
    {
        if (!rules.SuspectPrimary) return;
        Countdown = (Now, Timeout);
        _timer = After(Timeout, () =>
        {
            AskForView(View + 1, hasTimedOut: true);
            MakeProgress();
        });
    }

    private void StopTimer()
    {
        _timer?.Cancel();
        _timer = null;
        _timedRequest = null;
        Countdown = null;
    }

    /// <summary>
    /// Sends a view change. The replica stops voting in the old view, so it gains no certificate
    /// that this message lacks.
    /// </summary>
    private void AskForView(long view, bool hasTimedOut)
    {
        Assert(view > View);
        StopTimer();
        if (hasTimedOut) _timeoutsInARow++;

        var certificates = _log.Values.Select(slot => slot.PreparedCertificate).OfType<PreparedCertificate>();
        var change = key.Sign(new ViewChange(view, StableCheckpoint, rules.CarryCertificates ? [.. certificates] : []));
        Persist(change);
        Note(new LeftView(view, hasTimedOut));
        Multicast(change);
        ContinueViewChange();
    }

    private void OnViewChange(ViewChange change)
    {
        if (_viewChanges.GetValueOrDefault(change.Signer)?.View >= change.View) return;
        _viewChanges[change.Signer] = change;

        // Of f + 1 replicas that want a later view, at least one is honest. This replica joins the
        // highest view that so many have reached.
        var neededCount = rules.JoinOnlyAfterMany ? group.F + 1 : 1;
        var requestedViews = _viewChanges.Values.Select(other => other.View);
        var laterViews = requestedViews.Where(view => view > View).Order().ToList();
        if (laterViews.Count >= neededCount) AskForView(laterViews[^neededCount], hasTimedOut: false);
        else ContinueViewChange();
    }

    private void ContinueViewChange()
    {
        if (!IsChangingView) return;

        // The timer starts only once a quorum wants this view, or a lone replica would run ahead.
        // Replicas that want a later view count, too, because they no longer ask for this one.
        if (_timer is null && _viewChanges.Values.Count(change => change.View >= View) >= Quorum) StartTimer();

        var changes = _viewChanges.Values.Where(change => change.View == View).ToList();
        if (!IsPrimary || changes.Count < Quorum) return;

        var proposals = Proofs.ComputeNewViewProposals(View, changes, rules);
        var newView = new NewView(View, changes, [.. proposals.Select(key.Sign)]);
        OnNewView(key.Sign(newView));
    }

    /// <summary>
    /// Enters the view. The replica votes again even for requests that it has executed, because
    /// others may still need its vote.
    /// </summary>
    private void OnNewView(NewView newView)
    {
        if (newView.View < View || (newView.View == View && !IsChangingView)) return;
        StopTimer();
        Apply(newView);

        var stable = Proofs.FindNewestCheckpoint(newView.ViewChanges);
        if (stable.Number > StableCheckpoint.Number) AdoptStableCheckpoint(stable);
        foreach (var proposal in newView.PrePrepares.Where(proposal => proposal.Number > StableCheckpoint.Number))
            Apply(proposal);

        // The event comes first, because the write may survive a crash that ends this handler.
        Note(new EnteredView(newView));
        PersistAll();

        if (IsPrimary) Multicast(newView);
        foreach (var slot in _log.Values) AdvanceSlot(slot);
    }
}
