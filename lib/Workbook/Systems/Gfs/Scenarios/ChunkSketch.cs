using System.Text;

namespace Workbook.Gfs;

/// <summary>Shows the contents of a chunk, including the holes between its records.</summary>
internal static class ChunkSketch
{
    /// <summary>
    /// A chunk in a few characters: records by their texts, plain text as it is, and <c>·</c> for
    /// holes and junk.
    /// </summary>
    public static string Of(byte[] chunk) => OfReplicas([chunk])[0];

    /// <summary>
    /// Sketches each replica of one chunk. A hole's own bytes don't say how many records it has
    /// missed, so it gets one dot for each piece that any replica has in its place.
    /// </summary>
    public static List<string> OfReplicas(IReadOnlyList<byte[]> replicas)
    {
        var piecesByReplica = replicas.Select(SplitIntoPieces).ToList();
        var starts = piecesByReplica.SelectMany(pieces => pieces).Select(piece => piece.Start).ToHashSet();
        return [.. piecesByReplica.Select(pieces => string.Join(' ', pieces.Select(DrawPiece)))];

        string DrawPiece(Piece piece) => piece.Text
            ?? string.Join(' ', starts.Where(start => start >= piece.Start && start < piece.End).Select(_ => "·"));
    }

    /// <summary>A chunk's records and plain text, by offset. A hole has no text.</summary>
    public static List<Piece> SplitIntoPieces(byte[] chunk)
    {
        List<Piece> pieces = [];
        var offset = 0;
        while (offset < chunk.Length)
        {
            var piece = ReadPiece(chunk, offset);
            var continuesHole = piece.IsHole && pieces.Count > 0 && pieces[^1].IsHole;
            if (continuesHole) pieces[^1] = pieces[^1] with { End = piece.End };
            else pieces.Add(piece);
            offset = piece.End;
        }

        return pieces;
    }

    /// <summary>Reads a record, or else printable text, or else one byte of a hole.</summary>
    private static Piece ReadPiece(byte[] chunk, int offset)
    {
        var rest = chunk.AsSpan(offset);
        var record = GfsRecord.Read(rest, out var recordLength);
        if (record is not null) return new(offset, offset + recordLength, record.Text);

        var firstUnprintable = rest.IndexOfAnyExceptInRange((byte)' ', (byte)'~');
        var textLength = firstUnprintable < 0 ? rest.Length : firstUnprintable;
        if (textLength == 0) return new(offset, offset + 1, Text: null);

        return new(offset, offset + textLength, Encoding.ASCII.GetString(chunk, offset, textLength));
    }

    /// <summary>A range of a chunk's bytes. The end is exclusive.</summary>
    public readonly record struct Piece(int Start, int End, string? Text)
    {
        public bool IsHole => Text is null;
    }
}
