using System.CommandLine;
using System.CommandLine.Parsing;
using Workbook.Cli.Grading;
using Workbook.Site.Notebooks;
using Workbook.Site.Running;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook grade FOLDER</c>: runs a lab's tests on everybody's submission.</summary>
internal sealed class GradeCommand
{
    private const int Interrupted = 130;

    private readonly Argument<string> _folder = new("folder")
    {
        Description = "Holds one notebook, .cs file or folder per student. With --merge, it holds the shards.",
    };

    private readonly Option<int> _lab = Number("--lab", "The lab, 1 to 4.", most: 4);

    private readonly Option<string[]> _parts = new("--part")
    {
        Description = "Grade only this part, such as 2A. Repeat the option for more parts.",
    };

    private readonly Option<string[]> _with = new Option<string[]>("--with")
    {
        Description = "In labs 3 and 4, test this class of the student's, too, instead of the library's.",
    }.AcceptOnlyFromAmong(GradedLabs.Optional);

    private readonly Option<int> _seeds = Number("--seeds", "Seeds per test.", most: 100_000, usual: 100);

    private readonly Option<TimeSpan> _runTime = new("--run-time")
    {
        Description = "The processor time that a submission gets per test and seed.",
        HelpName = "TIME",
        CustomParser = LimitOptions.Time,
        DefaultValueFactory = _ => TimeSpan.FromSeconds(1),
    };

    private readonly Option<long> _memory = new("--memory")
    {
        Description = "How much memory a submission may use: 512M, 2G.",
        HelpName = "SIZE",
        CustomParser = LimitOptions.Size,
        DefaultValueFactory = _ => 2L << 30,
    };

    private readonly Option<int> _jobs = Number(
        "--jobs", "How many submissions run at once.", most: 1024, usual: Parallelism.Jobs());

    private readonly Option<Shard?> _shard = new("--shard")
    {
        Description = "Grade only a share of the submissions, such as 3/20, for a later --merge.",
        HelpName = "K/N",
        CustomParser = ReadShard,
    };

    private readonly Option<bool> _merge = new("--merge") { Description = "Put the shards in the folder together." };

    private readonly Option<bool> _isolated =
        new("--require-isolation") { Description = "Grade nothing if the submissions can't be isolated." };

    private readonly Option<string> _output = new("--output", "-o")
    {
        Description = "The folder for the results.",
        HelpName = "OUT",
        DefaultValueFactory = _ => "grades",
    };

    private Option[] GradingOptions => [_lab, _parts, _with, _seeds, _runTime, _memory, _jobs, _shard, _isolated];

    internal static Command Create()
    {
        var grade = new GradeCommand();
        var command = new Command("grade",
            "Grade a lab: one table, and a page per student. Exit code: 0 the results are written, 2 they are not, 130 interrupted.")
        {
            grade._folder,
        };
        foreach (var option in (Option[])[.. grade.GradingOptions, grade._merge, grade._output]) command.Add(option);
        command.SetAction(grade.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        // An interrupt is a cancellation only after the first await.
        await Task.Yield();
        var (folder, output) = (parsed.GetRequiredValue(_folder), parsed.GetRequiredValue(_output));
        try
        {
            var results = parsed.GetValue(_merge)
                ? Merge(parsed, folder)
                : await GradeAsync(parsed, folder, output, stop);
            if (parsed.GetValue(_shard) is not null)
            {
                Console.WriteLine($"Shard {results.Shard} is in {results.Write(output)}.");
                return 0;
            }

            new GradeBook(results.Settings, results.Students).Write(output);
            Console.WriteLine($"The table is in {Path.Combine(output, "index.html")} and grades.csv beside it.");
            return 0;
        }
        catch (Exception error) when (error is SiteException or IOException or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return BadArguments.NotTried;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync("Interrupted; no results were written.");
            return Interrupted;
        }
    }

    private ShardFile Merge(ParseResult parsed, string folder) =>
        GradingOptions.FirstOrDefault(option => parsed.GetResult(option) is { Implicit: false }) is { } extra
            ? throw new SiteException($"--merge takes its settings from the shards; leave {extra.Name} out.")
            : ShardFile.Merge(folder);

    private async Task<ShardFile> GradeAsync(ParseResult parsed, string folder, string output, CancellationToken stop)
    {
        var lab = parsed.GetValue(_lab);
        if (lab == 0) throw new SiteException("The lab is missing; name it, as in --lab 2.");
        if (WithSeparator(output).StartsWith(WithSeparator(folder), StringComparison.Ordinal))
            throw new SiteException($"{output} lies among the submissions; choose another folder with --output.");
        var parts = GradedLabs.Parts(lab, parsed.GetValue(_parts) ?? [], parsed.GetValue(_with) ?? []);
        var (seeds, runTime, memory) = (parsed.GetValue(_seeds), parsed.GetValue(_runTime), parsed.GetValue(_memory));
        var grader = new Grader(folder, new GradeSettings(lab, parts, seeds, runTime, memory, GradedLabs.Build));
        var sandbox = await Sandbox.FindAsync();
        if (sandbox.WhyNotIsolated is { } why)
        {
            var warning = $"The submissions can't be isolated on this machine ({why})";
            if (parsed.GetValue(_isolated)) throw new SiteException($"{warning}; grade them on another one.");
            await Console.Error.WriteLineAsync($"{warning}, so only a check of their code protects your files.");
        }

        // A folder that can't be made should stop the command now, not after hours of grading.
        Directory.CreateDirectory(output);
        var shard = parsed.GetValue(_shard) ?? new Shard(1, 1);
        return await grader.GradeAsync(shard, sandbox, parsed.GetValue(_jobs), Console.WriteLine, stop);
    }

    private static string WithSeparator(string folder) =>
        Path.GetFullPath(folder).TrimEnd(Path.DirectorySeparatorChar) + Path.DirectorySeparatorChar;

    private static Shard? ReadShard(ArgumentResult result)
    {
        var shard = Shard.Parse(result.Tokens[0].Value);
        if (shard is null)
            result.AddError($"--shard takes a share such as 3/20, counted from 1, not '{result.Tokens[0].Value}'.");
        return shard;
    }

    private static Option<int> Number(string name, string description, int most, int? usual = null) => new(name)
    {
        Description = description,
        HelpName = "N",
        DefaultValueFactory = usual is { } number ? _ => number : null,
        CustomParser = result =>
        {
            if (int.TryParse(result.Tokens[0].Value, out var value) && value >= 1 && value <= most) return value;
            result.AddError($"{name} takes a number from 1 to {most}, not '{result.Tokens[0].Value}'.");
            return 0;
        },
    };
}
