using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Files;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Publishing;

/// <summary>
/// Keeps huge pictures and charts out of a page until it is written. Each step of the layout copies
/// the page, so those steps get a short stand-in for each part.
/// </summary>
internal sealed class LargeParts
{
    private const int MinLength = 500_000;

    /// <summary>A page may have hundreds of pictures, so even small ones add up.</summary>
    private const int MinPictureLength = 20_000;

    /// <summary>No step of the layout escapes these characters.</summary>
    private static readonly SearchValues<char> Base64Characters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/");

    private readonly string _mark = $"{Guid.NewGuid():n}";
    private readonly Dictionary<string, Action<StreamWriter>> _writersByStandIn = [];

    public bool IsEmpty => _writersByStandIn.Count == 0;

    /// <summary>Whether a text has one of the stand-ins, even in an escaped form.</summary>
    public bool AreIn(string text) => text.Contains(_mark, StringComparison.Ordinal);

    /// <summary>The notebook with stand-ins for the large pictures of its text cells.</summary>
    public Notebook TakeFrom(Notebook notebook) => notebook with { Cells = [.. notebook.Cells.Select(TakeFrom)] };

    /// <summary>The run with stand-ins for the large pictures and charts of its outputs.</summary>
    public NotebookRun TakeFrom(NotebookRun run) => run with
    {
        Cells = [.. run.Cells.Select(cell => cell with { Outputs = [.. cell.Outputs.Select(TakeFrom)] })],
    };

    /// <summary>Writes a page in one step, with each part in the place of its stand-in.</summary>
    public void WritePage(string path, string html)
    {
        using var file = new AtomicFile(path);
        using (var page = file.CreateWriter()) Write(page, html);
        file.Commit();
    }

    /// <summary>Writes HTML, with each part in the place of its stand-in.</summary>
    public void Write(StreamWriter page, string html)
    {
        var standIns = string.Join('|', _writersByStandIn.Keys.Select(Regex.Escape));
        foreach (var piece in IsEmpty ? [html] : Regex.Split(html, $"({standIns})"))
        {
            if (_writersByStandIn.TryGetValue(piece, out var writePart)) writePart(page);
            else page.Write(piece);
        }
    }

    /// <summary>A written page with its huge words cut short, for a search of its tags.</summary>
    public static string ReadTagsOf(string path)
    {
        var page = LargeBuffers.ReadFile(path).AsSpan();
        var html = new StringBuilder();
        foreach (var word in page.Split((byte)' '))
        {
            var bytes = page[word];
            html.Append(Encoding.UTF8.GetString(bytes[..Math.Min(bytes.Length, MinLength)])).Append(' ');
        }

        return html.ToString();
    }

    private Cell TakeFrom(Cell cell) => cell with
    {
        Source = cell.Kind == CellKind.Markdown ? TakeBase64From(cell.Source) : cell.Source,
        AttachmentJson = TakeFrom(cell.AttachmentJson)?.AsObject(),
    };

    /// <summary>A pasted picture goes straight from the notebook's bytes into the page.</summary>
    private JsonNode? TakeFrom(JsonNode? node)
    {
        if (node is JsonObject members)
            return new JsonObject(members.Select(member => KeyValuePair.Create(member.Key, TakeFrom(member.Value))));
        if (node is not JsonValue value || !value.TryGetValue(out JsonElement text)) return node?.DeepClone();

        var json = JsonMarshal.GetRawUtf8Value(text);
        if (json.Length < MinPictureLength || text.ValueKind != JsonValueKind.String) return node.DeepClone();
        if (json.ContainsAny("\\<"u8))
        {
            // It is base 64 in several lines, or SVG as text.
            var picture = text.GetString()!;
            return picture.Contains('<') ? picture : TakeBase64From(picture.ReplaceLineEndings(""));
        }

        return Add(json, page =>
        {
            page.Flush();
            page.BaseStream.Write(JsonMarshal.GetRawUtf8Value(text)[1..^1]);
        });
    }

    private CellOutput TakeFrom(CellOutput output) => output is DisplayOutput display
        ? new DisplayOutput(display.Data.ToDictionary(form => form.Key, form => TakeFrom(form.Key, form.Value)))
        : output;

    private string TakeFrom(string mimeType, string text)
    {
        var isPicture = mimeType.StartsWith("image/", StringComparison.Ordinal)
            || text.Contains("<img", StringComparison.Ordinal);
        if (text.Length < (isPicture ? MinPictureLength : MinLength)) return text;

        LargeBuffers.MakeRoomFor(text.Length);
        if (mimeType == "text/html" || mimeType.StartsWith("image/", StringComparison.Ordinal))
            return TakeBase64From(text);
        if (mimeType != PlotlyJson.MimeType || PlotlyJson.Read(text) is not { } figure) return text;

        // The layout reads a figure's height, and whether it has frames.
        var frames = figure.IsAnimated ? "[{}]" : "[]";
        var name = NameOf(MemoryMarshal.AsBytes(text.AsSpan()));
        var standIn = $$"""{"layout":{"height":{{figure.Height}}},"frames":{{frames}},"data":"{{name}}"}""";
        _writersByStandIn[standIn] = page => page.Write(figure.Json);
        return standIn;
    }

    /// <summary>The text with stand-ins for its long runs of base 64.</summary>
    public string TakeBase64From(string text)
    {
        if (text.Length < MinPictureLength) return text;

        List<string> pieces = [];
        var copiedEnd = 0;
        for (var start = 0; start < text.Length;)
        {
            var length = text.AsSpan(start).IndexOfAnyExcept(Base64Characters);
            var part = length < 0 ? text.AsMemory(start) : text.AsMemory(start, length);
            if (part.Length >= MinPictureLength)
            {
                var standIn = Add(MemoryMarshal.AsBytes(part.Span), page => page.Write(part.Span));
                pieces.AddRange(text[copiedEnd..start], standIn);
                copiedEnd = start + part.Length;
            }

            start += part.Length + 1;
        }

        return string.Concat([.. pieces, text[copiedEnd..]]);
    }

    /// <summary>Equal parts get equal names. A name passes for base 64.</summary>
    private string NameOf(ReadOnlySpan<byte> part) => _mark + TextHash.OfUtf8(part);

    private string Add(ReadOnlySpan<byte> part, Action<StreamWriter> writePart)
    {
        var standIn = NameOf(part);
        _writersByStandIn[standIn] = writePart;
        return standIn;
    }
}
