using Workbook.Kernel.Notebooks;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>Cells that read the console where nobody can type, as in a render.</summary>
[Slow]
public sealed class ConsoleInputTests
{
    [Fact]
    public async Task Without_a_reader_the_input_is_empty_and_each_cell_says_why_once()
    {
        using var folder = new TemporaryFolder();

        var run = await Sketch.RunAsync(
            folder.Path,
            "$\"{Console.ReadLine() is null} {await Console.In.ReadLineAsync() is null}\"",
            "Console.SetIn(new System.IO.StringReader(\"own\")); Console.ReadLine()",
            "$\"{Console.Read()} {Console.In.Peek()} <{Console.In.ReadToEnd()}>\"",
            "while (Console.ReadLine() != \"quit\") { }",
            "Console.ReadKey();",
            "Console.KeyAvailable");

        const string why = "Nobody can type here, so the console's input is empty. "
            + "Put the text into a variable, or run the cell in VS Code or JupyterLab.\n";
        Assert.Equal([why + "[True True]", "[own]", why + "[-1 -1 <>]"], run.Cells.Take(3).Select(cell => cell.Text()));
        Assert.Equal(CellOutcome.Failed, run.Cells[3].Outcome);
        Assert.StartsWith(why + "!EndOfStreamException: The cell keeps reading", run.Cells[3].Text());
        Assert.All(run.Cells.Skip(4), cell =>
            Assert.Equal("A cell can't read single keys: use Console.ReadLine().", cell.Error().Message));
    }
}
