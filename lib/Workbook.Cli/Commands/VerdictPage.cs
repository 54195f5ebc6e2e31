using System.Net;
using Workbook.Trials;

namespace Workbook.Cli.Commands;

/// <summary>The page that <c>workbook check --html</c> writes.</summary>
internal static class VerdictPage
{
    /// <summary>The first lines of every such page.</summary>
    public const string Header =
        "<!DOCTYPE html>\n<!-- This page is made by `workbook check`, which writes it anew. -->\n";

    /// <summary>A verdict as a page that needs nothing else.</summary>
    public static string Of(HistoryAnswer answer, string name)
    {
        var verdict = answer.Verdict.ToString().ToLowerInvariant();
        var title = WebUtility.HtmlEncode($"{verdict}: {Path.GetFileName(name)}");
        var bundle = answer.ToMimeBundle();
        return Header + $$"""
            <!-- {{ResultFile.BlankChecksum}} -->
            <html lang="en">
            <head>
            <meta charset="utf-8">
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
            <title>{{title}}</title>
            <style>
            :root { color-scheme: light dark; }
            body { margin: 24px auto; padding: 0 16px; max-width: 1400px; background: #fbf7ef; color: #1d2433;
              font: 15px/1.5 system-ui, -apple-system, 'Segoe UI', Roboto, 'Noto Sans', sans-serif; overflow-wrap: anywhere; }
            pre { white-space: pre-wrap; font-size: 13px; }
            @media (prefers-color-scheme: dark) { body { background: #12161f; color: #f0eee8; } }
            </style>
            </head>
            <body>
            <h1 style="font-size:1.3rem">{{WebUtility.HtmlEncode(name)}}</h1>
            {{bundle.Html}}
            <details><summary>In words</summary><pre>{{WebUtility.HtmlEncode(bundle.Plain)}}</pre></details>
            </body>
            </html>

            """;
    }
}
