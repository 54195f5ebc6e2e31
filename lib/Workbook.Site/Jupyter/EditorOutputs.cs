using System.Net;
using System.Text.RegularExpressions;

namespace Workbook.Site.Jupyter;

/// <summary>
/// Prepares outputs for editors: figures get plotly.js, widgets keep their keys, and stages get the
/// channel to the library. A render does not come here, so its pages hold no secret.
/// </summary>
internal sealed partial class EditorOutputs : IAsyncDisposable
{
    private const string Html = "text/html";

    /// <summary>
    /// An editor takes End, Enter and single letters for its own commands, and "dd" deletes a cell.
    /// It still gets Escape, Tab, function keys, Shift+Enter, and shortcuts such as Ctrl+S.
    /// Outside a field or a box that scrolls, the browser itself would scroll the whole notebook.
    /// </summary>
    private const string KeepKeys = """
        const { key, target } = event, moves = /^(Arrow|Page|Home|End|Backspace|Delete)/.test(key);
        if (/^(Escape|Tab|F\d+)$/.test(key) || (key === 'Enter' && event.shiftKey)) return;
        if (!moves && (event.ctrlKey || event.metaKey || event.altKey)) return;
        event.stopPropagation();
        const scrolls = getComputedStyle(target).overflowY !== 'visible' && target.scrollHeight > target.clientHeight;
        if (scrolls || target.matches('input, select, textarea')) return;
        if (/^(Home|End)$/.test(key) || (key === ' ' && !target.matches('button, summary'))) event.preventDefault();
        """;

    /// <summary>The channel's script removes this sentence.</summary>
    private const string NoScripts = "<p class=\"wb-no-scripts\">This viewer runs none of the notebook's scripts, "
        + "so you see only text. Run the cell in an editor to make it live.</p>";

    private readonly LoopbackServer _server = new();
    private readonly EditorFigures _figures;
    private readonly EditorChannel _channel;

    /// <param name="plotlyFile">This machine's copy of plotly.js, which may be missing.</param>
    internal EditorOutputs(string plotlyFile) =>
        (_figures, _channel) = (new(_server, plotlyFile), new(_server, Questions));

    internal OutputQuestions Questions { get; } = new();

    /// <summary>A value's forms by MIME type, as an editor needs them.</summary>
    internal Dictionary<string, string> Prepare(Dictionary<string, string> forms)
    {
        forms = _figures.Prepare(forms);
        if (!forms.TryGetValue(Html, out var html) || !Widget().IsMatch(html)) return forms;
        var keys = $"class=\"wb-editor\" onkeydown=\"{WebUtility.HtmlEncode(KeepKeys.ReplaceLineEndings(" "))}\"";
        // With a tabindex, a click on a cable or a message takes the keyboard from the editor, too.
        var start = html.Contains("function openChannel(", StringComparison.Ordinal)
            ? $"<div {keys} tabindex=\"-1\" style=\"outline:0\" data-kernel=\"{_channel.Address}\">{NoScripts}"
            : $"<div {keys}>";
        return new(forms) { [Html] = $"{start}{html}</div>" };
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _channel.Dispose();
    }

    /// <summary>Any output of the library in which something may take the keyboard.</summary>
    [GeneratedRegex("class=\"wb-|<details>")]
    private static partial Regex Widget();
}
