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
    public const int Unseen = 0;

    private readonly string[] _sorted;
    private readonly Dictionary<(int First, int Length), int> _numbers = [];
    private readonly List<State> _states = [default];

    public ObservedTexts(IEnumerable<string> seen)
    {
        _sorted = [.. seen];
        Array.Sort(_sorted, StringComparer.Ordinal);
        var different = 0;
        foreach (var text in _sorted)
        {
            if (different == 0 || _sorted[different - 1] != text) _sorted[different++] = text;
        }

        Array.Resize(ref _sorted, different);
    }

    /// <summary>A prefix: its length, and the range of sorted texts that begin with it.</summary>
    /// <param name="First">The first of the texts that begin with it.</param>
    /// <param name="End">The index after the last of them.</param>
    /// <param name="Common">The length of the common prefix of those that are longer.</param>
    private readonly record struct State(int First, int End, int Length, int Common);

    /// <summary>The state of a text.</summary>
    public int Of(string text) => Among(0, _sorted.Length, 0, text);

    /// <summary>The state after something is appended.</summary>
    public int Append(int state, string piece)
    {
        var (first, end, length, common) = _states[state];
        if (piece.Length == 0 || state == Unseen) return state;
        // Usually all longer texts continue the same way, so one comparison is enough.
        var known = Math.Min(piece.Length, common - length);
        if (!_sorted[end - 1].AsSpan(length, known).SequenceEqual(piece.AsSpan(0, known))) return Unseen;
        return known < piece.Length
            ? Among(first, end, length, piece)
            : Number(_sorted[first].Length == length ? first + 1 : first, end, length + known);
    }

    /// <summary>
    /// Whether the first state's text is a prefix of the second's, or equal to it.
    /// </summary>
    public bool MayGrow(int state, int to)
    {
        var from = _states[state];
        var into = _states[to];
        return from.First <= into.First && into.First < from.End && from.Length <= into.Length;
    }

    /// <summary>The text of a state; of a long one the end. Null when it is not known.</summary>
    public string? Text(int state)
    {
        const int most = 60;
        if (state == Unseen) return null;
        var (first, _, length, _) = _states[state];
        return length <= most ? _sorted[first][..length] : $"…{_sorted[first][(length - most)..length]}";
    }

    private int Among(int first, int end, int length, string piece)
    {
        first = Bound(first, end, length, piece, orEqual: false);
        end = Bound(first, end, length, piece, orEqual: true);
        return first == end ? Unseen : Number(first, end, length + piece.Length);
    }

    private int Number(int first, int end, int length)
    {
        if (_numbers.TryGetValue((first, length), out var number)) return number;
        _numbers.Add((first, length), number = _states.Count);
        var longer = _sorted[first].Length == length ? first + 1 : first;
        _states.Add(new(first, end, length, longer == end ? length : _sorted[longer].AsSpan()
            .CommonPrefixLength(_sorted[end - 1])));
        return number;
    }

    /// <summary>
    /// Binary search for the start, or the end, of the texts that continue with the piece after the
    /// given length.
    /// </summary>
    private int Bound(int first, int end, int length, string piece, bool orEqual)
    {
        while (first < end)
        {
            var middle = first + ((end - first) >> 1);
            var rest = _sorted[middle].AsSpan(length);
            var order = rest[..Math.Min(piece.Length, rest.Length)].SequenceCompareTo(piece);
            if (order < 0 || (orEqual && order == 0)) first = middle + 1;
            else end = middle;
        }

        return first;
    }
}
