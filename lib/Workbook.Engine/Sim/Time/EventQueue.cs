using System.Runtime.CompilerServices;

namespace Workbook.Sim;

/// <summary>An event that is planned for a point in virtual time.</summary>
internal abstract class SimEvent
{
    public const long NotQueued = -1;

    /// <summary>The time of the event.</summary>
    public Instant Due { get; private set; }

    /// <summary>Orders events that are due at the same time.</summary>
    public long Sequence { get; private set; }

    /// <summary>Set when the event must not happen; the queue then skips it.</summary>
    public bool IsCanceled { get; set; }

    /// <summary>The node whose clock times the event; null for true time.</summary>
    public virtual Node? TimedBy => null;

    /// <summary>Whether an early timer may overtake it.</summary>
    public virtual bool CanBeLate => false;

    public bool IsPlanned => IsQueued && !IsCanceled;

    /// <summary>Whether it has an entry in the queue, even if it is canceled.</summary>
    public bool IsQueued => EntrySequence != NotQueued;

    /// <summary>The lane that gives the event its priority; null for the script's lane.</summary>
    public virtual Lane? Lane => TimedBy?.Lane;

    /// <summary>
    /// The sequence number that the event had when it was queued, which identifies its entry; or
    /// <see cref="NotQueued"/>.
    /// </summary>
    public long EntrySequence { get; set; } = NotQueued;

    /// <summary>
    /// The time of its entry in the queue. The event may have been postponed since.
    /// </summary>
    public Instant EntryTime { get; set; }

    /// <summary>The node it happens on; null for a step of the script.</summary>
    public virtual Node? Node => null;

    /// <summary>
    /// Whether the two events share no data, so that their order does not matter.
    /// </summary>
    public virtual bool CommutesWith(SimEvent other) => false;

    public abstract void Happen();

    public void SetDue(Instant due, long sequence)
    {
        Due = due;
        Sequence = sequence;
    }
}

/// <summary>
/// The pending events, ordered by time and then by order of entry. It is a heap with four children
/// per node.
/// </summary>
/// <remarks>
/// Most timers are canceled or restarted before they fire, so both changes are lazy. They change
/// only the event, and leave its entry in the heap. When that entry reaches the top, it is dropped
/// if it is dead, or sinks to the event's new time. This works because a live entry is never later
/// than its event: an event that moves to an earlier time gets a new entry.
/// </remarks>
internal sealed class EventQueue
{
    private const int Arity = 4;
    private const int SweepThreshold = 1024;

    private Entry[] _heap = new Entry[256];
    private int _deadCount;
    private long _nextSequence;

    private readonly record struct Entry(long Ticks, long Sequence, SimEvent Event)
    {
        /// <summary>
        /// An entry is dead if its event was canceled or has moved to another entry.
        /// </summary>
        public bool IsDead => Event.IsCanceled || !IsCurrent;

        public bool IsCurrent => Event.EntrySequence == Sequence;

        public bool IsPostponed => Event.Sequence != Sequence;

        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public bool IsBefore(in Entry other) =>
            Ticks < other.Ticks || (Ticks == other.Ticks && Sequence < other.Sequence);
    }

    /// <summary>The number of entries, including dead ones.</summary>
    public int Count { get; private set; }

    public void Add(Instant time, SimEvent simEvent)
    {
        if (Count == _heap.Length) Array.Resize(ref _heap, Count * 2);
        AssignTime(simEvent, time);
        SiftUp(Count, CreateEntry(simEvent));
        Count++;
    }

    /// <summary>
    /// Plans an event again, whether it is queued, canceled or over. A postponed event keeps its
    /// entry until its old time comes, so resetting a timer on every message costs almost nothing.
    /// </summary>
    public void Replan(Instant time, SimEvent simEvent)
    {
        if (!simEvent.IsQueued || time < simEvent.EntryTime)
        {
            // The event gets a new entry. If it has a live one, that entry dies.
            if (simEvent.IsPlanned) _deadCount++;
            simEvent.IsCanceled = false;
            Add(time, simEvent);
            return;
        }

        // The event keeps its entry. If it was canceled, that entry is live again.
        if (simEvent.IsCanceled) _deadCount--;
        simEvent.IsCanceled = false;
        AssignTime(simEvent, time);
    }

    /// <summary>The next event; null when there is none.</summary>
    public SimEvent? Peek()
    {
        while (Count > 0)
        {
            ref var first = ref _heap[0];
            if (first.IsDead)
            {
                if (first.IsCurrent) first.Event.EntrySequence = SimEvent.NotQueued;
                RemoveFirst();
                _deadCount--;
                continue;
            }

            if (!first.IsPostponed) return first.Event;
            SiftDown(0, CreateEntry(first.Event));
        }

        return null;
    }

