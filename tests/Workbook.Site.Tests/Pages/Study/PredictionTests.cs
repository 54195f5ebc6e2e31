using System.Text;
using System.Text.RegularExpressions;
using Workbook.Kernel.Notebooks;
using Workbook.Site.Pages;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Pages;

/// <summary>The choices that a prediction offers, and their reasons.</summary>
public sealed class PredictionTests
{
    [Fact]
    public void The_folds_at_the_end_of_a_prediction_are_its_choices()
    {
        var prediction = Assert.IsType<PredictionBlock>(Blocks(
            (StudySample.Prediction("p", "How often?\n\n[1.|✗][<code>b&lt;</code> <em>twice</em>.|✓]"), null))[0]);

        Assert.Equal("<p>How often?</p>", prediction.Html.Trim());
        Assert.Equal(["1.", "<code>b&lt;</code> <em>twice</em>."], prediction.Choices);
        Assert.Equal(2, prediction.Answer);
    }

    [Fact]
    public void The_fold_of_a_choice_gives_its_reason_and_is_not_searched()
    {
        var (notebook, run) = Notebook("05-studying", StudySample.Page());
        var page = LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []);
        var prediction = page.Blocks.OfType<PredictionBlock>().First();

        Assert.Equal(3, prediction.Choices.Count);
        Assert.Equal("A worker died, but <code>b</code> had <em>another</em>.", prediction.Reasons[2]);
        Assert.DoesNotContain("details", prediction.Html);
        Assert.DoesNotContain(page.Search, record => record.Text.Contains("nobody compares", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("How often?")]
    [InlineData("[One choice is none.|✓]")]
    [InlineData("[1|][2|][3|][4|][5|][6|✓]")]
    [InlineData("[1|][2|✓]Which?")]
    public void Without_two_to_five_choices_at_its_end_a_prediction_is_open(string source)
    {
        var prediction = Assert.IsType<PredictionBlock>(Blocks((StudySample.Prediction("p", source), null))[0]);

        Assert.Empty(prediction.Choices);
        Assert.Null(prediction.Answer);
    }

    [Fact]
    public void Text_below_a_prediction_is_found_in_its_section()
    {
        var (notebook, run) = Notebook("05-studying", StudySample.Page());
        var found = LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []).Search
            .Single(record => record.Text.Contains("Twice, because", StringComparison.Ordinal));

        Assert.Equal(("Choices", "choices"), (found.Section, found.Id));
    }

    [Fact]
    public async Task Choices_are_named_radio_buttons()
    {
        var html = await Rendering.HtmlAsync(Notebook("05-studying", StudySample.Page()));

        Assert.Equal(5, Regex.Count(html, "<label class=\"choice\""));
        Assert.Contains("<legend class=\"visually-hidden\">Your prediction</legend>", html);
        Assert.Contains("id=\"cell-guess\" data-cell=\"guess\" data-answer=\"2\"", html);
        Assert.Contains("id=\"cell-any\" data-cell=\"any\" data-question", html);
        Assert.Contains("counted twice", html);
        Assert.Equal(1, Regex.Count(html, "data-exercise=\"write\""));
    }

    [Fact]
    public void Answers_that_were_all_written_last_are_spread_over_the_places_the_same_way_each_time()
    {
        var orders = Orders(60, "Who?\n\n[s1|✗][s2|✗][s3|✓]");

        Assert.All(orders, order => Assert.Equal("123", string.Concat(order.Order())));
        Assert.All([0, 1, 2], place => Assert.InRange(orders.Count(order => order[place] == '3'), 19, 21));
        Assert.Equal(orders, Orders(60, "Who?\n\n[s1|✗][s2|✗][s3|✓]"));
    }

    [Theory]
    [InlineData("[0.5 ms|][9 ms|][10 ms|✓]", "123 321")]
    [InlineData("[All 1,208.|][About 13.|][None.|✓]", "123 321")]
    [InlineData("[Two.|][None.|][One.|✓]", "132 231")]
    [InlineData("[Nothing.|][11|][12|✓]", "123 132 213 231 312 321")]
    public void Only_numbers_rise_or_fall(string choices, string orders) =>
        Assert.Equal(orders, string.Join(' ', Orders(60, choices).Distinct().Order()));

    [Fact]
    public void A_saved_pick_means_the_same_choice_after_the_file_is_shuffled()
    {
        var written = StudySample.Prediction("p", "Which?\n\n[a|✗ A][b|✗ B][c|✗ C][d|✓ D]");
        var file = NotebookFile.Format(new Notebook("n.ipynb", [written]));
        var shuffled = NotebookFile.Read("n.ipynb", Encoding.UTF8.GetBytes(file)).Cells[0];

        Assert.NotEqual(written.Source, shuffled.Source);
        var before = (PredictionBlock)Blocks((written, null))[0];
        var after = (PredictionBlock)Blocks((shuffled, null))[0];
        Assert.Equal(before.Choices, after.Choices);
        Assert.Equal(before.Order, after.Order);
        Assert.Equal(4, after.Answer);
    }

    [Fact]
    public void A_solution_in_words_is_folded_once()
    {
        var solution = Text("<details><summary>Solution</summary>\n\nSo it is.\n\n</details>", "solution");

        var inside = Assert.IsType<SolutionBlock>(Assert.Single(Blocks((solution, null)))).Blocks;

        Assert.Equal("<p>So it is.</p>", Assert.IsType<TextBlock>(Assert.Single(inside)).Html.Trim());
    }

    [Fact]
    public async Task A_shuffled_choice_keeps_its_number_and_its_reason()
    {
        var prediction = StudySample.Prediction("p", "[a|A][b|B][c|C][d|D]");
        var html = await Rendering.HtmlAsync(Notebook("01-n", (prediction, null)));

        var shown = Regex.Matches(html, "(?s)value=\"(.)\".*?words\">(.).*?reason\">(.)")
            .Select(choice => choice.Result("$1$2$3")).ToList();
        Assert.Equal(["1aA", "2bB", "3cC", "4dD"], shown.Order());
        Assert.NotEqual(shown.Order(), shown);
    }

    /// <summary>The orders of so many equal predictions on one page, such as "312".</summary>
    private static List<string> Orders(int count, string sketch) =>
    [
        .. Enumerable.Range(1, count)
            .Select(number => StudySample.Prediction($"p{number}", sketch))
            .Select(new ChoiceOrder().ShuffleChoices)
            .Select(cell => string.Concat(cell.ChoiceNumbers!)),
    ];

    private static IReadOnlyList<PageBlock> Blocks(params (Cell, CellRun?)[] cells)
    {
        var (notebook, run) = Notebook("01-sample", cells);
        return LectureReader.CreatePage(LectureReader.CreateCard(notebook, run), notebook, run, []).Blocks;
    }
}
