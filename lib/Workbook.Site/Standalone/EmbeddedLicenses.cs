using System.Text.RegularExpressions;
using Workbook.Downloads;
using Workbook.Site.Pages;

namespace Workbook.Site.Standalone;

/// <summary>Picks the notices for the parts that a page holds out of <c>NOTICES.md</c>.</summary>
internal static partial class EmbeddedLicenses
{
    /// <summary>The notices as plain text.</summary>
    public static string GetText(SiteNotices notices, bool hasPlotly, bool hasMathJax)
    {
        List<string> parts = ["The font "];
        List<string> licenses = ["The Open Font License"];
        if (hasPlotly)
        {
            parts.Add("[plotly.js]");
            licenses.AddRange("The MIT License", "Libraries inside Plotly");
        }

        if (hasMathJax)
        {
            parts.Add("[MathJax]");
            licenses.Add("The Apache License");
        }

        var allNotices = LicenseText.ReadResource("NOTICES.md").ReplaceLineEndings("\n");
        var rows = allNotices.Split('\n').Select(row => row.Split('|', StringSplitOptions.TrimEntries))
            .Where(row => row is ["", var part, _, _, _, ""] && parts.Exists(part.StartsWith))
            .Select(row => $"{row[1]}. {row[3]}. License: {row[4]}.");
        var sections = allNotices.Split("\n## ").Where(section => licenses.Exists(section.StartsWith));
        string[] texts = [notices.License, LicenseText.ReadResource("LICENSE"), .. rows, .. sections];
        var text = MarkupRegex().Replace(string.Join("\n\n", texts), "${words}");
        return hasPlotly ? $"{text}\n\n{PlotlyScript.ReadLicenses()}" : text;
    }

    /// <summary>A fence, a heading's marks, a backtick, or a link with its words.</summary>
    [GeneratedRegex(@"^```.*\n|^#+ |`|\[(?<words>[^\]\n]*)\]\([^)\n]*\)", RegexOptions.Multiline)]
    private static partial Regex MarkupRegex();
}
