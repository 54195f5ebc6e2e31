namespace Workbook.Check;

/// <summary>
/// The texts that a history's operations saw, and their prefixes. A growing text matters only if
/// some operation sees it or an extension of it. So all texts that are not such a prefix share one
/// state.
/// </summary>
/// <remarks>
/// This keeps the search short for thousands of appends: any wrong order leads to the one unseen
/// state. After sorting, texts with the same prefix are adjacent. So a state is just the first of
/// them and the prefix's length, and no text is built or hashed.
/// </remarks>
internal sealed class ObservedTexts
{
    /// <summary>The state of every text that is not a prefix of a text seen.</summary>
    public const int Unobserved = 0;

    private readonly string[] _sortedTexts;
    private readonly Dictionary<(int First, int Length), int> _stateByPrefix = [];

    // The first entry is a placeholder for Unobserved.
    private readonly List<State> _states = [default];

    public ObservedTexts(IEnumerable<string> texts)
    {
        _sortedTexts = [.. texts];
        Array.Sort(_sortedTexts, StringComparer.Ordinal);

        var distinctCount = 0;
        foreach (var text in _sortedTexts)
        {
            if (distinctCount > 0 && _sortedTexts[distinctCount - 1] == text) continue;
            _sortedTexts[distinctCount] = text;
            distinctCount++;
        }

        Array.Resize(ref _sortedTexts, distinctCount);
    }

    /// <summary>A prefix: its length, and the range of sorted texts that begin with it.</summary>
    /// <param name="First">The first of the texts that begin with it.</param>
    /// <param name="End">The index after the last of them.</param>
    /// <param name="CommonLength">The length of the common prefix of those that are longer.</param>
    private readonly record struct State(int First, int End, int Length, int CommonLength);

    /// <summary>The state of a text.</summary>
    public int StateOf(string text) => NarrowRange(first: 0, end: _sortedTexts.Length, length: 0, text);

    /// <summary>The state after something is appended.</summary>
    public int Append(int state, string piece)
    {
        var (first, end, length, commonLength) = _states[state];
        if (piece.Length == 0 || state == Unobserved) return state;
        // Usually all longer texts continue the same way, so one comparison is enough.
        var sharedLength = Math.Min(piece.Length, commonLength - length);
        var continuation = _sortedTexts[end - 1].AsSpan(length, sharedLength);
        if (!piece.AsSpan().StartsWith(continuation)) return Unobserved;
        if (sharedLength < piece.Length) return NarrowRange(first, end, length, piece);
        return InternState(FindFirstLongerText(first, length), end, length + sharedLength);
    }

    /// <summary>
    /// Whether the first state's text is a prefix of the second's, or equal to it.
    /// </summary>
    public bool IsPrefixOf(int state, int targetState)
    {
        var prefix = _states[state];
        var target = _states[targetState];
        var isInRange = prefix.First <= target.First && target.First < prefix.End;
        return isInRange && prefix.Length <= target.Length;
    }

    /// <summary>
    /// The text of a state, or only its end if it is long; null for <see cref="Unobserved"/>.
    /// </summary>
    public string? TextOf(int state)
    {
        const int maxLength = 60;
        if (state == Unobserved) return null;
        var (first, _, length, _) = _states[state];
        var text = _sortedTexts[first].AsSpan(0, length);
        return length <= maxLength ? text.ToString() : $"…{text[^maxLength..]}";
    }

    /// <summary>The state of those texts in a range that continue with the piece.</summary>
    private int NarrowRange(int first, int end, int length, string piece)
    {
        first = FindBound(first, end, length, piece, isUpperBound: false);
        end = FindBound(first, end, length, piece, isUpperBound: true);
        return first == end ? Unobserved : InternState(first, end, length + piece.Length);
    }

    private int InternState(int first, int end, int length)
    {
        if (_stateByPrefix.TryGetValue((first, length), out var state)) return state;

        var firstLonger = FindFirstLongerText(first, length);
        var commonLength = firstLonger == end
            ? length
            : _sortedTexts[firstLonger].AsSpan().CommonPrefixLength(_sortedTexts[end - 1]);

        state = _states.Count;
        _stateByPrefix.Add((first, length), state);
        _states.Add(new(first, end, length, commonLength));
        return state;
    }

    /// <summary>Only the first text of a range can be the prefix itself.</summary>
    private int FindFirstLongerText(int first, int length) => _sortedTexts[first].Length == length ? first + 1 : first;

    /// <summary>
    /// Binary search among texts that share their first <paramref name="length"/> characters. It
    /// finds the first text that continues with the piece, or for the upper bound, the index after
    /// the last such text.
    /// </summary>
    private int FindBound(int first, int end, int length, string piece, bool isUpperBound)
    {
        while (first < end)
        {
            var middle = first + ((end - first) >> 1);
            var rest = _sortedTexts[middle].AsSpan(length);
            var order = rest[..Math.Min(piece.Length, rest.Length)].SequenceCompareTo(piece);
            if (order < 0 || (isUpperBound && order == 0)) first = middle + 1;
            else end = middle;
        }

        return first;
    }
}
