using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Workbook.Kernel.Notebooks;

/// <summary>Turns JSON into cells. Each possible mistake in the file gets one sentence.</summary>
internal static partial class NotebookJson
{
    /// <summary>
    /// The kernel's name in a C# notebook's metadata, as Polyglot Notebooks writes it.
    /// </summary>
    internal const string KernelName = ".net-csharp";

    /// <summary>The name under which editors list that kernel.</summary>
    internal const string KernelTitle = ".NET (C#)";

    /// <summary>The language in <c>kernelspec</c>. Quarto garbles a notebook with "C#".</summary>
    internal const string KernelLanguage = "csharp";

    /// <summary>The language's name in <c>language_info</c>.</summary>
    internal const string LanguageName = "C#";

    internal static JsonObject Parse(string path, string json) => Parse(path, Encoding.UTF8.GetBytes(json));

    /// <summary>Parses a file's bytes. The nodes refer to those, so no picture is copied.</summary>
    internal static JsonObject Parse(string path, byte[] bytes)
    {
        LargeBuffers.MakeRoomFor(bytes.Length);
        var json = NotebookFile.ToUtf8(path, bytes);
        if (json.AsSpan().IndexOf("\n<<<<<<< "u8) >= 0)
            throw new NotebookException(
                $"{path}{LocateBrokenCell(json)} contains merge conflict markers; resolve the conflict first.");
        try
        {
            var element = JsonDocument.Parse(json).RootElement;
            var root = (element.ValueKind == JsonValueKind.Object ? JsonObject.Create(element) : null)
                ?? throw new NotebookException($"{path} is JSON, but not a notebook: its top level is not an object.");
            return ReadOrExplain(path, () =>
            {
                CheckFormatVersion(path, root);
                return root;
            });
        }
        catch (JsonException error) when (error.Message.Contains("maximum configured depth", StringComparison.Ordinal))
        {
            throw new NotebookException(
                $"{path} is JSON, but not a notebook: it is nested too deep at line {error.LineNumber + 1}.", error);
        }
        catch (JsonException error)
        {
            throw new NotebookException(
                $"{path}{LocateBrokenCell(json)} is not JSON: it breaks at line {error.LineNumber + 1}, "
                + $"byte {error.BytePositionInLine + 1}; repair that place in a text editor.",
                error);
        }
    }

    internal static List<Cell> ReadCells(string path, JsonObject root)
    {
        if (root["cells"] is not JsonArray nodes)
            throw new NotebookException($"{path} has no list of cells; add \"cells\": [].");
        var language = ReadOrExplain(path, () => ReadNotebookLanguage(root["metadata"]));
        var numbersById = new Dictionary<string, int>();
        var cells = new List<Cell>();
        foreach (var node in nodes)
        {
            var location = $"{path}, cell {cells.Count + 1}";
            if (node is not JsonObject members) throw new NotebookException($"{location} is not an object; delete it.");
            var cell = ReadOrExplain(location, () => ReadCell(location, members, language));
            if (numbersById.TryGetValue(cell.Id, out var otherNumber))
                throw new NotebookException(
                    $"{location} has the id “{cell.Id}” of cell {otherNumber}; give it another.");
            if (cell.Id.Length > 0) numbersById[cell.Id] = cells.Count + 1;
            cells.Add(cell);
        }

        var usedIds = numbersById.Keys.ToHashSet();
        for (var index = 0; index < cells.Count; index++)
        {
            var cell = cells[index];
            if (cell.Id.Length == 0) cells[index] = cell with { Id = CreateId(cell, index, usedIds) };
        }

        return cells;
    }

    /// <summary>
    /// Cells have no ids before nbformat 4.5. An id made from the text survives new cells above it,
    /// and so do the links and the reader's answers that depend on it.
    /// </summary>
    private static string CreateId(Cell cell, int index, HashSet<string> usedIds)
    {
        var hash = TextHash.Of(cell.Source)[..8];
        var id = hash;
        for (var suffix = index + 1; usedIds.Contains(id); suffix++) id = $"{hash}-{suffix}";
        usedIds.Add(id);
        return id;
    }

    /// <summary>", cell 3" when the JSON breaks in or just after that cell; or empty.</summary>
    private static string LocateBrokenCell(byte[] json)
    {
        var reader = new Utf8JsonReader(json);
        var isInCells = false;
        var number = 0;
        try
        {
            while (reader.Read())
            {
                // Depth 1 holds the notebook's keys. Below "cells", each object at depth 2 is a
                // cell.
                if (reader is { CurrentDepth: 1, TokenType: not JsonTokenType.StartArray })
                    isInCells = reader.ValueSpan.SequenceEqual("cells"u8);
                if (isInCells && reader is { CurrentDepth: 2, TokenType: JsonTokenType.StartObject }) number++;
            }
        }
        catch (JsonException)
        {
            // The reader has reached the break.
        }

        return isInCells && number > 0 ? $", cell {number}" : "";
    }

    private static void CheckFormatVersion(string path, JsonObject root)
    {
        if (AsInt(root["nbformat"]) is not { } major)
            throw new NotebookException($"{path} is JSON, but not a notebook: it has no nbformat.");
        if (major == 4) return;

        var minor = AsInt(root["nbformat_minor"]) ?? 0;
        throw new NotebookException(
            $"{path} is written in nbformat {major}.{minor}; open and save it in Jupyter, which writes nbformat 4.");
    }

