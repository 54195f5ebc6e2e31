using System.Numerics;
using System.Runtime.CompilerServices;

namespace Workbook.Check;

/// <summary>The ways in which a search can end.</summary>
internal enum SearchEnd
{
    Found,
    NoOrder,
    Stopped,
    OutOfSteps,
    OutOfMemory,
}

/// <summary>
/// Searches depth first for a linearization of one object's operations (Wing and Gong 1993). It
/// walks through the returns in order. An operation must be linearized before it returns, so the
/// search linearizes pending operations until that one is, and backtracks when the model allows
/// none. A <em>configuration</em> is a moment, a state of the model, and the set of linearized
/// operations. No configuration is searched twice (Lowe 2017), as in Knossos and Porcupine.
/// </summary>
/// <remarks>
/// Four rules prune the search:
/// <list type="number">
/// <item>An operation is linearized only when some return needs it (Lowe's just-in-time
/// linearization).</item>
/// <item>A read-only operation is linearized as soon as the model allows it.</item>
/// <item>Among pending operations of one class, the one that returns first goes first.</item>
/// <item>An operation waits if it could as well come later, or never; see
/// <see cref="CanPostpone"/>.</item>
/// </list>
/// Each order that a rule skips can be turned into one that the search tries, with fewer optional
/// operations or with operations at later moments. So the search finds an order if there is one.
/// <see cref="Timeline"/> explains moments and slots. A <em>class</em> is a group of operations
/// that the model can't tell apart.
/// </remarks>
internal sealed partial class LinearizationSearch
{
    private const int None = -1;
    private const int StepsBetweenLimitChecks = 1 << 14;
    private const int Log2SlotsPerWord = 6;
    private const int SlotsPerWord = 1 << Log2SlotsPerWord;

    private readonly Timeline _timeline;
    private readonly TransitionCache _transitions;
    private readonly VisitedConfigurations _visited;

    // The length of each bit set of slots.
    private readonly int _wordCount;

    // The timeline's arrays, kept here because the inner loops read them all the time.
    private readonly int[] _slotOf;
    private readonly int[] _classOf;
    private readonly int[] _returningAt;
    private readonly int[] _invokedBefore;
    private readonly int[] _returnMomentOf;
    private readonly bool[] _isReadOnly;

    // The current configuration. Every linearized slot is also open.
    private int _moment;
    private int _state;
    private readonly ulong[] _linearizedSlots;

    // The operations that have been invoked and have not returned. They depend only on the moment.
    private readonly ulong[] _openSlots;
    private readonly int[] _holderOfSlot;

    // The root configuration, which is not stored among the visited ones.
    private int _rootMoment;
    private int _rootState;

    // The operations linearized so far, in their order.
    private readonly int[] _order;
    private int _orderLength;

    // To expand a configuration means to list its candidates, at most one per class. An entry of
    // _candidateOfClass is valid only if the current expansion wrote it, which
    // _lastExpansionOfClass tells. That saves clearing the array for each configuration.
    private readonly int[] _lastExpansionOfClass;
    private readonly int[] _candidateOfClass;
    private int _expansionCount;

    /// <param name="timeline">The operations.</param>
    /// <param name="space">The model's states and the operations' classes.</param>
    /// <param name="maxBytes">Memory for the configurations.</param>
    /// <param name="looksAhead">
    /// Whether to skip states that must fail later. Without it, a failing search gets as far as any
    /// order can.
    /// </param>
    public LinearizationSearch(Timeline timeline, StateSpace space, long maxBytes, bool looksAhead = true)
    {
        _timeline = timeline;
        _transitions = new TransitionCache(space);
        _wordCount = Math.Max(1, (timeline.SlotCount + SlotsPerWord - 1) / SlotsPerWord);
        _visited = new VisitedConfigurations(_wordCount, maxBytes);

        // The bit sets on the backtracking stack may take half as much memory as the limit allows.
        var maxStackWords = Math.Min(maxBytes / sizeof(ulong), Array.MaxLength) / 2;
        _maxDepth = maxStackWords / _wordCount;

        _slotOf = timeline.SlotOf;
        _classOf = timeline.ClassOf;
        _returningAt = timeline.ReturningAt;
        _invokedBefore = timeline.InvokedBefore;
        _returnMomentOf = timeline.ReturnMomentOf;
        _isReadOnly = timeline.IsReadOnly;

        _linearizedSlots = new ulong[_wordCount];
        _openSlots = new ulong[_wordCount];
        _holderOfSlot = new int[timeline.SlotCount];
        _order = new int[timeline.Count];
        _lastExpansionOfClass = new int[space.ClassCount];
        _candidateOfClass = new int[space.ClassCount];
        _state = space.InitialState;
        var modelSupportsLookahead = space.UnobservedState != StateSpace.Impossible;
        if (looksAhead && modelSupportsLookahead) _lookahead = new Lookahead(timeline, space);
    }

    /// <summary>The number of model steps, cached or not.</summary>
    public long Steps { get; private set; }

    /// <summary>The number of configurations that the search reached.</summary>
    public long ConfigurationCount => _visited.Count;

    /// <summary>Whether configurations had to be forgotten.</summary>
    public bool WasMemoryFull => _visited.IsFull;

    /// <summary>The order found, or as far as the search has come.</summary>
    public ReadOnlySpan<int> Order => _order.AsSpan(0, _orderLength);

    private bool IsPastLastReturn => _moment == _returningAt.Length;

    /// <summary>The states in which the search was at a moment, as far as it remembers.</summary>
    public IEnumerable<int> StatesAt(int moment)
    {
        var states = _visited.StatesAt(moment);
        if (moment == _rootMoment) states = states.Append(_rootState);
        return states.Distinct().Order();
    }

