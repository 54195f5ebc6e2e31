using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Workbook.Draw;
using static System.Net.WebUtility;

namespace Workbook.Check;

/// <summary>One row of a table of rules, with its story told and drawn once.</summary>
internal sealed partial class RuleRow
{
    private readonly RuleFinding _finding;
    private readonly string? _headline;
    private readonly string? _storyHtml;
    private readonly string? _overviewHtml;

    public RuleRow(RuleFinding finding)
    {
        _finding = finding;
        if (finding.Story() is not { } story) return;

        _headline = story.Headline;
        _storyHtml = story.ToMimeBundle().Html;
        _overviewHtml = StoryOverview.RenderHtml(story);
    }

    /// <summary>Null, unless the row's picture and its seed belong to different runs.</summary>
    private string? Caveat => _finding is { ScriptedStory: not null, ReproCode: not null }
        ? "This story is scripted. A random run also fails without the rule, perhaps in another way."
        : null;

    /// <summary>Turns <c>PersistVote</c> into <c>Persist vote</c>.</summary>
    public static string FormatName(RuleFinding finding)
    {
        if (finding.Rule.Contains(' ')) return Words.Capitalize(finding.Rule);
        var words = InnerWordPattern().Replace(finding.Rule, word => " " + FormatInnerWord(word.Value));
        return Words.Capitalize(words);
    }

    public static string DescribeHarm(RuleFinding finding) => finding.AllOn ? finding.Observed : finding.Prevents;

    /// <summary>The replay or the search that showed the failure, and the rule's source.</summary>
    public static string FormatSubtitle(RuleFinding finding)
    {
        var source = finding.Source.Length == 0 ? "" : $"Source: {finding.Source}.";
        return (DescribeRuns(finding) + DescribeSearch(finding) + source).TrimEnd();
    }

    /// <summary>The row unfolds without JavaScript, so it works in notebook editors, too.</summary>
    public string ToHtml()
    {
        var isIdentifier = !_finding.Rule.Contains(' ');
        var code = isIdentifier ? $" <small><code>{HtmlEncode(_finding.Rule)}</code></small>" : "";
        var body = RenderBody();
        var subtitle = $"{Caveat} {FormatSubtitle(_finding)}".TrimStart();
        var run = Caveat is null ? "that run" : "the random run";
        var reproHtml = _finding.ReproCode is { } line ? $"<br>To repeat {run}: <code>{HtmlEncode(line)}</code>" : "";
        return $"""
            <details class="wb-rule"><summary><span>{HtmlEncode(FormatName(_finding))}{code}</span>
            <span><span class="wb-without">Without it: </span>{HtmlEncode(DescribeHarm(_finding))}</span></summary>
            {body}<small>{HtmlEncode(subtitle)}{reproHtml}</small></details>
            """;
    }

    public JsonNode ToFacts() => new JsonObject
    {
        ["rule"] = _finding.Rule,
        ["words"] = FormatName(_finding),
        ["source"] = _finding.Source,
        ["prevents"] = _finding.Prevents,
        ["allOn"] = _finding.AllOn,
        ["shrunk"] = _finding.IsShrunk,
        ["cost"] = _finding.Cost,
        ["runs"] = _finding.Exploration?.Runs,
        ["wrong"] = _finding.Exploration?.Violations.Count,
        ["seeds"] = _finding.SeedsNeeded,
        ["replayed"] = (long?)_finding.ReplayedSeed,
        ["events"] = _finding.Events,
        ["faults"] = _finding.Faults,
        ["seen"] = _finding.Observed,
        ["repeat"] = _finding.ReproCode,
        ["caveat"] = Caveat,
        ["headline"] = _headline,
        ["picture"] = _storyHtml,
        ["overview"] = _overviewHtml,
    };

    private string RenderBody()
    {
        if (_storyHtml is not null) return MimeBundle.MarkForLazyLoading(_storyHtml);
        return _finding.Cost is { } cost ? $"<p>{HtmlEncode(cost)}</p>" : "";
    }

    private static string DescribeRuns(RuleFinding finding)
    {
        if (finding.Exploration is null) return "";
        if (finding is not { ReplayedSeed: { } seed, Events: { } events })
            return $"{finding.FailureRate} runs went wrong. ";

        var shrinkingClause = finding.IsShrunk ? " and shrank its run" : "";
        return $"An earlier search found seed {seed}{shrinkingClause}. "
            + $"We replayed that run, and it went wrong again. It has {Words.Count((int)events, "event")}. ";
    }

    private static string DescribeSearch(RuleFinding finding)
    {
        if (finding is not { SeedsNeeded: { } seeds, Events: { } events }) return "";
        var adjective = finding.IsShrunk ? "smallest" : "first";
        return $"It took {Words.Count((int)seeds, "seed")} to find one. "
            + $"The {adjective} we found has {Words.Count((int)events, "event")}. ";
    }

    private static string FormatInnerWord(string word)
    {
        // VDL is Aurora's volume durable LSN.
        var isAcronym = word is "Id" or "Vdl";
        return isAcronym ? word.ToUpperInvariant() : word.ToLowerInvariant();
    }

    /// <summary>Matches each word of a PascalCase name but the first.</summary>
    [GeneratedRegex(@"\B\p{Lu}\p{Ll}*")]
    private static partial Regex InnerWordPattern();
}
