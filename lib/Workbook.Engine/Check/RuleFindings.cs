using System.Net;
using System.Text.Json.Nodes;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>
/// The harm that each of a system's rules prevents. A notebook shows it as a table in which each
/// row opens its story. The same facts are also given as JSON.
/// </summary>
/// <param name="Name">The system's name.</param>
/// <param name="Rows">A row for each rule.</param>
[TypeFormatterSource(PreferredMimeTypes = [MimeTypes.Html, MimeTypes.Plain, MimeTypes.Rules])]
public sealed record RuleFindings(string Name, IReadOnlyList<RuleFinding> Rows) : IDisplay
{
    /// <summary>
    /// Caches the drawn rows. A notebook renders the table once per MIME type, and each row's story
    /// costs several runs.
    /// </summary>
    private readonly Dictionary<RuleFinding, RuleRow> _rowByFinding = [];

    private string Caption => $"{Name}: what goes wrong without each rule";

    /// <summary>Creates the table, and shrinks the rows' counterexamples in parallel.</summary>
    internal static RuleFindings Of(string system, IEnumerable<RuleFinding> rows)
    {
        RuleFinding[] findings = [.. rows];
        var explorations = findings.Where(row => row.IsShrunk).Select(row => row.Exploration).OfType<Exploration>();
        Explore.ShrinkAll(explorations);
        return new(system, findings);
    }

    /// <summary>A table with two columns: each rule, and the harm that it prevents.</summary>
    public Table ToTable() =>
        Table.Of(Caption, Rows, ("rule", RuleRow.FormatName), ("harm without it", RuleRow.DescribeHarm));

    /// <summary>
    /// The facts as JSON. Each rule has its counts, the line that repeats its run, and its story as
    /// HTML.
    /// </summary>
    public string ToJson() => new JsonObject
    {
        ["system"] = Name,
        ["rules"] = new JsonArray([.. Rows.Select(row => GetOrDrawRow(row).ToFacts())]),
    }.ToJsonString();

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var style = EmbeddedAssets.Engine.GetStyle("rules.css", "wb-rules");
        var rowsHtml = string.Concat(Rows.Select(row => GetOrDrawRow(row).ToHtml()));
        var html = $"""
            <div class="wb-rules"><style>{style}</style>
            <p><b>{WebUtility.HtmlEncode(Caption)}</b> <small>Open a row to see how it happens.</small></p>
            <div class="wb-rules-head"><span>rule</span> <span>harm without it</span></div>
            {rowsHtml}</div>
            """;
        return new(MimeBundle.RemoveRepeatedStyles(html), ToString()) { Facts = (MimeTypes.Rules, ToJson()) };
    }

    /// <summary>The table as text, followed by the details of each row.</summary>
    public override string ToString() => string.Join("\n\n", [ToTable().ToText(), .. Rows.Select(DescribeFinding)]);

    private static string DescribeFinding(RuleFinding finding) =>
        $"{finding.Rule}: {finding.Observed}\n{RuleRow.FormatSubtitle(finding)}\n{finding.ReproCode}".TrimEnd();

    private RuleRow GetOrDrawRow(RuleFinding finding)
    {
        if (_rowByFinding.TryGetValue(finding, out var row)) return row;
        row = new RuleRow(finding);
        _rowByFinding[finding] = row;
        return row;
    }
}
