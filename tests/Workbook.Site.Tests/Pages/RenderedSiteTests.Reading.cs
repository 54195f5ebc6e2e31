using System.Text.RegularExpressions;
using Xunit;

namespace Workbook.Site.Tests.Pages;

/// <summary>What a reader meets on the way through the lectures.</summary>
public sealed partial class RenderedSiteTests
{
    [Fact]
    public void The_place_of_a_choice_does_not_give_the_answer_away()
    {
        var answers = (
            from name in Lectures
            from prediction in Regex.Matches(Words(name), "(?s)data-answer=\"(.)\".*?</fieldset>")
            let choices = Regex.Matches(prediction.Value, "(?<=value=\").").Select(choice => choice.Value).ToList()
            select (Place: choices.IndexOf(prediction.Groups[1].Value), Choices: choices.Count)).ToList();

        Assert.NotEmpty(answers);
        Assert.All([0, 1, 2], place =>
        {
            var fair = answers.Where(answer => place < answer.Choices).Sum(answer => 1.0 / answer.Choices);
            Assert.InRange(answers.Count(answer => answer.Place == place), 0.7 * fair, 1.3 * fair);
        });
    }
}
