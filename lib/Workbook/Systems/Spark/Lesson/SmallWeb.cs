using System.Collections.Immutable;

namespace Workbook.Spark;

/// <summary>The eight pages of <see cref="PageRankStage"/>, and the links between them.</summary>
internal sealed class SmallWeb
{
    private SmallWeb(ImmutableArray<(string From, string To)> links) => Links = links;

    /// <summary>The names of the pages.</summary>
    public static ImmutableArray<string> Pages { get; } =
        ["Wiki", "News", "Video", "Shop", "Yours", "Food", "Forum", "Maps"];

    /// <summary>The web before any change. All other pages link to Wiki.</summary>
    public static SmallWeb Original { get; } = new(
    [
        ("Wiki", "News"),
        ("News", "Wiki"), ("News", "Video"),
        ("Video", "Wiki"), ("Video", "Shop"),
        ("Shop", "Wiki"), ("Shop", "Yours"),
        ("Yours", "Wiki"), ("Yours", "Food"),
        ("Food", "Wiki"), ("Food", "Forum"),
        ("Forum", "Wiki"), ("Forum", "Maps"),
        ("Maps", "Wiki"), ("Maps", "News"),
    ]);

    /// <summary>The links, each from one page to another.</summary>
    public ImmutableArray<(string From, string To)> Links { get; }

    /// <summary>The number of links that were added to the original web, or removed.</summary>
    internal int ChangedLinkCount => Links.Except(Original.Links).Count() + Original.Links.Except(Links).Count();

    /// <summary>The pages that link to nothing.</summary>
    internal IReadOnlyList<string> DeadEnds => field ??= [.. Pages.Where(page => TargetsOf(page).IsEmpty)];

    internal bool HasLink(string from, string to) => Links.Contains((from, to));

    /// <summary>The pages that a page links to.</summary>
    internal ImmutableArray<string> TargetsOf(string page) =>
        [.. Links.Where(link => link.From == page).Select(link => link.To)];

    /// <summary>The pages that link to a page.</summary>
    internal ImmutableArray<string> SourcesOf(string page) =>
        [.. Links.Where(link => link.To == page).Select(link => link.From)];

    /// <summary>This web with a link removed if it is there, and added if it is not.</summary>
    internal SmallWeb ToggleLink(string from, string to) =>
        new(HasLink(from, to) ? Links.Remove((from, to)) : Links.Add((from, to)));
}
