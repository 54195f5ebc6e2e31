using System.Diagnostics;
using System.Text;
using Workbook.MapReduce;
using Workbook.Tests.Conventions;

namespace Workbook.Tests.MapReduce.Live;

/// <summary><c>node map</c> and <c>node reduce</c> in a shell, and under a real Spark.</summary>
[Slow]
public sealed class StreamingCommandTests : IDisposable
{
    private readonly MapReduceInputs.Folder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task The_pipeline_of_the_guide_counts_as_our_engine_does()
    {
        var (code, output, errors) = await Shell(Block("MapReduce", "sh", "LC_ALL=C sort"));
        Assert.Equal((0, ""), (code, errors));
        Assert.Equal(HarbourCounts(), output.Split('\n')[..^1]);
    }

    [Fact]
    public async Task The_PowerShell_form_of_that_pipeline_counts_the_same()
    {
        var program = OperatingSystem.IsWindows() ? "powershell" : "pwsh";
        // Wine has a program of that name, which does nothing.
        var (_, found, _) = OperatingSystem.IsWindows()
            ? await Run(program, "-NoProfile", "1")
            : await Shell("command -v pwsh");
        Assert.SkipWhen(found.Length == 0, "There is no PowerShell on the PATH; install it.");
        var script = Convert.ToBase64String(Encoding.Unicode.GetBytes(Block("MapReduce", "powershell", "reduce")));

        var (code, output, errors) = await Run(program, "-NoProfile", "-EncodedCommand", script);

        Assert.True(code == 0, errors);
        Assert.Equal(HarbourCounts(), output.ReplaceLineEndings("\n").Split('\n')[..^1]);
    }

    [Fact]
    public async Task A_real_Spark_runs_the_script_of_the_guide_and_counts_as_our_engine_does()
    {
        Assert.SkipWhen(
            (await Shell("command -v spark-submit")).Code != 0,
            "There is no spark-submit on the PATH; lecture 15 says how to get Spark.");
        _folder.Write("count.py", Block("Spark", "python", "pipe"));
        foreach (var name in new[] { "lib", "data" })
            Directory.CreateSymbolicLink(Path.Combine(_folder.Path, name), Repository.FullPath(name));

        var (code, _, errors) = await Shell($"cd {Quoted(_folder.Path)}\n{Block("Spark", "sh", "spark-submit")}");

        Assert.True(code == 0, errors);
        var parts = Directory.GetFiles(Path.Combine(_folder.Path, "counts"), "part-*");
        Assert.Equal(4, parts.Length);
        Assert.Equal(HarbourCounts(), parts.SelectMany(File.ReadLines).Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task Map_takes_the_name_from_Hadoop_or_from_its_arguments_and_appends_to_a_shared_file()
    {
        _folder.Write("named", "pepper\n");
        var run = await Shell($$"""
            cd {{Quoted(_folder.Path)}}
            {
                echo salt | mapreduce_map_input_file=hdfs:/1871.txt dotnet "$program" node map --app indexer
                workbook node map --app indexer named
            } > pairs
            cat pairs
            """);
        Assert.Equal((0, "salt\thdfs:/1871.txt\npepper\tnamed\n", ""), run);
    }

    [Fact]
    public async Task Map_decodes_files_and_standard_input_or_names_its_option()
    {
        _folder.Write("old.txt", Encoding.Latin1.GetBytes("café"));
        var (code, output, errors) = await Shell($"""
            cd {Quoted(_folder.Path)}
            workbook node map --app indexer '*.txt' --encoding windows-1252
            echo salt | gzip | workbook node map --app indexer
            workbook node map --app indexer < old.txt
            """);
        Assert.Equal((1, "café\told.txt\nsalt\tstdin\n"), (code, output));
        Assert.Matches("^Line 1 of stdin is not UTF-8: .* --encoding .*$", errors);
    }

    [Fact]
    public async Task Map_runs_a_job_from_another_library() => Assert.Equal(
        (0, "4\t1\n", ""),
        await Shell(
            "echo salt | workbook node map --app line-lengths --apps-from "
            + Quoted(typeof(OwnJobs).Assembly.Location)));

    [Fact]
    public async Task Map_ends_quietly_when_the_pipe_is_closed() => Assert.Equal(
        (0, "salt\tstdin\n", "141\n"),
        await Shell("""
            yes salt 2>/dev/null | head -n 5000000 2>/dev/null |
                { workbook node map --app indexer; echo $? >&2; } | head -n 1
            """));

    [Fact]
    public async Task Unsorted_input_ends_reduce_with_one_sentence()
    {
        var (code, output, errors) = await Shell(@"printf 'b\t1\na\t1\n' | workbook node reduce --app wc");
        Assert.Equal((1, ""), (code, output));
        Assert.StartsWith("The input is not sorted", Assert.Single(errors.TrimEnd().Split('\n')));
    }

    /// <summary>The one block of code in a system's README that contains the given words.</summary>
    private static string Block(string system, string language, string words) =>
        Repository.Text($"lib/Workbook/Systems/{system}/README.md").Split("```")
            .Single(block => block.StartsWith($"{language}\n", StringComparison.Ordinal) && block.Contains(words))
            [language.Length..];

    private static IEnumerable<string> HarbourCounts() => Jobs.WordCount
        .RunSequentially(Repository.Under("data/harbour", ".txt")
            .Select(file => MapReduceInputs.Input(file, Repository.Text(file))))
        .Lines().Select(line => line.Replace(' ', '\t'));

    private static string Quoted(string path) => $"'{path.Replace("'", @"'\''")}'";

    private static Task<(int Code, string Output, string Errors)> Shell(string script)
    {
        Assert.SkipWhen(OperatingSystem.IsWindows(), "These commands need a Unix shell.");
        return Run("sh", "-c", $"workbook() {{ dotnet \"$program\" \"$@\"; }}\n{script}");
    }

    private static async Task<(int Code, string Output, string Errors)> Run(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = Repository.Root,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["program"] = Repository.Program },
        };
        using var shell = Process.Start(start)!;
        var (output, errors) = (shell.StandardOutput.ReadToEndAsync(), shell.StandardError.ReadToEndAsync());
        await shell.WaitForExitAsync();
        return (shell.ExitCode, await output, await errors);
    }
}
