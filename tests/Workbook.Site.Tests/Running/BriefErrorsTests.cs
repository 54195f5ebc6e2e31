using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Scripting;
using Microsoft.CodeAnalysis.Scripting;
using Workbook.Cells;
using Workbook.Tests.Conventions;
using Xunit;

namespace Workbook.Site.Tests.Running;

[Slow]
public sealed class BriefErrorsTests
{
    [Theory]
    [InlineData("GetInputAsync()", "Console.ReadLine()")]
    [InlineData("Chart2D.Chart.Line()", "Plotly.NET 6")]
    [InlineData("Plotly.NET.TraceObjects.Marker.init(Size: 12)", "Plotly.NET 6")]
    public void The_page_gives_the_advice_of_the_kernel(string code, string advice)
    {
        var script = CSharpScript.Create(code, ScriptOptions.Default.AddReferences(Repository.Library));
        var error = script.Compile(TestContext.Current.CancellationToken)[0];

        var message = BriefErrors.Of(script.GetCompilation(), error);

        Assert.Contains(advice, message);
        Assert.InRange(message.Length, 1, 500);
    }

    [Theory]
    [InlineData("new Link { Latency = 1 }", " You can set `Delay`, `Loss`.")]
    [InlineData("new Link() with { Latency = 1 }", " You can set `Delay`, `Loss`.")]
    [InlineData("new Store(link: new() { Latency = 1 })", " You can set `Delay`, `Loss`.")]
    [InlineData("new Store(network: null)", " It takes `servers:`, `name:`, `link:`.")]
    [InlineData("new Store(name: new Link())", " This value fits `link:`.")]
    [InlineData("new Store(name: 3)", "")]
    [InlineData("Link.Latency", "")]
    public void A_wrong_guess_gets_the_names_that_exist(string code, string hint)
    {
        var script = CSharpScript.Create($$"""
            record Link { public int Delay { get; init; } public int Loss { get; set; } public int Sent => 0; }
            class Store(int servers = 3, string name = null, Link link = null);
            {{code}}
            """);
        var error = script.Compile(TestContext.Current.CancellationToken)
            .Single(found => found.Severity == DiagnosticSeverity.Error);
        var cell = script.GetCompilation();

        Assert.Equal(hint, KnownNames.Suggest(cell, error));
        Assert.EndsWith(hint, CompilerErrors.From(cell, [error])[0].Message);
        Assert.EndsWith(hint, BriefErrors.Of(cell, error));
    }

    [Fact]
    public void An_ambiguous_name_is_told_the_line_that_chooses_the_library()
    {
        const string Code = "using System.Diagnostics;\nusing Workbook.Sim;\nabstract class Server : Process;";
        var options = ScriptOptions.Default.AddReferences(typeof(Sim.Process).Assembly);
        var script = CSharpScript.Create(Code, options);
        var error = script.Compile(TestContext.Current.CancellationToken).Single(found => found.Id == "CS0104");

        var line = BriefErrors.Of(script.GetCompilation(), error).Split('`')[1];

        Assert.Empty(CSharpScript.Create($"{line}\n{Code}", options).Compile(TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("Wait();", true)]
    [InlineData("async Task Run() { await Wait(); Wait(); }", true)]
    [InlineData("void Receive() { Wait(); }", false)]
    [InlineData("async Task Run() { await Wait(); Action later = () => { Wait(); }; }", false)]
    public void Await_is_suggested_only_where_it_compiles(string code, bool canAwait)
    {
        var options = ScriptOptions.Default.AddImports("System", "System.Threading.Tasks");
        var script = CSharpScript.Create($"async Task Wait() => await Task.Yield();\n{code}", options);
        var warning = script.Compile(TestContext.Current.CancellationToken).Single(found => found.Id == "CS4014");

        Assert.Equal(canAwait, BriefErrors.Of(script.GetCompilation(), warning).Contains("'await'"));
    }
}
