using System.CommandLine;
using System.CommandLine.Parsing;
using Workbook.Cli.Grading;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook grade WORK</c>: runs a lab's tests on a class, or on one student.</summary>
internal sealed class GradeCommand
{
    private const long DefaultMemoryBytes = 2L * 1024 * 1024 * 1024;

    /// <summary>Gradescope kills a container at 768 MB, and the grader needs a part.</summary>
    private const long GradescopeMemoryBytes = 512L * 1024 * 1024;

    private static readonly TimeSpan DefaultRunTime = TimeSpan.FromSeconds(1);

    private readonly Argument<string> _workPath = new("work")
    {
        Description = "The work to grade: your own notebook, .cs file or project, or a folder or archive with the "
            + "submissions of a whole class. With --merge, this is the folder that holds the shards.",
    };

    private readonly Option<string> _lab = new("--lab")
    {
        Description = $"The lab to grade: {GradedLabs.JoinNames(GradedLabs.All)}. "
            + "You can leave this out when you grade one student's work.",
        HelpName = "LAB",
    };

    private readonly Option<string[]> _parts = new("--part")
    {
        Description = "Grade only this part, such as 2A. Repeat the option for more parts.",
    };

    private readonly Option<string[]> _optionalClasses = new("--with")
    {
        Description = "In labs 3 and 4, test the student's MyClerk or MyRaft instead of the library's.",
        HelpName = "CLASS",
    };

    private readonly Option<string[]> _points = new("--points")
    {
        Description = "How many points a part or a test is worth, as in \"2A=20,TestFigure8=5\". "
            + "Every other test is worth one point.",
        HelpName = "NAME=N",
    };

    private readonly Option<bool> _oneStudent =
        new("--one") { Description = "Treat the folder or archive as one student's work, not as a whole class." };

    private readonly Option<string> _gradescope = new("--gradescope")
    {
        Description = "Grade one student's work, and write Gradescope's results.json to this path.",
        HelpName = "FILE",
    };

    private readonly Option<int> _seeds = CreateIntOption(
        "--seeds", "How many seeds to run each test with.", max: 100_000, defaultValue: 100);

    private readonly Option<TimeSpan?> _runTime = new("--run-time")
    {
        Description = "How much CPU time a submission may use for one test with one seed. Default: 1s.",
        HelpName = "TIME",
        CustomParser = result => LimitOptions.ReadDuration(result),
    };

    private readonly Option<long?> _memory = new("--memory")
    {
        Description = "How much memory a submission may use, such as 512M or 2G. Default: 2G, or 512M "
            + "with --gradescope.",
        HelpName = "SIZE",
        CustomParser = result => LimitOptions.ReadMemorySize(result),
    };

    private readonly Option<int> _jobs = CreateIntOption(
        "--jobs", "How many submissions to grade at once.", max: 1024, defaultValue: Parallelism.ChooseJobCount());

    private readonly Option<Shard?> _shard = new("--shard")
    {
        Description = "Grade only one shard of the submissions. For example, 3/20 is the third of twenty shards. "
            + "Use --merge afterwards to combine them.",
        HelpName = "K/N",
        CustomParser = ReadShard,
    };

    private readonly Option<bool> _merge =
        new("--merge") { Description = "Combine the results of the shards in the folder into one table." };

    private readonly Option<bool> _noIsolation = new("--no-isolation")
    {
        Description = "Grade a class even if this machine can't isolate the submissions. "
            + "Only a check of their code then protects your files.",
    };

    private readonly Option<string> _encoding = new("--encoding")
    {
        Description = "The encoding of the names and files that aren't UTF-8, such as gbk or windows-1252.",
        HelpName = "NAME",
    };

    private readonly Option<string> _worksheet = new("--worksheet")
    {
        Description = "The assignment's grading worksheet from Moodle. A copy with the points becomes upload.csv.",
        HelpName = "FILE",
    };

    private readonly Option<string> _output = new("--output", "-o")
    {
        Description = "The folder for the results. By default, each lab has its own, such as grades/lab-2.",
        HelpName = "OUT",
    };

    private Option[] GradingOptions =>
    [
        _lab, _parts, _optionalClasses, _seeds, _oneStudent, _gradescope, _runTime, _memory, _jobs, _shard,
        _noIsolation,
    ];

