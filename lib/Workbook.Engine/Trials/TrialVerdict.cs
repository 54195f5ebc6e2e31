using System.Net;
using System.Runtime.CompilerServices;
using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Trials;

/// <summary>
/// A checker's verdict on a trial, with the evidence behind it. A yes without evidence is unknown.
/// </summary>
[TypeFormatterSource]
public sealed class TrialVerdict : IDisplay
{
    private readonly string _property;
    private readonly bool _isUntested;

    internal TrialVerdict(
        Recording recording, TrialEvidence evidence, string property, Verdict checkerVerdict, string reason)
    {
        Recording = recording;
        Evidence = evidence;
        _property = property;

        // A gap is a reason why the trial could not have shown a mistake.
        _isUntested = evidence.Answers == 0 || (checkerVerdict == Verdict.Yes && evidence.WhyInsufficient is not null);
        Verdict = _isUntested ? Verdict.Unknown : checkerVerdict;
        Reason = _isUntested ? string.Join('\n', [evidence.WhyInsufficient, .. recording.CommonFailures]) : reason;
    }

    /// <summary>Yes, no or unknown.</summary>
    public Verdict Verdict { get; }

    /// <summary>The verdict in a few words.</summary>
    public string Headline => Verdict switch
    {
        Verdict.Yes => $"This history is {_property}",
        Verdict.No => Serializability?.Headline ?? Causality?.Headline ?? $"This history is not {_property}",
        _ => _isUntested ? "This trial proves nothing" : "The checker could not decide",
    };

    /// <summary>The reason for a no or an unknown, in English; empty for a yes.</summary>
    public string Reason { get; }

    /// <summary>The calls and answers in all, and during each fault.</summary>
    public TrialEvidence Evidence { get; }

    /// <summary>The recording that was judged.</summary>
    public Recording Recording { get; }

    /// <summary>The checker's own result; null if another property was judged.</summary>
    public Linearizability? Linearizability { get; internal init; }

    /// <inheritdoc cref="Linearizability"/>
    public Serializability? Serializability { get; internal init; }

    /// <inheritdoc cref="Linearizability"/>
    public Causality? Causality { get; internal init; }

    /// <summary>
    /// The calls over time, with a row for each fault below them. Of a long history it shows the
    /// calls that break the property, or else a few around the first fault.
    /// </summary>
    public ClientTimeline Drawing() => TrialPicture.Of(this);

    /// <summary>
    /// Passes for a yes. Otherwise it writes the picture and the recording, and throws. It works
    /// with any test framework.
    /// </summary>
    /// <param name="folder">The folder for both files; <c>trials</c> beside the running program if
    /// not given.</param>
    /// <param name="name">The start of their names; the calling method if not given.</param>
    /// <exception cref="TrialException">The verdict is no or unknown. The message has the reason,
    /// the evidence and both paths.</exception>
    public void AssertYes(string? folder = null, [CallerMemberName] string name = "trial")
    {
        if (Verdict == Verdict.Yes) return;

        // The cases of one test run under one name, and must not overwrite each other's files.
        var safeName = string.Concat(name.Select(letter => char.IsLetterOrDigit(letter) ? letter : '_'));
        var uniqueSuffix = Guid.NewGuid().ToString()[..6];
        folder ??= Path.Combine(AppContext.BaseDirectory, "trials");
        var path = Path.GetFullPath(Path.Combine(folder, $"{safeName}-{uniqueSuffix}"));
        try
        {
            Recording.Save($"{path}.txt");
            File.WriteAllText($"{path}.svg", Drawing().ToSvg());
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new TrialException($"{this}\nThe picture could not be written: {error.Message}");
        }

        throw new TrialException($"{this}\nPicture: {path}.svg\nRecording: {path}.txt");
    }

    /// <inheritdoc/>
    public MimeBundle ToMimeBundle() => Verdict == Verdict.No
        // A yes needs the counts of calls as its evidence, but a no has its counterexample.
        ? new(RenderHtml(evidence: ""), $"{Headline}.\n{Reason}")
        : new(RenderHtml($"{Evidence}"), ToString());

    private string RenderHtml(string evidence)
    {
        var picture = Drawing();
        // The picture has the headline as its title.
        var mainHtml = picture.Bars.Count > 0
            ? picture.ToMimeBundle().Html
            : $"<p style=\"margin:4px 12px\"><b>{WebUtility.HtmlEncode(Headline)}</b></p>"
                + MimeBundle.RenderCaption(Reason);
        var captions = $"Recorded on {Recording.Date:O}. {evidence}".TrimEnd().Split('\n');
        return mainHtml + string.Concat(captions.Select(MimeBundle.RenderCaption));
    }

    /// <summary>The verdict with its headline, the reason and the evidence, in lines.</summary>
    public override string ToString()
    {
        var verdictWord = Verdict.ToString().ToLowerInvariant();
        var reasonLine = Reason.Length > 0 ? $"{Reason}\n" : "";
        return $"{verdictWord}: {Headline}.\n{reasonLine}{Evidence}";
    }
}
