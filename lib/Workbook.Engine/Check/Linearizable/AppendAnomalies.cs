namespace Workbook.Check;

/// <summary>
/// Explains a wrong result of a get, if all pieces that were put or appended are distinct. The text
/// alone then shows what happened to each piece.
/// </summary>
internal static class AppendAnomalies
{
    /// <summary>
    /// Longer histories get no explanation here, because comparing all pairs of pieces would take
    /// too long.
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

    /// <summary>The write of each piece, and the pieces' lengths in ascending order.</summary>
    private sealed record Pieces(Dictionary<string, Operation> ByText, List<int> Lengths);

    /// <summary>
    /// Finds the flaw in a get's result; null if the text alone does not show it.
    /// </summary>
    /// <param name="partition">All operations of its key.</param>
    /// <param name="initial">The key's initial value.</param>
    public static Finding? Find(Operation get, IReadOnlyList<Operation> partition, string? initial)
    {
        if (partition.Count > MaxOperations || FunctionNames.Normalize(get) != FunctionNames.Get) return null;
        if (IndexPieces(partition) is not { } pieces) return null;

        var call = get.ExamNotation ?? $"get({get.Key})";
        var reader = $"{Truncate(call)} of {get.Caller}";
        var text = get.Result ?? "";
        if (initial is not null && text.StartsWith(initial, StringComparison.Ordinal)) text = text[initial.Length..];

        var seenPieces = new List<Operation>();
        var at = 0;
        while (at < text.Length)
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

        return FindReorderedPieces(seenPieces, get, reader)
            ?? FindMissingPiece(get, seenPieces, partition, pieces, reader);
    }

    private static Finding? FindReorderedPieces(List<Operation> seenPieces, Operation get, string reader)
    {
        // Look for a piece that comes earlier in the text, although it was written later.
        foreach (var (index, piece) in seenPieces.Index())
        {
            var newerPiece = seenPieces.Take(index).FirstOrDefault(piece.Precedes);
            if (newerPiece is null) continue;

            var sentence = $"{NameOf(piece)} was done before {NameOf(newerPiece)} began, "
                + $"but {reader} has them the other way round.";
            return new(sentence, piece, newerPiece, get);
        }

        return null;
    }

    /// <summary>
    /// Finds a piece that was certainly there, can't have been overwritten, and yet is missing.
    /// </summary>
    private static Finding? FindMissingPiece(
        Operation get, List<Operation> seenPieces, IReadOnlyList<Operation> partition, Pieces pieces, string reader)
    {
        var piecesInResult = seenPieces.ToHashSet();
        var overwrites = partition.Where(operation => IsOverwrite(operation) && !get.Precedes(operation)).ToList();
        foreach (var piece in pieces.ByText.Values)
        {
            if (piece.Precedes(get) && IsLost(piece))
                return new($"{NameOf(piece)} was done before {reader} began, but the get does not see it.", piece, get);
        }

        foreach (var earlierGet in partition.Where(IsEarlierGet))
        {
            var lostPiece = SplitIntoPieces(earlierGet.Result ?? "", pieces).FirstOrDefault(IsLost);
            if (lostPiece is null) continue;

            var sentence = $"{NameOf(lostPiece)} was seen by a get of {earlierGet.Caller}; "
                + $"{reader} began later, and does not see it.";
            return new(sentence, lostPiece, earlierGet, get);
        }

        return null;

        bool IsEarlierGet(Operation other) =>
            FunctionNames.Normalize(other) == FunctionNames.Get && other.Outcome == Outcome.Ok && other.Precedes(get);

        bool IsLost(Operation piece) => !piecesInResult.Contains(piece) && !MayBeOverwritten(piece);

        bool MayBeOverwritten(Operation piece) => overwrites.Any(write => write != piece && !write.Precedes(piece));
    }

    private static bool IsOverwrite(Operation operation) =>
        FunctionNames.Normalize(operation) is FunctionNames.Put or FunctionNames.Delete or FunctionNames.CompareAndSet;

    private static bool WritesPiece(Operation operation) =>
        FunctionNames.Normalize(operation) is FunctionNames.Put or FunctionNames.Append or FunctionNames.CompareAndSet;

    /// <summary>The pieces of a text, up to the first place where none fits.</summary>
    private static IEnumerable<Operation> SplitIntoPieces(string text, Pieces pieces)
    {
        var at = 0;
        while (PieceAt(text, at, pieces) is { } piece)
        {
            yield return piece;
            at += piece.Argument!.Length;
        }
    }

    /// <summary>Indexes all pieces; null if a text would not show which ones it holds.</summary>
    private static Pieces? IndexPieces(IReadOnlyList<Operation> partition)
    {
        var pieces = new Dictionary<string, Operation>();
        foreach (var write in partition.Where(WritesPiece))
        {
            if (string.IsNullOrEmpty(write.Argument)) return null;
            if (!pieces.TryAdd(write.Argument, write)) return null;
        }

        // If one piece is a prefix of another, a text could be split in two ways.
        var sortedTexts = pieces.Keys.Order(StringComparer.Ordinal).ToList();
        for (var next = 1; next < sortedTexts.Count; next++)
        {
            if (sortedTexts[next].StartsWith(sortedTexts[next - 1], StringComparison.Ordinal)) return null;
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