    /// <summary>Removes the next event. Call <see cref="Peek"/> first.</summary>
    public void TakeFirst()
    {
        _heap[0].Event.EntrySequence = SimEvent.NotQueued;
        RemoveFirst();
    }

    /// <summary>Adds all events that are due by the given time to the list, in order.</summary>
    public void CollectDueEvents(Instant deadline, List<SimEvent> events)
    {
        for (var index = 0; index < Count; index++)
        {
            if (!_heap[index].IsDead && _heap[index].Event.Due <= deadline) events.Add(_heap[index].Event);
        }

        events.Sort(static (left, right) => left.Due != right.Due
            ? left.Due.CompareTo(right.Due)
            : left.Sequence.CompareTo(right.Sequence));
    }

    /// <summary>Removes an event from anywhere in the queue.</summary>
    public void Remove(SimEvent simEvent)
    {
        var index = Array.FindIndex(_heap, 0, Count, entry => ReferenceEquals(entry.Event, simEvent) && !entry.IsDead);
        simEvent.EntrySequence = SimEvent.NotQueued;
        var last = TakeLastEntry();
        if (index == Count) return;

        // The last entry fills the hole.
        var parent = (index - 1) / Arity;
        if (index > 0 && last.IsBefore(_heap[parent])) SiftUp(index, last);
        else SiftDown(index, last);
    }

    /// <summary>
    /// Cancels an event. Dead entries are removed once they outnumber the others.
    /// </summary>
    public void Cancel(SimEvent simEvent)
    {
        if (simEvent.IsCanceled) return;
        simEvent.IsCanceled = true;
        if (!simEvent.IsQueued) return;

        _deadCount++;
        if (_deadCount > SweepThreshold && _deadCount > Count / 2) SweepDeadEntries();
    }

    /// <summary>
    /// Scales the remaining time of a node's timers by the factor, because its clock has changed
    /// its rate.
    /// </summary>
    public void ScaleTimers(Node node, Instant now, double factor)
    {
        SweepDeadEntries();
        for (var index = 0; index < Count; index++)
        {
            var simEvent = _heap[index].Event;
            if (ReferenceEquals(simEvent.TimedBy, node))
            {
                var timeLeft = Clock.ScaleDuration(simEvent.Due - now, factor);
                simEvent.SetDue(now + timeLeft, simEvent.Sequence);
            }

            _heap[index] = CreateEntry(simEvent);
        }

        Heapify();
    }

    private void AssignTime(SimEvent simEvent, Instant time)
    {
        simEvent.SetDue(time, _nextSequence);
        _nextSequence++;
    }

    /// <summary>Creates the event's current entry. Any older entry is dead from now on.</summary>
    private static Entry CreateEntry(SimEvent simEvent)
    {
        simEvent.EntrySequence = simEvent.Sequence;
        simEvent.EntryTime = simEvent.Due;
        return new Entry(simEvent.Due.Ticks, simEvent.Sequence, simEvent);
    }

    private void SweepDeadEntries()
    {
        var liveCount = 0;
        for (var index = 0; index < Count; index++)
        {
            var entry = _heap[index];
            if (entry.IsDead)
            {
                if (entry.IsCurrent) entry.Event.EntrySequence = SimEvent.NotQueued;
                continue;
            }

            _heap[liveCount] = entry;
            liveCount++;
        }

        Array.Clear(_heap, liveCount, Count - liveCount);
        Count = liveCount;
        _deadCount = 0;
        Heapify();
    }

    private void Heapify()
    {
        var lastParent = (Count - 2) / Arity;
        for (var index = lastParent; index >= 0; index--) SiftDown(index, _heap[index]);
    }

    private void RemoveFirst()
    {
        var last = TakeLastEntry();
        if (Count > 0) SiftDown(0, last);
    }

    private Entry TakeLastEntry()
    {
        Count--;
        var last = _heap[Count];
        _heap[Count] = default;
        return last;
    }

    private void SiftUp(int index, in Entry entry)
    {
        while (index > 0)
        {
            var parent = (index - 1) / Arity;
            if (!entry.IsBefore(_heap[parent])) break;
            _heap[index] = _heap[parent];
            index = parent;
        }

        _heap[index] = entry;
    }

    private void SiftDown(int index, Entry entry)
    {
        while (true)
        {
            var firstChild = index * Arity + 1;
            if (firstChild >= Count) break;
            var earliestChild = firstChild;
            var end = Math.Min(firstChild + Arity, Count);
            for (var child = firstChild + 1; child < end; child++)
            {
                if (_heap[child].IsBefore(_heap[earliestChild])) earliestChild = child;
            }

            if (!_heap[earliestChild].IsBefore(entry)) break;
            _heap[index] = _heap[earliestChild];
            index = earliestChild;
        }

        _heap[index] = entry;
    }
}
