using System.CommandLine;
using System.CommandLine.Parsing;
using Workbook.Cli.Grading;
using Workbook.Site.Notebooks;
using Workbook.Site.Running;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook grade WORK</c>: runs a lab's tests on a class, or on one student.</summary>
internal sealed class GradeCommand
{
    private const int Interrupted = 130;

    private readonly Argument<string> _work = new("work")
    {
        Description = "Your own notebook, .cs file or project, or the folder or archive of a class. "
            + "With --merge, the folder of the shards.",
    };

    private readonly Option<string> _lab = new("--lab")
    {
        Description = $"The lab: {GradedLabs.Names(GradedLabs.All)}. For one student's work, you can leave it out.",
        HelpName = "LAB",
    };

    private readonly Option<string[]> _parts = new("--part")
    {
        Description = "Grade only this part, such as 2A. Repeat the option for more parts.",
    };

    private readonly Option<string[]> _with = new("--with")
    {
        Description = "In labs 3 and 4, test the student's MyClerk or MyRaft instead of the library's.",
        HelpName = "CLASS",
    };

    private readonly Option<string[]> _points = new("--points")
    {
        Description = "Points for parts or tests, as in \"2A=20,TestFigure8=5\". Any other test has one point.",
        HelpName = "NAME=N",
    };

    private readonly Option<bool> _one = new("--one") { Description = "The folder or archive is one student's work." };

    private readonly Option<string> _gradescope = new("--gradescope")
    {
        Description = "Grade one student's work, and write Gradescope's results.json to this path.",
        HelpName = "FILE",
    };

    private readonly Option<int> _seeds = Number("--seeds", "Seeds per test.", most: 100_000, usual: 100);

    private readonly Option<TimeSpan> _runTime = new("--run-time")
    {
        Description = "The CPU time that a submission gets per test and seed.",
        HelpName = "TIME",
        CustomParser = LimitOptions.Time,
        DefaultValueFactory = _ => TimeSpan.FromSeconds(1),
    };

    private readonly Option<long?> _memory = new("--memory")
    {
        Description = "How much memory a submission may use: 512M, 2G. Default: 2G.",
        HelpName = "SIZE",
        CustomParser = result => LimitOptions.Size(result),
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

    private Option[] GradingOptions =>
        [_lab, _parts, _with, _seeds, _one, _gradescope, _runTime, _memory, _jobs, _shard, _isolated];

    internal static Command Create()
    {
        var grade = new GradeCommand();
        var command = new Command("grade",
            "Grade a lab: your own work, or a class. Exit code: 0 there are results, 2 there are none, 130 interrupted.")
        {
            grade._work,
        };
        foreach (var option in (Option[])[.. grade.GradingOptions, grade._points, grade._merge, grade._output])
            command.Add(option);
        command.SetAction(grade.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        // An interrupt is a cancellation only after the first await.
        await Task.Yield();
        var work = parsed.GetRequiredValue(_work);
        var isClass = false;
        try
        {
            if (parsed.GetValue(_merge))
            {
                Refuse(parsed, GradingOptions, "--merge takes its settings from the shards");
                WriteTable(parsed, ShardFile.Merge(work));
                return 0;
            }

            using var download = Download.Open(work, parsed.GetValue(_one) || IsGiven(parsed, _gradescope));
            isClass = !download.IsOneStudent;
            await (isClass ? GradeClassAsync(parsed, download, stop) : GradeOneAsync(parsed, download, stop));
            return 0;
        }
        catch (Exception error)
            when (error is SiteException or NotebookException or SubmissionException or IOException
                or UnauthorizedAccessException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return BadArguments.NotTried;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(
                isClass ? "Interrupted. Run the same command again, and it goes on where it was." : "Interrupted.");
            return Interrupted;
        }
    }

    private async Task GradeOneAsync(ParseResult parsed, Download download, CancellationToken stop)
    {
        Refuse(parsed, [_shard], "This is one student's work");
        var submission = download.Submissions[0];
        var lab = parsed.GetValue(_lab) is { } name ? GradedLabs.Named(name) : GradedLabs.Of(submission.Read().Files);
        var settings = Settings(parsed, lab);
        var points = PointsFor(parsed, settings);
        var sandbox = await SandboxAsync(parsed, warns: false);
        Console.WriteLine(settings.Scope());
        var result = await new Grader(settings, sandbox, progress: null).GradeAsync(submission, stop);
        var own = new OwnResult(settings, points, result.Work);
        foreach (var line in own.ForTerminal().Prepend("")) Console.WriteLine(line);
        if (parsed.GetValue(_gradescope) is { } path)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(path))!);
            await File.WriteAllTextAsync(path, own.ForGradescope(), stop);
        }

