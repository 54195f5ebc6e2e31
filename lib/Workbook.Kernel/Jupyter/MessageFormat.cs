using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Jupyter;

/// <summary>A request from a front end.</summary>
/// <param name="Reply">Sends on the socket on which it came.</param>
/// <param name="Route">The frames that lead the reply back.</param>
/// <param name="Header">Its header, which every message about it quotes as the parent.</param>
/// <param name="Type">Its type, such as <c>execute_request</c>.</param>
/// <param name="Content">Its arguments.</param>
internal sealed record JupyterRequest(Send Reply, byte[][] Route, byte[] Header, string Type, JsonObject Content)
{
    /// <summary>Whether a failure of this request ends those that wait behind it.</summary>
    /// <remarks>
    /// A JsonObject parses its members on first use, and throws if a name is repeated or invalid.
    /// This initializer makes that happen in <see cref="MessageFormat.Read"/>, which catches it.
    /// </remarks>
    public bool StopsOnError { get; } = Content["stop_on_error"]?.GetValueKind() != JsonValueKind.False
        && Content["silent"]?.GetValueKind() != JsonValueKind.True;

    /// <summary>Whether the editor has sent the cell's tag <c>raises-exception</c>.</summary>
    public bool ExpectsError { get; init; }

    /// <summary>The id of the request's cell. JupyterLab and VS Code send one.</summary>
    public string? CellId { get; init; }

    /// <summary>
    /// The ids of the cells that were deleted lately. Only JupyterLab sends them.
    /// </summary>
    public IReadOnlyList<string> DeletedCellIds { get; init; } = [];

    /// <summary>The request's code; empty if it has none. Broken text throws here, too.</summary>
    public string Code { get; } = Content["code"] is JsonValue code && code.TryGetValue(out string? text) ? text : "";

    /// <summary>The id of the message that this one answers, if it names one.</summary>
    public string? ParentId { get; init; }
}

/// <summary>
/// Jupyter's wire format: a route, a delimiter, a signature, and four JSON objects (header, parent
/// header, metadata, content).
/// </summary>
/// <param name="key">The key of the signatures; an empty one switches them off.</param>
internal sealed class MessageFormat(string key)
{
    internal const string ProtocolVersion = "5.4";

    /// <summary>A message ends with so many frames of JSON. The first is its header.</summary>
    internal const int JsonFrameCount = 4;

    private static readonly byte[] Delimiter = [.. "<IDS|MSG>"u8];
    private static readonly byte[] EmptyObject = [.. "{}"u8];
    private readonly byte[] _key = Encoding.UTF8.GetBytes(key);
    private readonly string _session = Guid.NewGuid().ToString("N");

    /// <summary>
    /// The signatures of earlier requests, to refuse a replay. Only valid signatures are added, so
    /// a stranger can't fill this set. The values are unused.
    /// </summary>
    private readonly ConcurrentDictionary<string, bool> _seenSignatures = new(StringComparer.Ordinal);

    /// <summary>
    /// Reads a request; null when it is malformed, is not signed with the key, or has come before.
    /// </summary>
    internal JupyterRequest? Read(Send reply, byte[][] frames)
    {
        var route = frames.TakeWhile(frame => !frame.AsSpan().SequenceEqual(Delimiter)).ToArray();
        if (frames[route.Length..] is not [_, var signature, var header, var parent, var metadata, var content, ..])
            return null;
        var expectedSignature = Sign([header, parent, metadata, content]);
        if (!CryptographicOperations.FixedTimeEquals(signature, expectedSignature)) return null;
        if (_key.Length > 0)
        {
            var isNew = _seenSignatures.TryAdd(Encoding.ASCII.GetString(signature), true);
            if (!isNew) return null;
        }

        try
        {
            var type = (string?)JsonNode.Parse(header)?["msg_type"];
            if (type is null || JsonNode.Parse(content) is not JsonObject arguments) return null;

            // JupyterLab sends a cell's metadata with its code. VS Code sends no tags.
            var cell = JsonNode.Parse(metadata) as JsonObject ?? [];
            return new JupyterRequest(reply, route, header, type, arguments)
            {
                ParentId = ReadMessageId(parent),
                ExpectsError = ReadTexts(cell["tags"]).Contains(CellTag.RaisesException),
                CellId = cell["cellId"]?.ToString(),
                DeletedCellIds = ReadTexts(cell["deletedCells"]),
            };
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    private static List<string> ReadTexts(JsonNode? list) => [.. (list as JsonArray ?? []).Select(item => $"{item}")];

    /// <summary>Writes a message as frames.</summary>
    /// <param name="route">The route of a request, or a topic.</param>
    /// <param name="type">The message's type.</param>
    /// <param name="parent">The request that the message belongs to, if any.</param>
    /// <param name="content">The message's content.</param>
    internal byte[][] Write(byte[][] route, string type, JupyterRequest? parent, JsonObject content)
    {
        var header = new JsonObject
        {
            ["msg_id"] = Guid.NewGuid().ToString("N"),
            ["session"] = _session,
            ["username"] = "kernel",
            // Jupyter's client does not read a date with more than six decimals.
            ["date"] = DateTime.UtcNow.ToString("yyyy-MM-ddTHH:mm:ss.ffffffZ"),
            ["msg_type"] = type,
            ["version"] = ProtocolVersion,
        };
        byte[][] parts = [ToBytes(header), parent?.Header ?? EmptyObject, EmptyObject, ToBytes(content)];
        return [.. route, Delimiter, Sign(parts), .. parts];
    }

    /// <summary>The message id in a header; null when it has none.</summary>
    internal static string? ReadMessageId(byte[] header) =>
        JsonNode.Parse(header) is JsonObject fields ? fields["msg_id"]?.ToString() : null;

    private static byte[] ToBytes(JsonObject json) => Encoding.UTF8.GetBytes(json.ToJsonString());

    private byte[] Sign(byte[][] parts)
    {
        if (_key.Length == 0) return [];
        using var hash = IncrementalHash.CreateHMAC(HashAlgorithmName.SHA256, _key);
        foreach (var part in parts) hash.AppendData(part);
        return Encoding.ASCII.GetBytes(Convert.ToHexStringLower(hash.GetCurrentHash()));
    }
}
