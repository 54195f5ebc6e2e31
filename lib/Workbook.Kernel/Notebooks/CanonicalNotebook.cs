using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// Writes a notebook in one canonical form: the form of Jupyter's nbformat and VS Code, without
/// outputs or other traces of a run. A diff then shows only the author's changes. Tags also become
/// JupyterLab's folds.
/// </summary>
internal static class CanonicalNotebook
{
    private static readonly JsonWriterOptions Layout = new()
    {
        Indented = true,
        IndentSize = 1,
        NewLine = "\n",
        Encoder = PlainJsonEncoder.Instance,
    };

    internal static string Write(IEnumerable<JsonObject> cells) => Serialize(CreateRoot(cells));

    internal static JsonObject CreateRoot(IEnumerable<JsonObject> cells) => new()
    {
        ["cells"] = new JsonArray([.. cells]),
        ["metadata"] = CreateNotebookMetadata(),
        ["nbformat"] = 4,
        ["nbformat_minor"] = 5,
    };

    /// <summary>Any notebook's JSON, laid out as Jupyter does it.</summary>
    internal static string Serialize(JsonObject root) => Encoding.UTF8.GetString(SerializeToUtf8(root));

    /// <summary>The same as UTF-8. A known size saves copies of a large notebook.</summary>
    internal static byte[] SerializeToUtf8(JsonObject root, int expectedBytes = 0)
    {
        var buffer = new ArrayBufferWriter<byte>(expectedBytes + (16 << 10));
        using (var writer = new Utf8JsonWriter(buffer, Layout)) WriteSorted(root, writer);
        return [.. buffer.WrittenSpan, (byte)'\n'];
    }

    /// <summary>A cell's JSON.</summary>
    /// <param name="cell">The cell.</param>
    /// <param name="original">
    /// The cell's original JSON, for metadata and attachments that the model does not know.
    /// </param>
    internal static JsonObject ToJson(Cell cell, JsonObject? original)
    {
        var node = new JsonObject
        {
            ["cell_type"] = cell.Kind.ToString().ToLowerInvariant(),
            ["id"] = cell.Id,
            ["metadata"] = CreateCellMetadata(cell, original?["metadata"] as JsonObject),
            ["source"] = ToLines(cell.Source),
        };
        if (original?["attachments"] is { } attachments) node["attachments"] = attachments.DeepClone();
        if (cell.Kind == CellKind.Code)
        {
            node["execution_count"] = null;
            node["outputs"] = new JsonArray();
        }

        return node;
    }

    /// <summary>A cell's text as nbformat holds it.</summary>
    internal static JsonArray ToLines(string source) =>
        new([.. SplitLines(source).Select(line => JsonValue.Create(line))]);

    private static JsonObject CreateNotebookMetadata() => new()
    {
        ["kernelspec"] = new JsonObject
        {
            ["display_name"] = NotebookJson.KernelTitle,
            ["language"] = NotebookJson.KernelLanguage,
            ["name"] = NotebookJson.KernelName,
        },
        // VS Code takes the cells' language from here. With "polyglot-notebook", its Jupyter
        // extension runs no cell and does not say why.
        ["language_info"] = new JsonObject { ["name"] = NotebookJson.LanguageName },
        ["polyglot_notebook"] = new JsonObject
        {
            ["kernelInfo"] = new JsonObject
            {
                ["defaultKernelName"] = "csharp",
                ["items"] = new JsonArray(new JsonObject { ["aliases"] = new JsonArray(), ["name"] = "csharp" }),
            },
        },
    };

    private static JsonObject CreateCellMetadata(Cell cell, JsonObject? original)
    {
        var metadata = original?.DeepClone().AsObject() ?? [];
        metadata.Remove("execution");
        metadata.Remove("vscode");
        metadata.Remove("language_info");
        metadata.Remove("tags");
        if (cell.Kind == CellKind.Code)
        {
            metadata["dotnet_interactive"] = new JsonObject { ["language"] = cell.Language ?? "csharp" };
            metadata["polyglot_notebook"] = new JsonObject { ["kernelName"] = cell.Language ?? "csharp" };
            if (cell.IsCodeFolded) Fold("source_hidden");
            if (cell.HasTag(CellTag.FoldingOutput)) Fold("outputs_hidden");
        }

        if (cell.Tags.Count > 0) metadata["tags"] = new JsonArray([.. cell.Tags.Select(tag => JsonValue.Create(tag))]);
        if (cell.ChoiceNumbers is { } numbers)
        {
            var list = new JsonArray([.. numbers.Select(number => JsonValue.Create(number))]);
            metadata["workbook"] = new JsonObject { ["numbers"] = list };
        }

        return metadata;

        // JupyterLab reads no tags, but it honors these.
        void Fold(string part)
        {
            if (metadata["jupyter"] is not JsonObject) metadata["jupyter"] = new JsonObject();
            metadata["jupyter"]![part] = true;
        }
    }

    private static IEnumerable<string> SplitLines(string source)
    {
        var start = 0;
        while (start < source.Length)
        {
            var newline = source.IndexOf('\n', start);
            var end = newline < 0 ? source.Length : newline + 1;
            yield return source[start..end];
            start = end;
        }
    }

    private static void WriteSorted(JsonNode? node, Utf8JsonWriter writer)
    {
        switch (node)
        {
            case JsonObject members:
                writer.WriteStartObject();
                foreach (var (key, value) in members.OrderBy(member => member.Key, StringComparer.Ordinal))
                {
                    writer.WritePropertyName(key);
                    WriteSorted(value, writer);
                }

                writer.WriteEndObject();
                break;
            case JsonArray items:
                writer.WriteStartArray();
                foreach (var item in items) WriteSorted(item, writer);
                writer.WriteEndArray();
                break;
            case null:
                writer.WriteNullValue();
                break;
            default:
                node.WriteTo(writer);
                break;
        }
    }
}
