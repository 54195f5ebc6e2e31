using System.Net;

namespace Workbook.Draw;

/// <summary>One step of a <see cref="Story"/>.</summary>
/// <param name="Caption">A sentence that says what happens in this step.</param>
/// <param name="Picture">Any picture. Two fit side by side when each is at most 350 pixels
/// wide.</param>
public sealed record StoryFrame(string Caption, IDisplay Picture)
{
    /// <summary>
    /// Says what would happen here if the missing rule were on: <c>With the rule, s2 says no.</c>
    /// Empty in most frames.
    /// </summary>
    public string Otherwise { get; init; } = "";

    /// <summary>The event that the frame tells, if it tells one.</summary>
    internal object? Subject { get; init; }

    /// <summary>Whether the run's explanation says that the missing rule would act here.</summary>
    internal bool IsWhereRuleActs { get; init; }
}

/// <summary>A run told like a comic strip: a few numbered pictures with a sentence each.</summary>
/// <param name="Headline">The outcome: <c>c1's write is lost</c>.</param>
/// <param name="Frames">The steps, in order. Four to six read best.</param>
[TypeFormatterSource]
public sealed record Story(string Headline, IReadOnlyList<StoryFrame> Frames) : IDisplay
{
    /// <summary>A line under the headline, such as the broken property.</summary>
    public string Subtitle { get; init; } = "";

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var style = EmbeddedAssets.Engine.GetStyle("story.css", "wb-story");
        var frames = Cast.RemoveRepeatedSymbols(string.Concat(Frames.Select(RenderFrame)));
        var html = $"""
            <div class="wb-story"><style>{style}</style>
            {RenderParagraph("headline", Headline)}{RenderParagraph("small", Subtitle)}
            <ol>{frames}</ol></div>
            """;
        return new(MimeBundle.RemoveRepeatedStyles(html), ToString());
    }

    /// <summary>The headline and the sentences, a line each.</summary>
    public override string ToString()
    {
        var steps = Frames.Select((frame, index) => $"{index + 1}. {frame.Caption} {frame.Otherwise}".TrimEnd());
        string[] lines = [Headline, Subtitle, .. steps];
        return string.Join('\n', lines.Where(line => line.Length > 0));
    }

    private static string RenderFrame(StoryFrame frame) => $"<li>{RenderParagraph("step", frame.Caption)}"
        + $"{frame.Picture.ToMimeBundle().Html}{RenderParagraph("otherwise", frame.Otherwise)}</li>";

    private static string RenderParagraph(string kind, string text) =>
        text.Length == 0 ? "" : $"<p class=\"wb-story-{kind}\">{WebUtility.HtmlEncode(text)}</p>";
}
