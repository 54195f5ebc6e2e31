using Workbook.Draw;
using Workbook.GoLab.Tests;
using Workbook.Tests.Conventions;

[assembly: AssemblyFixture(typeof(Sample))]

namespace Workbook.GoLab.Tests;

/// <summary>Our own Go Raft in a folder with an odd name. It is compiled once.</summary>
public sealed class Sample : IDisposable
{
    private const string Source = "tests/Workbook.GoLab.Tests/sample";

    private readonly string _scratch = Directory.CreateTempSubdirectory("O'Brien 课程 ").FullName;
    private readonly Wasmtime.Module _module;

    public Sample()
    {
        (Folder, Cache) = (Copy(text => text), NewFolder());
        _module = GoBuild.Compile(GoBuild.FindRaft(Folder), new GoCache(Cache), TextWriter.Null);
    }

    public string Folder { get; }

    public string Cache { get; }

    /// <summary>The line of <c>variants.go</c> that has this comment.</summary>
    public static string LineOf(string comment) => "variants.go:"
        + Repository.Lines($"{Source}/raft1/variants.go").Single(line => line.Text.EndsWith($"// {comment}")).Number;

    public string NewFolder() => Directory.CreateDirectory(Path.Combine(_scratch, $"{Guid.NewGuid():n}")).FullName;

    /// <summary>Copies the sample, with an edit of each file's name and text.</summary>
    public string Copy(Func<string, string> edit)
    {
        var folder = NewFolder();
        foreach (var file in Repository.Under(Source, ".go", ".mod"))
        {
            var copy = Path.Combine(folder, "src", edit(file[(Source.Length + 1)..]));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.WriteAllText(copy, edit(Repository.Text(file)));
        }

        return folder;
    }

    /// <summary>Runs tests on a variant, without a call of Go.</summary>
    public (int ExitCode, string Output) Play(string variant, int seeds, params string[] tests)
    {
        using var output = new StringWriter();
        var report = new GoReport(output, new GoCache(NewFolder()), "workbook-go");
        var exitCode = GoSuite.Run(new(_module, [$"VARIANT={variant}"]), GoSuite.ChooseTests(tests), 0, seeds, report);
        return (exitCode, $"{output}");
    }

    /// <summary>The replay of a test on a variant, with seed 0.</summary>
    public Replay Record(string variant, string test) =>
        new GoRun(new(_module, [$"VARIANT={variant}"]), test, seed: 0).Play(isRecorded: true).Replay();

    /// <summary>Runs the whole command in this process.</summary>
    public (int ExitCode, string Output, string Errors) Command(params string[] arguments)
    {
        using StringWriter output = new(), errors = new();
        return (GoCommand.Run([.. arguments, "--cache", Cache], output, errors), $"{output}", $"{errors}");
    }

    public void Dispose()
    {
        _module.Dispose();
        Directory.Delete(_scratch, recursive: true);
    }
}
