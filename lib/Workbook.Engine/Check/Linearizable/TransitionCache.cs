using System.Runtime.CompilerServices;

namespace Workbook.Check;

/// <summary>
/// Caches the steps of a model, because a search takes the same few steps millions of times. A
/// table holds the first states. Steps beyond it share a small direct-mapped cache, because a table
/// of thousands of states by thousands of classes would take longer to clear than the search takes.
/// </summary>
internal sealed class TransitionCache(StateSpace space)
{
    private const int MaxTableLength = 1 << 14;

    // When the table grows, it leaves room for this many further states and entries.
    private const int SpareStates = 4;
    private const int SpareEntries = 64;
    private const int OverflowIndexBits = 12;

    /// <summary>2⁶⁴ divided by the golden ratio (Fibonacci hashing).</summary>
    private const ulong HashMultiplier = 0x9E37_79B9_7F4A_7C15;
    private const int EmptyEntry = 0;

    /// <summary>
    /// The table adds this to each state, so that even <see cref="StateSpace.Impossible"/> differs
    /// from an empty entry.
    /// </summary>
    private const int StateOffset = 2;

    private readonly int _classCount = Math.Max(1, space.ClassCount);
    private int[] _table = [];
    private (long Key, int NextState)[] _overflowCache = [];

    /// <summary>
    /// The state after an operation of that class; <see cref="StateSpace.Impossible"/> when it is
    /// not possible.
    /// </summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Step(int state, int classId)
    {
        var key = ((long)state * _classCount) + classId;
        var table = _table;

        // The unsigned comparison checks both bounds at once.
        var entry = (ulong)key < (ulong)table.Length ? table[key] : EmptyEntry;
        return entry != EmptyEntry ? entry - StateOffset : HandleTableMiss(state, classId, key);
    }

    private int HandleTableMiss(int state, int classId, long key)
    {
        if (key >= MaxTableLength) return StepWithOverflowCache(state, classId, key);

        var nextState = space.Step(state, classId);
        if (key >= _table.Length) GrowTable(state);
        _table[key] = nextState + StateOffset;
        return nextState;
    }

    private void GrowTable(long state)
    {
        var minLength = ((state + SpareStates) * _classCount) + SpareEntries;
        var newLength = Math.Max(2 * _table.Length, minLength);
        Array.Resize(ref _table, (int)Math.Min(MaxTableLength, newLength));
    }

    private int StepWithOverflowCache(int state, int classId, long key)
    {
        if (_overflowCache.Length == 0) _overflowCache = new (long, int)[1 << OverflowIndexBits];

        var hash = (ulong)key * HashMultiplier;
        var index = (int)(hash >> (64 - OverflowIndexBits));

        // An unused entry has the key 0, which no step beyond the table has.
        ref var entry = ref _overflowCache[index];
        if (entry.Key != key) entry = (key, space.Step(state, classId));
        return entry.NextState;
    }
}
