using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Workbook.Cells;
using Workbook.Site.Tests.Pages;
using Xunit;

namespace Workbook.Site.Tests.Running;

public sealed class MissingUsingTests
{
    [Theory]
    [InlineData("Workbook.Sim.IDisk", true)]
    [InlineData("string", false)]
    public void An_extension_method_gets_a_hint_only_if_it_fits_the_receiver(string receiver, bool hasHint)
    {
        var runtime = System.Reflection.Assembly.Load("System.Runtime");
        string[] files = [Names.Engine, runtime.Location, typeof(object).Assembly.Location];
        var tree = SyntaxFactory.ParseCompilationUnit($"default({receiver}).Save(null, 1);").SyntaxTree;
        var cell = CSharpCompilation.Create(
            "Cell", [tree], files.Select(file => MetadataReference.CreateFromFile(file)));
        var error = cell.GetDiagnostics(TestContext.Current.CancellationToken).Single(found => found.Id == "CS1061");

        var hint = MissingUsing.SuggestUsing(cell, error);

        Assert.Equal(hasHint, hint.Contains("using Workbook.Clusters;", StringComparison.Ordinal));
    }
}