    /// <summary>Many F# notebooks say C# in <c>language_info</c>, so that comes last.</summary>
    private static string? ReadNotebookLanguage(JsonNode? metadata) =>
        ReadLanguage(GetMember(metadata, "polyglot_notebook"), "kernelInfo", "defaultKernelName")
            ?? ReadLanguage(metadata, "kernelspec", "language")
            ?? ReadLanguage(metadata, "kernelspec", "name")
            ?? ReadLanguage(metadata, "language_info", "name");

    private static string? ReadLanguage(JsonNode? metadata, string owner, string key)
    {
        var name = AsString(GetMember(GetMember(metadata, owner), key));
        // That name is the editor's placeholder, and says nothing about the language.
        return name == "polyglot-notebook" ? null : name;
    }

    /// <summary>
    /// Reads parsed JSON. Invalid strings and duplicate keys throw only when they are read.
    /// </summary>
    internal static T ReadOrExplain<T>(string location, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (InvalidOperationException error)
        {
            throw new NotebookException(
                $"{location} holds half of a character, an escape from \\ud800 to \\udfff without its other half; "
                + "take it out.",
                error);
        }
        catch (ArgumentException error)
        {
            throw new NotebookException($"{location} has an object with the same key twice; delete one.", error);
        }
    }

    private static Cell ReadCell(string location, JsonObject node, string? notebookLanguage)
    {
        var kind = AsString(node["cell_type"]) switch
        {
            "markdown" => CellKind.Markdown,
            "code" => CellKind.Code,
            "raw" => CellKind.Raw,
            var other =>
                throw new NotebookException($"{location} has the cell_type “{other}”; write code, markdown or raw."),
        };
        var id = AsString(node["id"]) ?? "";
        if (id.Length > 0 && !IdPattern().IsMatch(id))
            throw new NotebookException($"{location} has a bad id; use 1 to 64 letters, digits, - and _.");
        var metadata = node["metadata"];
        var source = ReadSource(location, node["source"]);
        var language = ReadLanguage(metadata, "polyglot_notebook", "kernelName")
            ?? ReadLanguage(metadata, "dotnet_interactive", "language")
            ?? ReadLanguage(metadata, "vscode", "languageId")
            ?? notebookLanguage;
        var cell = new Cell(id, kind, source, ReadTags(location, GetMember(metadata, "tags")));
        return cell with
        {
            ChoiceNumbers = ReadChoiceNumbers(metadata),
            Language = kind == CellKind.Code ? CellLanguage.Of(source, language) : null,
            AttachmentJson = node["attachments"] as JsonObject,
            IsSourceHidden = IsSet("jupyter", "source_hidden") && !cell.IsCodeFolded,
            IsOutputHidden = IsSet("jupyter", "outputs_hidden") && !cell.HasTag(CellTag.FoldingOutput),
            IsSpeakerNote = AsString(GetMember(GetMember(metadata, "slideshow"), "slide_type")) == "notes",
            IsGradedAnswer = IsSet("nbgrader", "solution") && !GraderStubRegex().IsMatch(source),
        };

        bool IsSet(string owner, string name) =>
            GetMember(GetMember(metadata, owner), name)?.GetValueKind() == JsonValueKind.True;
    }

    private static IReadOnlyList<int>? ReadChoiceNumbers(JsonNode? metadata)
    {
        var ownMetadata = GetMember(metadata, "workbook");
        if (GetMember(ownMetadata, "numbers") is not JsonArray numbers) return null;
        return [.. numbers.Select(number => AsInt(number) ?? 0)];
    }

    /// <summary>Attachments are base 64, except that some editors write SVG as text.</summary>
    internal static Dictionary<string, string> ReadPictures(JsonObject attachments)
    {
        var urlsByName = new Dictionary<string, string>();
        foreach (var (name, attachment) in attachments)
        {
            if (attachment is not JsonObject forms) continue;
            var image = forms.FirstOrDefault(form => form.Key.StartsWith("image/", StringComparison.Ordinal));
            var text = image.Value is JsonArray lines ? string.Concat(lines.Select(AsString)) : AsString(image.Value);
            if (string.IsNullOrEmpty(text)) continue;

            var base64 = text.Contains('<') ? Convert.ToBase64String(Encoding.UTF8.GetBytes(text)) : text;
            urlsByName.Add(name, $"data:{image.Key};base64,{base64.ReplaceLineEndings("")}");
        }

        return urlsByName;
    }

    private static string ReadSource(string location, JsonNode? node)
    {
        var text = node is JsonArray lines
            ? string.Concat(lines.Select(line => AsString(line) ?? throw CreateError()))
            : AsString(node) ?? throw CreateError();
        return text.ReplaceLineEndings("\n");

        NotebookException CreateError() => new($"{location} has no source; give it a string or a list of strings.");
    }

    private static IReadOnlyList<string> ReadTags(string location, JsonNode? node) => node switch
    {
        null => [],
        JsonArray tags => [.. tags.Select(
            tag => AsString(tag)
                ?? throw new NotebookException($"{location} has a tag that is not a string; quote it."))],
        _ => throw new NotebookException($"{location} has tags that are not a list; put them in [ ]."),
    };

    /// <summary>A member of what should be an object; null when it is none.</summary>
    private static JsonNode? GetMember(JsonNode? node, string name) => (node as JsonObject)?[name];

    private static string? AsString(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<string>(out var text) ? text : null;

    private static int? AsInt(JsonNode? node) =>
        node is JsonValue value && value.TryGetValue<int>(out var number) ? number : null;

    [GeneratedRegex(@"YOUR CODE HERE.*\n\s*(throw|raise)\b|\A\s*YOUR ANSWER HERE\s*\z")]
    private static partial Regex GraderStubRegex();

    [GeneratedRegex("^[A-Za-z0-9_-]{1,64}$")]
    private static partial Regex IdPattern();
}
