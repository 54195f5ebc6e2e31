using Microsoft.CodeAnalysis.CSharp.Scripting;
using Microsoft.CodeAnalysis.Scripting;
using Workbook.Cells;
using Xunit;

namespace Workbook.Site.Tests.Running;

/// <summary>A cell's result shows the names of its tuples.</summary>
[Slow]
public sealed class TupleNamesTests
{
    [Theory]
    [InlineData("(ItemCount: 1, Items: 2)", "ItemCount")]
    [InlineData("(Outer: 1, Pair: (Inner: 2, Other: 3))", "Inner")]
    [InlineData("new[] { (Key: 1, List: new[] { 2 }) }", "Key")]
    [InlineData("new[] { 0.05, 0.3 }.Select(loss => (loss, triple: 3 * loss))", "<td>0.30</td><td>0.90</td>")]
    [InlineData("new[] { (Text: \"<b>\", Count: 1) }", "<td>&lt;b&gt;</td>")]
    [InlineData("Enumerable.InfiniteSequence(0, 1).Select(n => (n, square: n * n))", "<td>99</td><td>9801</td>")]
    [InlineData("(1, 2)", "Item1")]
    public async Task A_result_shows(string code, string expected)
    {
        var options = ScriptOptions.Default.AddReferences(typeof(Enumerable).Assembly).AddImports("System.Linq");
        var state = await CSharpScript.RunAsync(
            code, options, cancellationToken: TestContext.Current.CancellationToken);

        var value = TupleNames.Restore(state.ReturnValue, state.Script.GetCompilation());

        Assert.Contains(expected, ValueForms.Of(value, ["text/html"], withPlainText: false)["text/html"]);
    }
}
