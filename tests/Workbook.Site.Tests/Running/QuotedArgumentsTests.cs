using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>The line that repeats a run has the reader's text, and none of our checks.</summary>
[Slow]
public sealed class QuotedArgumentsTests : IDisposable
{
    private const string Lambda = "() => { for (var i = 0; i < 2; i++) _ = \"a\\n\"; }";
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_method_that_quotes_its_argument_gets_the_text_as_it_was_written()
    {
        const string methods = """
            using System.Runtime.CompilerServices;
            static class Explore
            {
                public static string Quote(
                    int seeds, Action body, int depth = 3, [CallerArgumentExpression("body")] string text = "") => text;
                public static string Either(Action body, [CallerArgumentExpression("body")] string text = "") => text;
                public static string Either(Func<int> body) => "plain";
            }
            """;
        (string Call, string Result)[] cases =
        [
            ($"Explore.Quote(1, {Lambda})", Lambda),
            ($"Explore.Quote(1, {Lambda}, depth: 2).Trim()", Lambda),
            ($"Explore.Quote(body: {Lambda}, seeds: 1)", Lambda),
            ($"new[] {{ 1 }}.Select(seeds => Explore.Quote(seeds, {Lambda})).Single()", Lambda),
            ($"class Own {{ public string Check() => Explore.Quote(1, {Lambda}); }}\nnew Own().Check()", Lambda),
            ("Explore.Quote(1, await Task.FromResult<Action>(null))", "await Task.FromResult<Action>(null)"),
            ($"Explore.Quote(1, {Lambda}, 2, \"own\")", "own"),
            ($"Explore.Quote(1, {Lambda}, text: \"own\")", "own"),
            ("Explore.Either(() => { return 1; })", "plain"),
        ];

        // A cell that awaits gets the same checks as every cell in an editor.
        var cells = cases.Select(each => $"await Task.Yield();\n{each.Call}");
        var run = await Sketch.RunAsync(_folder.Path, [methods, .. cells]);

        Assert.Equal(cases.Select(each => $"[{each.Result}]"), run.Cells.Skip(1).Select(cell => cell.Text()));
    }
}
