using System.Runtime.CompilerServices;

namespace Workbook.Check;

/// <summary>
/// The backtracking stack: for each configuration on the current path, the operations still to try.
/// </summary>
internal sealed partial class LinearizationSearch
{
    /// <summary>A configuration with candidates that are still untried.</summary>
    /// <param name="NextCandidate">The index of the first of them in the candidates' array.</param>
    /// <param name="CandidatesEnd">The index after the last of them.</param>
    private readonly record struct ChoicePoint(
        int Moment, int State, int OrderLength, int NextCandidate, int CandidatesEnd);

    /// <summary>An operation that could be linearized next, and the state after it.</summary>
    private readonly record struct Candidate(int Operation, int NextState);

    private const int MaxObservationsAhead = 8;

    private readonly Lookahead? _lookahead;

    // Three parallel stacks. Each choice point has a copy of the bit set of linearized slots, and
    // its candidates follow those of the choice point below it.
    private ChoicePoint[] _choicePoints = new ChoicePoint[16];
    private ulong[] _savedLinearizedSlots = [];
    private Candidate[] _candidates = new Candidate[64];
    private readonly long _maxDepth;
    private int _depth;

    private int[] _longestPrefix = [];
    private int _longestPrefixLength;

    // The current order and the longest prefix begin with this many equal operations.
    private int _commonPrefixLength;

    /// <summary>The longest order up to the latest moment that the search reached.</summary>
    public ReadOnlySpan<int> LongestPrefix => _longestPrefix.AsSpan(0, _longestPrefixLength);

    /// <summary>The latest moment that the search reached.</summary>
    public int LatestMoment { get; private set; } = None;

    /// <summary>The operation whose return the search could not get past.</summary>
    public Operation StuckOperation => _timeline.Entries[_returningAt[LatestMoment]].Operation;

    /// <summary>Restores the newest choice point, and takes its next candidate.</summary>
    private Candidate TakeCandidate()
    {
        var top = _depth - 1;
        var choicePoint = _choicePoints[top];
        Backtrack(choicePoint.Moment);
        _savedLinearizedSlots.AsSpan(top * _wordCount, _wordCount).CopyTo(_linearizedSlots);
        _state = choicePoint.State;
        _orderLength = choicePoint.OrderLength;
        _commonPrefixLength = Math.Min(_commonPrefixLength, _orderLength);

        var isLastCandidate = choicePoint.NextCandidate + 1 == choicePoint.CandidatesEnd;
        if (isLastCandidate) _depth--;
        else _choicePoints[top] = choicePoint with { NextCandidate = choicePoint.NextCandidate + 1 };
        return _candidates[choicePoint.NextCandidate];
    }

    /// <summary>Pushes a choice point with the candidates of a new configuration.</summary>
    /// <param name="idleOperation">
    /// The operation linearized last, if it enabled no return and no read-only operation.
    /// Otherwise none.
    /// </param>
    /// <param name="previousState">The state before that operation.</param>
    /// <returns>False if the memory is used up.</returns>
    private bool TryExpandConfiguration(int idleOperation, int previousState)
    {
        UpdateLongestPrefix();
        _expansionCount++;
        var start = _depth == 0 ? 0 : _choicePoints[_depth - 1].CandidatesEnd;
        var end = start;

        // The operation that returns now is tried first.
        var dueOperation = _returningAt[_moment];
        AddCandidateIfUseful(dueOperation, idleOperation, previousState, ref end);
        for (var word = 0; word < _wordCount; word++)
        {
            for (var bits = PendingSlotsIn(word); bits != 0; bits = ClearLowestBit(bits))
            {
                var operation = _holderOfSlot[LowestSlotIn(word, bits)];
                if (operation != dueOperation) AddCandidateIfUseful(operation, idleOperation, previousState, ref end);
            }
        }

        if (end == start) return true;
        if (_lookahead is not null) MoveUnobservedToEnd(_candidates.AsSpan(start, end - start));
        if (_depth >= _maxDepth) return false;
        PushChoicePoint(start, end);
        return true;
    }

    private void PushChoicePoint(int candidatesStart, int candidatesEnd)
    {
        const int minCapacity = 64;
        var newDepth = _depth + 1;
        if (newDepth > _choicePoints.Length) Array.Resize(ref _choicePoints, 2 * _depth);
        if (newDepth * _wordCount > _savedLinearizedSlots.Length)
        {
            var capacity = (int)Math.Min(_maxDepth, Math.Max(minCapacity, 2 * newDepth));
            Array.Resize(ref _savedLinearizedSlots, capacity * _wordCount);
        }

        _linearizedSlots.CopyTo(_savedLinearizedSlots.AsSpan(_depth * _wordCount));
        _choicePoints[_depth] = new(_moment, _state, _orderLength, candidatesStart, candidatesEnd);
        _depth = newDepth;
    }

