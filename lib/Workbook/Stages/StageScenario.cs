namespace Workbook.Stages;

/// <summary>
/// A story that a stage tells in steps. Its runs are recorded with the page, so it needs no .NET.
/// </summary>
/// <param name="Title">Its name in the list of scenarios.</param>
/// <param name="Steps">The steps. The first one starts a run, and is shown as a still.</param>
public sealed record StageScenario(string Title, params GuidedStep[] Steps)
{
    /// <summary>Each step with the script of its run so far, and the time of its start.</summary>
    /// <exception cref="FormatException">A script makes no sense.</exception>
    internal IEnumerable<(GuidedStep Step, StageScript Script, TimeSpan Since)> ListSteps()
    {
        var text = "";
        var since = TimeSpan.Zero;
        foreach (var step in Steps)
        {
            if (step.StartsRun)
            {
                text = "";
                since = TimeSpan.Zero;
            }

            text += $"\n{step.Script}";
            var script = StageScript.Read(text) with { Until = step.Until };
            yield return (step, script, step.SkipTo ?? since);
            since = step.Until;
        }
    }
}

/// <summary>One step of a scenario: a piece of a run plays, and then the stage waits.</summary>
/// <param name="Headline">What has happened, in a few words.</param>
/// <param name="Text">At most 40 words. A part between two <c>**</c> is bold.</param>
public sealed record GuidedStep(string Headline, string Text)
{
    /// <summary>The words on the button that leads to this step. The first step has none.</summary>
    public string ButtonLabel { get; init; } = "";

    /// <summary>
    /// A move in the picture that does the same as the button, instead of beginning free play.
    /// </summary>
    public string EquivalentPictureMove { get; init; } = "";

    /// <summary>
    /// The step's moves, which are added to the run of the step before. A script that begins with
    /// <c>seed</c> starts a new run.
    /// </summary>
    public string Script { get; init; } = "";

    /// <summary>The time on the run's clock at which the step waits.</summary>
    public TimeSpan Until { get; init; }

    /// <summary>A later time for the step's first frame, to skip a part of the run.</summary>
    public TimeSpan? SkipTo { get; init; }

    /// <summary>The most seconds that the step takes. A longer one plays faster.</summary>
    public double MaxPlaybackSeconds { get; init; } = 5;

    /// <summary>Shows the stage's own controls already, and not only in free play.</summary>
    public bool ShowsControls { get; init; }

    /// <summary>A question that comes after the button, and before this step plays.</summary>
    public Guess? Guess { get; init; }

    internal bool StartsRun => Script.TrimStart().StartsWith("seed ", StringComparison.Ordinal);
}

/// <summary>A question about the next step, which the reader can answer from the picture.</summary>
/// <param name="Question">The coming event and a question about it, in at most 30 words.</param>
/// <param name="Choices">Two or three answers of at most 22 characters, in the shown order.</param>
/// <param name="Answer">The right choice, word for word.</param>
public sealed record Guess(string Question, IReadOnlyList<string> Choices, string Answer)
{
    /// <exception cref="FormatException">The player can't ask this question.</exception>
    internal void Validate(bool isFirstStep)
    {
        if (FindMistake(isFirstStep) is { } mistake) throw new FormatException($"The guess “{Question}” {mistake}.");
    }

    private string? FindMistake(bool isFirstStep)
    {
        if (isFirstStep) return "is on a first step, to which no button leads: move it to a later step";
        if (string.IsNullOrWhiteSpace(Question)) return "needs a question";

        var hasValidChoices = Choices is { Count: 2 or 3 }
            && !Choices.Any(string.IsNullOrWhiteSpace)
            && Choices.Distinct().Count() == Choices.Count;
        if (!hasValidChoices) return "needs two or three different choices";
        if (!Choices.Contains(Answer)) return $"has no choice “{Answer}”: repeat the right one word for word";
        return null;
    }
}
