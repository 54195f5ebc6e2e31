using Workbook.Site.Tests.Publishing;
using Workbook.Site.Tests.Running;
using Xunit;
using static Workbook.Site.Tests.Pages.Samples;

namespace Workbook.Site.Tests.Serving;

/// <summary>The program <c>workbook serve</c>, started and ended as a reader does it.</summary>
[Slow]
public sealed class ServeCommandTests : IDisposable
{
    private readonly SmallRepository _repository = new();

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task The_server_runs_until_it_is_interrupted()
    {
        Assert.SkipUnless(OperatingSystem.IsLinux(), "Signals are sent with a program that is on Linux.");
        _repository.Add("01-real", (Text("# Real"), null), (Code("sum", "Enumerable.Range(1, 100).Sum()"), null));
        using var program = CommandLine.Start(_repository.Root, "", "serve", "--port", "0");
        var errors = program.StandardError.ReadToEndAsync();

        var address = (await program.StandardOutput.ReadLineAsync())!.Split(' ')[0];
        Assert.StartsWith("01-real  1 cell, ", await program.StandardOutput.ReadLineAsync());
        Assert.Equal("1 notebook, 1 cell, 0 failed", await program.StandardOutput.ReadLineAsync());
        using var browser = new HttpClient();
        Assert.Contains("5050", await browser.GetStringAsync($"{address}01-real.html"));

        CommandLine.Signal(program, "INT");
        await program.WaitForExitAsync();
        Assert.Equal((0, ""), (program.ExitCode, await errors));
    }

    [Fact]
    public async Task A_served_cell_keeps_to_the_given_time_limit()
    {
        _repository.Add("01-slow", (Code("slow", "System.Threading.Thread.Sleep(50_000);"), null));
        using var program = CommandLine.Start(_repository.Root, "", "serve", "--port", "0", "--timeout", "1s");

        var firstError = await program.StandardError.ReadLineAsync();
        program.Kill(entireProcessTree: true);
        await program.WaitForExitAsync();

        Assert.Contains("01-slow.ipynb, cell 1", firstError);
    }

    [Theory]
    [InlineData("--port takes a whole number from 0 to 65535, not '70000'.", "--port", "70000")]
    [InlineData("There are no notebooks in", "--port", "0")]
    public async Task A_failure_to_serve_is_reported(string sentence, params string[] arguments)
    {
        File.Delete(Path.Combine(_repository.Root, "Workbook.sln"));

        var (exitCode, _, errors) = await CommandLine.RunAsync(_repository.Root, ["serve", .. arguments]);

        Assert.NotEqual(0, exitCode);
        Assert.Contains(sentence, errors);
    }
}
