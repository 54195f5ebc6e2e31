using System.Net;

namespace Workbook.Draw;

/// <summary>
/// A recorded run as a moving picture: nodes in a ring, messages on their way between them, and one
/// line that says what happens. At a cue the film waits until its reader has done something. It is
/// plain data; who records a run makes it.
/// </summary>
/// <param name="Title">Stands for the picture where it cannot be seen.</param>
/// <param name="Nodes">The nodes, in the order they stand in the ring.</param>
[TypeFormatterSource]
public sealed record Film(string Title, IReadOnlyList<string> Nodes) : IDisplay
{
    /// <summary>How nodes look, from when on.</summary>
    public IReadOnlyList<FilmLook> Looks { get; init; } = [];

    /// <summary>Rings around nodes that run out, as a timeout does.</summary>
    public IReadOnlyList<FilmTimer> Timers { get; init; } = [];

    /// <summary>The messages.</summary>
    public IReadOnlyList<FilmMessage> Messages { get; init; } = [];

    /// <summary>What is said, from when on.</summary>
    public IReadOnlyList<FilmLine> Lines { get; init; } = [];

    /// <summary>
    /// What the reader can do, in order of time. The last one may lead back to the beginning.
    /// </summary>
    public IReadOnlyList<FilmCue> Cues { get; init; } = [];

    /// <summary>When it ends.</summary>
    public TimeSpan End { get; init; }

    /// <summary>
    /// Its lines with their times, and what the reader did: the film for a terminal, for paper, and
    /// where no script runs.
    /// </summary>
    public string ToText() =>
        string.Join("\n", Told().Select(line => $"{Words.Time(line.At)}: {line.Text}").Prepend(Title));

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle()
    {
        var json = FilmJson.Of(this);
        var hash = FigureHtml.Hash(json);
        var lines = string.Concat(Told().Select(line => $"<li>{Encoded($"{Words.Time(line.At)}: {line.Text}")}</li>"));
        return new($$"""
            <style>{{Resource.Style("film.css", "wb-film")}}</style>
            <div class="wb-film" data-film="{{hash}}" role="group" aria-label="{{Encoded(Title)}}">
            <ol>{{lines}}</ol>
            <script type="application/json">{{json}}</script>
            </div>
            <script>
            (function () {
            {{Resource.Text("film.js").TrimEnd()}}
            workbookFilm("{{hash}}");
            })();
            </script>
            """, ToText());
    }

    public override string ToString() => Title;

    private IEnumerable<FilmLine> Told() =>
        Lines.Concat(Cues.Select(cue => new FilmLine(cue.At, $"[{cue.Button}]"))).OrderBy(line => line.At);

    private static string Encoded(string text) =>
        WebUtility.HtmlEncode(text).Replace("\n", " ", StringComparison.Ordinal);
}

/// <summary>How a node looks from a moment on.</summary>
/// <param name="At">The moment, since the start of the run.</param>
/// <param name="Node">The node.</param>
/// <param name="Label">A word or two under its name: <c>leader, term 2</c>.</param>
/// <param name="Hue">Its colour of <see cref="Palette"/>, which its messages have too; none for a
/// plain one.</param>
/// <param name="IsDown">Whether it is down.</param>
public sealed record FilmLook(TimeSpan At, string Node, string Label, int? Hue = null, bool IsDown = false);

/// <summary>A ring around a node that runs out.</summary>
/// <param name="Node">The node.</param>
/// <param name="From">When it is full.</param>
/// <param name="Until">When it will have run out. A later ring of the same node takes its
/// place.</param>
public sealed record FilmTimer(string Node, TimeSpan From, TimeSpan Until);

/// <summary>A message on its way.</summary>
/// <param name="From">Its sender.</param>
/// <param name="To">Its receiver.</param>
/// <param name="Sent">When it was sent.</param>
/// <param name="Ended">When it arrived, or was lost.</param>
/// <param name="Label">What is written beside it; empty for what is routine.</param>
/// <param name="IsLost">Whether nobody was there to receive it.</param>
public sealed record FilmMessage(
    string From, string To, TimeSpan Sent, TimeSpan Ended, string Label = "", bool IsLost = false);

/// <summary>What is said from a moment on.</summary>
/// <param name="At">The moment.</param>
/// <param name="Text">A sentence or two.</param>
public sealed record FilmLine(TimeSpan At, string Text);

/// <summary>Something that the reader does.</summary>
/// <param name="Opens">From when on it can be done.</param>
/// <param name="At">When it happens in the run. Until the reader has done it, the film goes no
/// further.</param>
/// <param name="Button">What the button says: <c>Crash the leader</c>.</param>
/// <param name="Repeats">Whether the film goes round from one to the other meanwhile, which must
/// look alike; otherwise it stands still.</param>
public sealed record FilmCue(TimeSpan Opens, TimeSpan At, string Button, bool Repeats = true);