    /// <summary>
    /// Moves the writes that nobody sees to the end, so that they are tried last. They can't
    /// explain any read. Both groups keep their order.
    /// </summary>
    private void MoveUnobservedToEnd(Span<Candidate> candidates)
    {
        var observedCount = 0;
        for (var index = 0; index < candidates.Length; index++)
        {
            var candidate = candidates[index];
            if (candidate.NextState == _lookahead!.UnobservedState) continue;

            var unobservedSoFar = candidates[observedCount..index];
            unobservedSoFar.CopyTo(candidates[(observedCount + 1)..]);
            candidates[observedCount] = candidate;
            observedCount++;
        }
    }

    private void AddCandidateIfUseful(int operation, int idleOperation, int previousState, ref int end)
    {
        if (_isReadOnly[operation]) return;

        Steps++;
        var classId = _classOf[operation];
        var nextState = _transitions.Step(_state, classId);
        if (nextState == StateSpace.Impossible) return;
        if (idleOperation != None && CanPostpone(idleOperation, previousState, operation, nextState)) return;
        if (IsOptional(operation) && !IsOptionalUseful(operation, nextState)) return;
        if (_lookahead is not null && IsDeadEnd(operation, nextState)) return;

        // Operations that the model can't tell apart form a class. Each class has only one
        // candidate: its operation that returns first.
        if (_lastExpansionOfClass[classId] == _expansionCount)
        {
            ref var rival = ref _candidates[_candidateOfClass[classId]];
            if (_returnMomentOf[operation] < _returnMomentOf[rival.Operation]) rival = new(operation, nextState);
            return;
        }

        _lastExpansionOfClass[classId] = _expansionCount;
        _candidateOfClass[classId] = end;
        if (end == _candidates.Length) Array.Resize(ref _candidates, 2 * end);
        _candidates[end] = new(operation, nextState);
        end++;
    }

    /// <summary>
    /// Whether the idle operation was linearized too early. It is called idle because it enabled
    /// nothing by itself. It was too early if it is optional, and the next operation gives the same
    /// state without it. It also was if the next operation returns now, and the two commute.
    /// </summary>
    private bool CanPostpone(int idleOperation, int previousState, int nextOperation, int nextState)
    {
        var isIdleOptional = IsOptional(idleOperation);
        var isNextDue = nextOperation == _returningAt[_moment];
        if (!isIdleOptional && !isNextDue) return false;

        var stateWithoutIdle = _transitions.Step(previousState, _classOf[nextOperation]);
        if (stateWithoutIdle == StateSpace.Impossible) return false;
        if (isIdleOptional && stateWithoutIdle == nextState) return true;
        return isNextDue && _transitions.Step(stateWithoutIdle, _classOf[idleOperation]) == nextState;
    }

    /// <summary>
    /// Whether this operation makes a later observation, such as a read, impossible. It does if the
    /// new state can't grow into the one that the observation needs, and no write can replace the
    /// state before the observation returns.
    /// </summary>
    private bool IsDeadEnd(int operation, int nextState)
    {
        var overwrites = _lookahead!.OverwritesOf(nextState);
        var checkedCount = 0;
        for (var moment = _lookahead.FindNextObservation(_moment);
            moment < _timeline.MomentCount && checkedCount < MaxObservationsAhead;
            moment = _lookahead.FindNextObservation(moment + 1))
        {
            var observation = _returningAt[moment];

            // Operations are numbered in the order of their calls.
            var isInvoked = observation < _invokedBefore[_moment];
            if (observation == operation || (isInvoked && IsLinearized(observation))) continue;

            // A write that begins before the observation returns may still provide its state.
            if (overwrites.HasAnyBetween(_invokedBefore[_moment], _invokedBefore[moment])) return false;
            if (!_lookahead.MayReach(nextState, observation)) return !IsAnyPending(overwrites, except: operation);
            checkedCount++;
        }

        return false;
    }

    private bool IsAnyPending(Lookahead.OperationSet operations, int except)
    {
        for (var word = 0; word < _wordCount; word++)
        {
            for (var bits = PendingSlotsIn(word); bits != 0; bits = ClearLowestBit(bits))
            {
                var operation = _holderOfSlot[LowestSlotIn(word, bits)];
                if (operation != except && operations.Contains(operation)) return true;
            }
        }

        return false;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsOptional(int operation) => _returnMomentOf[operation] == Timeline.NoMoment;

    /// <summary>
    /// An optional operation is useless if it changes nothing. Those of one class are linearized in
    /// the order of their calls.
    /// </summary>
    private bool IsOptionalUseful(int operation, int nextState)
    {
        if (nextState == _state) return false;
        var predecessor = _timeline.PreviousOptionalInClass[operation];
        return predecessor == None || IsLinearized(predecessor);
    }

    /// <summary>Saves the current order if it is the best yet. Copies only the new part.</summary>
    private void UpdateLongestPrefix()
    {
        if (_moment < LatestMoment) return;
        if (_moment == LatestMoment && _orderLength <= _longestPrefixLength) return;

        if (_longestPrefix.Length == 0) _longestPrefix = new int[_order.Length];
        Order[_commonPrefixLength..].CopyTo(_longestPrefix.AsSpan(_commonPrefixLength));
        LatestMoment = _moment;
        _longestPrefixLength = _orderLength;
        _commonPrefixLength = _orderLength;
    }
}
