using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;

namespace Workbook.Site.Pages;

/// <summary>All that counts as progress in one lecture. <c>mastery.js</c> reads its JSON.</summary>
/// <param name="Name">The lecture's name.</param>
/// <param name="Questions">Its predictions, proposals and lists of outcomes.</param>
/// <param name="Exercises">Its exercises and lab parts that have a check.</param>
/// <param name="Challenges">The names under which its stages remember a win.</param>
internal sealed partial record LectureTasks(
    string Name, IReadOnlyList<StudyTask> Questions, IReadOnlyList<StudyTask> Exercises,
    IReadOnlyList<string> Challenges)
{
    /// <summary>The script with the questions' HTML; null when there is no question.</summary>
    public string? Pack { get; init; }

    public static LectureTasks Of(string name, IReadOnlyList<ShownCell> cells)
    {
        var questions = cells.SelectMany(FindQuestions).DistinctBy(question => question.Id);
        var exercises = cells.Where(cell => cell.Block is TextBlock { Exercise: not null })
            .Select(cell => new StudyTask(cell.Cell.Id, cell.IsMain));
        var challenges = cells.SelectMany(cell => MatchOutputs(cell, StageChallengesRegex()))
            .SelectMany(stage => DecodeGroup(stage, "names").Split('\n'))
            .Distinct();
        return new LectureTasks(name, [.. questions], [.. exercises], [.. challenges]);
    }

    /// <summary>A prediction without a single right choice is no question.</summary>
    public static IEnumerable<StudyTask> FindQuestions(ShownCell cell)
    {
        if (cell.Cell.HasTag(CellTag.OpenEnded)) return [];
        if (cell.Block is PredictionBlock { Answer: { } answer } prediction)
            return [new StudyTask(prediction.Cell, cell.IsMain, prediction.Version, answer)];

        return MatchOutputs(cell, OutputQuestionRegex())
            .Select(match => new StudyTask(DecodeGroup(match, "id"), cell.IsMain, DecodeGroup(match, "version")));
    }

    public static bool HasQuestion(string html) => OutputQuestionRegex().IsMatch(html);

    /// <summary>The JSON in a lecture's page; empty if the lecture could not be shown.</summary>
    public static string ExtractJson(string page) => TasksElementRegex().Match(page).Groups[1].Value;

    public string ToHtml() => "<script type=\"application/json\" data-tasks>"
        + $"{JsonSerializer.Serialize(this, JsonSerializerOptions.Web)}</script>";

    private static IEnumerable<Match> MatchOutputs(ShownCell cell, Regex pattern)
    {
        if (cell.Block is not CodeCellBlock code) return [];
        return code.Outputs.OfType<MarkupOutput>().SelectMany(output => pattern.Matches(output.Html));
    }

    private static string DecodeGroup(Match match, string group) => WebUtility.HtmlDecode(match.Groups[group].Value);

    [GeneratedRegex(" data-question=\"(?<id>[^\"]+)\" data-version=\"(?<version>[^\"]+)\"")]
    private static partial Regex OutputQuestionRegex();

    [GeneratedRegex(" data-challenges=\"(?<names>[^\"]+)\"")]
    private static partial Regex StageChallengesRegex();

    [GeneratedRegex(" data-tasks>([^<]*)</script>")]
    private static partial Regex TasksElementRegex();
}

/// <summary>A question or an exercise.</summary>
/// <param name="Id">Its name within its lecture.</param>
/// <param name="IsMain">Whether it is on the main path.</param>
/// <param name="Version">Changes when an old answer no longer fits the question.</param>
/// <param name="RightPick">The number of a prediction's right choice.</param>
internal sealed record StudyTask(string Id, bool IsMain, string? Version = null, int? RightPick = null);