    internal static Command Create()
    {
        var grade = new GradeCommand();
        var command = new Command("grade",
            "Grade your own solution to a lab, or the submissions of a whole class.")
        {
            grade._workPath,
        };
        Option[] options =
            [.. grade.GradingOptions, grade._encoding, grade._points, grade._worksheet, grade._merge, grade._output];
        foreach (var option in options) command.Add(option);
        command.SetAction(grade.RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken stop)
    {
        // The command-line library turns Ctrl-C into a cancellation only after the first await.
        await Task.Yield();
        var work = parsed.GetRequiredValue(_workPath);
        var isWholeClass = false;
        try
        {
            if (parsed.GetValue(_merge))
            {
                RejectOptions(parsed, GradingOptions, "--merge takes its settings from the shards");
                var results = ShardFile.Merge(work);
                WriteTable(parsed, results, ReadWorksheet(parsed, results.Settings));
                return 0;
            }

            var isOneStudent = parsed.GetValue(_oneStudent) || IsGiven(parsed, _gradescope);
            using var download = Download.Open(work, isOneStudent, ReadDecoder(parsed));
            isWholeClass = !download.IsOneStudent;
            if (!isWholeClass) return await GradeStudentAsync(parsed, download, stop);

            await GradeClassAsync(parsed, download, stop);
            return 0;
        }
        catch (Exception error)
            when (error is CommandException or NotebookException or SubmissionException or IOException
                or UnauthorizedAccessException or InvalidDataException or ProcessKilledException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return ExitCodes.CannotRun;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(isWholeClass
                ? "Interrupted. Run the same command again, and it goes on where it was."
                : "Interrupted.");
            return ExitCodes.Interrupted;
        }
    }

    private async Task<int> GradeStudentAsync(ParseResult parsed, Download download, CancellationToken stop)
    {
        RejectOptions(parsed, [_shard, _worksheet], "This is one student's work");
        if (parsed.GetValue(_output) is { } output) GradeBook.RefuseClassFolder(output);
        var submission = download.Submissions[0];
        var lab = parsed.GetValue(_lab) is { } name ? GradedLabs.GetByName(name) : DetectLab(submission.Read());
        var settings = ReadSettings(parsed, lab);
        var points = ReadPoints(parsed, settings);
        var sandbox = await Sandbox.FindAsync();
        using var gradescopeFile = OpenGradescopeFile(parsed);

        Console.WriteLine(settings.DescribeScope());
        var result = await new Grader(settings, sandbox, cache: null).GradeAsync(submission, stop);
        var report = new StudentReport(settings, points, result.Work);
        Console.WriteLine();
        foreach (var line in report.ToTerminalLines()) Console.WriteLine(line);

        // Gradescope would take any file for a grade.
        var isWritten = gradescopeFile is null
            || (!result.Work.IsUngraded && gradescopeFile.TryWrite(report.ToGradescopeJson()));
        if (IsGiven(parsed, _output))
            WriteTable(parsed, new ShardFile(Shard.WholeClass, settings, Submissions: "", [result]), worksheet: null);
        return isWritten ? 0 : ExitCodes.CannotRun;
    }

    private static GradedLab DetectLab(SubmittedWork work)
    {
        try
        {
            return GradedLabs.DetectLab(work.Files);
        }
        catch (Exception error)
            when (error is CommandException or NotebookException && work.EncodingProblem is not null)
        {
            throw new CommandException(SubmissionProcess.ToSafeLine($"{work.EncodingProblem} {error.Message}"), error);
        }
    }

    private ResultFile? OpenGradescopeFile(ParseResult parsed)
    {
        if (parsed.GetValue(_gradescope) is not { } path) return null;
        if (Path.GetDirectoryName(path) is { Length: > 0 } folder) Directory.CreateDirectory(folder);
        return ResultFile.Open(_gradescope.Name, path, historyPath: null, StudentReport.GradescopeHeader);
    }

    private string ChooseOutput(ParseResult parsed, string lab)
    {
        var output = parsed.GetValue(_output) ?? Path.Combine("grades", $"lab-{lab}");
        GradeBook.RefuseOtherLab(output, lab);
        return output;
    }

    private async Task GradeClassAsync(ParseResult parsed, Download download, CancellationToken stop)
    {
        var folder = parsed.GetRequiredValue(_workPath);
        var lab = parsed.GetValue(_lab) ?? throw new CommandException(
            "The lab is missing; name it, as in --lab 2, or add --one if this is one student's work.");
        var output = ChooseOutput(parsed, GradedLabs.GetByName(lab).Name);
        if (WithSeparator(output).StartsWith(WithSeparator(folder), StringComparison.Ordinal))
            throw new CommandException($"{output} lies among the submissions; choose another folder with --output.");

        var shard = parsed.GetValue(_shard);
        if (shard is not null)
            RejectOptions(parsed, [_points, _worksheet], "The points are given to --merge, not to a shard");
        var settings = ReadSettings(parsed, GradedLabs.GetByName(lab));
        var points = ReadPoints(parsed, settings);
        var worksheet = ReadWorksheet(parsed, settings);
        var sandbox = await FindSandboxForClassAsync(parsed);

        // A folder that can't be made should stop the command now, not after hours of grading.
        Directory.CreateDirectory(output);
        foreach (var stray in download.StrayFiles)
        {
            var name = SubmissionProcess.ToSafeLine(stray);
            Console.WriteLine($"{name} is skipped: it is no notebook, .cs file or archive.");
        }

        var cache = new ResultCache(output);
        var grader = new Grader(settings, sandbox, cache);
        var results = await grader.GradeShardAsync(
            download.Submissions, shard ?? Shard.WholeClass, parsed.GetValue(_jobs), PrintResult, stop);
        if (cache.ReusedCount > 0) Console.WriteLine($"Results kept from an earlier run: {cache.ReusedCount}.");

        if (shard is null)
        {
            WriteTable(parsed, results, worksheet);
        }
        else
        {
            var shardPath = results.Write(output, RenderScreen.PrintLine);
            Console.WriteLine($"Shard {shard} is in {shardPath}.");
        }

        void PrintResult(StudentResult result)
        {
            var student = SubmissionProcess.ToSafeLine(result.Student.ToString());
            List<string> sentences = [$"{student}: {points.DescribeTotal(result.Work)}."];
            if (result.Work.Problem is { } problem) sentences.Add(problem);
            sentences.AddRange(result.Work.Notes);
            Console.WriteLine(string.Join(' ', sentences));
        }
    }

    private void WriteTable(ParseResult parsed, ShardFile results, MoodleWorksheet? worksheet)
    {
        var output = ChooseOutput(parsed, results.Settings.Lab);
        var book = new GradeBook(results.Settings, ReadPoints(parsed, results.Settings), results.Students);
        var uploadRemarks = book.Write(output, worksheet, RenderScreen.PrintLine);

        Console.WriteLine($"The table is in {Path.Combine(output, "index.html")} and grades.csv beside it.");
        foreach (var remark in uploadRemarks) Console.WriteLine(remark);
    }

    private TextDecoder ReadDecoder(ParseResult parsed) => TextDecoder.ForEncoding(parsed.GetValue(_encoding));

    private MoodleWorksheet? ReadWorksheet(ParseResult parsed, GradeSettings settings)
    {
        if (parsed.GetValue(_worksheet) is not { } path) return null;

        var worksheet = MoodleWorksheet.Read(path, ReadDecoder(parsed));
        var possiblePoints = ReadPoints(parsed, settings).SumPossible();
        if (possiblePoints > worksheet.MaxGrade)
            throw new CommandException($"The tests are worth {Points.Format(possiblePoints)} points, but Moodle drops "
                + $"every grade above this assignment's {Points.Format(worksheet.MaxGrade)}; change --points.");
        return worksheet;
    }

    private GradeSettings ReadSettings(ParseResult parsed, GradedLab lab)
    {
        var parts = GradedLabs.SelectParts(lab, parsed.GetValue(_parts) ?? [], parsed.GetValue(_optionalClasses) ?? []);
        var defaultMemoryBytes = IsGiven(parsed, _gradescope) ? GradescopeMemoryBytes : DefaultMemoryBytes;
        var memoryBytes = parsed.GetValue(_memory) ?? defaultMemoryBytes;
        var runTime = parsed.GetValue(_runTime) ?? DefaultRunTime;
        return new(lab.Name, parts, parsed.GetValue(_seeds), runTime, memoryBytes, GradedLabs.BuildId);
    }

    private Points ReadPoints(ParseResult parsed, GradeSettings settings) =>
        new(settings, parsed.GetValue(_points) ?? []);

    private async Task<Sandbox> FindSandboxForClassAsync(ParseResult parsed)
    {
        var sandbox = await Sandbox.FindAsync();
        if (sandbox.WhyNotIsolated is not { } reason) return sandbox;
        var warning = $"The submissions can't be isolated on this machine ({reason})";
        if (!parsed.GetValue(_noIsolation))
            throw new CommandException($"{warning}; grade them on another one, add --no-isolation if you trust them, "
                + "or add --one if this is one student's work.");

        await Console.Error.WriteLineAsync($"{warning}, so only a check of their code protects your files.");
        return sandbox;
    }

    private static void RejectOptions(ParseResult parsed, Option[] options, string reason)
    {
        if (options.FirstOrDefault(option => IsGiven(parsed, option)) is { } givenOption)
            throw new CommandException($"{reason}; leave {givenOption.Name} out.");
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

    private static Option<int> CreateIntOption(string name, string description, int max, int defaultValue) => new(name)
    {
        Description = description,
        HelpName = "N",
        DefaultValueFactory = _ => defaultValue,
        CustomParser = result => NumberOptions.Read(result, min: 1, max),
    };
}