    /// <summary>
    /// Looks for an order until there is one, there can be none, or the limits are reached.
    /// </summary>
    /// <param name="maxSteps">The number of steps after which it gives up.</param>
    /// <param name="shouldStop">Called from time to time; true gives up.</param>
    public SearchEnd Run(long maxSteps, Func<bool>? shouldStop = null)
    {
        if (_timeline.MomentCount == 0) return SearchEnd.Found;

        InvokeOperations(0, _invokedBefore[0]);
        TakeForcedSteps();
        if (IsPastLastReturn) return SearchEnd.Found;

        _rootMoment = _moment;
        _rootState = _state;
        if (!TryExpandConfiguration(idleOperation: None, previousState: None)) return SearchEnd.OutOfMemory;

        var nextLimitCheck = Math.Min(maxSteps, StepsBetweenLimitChecks);
        while (_depth > 0)
        {
            if (Steps >= nextLimitCheck)
            {
                if (Steps >= maxSteps) return SearchEnd.OutOfSteps;
                if (shouldStop?.Invoke() == true) return SearchEnd.Stopped;
                nextLimitCheck = Math.Min(maxSteps, Steps + StepsBetweenLimitChecks);
            }

            var candidate = TakeCandidate();
            var previousState = _state;
            Linearize(candidate.Operation);
            _state = candidate.NextState;
            var hasProgressed = TakeForcedSteps();
            if (IsPastLastReturn) return SearchEnd.Found;

            var isNewConfiguration = _visited.Add(_moment, _state, _linearizedSlots);
            if (!isNewConfiguration) continue;

            var idleOperation = hasProgressed ? None : candidate.Operation;
            if (!TryExpandConfiguration(idleOperation, previousState)) return SearchEnd.OutOfMemory;
        }

        return SearchEnd.NoOrder;
    }

    private void Linearize(int operation)
    {
        AddSlot(_linearizedSlots, _slotOf[operation]);
        _order[_orderLength] = operation;
        _orderLength++;
    }

    /// <summary>
    /// Takes the steps that need no choice. It linearizes the read-only operations that the state
    /// allows, and moves past the returns of linearized operations. False if it could do neither.
    /// </summary>
    private bool TakeForcedSteps()
    {
        var hasProgressed = false;
        for (var word = 0; word < _wordCount; word++)
        {
            for (var bits = PendingSlotsIn(word); bits != 0; bits = ClearLowestBit(bits))
            {
                var slot = LowestSlotIn(word, bits);

                // The remaining slots hold optional operations, which are never read-only.
                if (slot >= _timeline.RequiredSlotCount) break;
                hasProgressed |= TryLinearizeReadOnly(_holderOfSlot[slot]);
            }
        }

        while (IsLinearized(_returningAt[_moment]))
        {
            hasProgressed = true;
            FreeSlotOf(_returningAt[_moment]);
            _moment++;
            if (IsPastLastReturn) return true;

            var start = _invokedBefore[_moment - 1];
            var end = _invokedBefore[_moment];
            InvokeOperations(start, end);
            for (var operation = start; operation < end; operation++) TryLinearizeReadOnly(operation);
        }

        return hasProgressed;
    }

    private bool TryLinearizeReadOnly(int operation)
    {
        if (!_isReadOnly[operation]) return false;

        Steps++;
        if (_transitions.Step(_state, _classOf[operation]) != _state) return false;
        Linearize(operation);
        return true;
    }

    private void InvokeOperations(int start, int end)
    {
        for (var operation = start; operation < end; operation++) OpenSlotOf(operation);
    }

    private void UndoInvocations(int start, int end)
    {
        for (var operation = end - 1; operation >= start; operation--)
        {
            var slot = _slotOf[operation];
            RemoveSlot(_openSlots, slot);
            _holderOfSlot[slot] = _timeline.PreviousSlotHolder[operation];
        }
    }

    /// <summary>Goes back to an earlier moment. The caller restores the linearized slots.</summary>
    private void Backtrack(int moment)
    {
        while (_moment > moment)
        {
            if (!IsPastLastReturn) UndoInvocations(_invokedBefore[_moment - 1], _invokedBefore[_moment]);
            _moment--;
            OpenSlotOf(_returningAt[_moment]);
        }
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private void OpenSlotOf(int operation)
    {
        var slot = _slotOf[operation];
        AddSlot(_openSlots, slot);
        _holderOfSlot[slot] = operation;
    }

    private void FreeSlotOf(int operation)
    {
        var slot = _slotOf[operation];
        RemoveSlot(_openSlots, slot);
        RemoveSlot(_linearizedSlots, slot);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private bool IsLinearized(int operation)
    {
        var slot = _slotOf[operation];
        return (_linearizedSlots[WordOf(slot)] & BitOf(slot)) != 0;
    }

    /// <summary>The slots of one word whose operations are open and not yet linearized.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private ulong PendingSlotsIn(int word) => _openSlots[word] & ~_linearizedSlots[word];

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void AddSlot(ulong[] slots, int slot) => slots[WordOf(slot)] |= BitOf(slot);

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void RemoveSlot(ulong[] slots, int slot) => slots[WordOf(slot)] &= ~BitOf(slot);

    private static int WordOf(int slot) => slot >> Log2SlotsPerWord;

    // C# takes the shift count modulo 64.
    private static ulong BitOf(int slot) => 1UL << slot;

    private static int LowestSlotIn(int word, ulong bits) =>
        (word * SlotsPerWord) + BitOperations.TrailingZeroCount(bits);

    private static ulong ClearLowestBit(ulong bits) => bits & (bits - 1);
}