        if (IsGiven(parsed, _output)) WriteTable(parsed, new(new(1, 1), settings, "", [result]));
    }

    private async Task GradeClassAsync(ParseResult parsed, Download download, CancellationToken stop)
    {
        var (folder, output) = (parsed.GetRequiredValue(_work), parsed.GetRequiredValue(_output));
        var lab = parsed.GetValue(_lab) ?? throw new SiteException(
            "The lab is missing; name it, as in --lab 2, or add --one if this is one student's work.");
        if (WithSeparator(output).StartsWith(WithSeparator(folder), StringComparison.Ordinal))
            throw new SiteException($"{output} lies among the submissions; choose another folder with --output.");
        var shard = parsed.GetValue(_shard);
        if (shard is not null) Refuse(parsed, [_points], "The points are given to --merge, not to a shard");
        var settings = Settings(parsed, GradedLabs.Named(lab));
        var points = PointsFor(parsed, settings);
        var sandbox = await SandboxAsync(parsed, warns: true);
        // A folder that can't be made should stop the command now, not after hours of grading.
        Directory.CreateDirectory(output);
        foreach (var stray in download.Strays)
            Console.WriteLine($"{SubmissionProcess.Line(stray)} is skipped: it is no notebook, .cs file or archive.");
        var progress = new Progress(output);
        var results = await new Grader(settings, sandbox, progress)
            .GradeAsync(download.Submissions, shard ?? new(1, 1), parsed.GetValue(_jobs), Tell, stop);
        if (progress.Reused > 0) Console.WriteLine($"Results kept from an earlier run: {progress.Reused}.");
        if (shard is null) WriteTable(parsed, results);
        else Console.WriteLine($"Shard {shard} is in {results.Write(output)}.");

        void Tell(StudentResult result) => Console.WriteLine(string.Join(' ', ((string?[])
        [
            $"{SubmissionProcess.Line($"{result.Student}")}: {points.Score(result.Work)} points.",
            result.Work.Problem, .. result.Work.Notes,
        ]).OfType<string>()));
    }

    private void WriteTable(ParseResult parsed, ShardFile results)
    {
        var output = parsed.GetRequiredValue(_output);
        var book = new GradeBook(results.Settings, PointsFor(parsed, results.Settings), results.Students);
        var upload = book.Write(output) is { } system ? $" upload.csv is for {system}." : "";
        Console.WriteLine($"The table is in {Path.Combine(output, "index.html")} and grades.csv beside it.{upload}");
    }

    private GradeSettings Settings(ParseResult parsed, GradedLab lab) => new(
        lab.Name, GradedLabs.Parts(lab, parsed.GetValue(_parts) ?? [], parsed.GetValue(_with) ?? []),
        parsed.GetValue(_seeds), parsed.GetValue(_runTime), parsed.GetValue(_memory) ?? 2L << 30, GradedLabs.Build);

    private Points PointsFor(ParseResult parsed, GradeSettings settings) =>
        new(settings, parsed.GetValue(_points) ?? []);

    private async Task<Sandbox> SandboxAsync(ParseResult parsed, bool warns)
    {
        var sandbox = await Sandbox.FindAsync();
        if (sandbox.WhyNotIsolated is not { } why) return sandbox;
        var warning = $"The submissions can't be isolated on this machine ({why})";
        if (parsed.GetValue(_isolated)) throw new SiteException($"{warning}; grade them on another one.");
        if (warns) await Console.Error.WriteLineAsync($"{warning}, so only a check of their code protects your files.");
        return sandbox;
    }

    private static void Refuse(ParseResult parsed, Option[] options, string reason)
    {
        if (options.FirstOrDefault(option => IsGiven(parsed, option)) is { } extra)
            throw new SiteException($"{reason}; leave {extra.Name} out.");
    }

    private static bool IsGiven(ParseResult parsed, Option option) => parsed.GetResult(option) is { Implicit: false };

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
