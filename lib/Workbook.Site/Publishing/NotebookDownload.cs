using System.Text.Json.Nodes;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;

namespace Workbook.Site.Publishing;

/// <summary>
/// Removes the parts of a notebook that its page doesn't show: private cells, saved outputs, HTML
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

    /// <param name="file">The notebook's file.</param>
    /// <param name="bytes">Its JSON.</param>
    /// <param name="publicCells">What may be published of each of its cells.</param>
    /// <exception cref="NotebookException">The bytes hold no notebook.</exception>
    public static byte[] Create(string file, byte[] bytes, IReadOnlyList<Cell> publicCells)
    {
        var root = NotebookJson.Parse(file, bytes);
        var nodes = root["cells"]!.AsArray();
        foreach (var (index, cell) in publicCells.Index().Reverse())
        {
            if (cell.IsWithheld) nodes.RemoveAt(index);
            else Clean(nodes[index]!.AsObject(), cell);
        }

        RemoveMembers(root["metadata"], key => !KeptMetadata.Contains(key));
        return NotebookJson.ReadOrExplain(file, () => CanonicalNotebook.SerializeToUtf8(root, bytes.Length));
    }

    private static void Clean(JsonObject node, Cell cell)
    {
        RemoveMembers(node["metadata"], key => !KeptMetadata.Contains(key));
        node.Remove("outputs");
        if (cell.Kind == CellKind.Code)
        {
            node["outputs"] = new JsonArray();
            node["execution_count"] = null;
        }

        var text = cell.Kind == CellKind.Markdown ? HtmlComments.Remove(cell.Source) : cell.Source;
        node["cell_type"] = cell.Kind.ToString().ToLowerInvariant();
        node["source"] = CanonicalNotebook.ToLines(text);

        // A pasted picture goes with its last mention.
        RemoveMembers(node["attachments"], name => !text.Contains(name, StringComparison.Ordinal)
            && !Uri.UnescapeDataString(text).Contains(name, StringComparison.Ordinal));
    }

    private static void RemoveMembers(JsonNode? node, Func<string, bool> shouldRemove)
    {
        if (node is not JsonObject members) return;
        foreach (var key in members.Select(member => member.Key).Where(shouldRemove).ToList()) members.Remove(key);
    }
}
