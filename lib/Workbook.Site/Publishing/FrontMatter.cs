using System.Text.RegularExpressions;
using YamlDotNet.Core;
using YamlDotNet.Core.Events;
using YamlDotNet.RepresentationModel;

namespace Workbook.Site.Publishing;

/// <summary>Whether a page is a draft. Only a page that surely is none gets published.</summary>
internal enum DraftState
{
    None,
    Draft,

    /// <summary>Its settings mention a draft, but can't be read, or have that key below another.</summary>
    Unclear,
}

/// <summary>The settings in YAML with which other tools begin a page.</summary>
/// <param name="Length">The number of characters, with the lines around the YAML.</param>
/// <param name="Title">The page's title; may be empty.</param>
/// <param name="Draft">Whether the page is a draft.</param>
internal sealed partial record FrontMatter(int Length, string Title, DraftState Draft)
{
    /// <summary>The end of a sentence about a page whose state is unclear.</summary>
    public const string UnclearDraft =
        "may be a draft: its front matter is broken, or has “draft” below another key; correct it, or rename that key";

    private const int MaxDepth = 20;

    /// <summary>The settings at the top of a text; null if it has none.</summary>
    public static FrontMatter? Read(string text)
    {
        var block = BlockRegex().Match(text);
        if (!block.Success) return null;

        var yaml = block.Groups["yaml"].Value;
        var isClosed = block.Groups["end"].Success;
        if (isClosed && ParseMapping(yaml) is { } settings)
        {
            var title = FindValues(settings, "title").OfType<YamlScalarNode>().FirstOrDefault()?.Value ?? "";
            if (!FindValues(settings, "draft").All(IsFalse)) return new(block.Length, title, DraftState.Draft);

            var marks = settings.AllNodes.OfType<YamlMappingNode>().SelectMany(map => FindValues(map, "draft"));
            return new(block.Length, title, marks.All(IsFalse) ? DraftState.None : DraftState.Unclear);
        }

        // Three hyphens may also be a rule above ordinary text.
        var isSettings = isClosed && FirstKeyRegex().IsMatch(yaml);
        if (HasDraftKey(yaml) || (isSettings && yaml.Contains("draft", StringComparison.OrdinalIgnoreCase)))
            return new(block.Length, Title: "", DraftState.Unclear);

        // A title with a colon is often written without its quotes.
        var rawTitle = TitleLineRegex().Match(yaml).Groups["title"].Value.Trim().Trim('"');
        return isSettings ? new(block.Length, rawTitle, DraftState.None) : null;
    }

    /// <summary>Whether a text that no parser accepts seems to have the key <c>draft</c>.</summary>
    public static bool HasDraftKey(string text) => DraftKeyRegex().IsMatch(text);

    private static IEnumerable<YamlNode> FindValues(YamlMappingNode settings, string key) =>
        from setting in settings.Children
        where key.Equals((setting.Key as YamlScalarNode)?.Value, StringComparison.OrdinalIgnoreCase)
        select setting.Value;

    private static bool IsFalse(YamlNode node) =>
        (node as YamlScalarNode)?.Value?.ToLowerInvariant() is "false" or "no" or "n" or "off" or "0";

    private static YamlMappingNode? ParseMapping(string yaml)
    {
        try
        {
            // The loader is recursive, so deep nesting or a circle of aliases would crash it.
            var parser = new Parser(new StringReader(yaml));
            var depth = 0;
            while (parser.MoveNext())
            {
                depth += parser.Current!.NestingIncrease;
                if (depth > MaxDepth || parser.Current is AnchorAlias) return null;
            }

            var stream = new YamlStream();
            stream.Load(new StringReader(yaml));
            return stream.Documents is [{ RootNode: YamlMappingNode settings }] ? settings : null;
        }
        catch (Exception error) when (error is YamlException or InvalidOperationException or ArgumentException)
        {
            return null;
        }
    }

    [GeneratedRegex(
        @"\A[\s\uFEFF]*-{3,}(?<yaml>.*?)(?:(?<end>^(?:---|\.\.\.)[ \t\r]*$)|\z)",
        RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex BlockRegex();

    /// <summary>A key, after comments and blank lines.</summary>
    [GeneratedRegex(@"\A(#.*\n|\s)*[\w-]+:")]
    private static partial Regex FirstKeyRegex();

    [GeneratedRegex("""draft[\\"' \t]*[:=]""", RegexOptions.IgnoreCase)]
    private static partial Regex DraftKeyRegex();

    [GeneratedRegex("^title:(?<title>.*)", RegexOptions.Multiline)]
    private static partial Regex TitleLineRegex();
}
