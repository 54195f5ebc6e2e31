using Workbook.Cells;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>The earlier cells that a reader's cell needs before it can run in a page.</summary>
public sealed class CellPlanTests
{
    private static readonly string[] Cells =
    [
        "using System.IO;",
        "var cluster = new List<int>();",
        "var other = 1;",
        "cluster.Add(7);",
        "#r \"nuget: Npgsql\"\nvar chart = cluster.Count;",
        "cluster",
        "chart",
    ];

    [Fact]
    public void A_cell_needs_all_that_mention_its_names_and_what_names_libraries() =>
        Assert.Equal([0, 1, 3], new CellPlan(Cells[..4].Append("cluster")).For(4).Before);

    [Theory]
    [InlineData("Play(run => run.Go())", false)]
    [InlineData("void Play() { var (run, other) = (1, 2); run++; }", false)]
    [InlineData("class Player { int run; int Next() => run++; }", false)]
    [InlineData("Player.run", false)]
    [InlineData("Play(run => run.Go(), run)", true)]
    [InlineData("foreach (var run in run) { }", true)]
    [InlineData("void Play() { { var run = 1; } run.Go(); }", true)]
    [InlineData("7.Twice()", true)]
    [InlineData("class { } var halfTyped = run + ;", true)]
    public void A_local_namesake_of_a_variable_does_not_need_its_cell(string cell, bool needsIt) => Assert.Equal(
        needsIt, new CellPlan(["var run = 1; static int Twice(this int x) => 2 * x;", cell]).For(1).Before is [0]);

    [Theory]
    [InlineData("1 + 1", false)]
    [InlineData("Chart.Point<int, int, string>([1], [2])", true)]
    [InlineData("Style.Mode.Lines", true)]
    public void The_usings_of_a_chart_package_are_needed_only_by_cells_that_draw(string cell, bool needsThem)
    {
        var plan = new CellPlan(["using Plotly.NET.CSharp;\nusing Style = Plotly.NET.StyleParam;", cell]);

        Assert.Equal(needsThem, plan.For(1).Before is [0]);
    }

    [Fact]
    public void A_chart_needs_another_chart_only_for_a_using_that_it_lacks()
    {
        const string bare = "Chart.Point([1], [2])", whole = $"using Plotly.NET.CSharp;\n{bare}";
        var plan = new CellPlan([whole, bare, whole, $"var dots = {bare};", "dots"]);

        Assert.Empty(plan.For(2).Before);
        Assert.Equal([0], plan.For(3).Before);
        Assert.Equal([0, 3], plan.For(4).Before);
    }

    [Fact]
    public void Names_declared_in_a_lambda_are_not_shared_between_cells()
    {
        const string cell = "new[] { 1 }.Select(item => { var twice = 2 * item; return twice; })";

        Assert.Empty(new CellPlan([cell, cell]).For(1).Before);
    }

    [Theory]
    [InlineData("var ok = counts.TryGetValue(\"whale\", out var whales);")]
    [InlineData("bool first = true, ok = counts[0] is int whales;")]
    [InlineData("counts.TryGetValue(\"whale\", out var whales);")]
    [InlineData("var (whales, ships) = (7, 1);")]
    public void A_variable_that_an_expression_declares_needs_its_cell(string cell)
    {
        var plan = new CellPlan([cell, "whales * 6"]);

        Assert.Equal([0], plan.For(1).Before);
        Assert.Equal([0], plan.ListInputs(1));
    }

    [Theory]
    [InlineData("new Bank()", "using System.IO;\n\n\n\n")]
    [InlineData("new Thief()", "using System.IO;\nclass Thief : Bank { }\n\n\n")]
    [InlineData("runs", "using System.IO;\nclass Thief : Bank { }\nvar runs = 500;\nCheck(runs,\n    new Thief())")]
    public void A_check_keeps_only_what_a_later_cell_needs(string laterCell, string kept)
    {
        const string check = "using System.IO;\nclass Thief : Bank { }\nvar runs = 500;\nCheck(runs,\n    new Thief())";

        Assert.Equal(kept, new CellPlan(["class Bank { }", check, laterCell]).RemoveTests(1));
    }

    [Theory]
    [InlineData("int Plot(int size) => size > 0 ? Plot(size - 1) : new Run().Size;", false)]
    [InlineData("int Plot(int size) => calls++;", true)]
    [InlineData("int Count() => calls++; int Plot(int size) => Count();", true)]
    [InlineData("int Plot(int size) => 0; int Plot(long size) => calls++;", true)]
    public void An_earlier_call_counts_only_if_the_function_uses_a_variable(string function, bool isInput)
    {
        var plan = new CellPlan([$"var calls = 0; class Run {{ }} {function}", "Plot(1)", "Plot(2)"]);

        Assert.Equal(isInput ? [0, 1] : [0], plan.ListInputs(2));
    }

    [Fact]
    public void A_cell_that_asks_for_a_package_can_not_run_in_a_page_and_neither_can_those_that_use_its_results() =>
        Assert.Equal(
            [0, 1, 2, 3, 5],
            Enumerable.Range(0, Cells.Length).Where(cell => new CellPlan(Cells).CanRunInPage(cell, false)));

    [Theory]
    [InlineData("int quorum=5;", true)]
    [InlineData("quorum = 4;", true)]
    [InlineData("(quorum, other) = (4, 5);", true)]
    [InlineData("if (true) ++quorum;", true)]
    [InlineData("quorum.Members[0].Add(7);", true)]
    [InlineData("Raise(ref quorum);", true)]
    [InlineData("foreach (var row in quorum.Rows) row[0] = 2;", true)]
    [InlineData("var same = quorum; same.Size = 4;", true)]
    [InlineData("foreach (var row in quorum.Rows) Console.WriteLine(row);", false)]
    [InlineData("var twice = 2 * quorum;", false)]
    [InlineData("Console.WriteLine(quorum);", false)]
    [InlineData("// quorum = 4;\n\"quorum = 4;\"", false)]
    public void A_result_depends_on_the_cells_that_may_change_what_it_reads(string cell, bool isInput)
    {
        var plan = new CellPlan(["var quorum = 3; int Read() => quorum;", cell, "Read()"]);

        Assert.Equal(isInput ? [0, 1] : [0], plan.ListInputs(2));
    }
}
