using System.Net;

namespace Workbook.Draw;

/// <summary>
/// A replay as self-contained HTML: its text, which remains where no script runs, its data, and the
/// script that replaces the text by the widget. It fetches nothing. The long script is marked as
/// shared, so a page with several replays needs only one copy.
/// </summary>
internal static class ReplayHtml
{
    private static readonly Lazy<string> Style = new(() => EmbeddedAssets.Engine.GetStyle("replay.css", "wb-replay"));

    public static string Of(
        string title, string id, string alt, IEnumerable<string> nodes, IEnumerable<Table> states, string json)
    {
        var hash = FigureHtml.Hash(json);
        string[] symbols = [.. nodes.Select(Cast.SymbolOfNode), "server-leader", "server-candidate", "server-crashed"];
        var label = WebUtility.HtmlEncode(title);
        var stateTables = string.Join('\n', states.Select(table => table.ToHtml()));
        return $$"""
            <style>{{Style.Value}}</style>
            <div class="wb-replay" id="replay-{{id}}" data-replay="{{hash}}" role="group" aria-label="{{label}}">
            <p>{{WebUtility.HtmlEncode(alt)}}</p>
            <noscript><p>Stepping through the run needs JavaScript. Here are its first and last states.</p></noscript>
            {{stateTables}}
            <script type="application/json">{{json}}</script>
            </div>
            {{Cast.DefineSymbols([.. symbols, "request"])}}
            <script data-shared="">
            window.workbookReplay = (function () {
            {{EmbeddedAssets.Engine.GetScript("Draw/Replays/replay.js")}}return workbookReplay;
            })();
            </script>
            <script>workbookReplay("{{hash}}");</script>
            """;
    }
}
