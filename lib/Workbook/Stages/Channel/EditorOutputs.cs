using System.Diagnostics.CodeAnalysis;
using System.Net;
using System.Runtime.CompilerServices;
using Workbook.Downloads;
using Workbook.Draw;
using Workbook.Notebooks;

namespace Workbook.Topics;

/// <summary>
/// Prepares outputs for notebook editors: figures get plotly.js, key presses stay inside widgets,
/// and stages get the channel to the library. The site is rendered without this class, so its pages
/// never hold the channel's secret.
/// </summary>
internal sealed class EditorOutputs : IDisposable
{
    private const int MaxAnswerSeconds = 30;

    /// <summary>
    /// An editor takes End, Enter and single letters for its own commands, and "dd" deletes a cell.
    /// It still gets Escape, Tab, function keys, Shift+Enter, and shortcuts such as Ctrl+S.
    /// Outside a field or a box that scrolls, the browser itself would scroll the whole notebook.
    /// </summary>
    private const string KeyHandlerScript = """
        const { key, target } = event, moves = /^(Arrow|Page|Home|End|Backspace|Delete)/.test(key);
        if (/^(Escape|Tab|F\d+)$/.test(key) || (key === 'Enter' && event.shiftKey)) return;
        if (!moves && (event.ctrlKey || event.metaKey || event.altKey)) return;
        event.stopPropagation();
        const scrolls = getComputedStyle(target).overflowY !== 'visible' && target.scrollHeight > target.clientHeight;
        if (scrolls || target.matches('input, select, textarea')) return;
        if (/^(Home|End)$/.test(key) || (key === ' ' && !target.matches('button, summary'))) event.preventDefault();
        """;

    /// <summary>The channel's script removes this sentence.</summary>
    private const string NoScriptsNotice =
        "<p class=\"wb-no-scripts\">This viewer runs none of the notebook's scripts, "
        + "so you see only text. Run the cell in an editor to make it live.</p>";

    private readonly Lazy<EditorChannel> _channel =
        new(() => new EditorChannel(new OutputQuestions(MaxAnswerSeconds, EditorKernel.AdoptThread)));

    /// <summary>The port opens when the first output needs it.</summary>
    private readonly Lazy<LoopbackServer> _server;

    internal EditorOutputs() => _server = new(() => new LoopbackServer(Answer));

    /// <summary>A value's HTML, as an editor needs it.</summary>
    internal string Prepare(string html)
    {
        if (html.Contains("window.workbookPlotly", StringComparison.Ordinal))
            html = $"<script>window.workbookPlotlyCopy = '{_server.Value.Url}/plotly.js';</script>{html}";

        var keyHandler = WebUtility.HtmlEncode(KeyHandlerScript.ReplaceLineEndings(" "));
        var attributes = $"class=\"wb-editor\" onkeydown=\"{keyHandler}\"";
        var needsChannel = html.Contains("function openChannel(", StringComparison.Ordinal);
        if (!needsChannel) return $"<div {attributes}>{html}</div>";

        var address = $"{_server.Value.Url}/ask {_channel.Value.Keys}";
        // With a tabindex, a click on a network link or a message also takes the keyboard from the
        // editor.
        return $"<div {attributes} tabindex=\"-1\" style=\"outline:0\" data-kernel=\"{address}\">"
            + $"{NoScriptsNotice}{html}</div>";
    }

    public void Dispose()
    {
        if (_server.IsValueCreated) _server.Value.Dispose();
    }

    private LoopbackReply Answer(LoopbackRequest request) => request.Path switch
    {
        "/ask" => _channel.Value.Answer(request),
        // The script is public, so a request for it needs no secret.
        "/plotly.js" => new(HttpStatusCode.OK, PlotlyScript.Read(), "text/javascript"),
        _ => new(HttpStatusCode.NotFound),
    };
}

/// <summary>Sends all HTML through <see cref="EditorOutputs"/>, if an editor shows it.</summary>
internal static class EditorRegistration
{
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "A kernel loads the library without calling it.")]
    internal static void Register()
    {
        if (EditorKernel.IsPresent) AdaptOutputs();
    }

    /// <summary>A browser has no sockets, so it must not even load the server's types.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void AdaptOutputs() => DisplayFormatter.EditorAdapter = new EditorOutputs().Prepare;
}
