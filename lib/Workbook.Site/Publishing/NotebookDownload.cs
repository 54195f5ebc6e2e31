using System.Text.Json.Nodes;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Removes the parts of an instructor's notebook that its page doesn't show: saved outputs, HTML
/// comments, and the metadata in which tools keep paths, names and results.
/// </summary>
internal static class NotebookDownload
{
    /// <summary>The metadata that editors need, of a notebook or a cell.</summary>
    private static readonly string[] KeptMetadata =
    [
        "kernelspec", "language_info", "polyglot_notebook", "dotnet_interactive", "vscode",
        "tags", "jupyter", "editable", "deletable", "slideshow", "nbgrader", "workbook",
    ];

    /// <exception cref="NotebookException">The bytes hold no notebook.</exception>
    public static byte[] Clean(string file, byte[] bytes)
    {
        var root = NotebookJson.Parse(file, bytes);
        foreach (var (index, cell) in NotebookJson.ReadCells(file, root).Index())
        {
            var node = root["cells"]![index]!.AsObject();
            RemoveMembers(node["metadata"], key => !KeptMetadata.Contains(key));
            node.Remove("outputs");
            if (cell.Kind == CellKind.Markdown) RemoveComments(node, cell.Source);
            if (cell.Kind != CellKind.Code) continue;

            node["outputs"] = new JsonArray();
            node["execution_count"] = null;
        }

        RemoveMembers(root["metadata"], key => !KeptMetadata.Contains(key));
        return NotebookJson.ReadOrExplain(file, () => CanonicalNotebook.SerializeToUtf8(root, bytes.Length));
    }

    private static void RemoveComments(JsonObject cell, string source)
    {
        var text = HtmlComments.Remove(source);
        if (text != source) cell["source"] = text;

        // A pasted picture goes with its last mention.
        RemoveMembers(cell["attachments"], name => !text.Contains(name, StringComparison.Ordinal)
            && !Uri.UnescapeDataString(text).Contains(name, StringComparison.Ordinal));
    }

    private static void RemoveMembers(JsonNode? node, Func<string, bool> shouldRemove)
    {
        if (node is not JsonObject members) return;
        foreach (var key in members.Select(member => member.Key).Where(shouldRemove).ToList()) members.Remove(key);
    }
}
