namespace Workbook.Check;

/// <summary>
/// Explains a wrong result of a get, if all pieces that were put or appended are distinct. The text
/// alone then shows what happened to each piece.
/// </summary>
internal static class AppendAnomalies
{
    /// <summary>
    /// In a longer history looking each piece up among all others would take too long.
    /// </summary>
    private const int MaxOperations = 20_000;

    /// <summary>
    /// A sentence and the operations that it names, which alone make an order impossible.
    /// </summary>
    public sealed record Finding(string Sentence, params IReadOnlyList<Operation> Operations)
    {
        /// <summary>A value that was seen, and that nothing wrote.</summary>
        public string? UnwrittenValue { get; init; }
    }

    private sealed record Pieces(Dictionary<string, Operation> ByText, List<int> Lengths);

    /// <summary>
    /// Finds the flaw in a get's result; null if the text alone does not show it.
    /// </summary>
    /// <param name="partition">All operations of its key.</param>
    /// <param name="initial">The key's initial value.</param>
    public static Finding? Find(Operation get, IReadOnlyList<Operation> partition, string? initial)
    {
        if (partition.Count > MaxOperations
            || FunctionNames.Name(get) != FunctionNames.Get
            || IndexPieces(partition) is not { } pieces)
        {
            return null;
        }

        var reader = $"{Truncate(get.ExamNotation ?? $"get({get.Key})")} of {get.Caller}";
        var seenPieces = new List<Operation>();
        var returned = get.Result ?? "";
        if (initial is not null && returned.StartsWith(initial, StringComparison.Ordinal))
            returned = returned[initial.Length..];
        for (var (text, at) = (returned, 0); at < text.Length;)
        {
            if (PieceAt(text, at, pieces) is not { } piece)
            {
                return new(
                    $"What {reader} returned has “{Truncate(text[at..])}” in it, which nothing put or appended there.",
                    get);
            }

            if (seenPieces.Contains(piece))
                return new($"{NameOf(piece)} was called once, but what {reader} returned has it twice.", piece, get);
            if (get.Precedes(piece))
                return new($"{NameOf(piece)} was called only after {reader} had returned it.", get, piece);
            seenPieces.Add(piece);
            at += piece.Argument!.Length;
        }

        return FindReorderedPieces(seenPieces, get, reader) ?? FindMissingPiece(get, seenPieces, partition, pieces, reader);
    }

    private static Finding? FindReorderedPieces(List<Operation> seenPieces, Operation get, string reader)
    {
        for (var later = 1; later < seenPieces.Count; later++)
        {
            if (seenPieces.Take(later).FirstOrDefault(seenPieces[later].Precedes) is not { } earlier) continue;
            return new(
                $"{NameOf(seenPieces[later])} was done before {NameOf(earlier)} began, but {reader} has them the other way round.",
                seenPieces[later],
                earlier,
                get);
        }

        return null;
    }

    /// <summary>
    /// Finds a piece that was certainly there, can't have been overwritten, and yet is missing.
    /// </summary>
    private static Finding? FindMissingPiece(
        Operation get, List<Operation> seenPieces, IReadOnlyList<Operation> partition, Pieces pieces, string reader)
    {
        var inText = seenPieces.ToHashSet();
        var puts = partition.Where(
            put => FunctionNames.Name(put) is FunctionNames.Put or FunctionNames.Delete or FunctionNames.CompareAndSet
                && !get.Precedes(put)).ToList();
        foreach (var change in pieces.ByText.Values.Where(change => change.Precedes(get) && !inText.Contains(change)))
        {
            if (!MayBeOverwritten(change))
                return new($"{NameOf(change)} was done before {reader} began, but the get does not see it.", change, get);
        }

        foreach (var other in partition.Where(other => FunctionNames.Name(other) == FunctionNames.Get
            && other.Outcome == Outcome.Ok
            && other.Precedes(get)))
        {
            for (var (text, at) = (other.Result ?? "", 0);
                at < text.Length && PieceAt(text, at, pieces) is { } piece;
                at += piece.Argument!.Length)
            {
                if (inText.Contains(piece) || MayBeOverwritten(piece)) continue;
                return new(
                    $"{NameOf(piece)} was seen by a get of {other.Caller}; {reader} began later, and does not see it.",
                    piece,
                    other,
                    get);
            }
        }

        return null;

        bool MayBeOverwritten(Operation piece) => puts.Any(put => put != piece && !put.Precedes(piece));
    }

    private static Pieces? IndexPieces(IReadOnlyList<Operation> partition)
    {
        var pieces = new Dictionary<string, Operation>();
        foreach (var change in partition.Where(operation =>
            FunctionNames.Name(operation) is FunctionNames.Put or FunctionNames.Append or FunctionNames.CompareAndSet))
        {
            if (string.IsNullOrEmpty(change.Argument) || !pieces.TryAdd(change.Argument, change)) return null;
        }

        // If one piece is a prefix of another, a text could be split in two ways.
        var sorted = pieces.Keys.Order(StringComparer.Ordinal).ToList();
        for (var next = 1; next < sorted.Count; next++)
        {
            if (sorted[next].StartsWith(sorted[next - 1], StringComparison.Ordinal)) return null;
        }

        return new(pieces, [.. pieces.Keys.Select(text => text.Length).Distinct().Order()]);
    }

    private static Operation? PieceAt(string text, int at, Pieces pieces)
    {
        foreach (var length in pieces.Lengths.TakeWhile(length => at + length <= text.Length))
        {
            if (pieces.ByText.TryGetValue(text.Substring(at, length), out var piece)) return piece;
        }

        return null;
    }

    private static string NameOf(Operation change) => $"{change} of {change.Caller}";

    private static string Truncate(string text) => text.Length <= 40 ? text : $"{text[..40]}…";
}
