using System.CommandLine;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Running;
using Workbook.Site.Publishing;
using Workbook.Site.Standalone;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook render</c>: makes a course's site, or one file per notebook.</summary>
internal static class RenderCommand
{
    private const string OldSiteKept = "The old site is unchanged, so it still has what you have withdrawn since. "
        + "`workbook serve` shows the pages that failed.";

    private const string ExamplesReady = "The first page and its examples are ready: reload, and they are live.";

    private const int MaxJobs = 256;

    private static readonly CourseArgument Course = new(acceptsFile: true);

    private static readonly Option<string?> Output = new("--output", "-o")
    {
        Description = "The folder to write to, or NAME.html for one file. "
            + "Default: site in a course's folder, or a file's own folder.",
        HelpName = "DIR",
    };
    private static readonly Option<string[]> Only = new("--only")
    {
        Description = "Run only this page and those that have changed. You can repeat this option.",
        HelpName = "NAME",
    };
    private static readonly Option<bool> NoCache = new("--no-cache")
    {
        Description = "Run our lectures again, even if they have not changed.",
    };

    private static readonly Option<bool> Solutions = new("--solutions")
    {
        Description = "Keep the solutions in the page of a file. A course decides that in course.yml.",
    };

    private static readonly Option<bool> Strict = new("--strict")
    {
        Description = "Treat warnings as failures. Use it before publishing.",
    };

    private static readonly Option<string?> Url = new("--url")
    {
        Description = "The site's public address, for link previews and the sitemap. Default: the one in course.yml.",
        HelpName = "ADDRESS",
    };

    private static readonly Option<int> Jobs = new("--jobs", "-j")
    {
        Description = "How many notebooks to run at once. Each one needs a core and some memory.",
        HelpName = "N",
        DefaultValueFactory = _ => Parallelism.ChooseJobCount(),
        CustomParser = result => NumberOptions.Read(result, min: 1, MaxJobs),
    };

    private static readonly LimitOptions Limits = new();

    public static Command Create()
    {
        var command = new Command("render", "Run a course or single notebooks, and turn them into web pages.")
        {
            Course.Argument, Output, Url, Only, NoCache, Solutions, Strict, Jobs,
        };
        Limits.AddTo(command);
        command.SetAction(RenderAsync);
        return command;
    }

    private static async Task<int> RenderAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        // The command-line library turns Ctrl-C into a cancellation only after the first await.
        // Before that, Ctrl-C would end the program at once.
        await Task.Yield();
        var interruptMessage = "Interrupted; the site is unchanged.";
        try
        {
            if (Course.ReadFiles(arguments) is [_, ..] files)
            {
                interruptMessage = "Interrupted; each page is either finished or unchanged.";
                return await RenderFilesAsync(files, arguments, cancellationToken);
            }

            var options = ReadOptions(arguments);
            var reader = new WaitingReader(AnnounceFirstPage)
            {
                PlotsReady = page => RenderScreen.PrintLine($"The five examples have their plots: open {page}"),
                ExamplesReady = () => RenderScreen.PrintLine(ExamplesReady),
            };
            var renderer = new SiteRenderer(options with { Reader = reader });
            var result = await RenderScreen.ShowAsync(
                progress => renderer.RenderAsync(progress, cancellationToken));
            PrintResult(result);
            return result.Failed == 0 ? 0 : ExitCodes.Failed;
        }
        catch (Exception error) when (error is CommandException or EngineException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return ExitCodes.CannotRun;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(interruptMessage);
            return ExitCodes.Interrupted;
        }

        void AnnounceFirstPage(string page)
        {
            interruptMessage = "Interrupted; the site is unfinished. Render again to finish it.";
            RenderScreen.PrintLine($"Open {page} now. Each lecture appears there as soon as it is ready.");
        }
    }

    private static Task<int> RenderFilesAsync(string[] files, ParseResult arguments, CancellationToken token)
    {
        foreach (var option in (Option[])[Only, Url])
        {
            if (arguments.GetResult(option) is not null)
                throw new CommandException($"{option.Name} is for a course; leave it out, or name a course's folder.");
        }

        return FileRender.RunAsync(files, ApplyArguments, token);

        StandaloneOptions ApplyArguments(StandaloneOptions options) => options with
        {
            Output = arguments.GetValue(Output),
            PublishesSolutions = arguments.GetValue(Solutions),
            IsStrict = arguments.GetValue(Strict),
            Limits = Limits.Read(arguments),
            ReportSetAside = RenderScreen.PrintLine,
        };
    }

    private static void PrintResult(RenderResult result)
    {
        var published = result.PublishedFiles.Select(file => $"Also published: {file}");
        RenderScreen.PrintRemarks(published.Concat(result.Notes), result.Warnings, result.Failures);
        if (result.KeptOldSite) Console.WriteLine(OldSiteKept);
        else Console.WriteLine(result.StartPage);
        Console.WriteLine(result.Summary);
    }

    private static RenderOptions ReadOptions(ParseResult arguments)
    {
        if (arguments.GetValue(Solutions))
            throw new CommandException("--solutions is for files; a course needs “solutions: true” in course.yml.");

        var only = arguments.GetValue(Only) ?? [];
        if (only.Length > 0 && arguments.GetValue(Strict))
            throw new CommandException("--strict checks the whole site, but --only keeps old results; leave one out.");

        var options = Course.Read(arguments);
        return options with
        {
            KeepsOldSiteOnFailure = true,
            IsStrict = arguments.GetValue(Strict),
            Output = arguments.GetValue(Output),
            Address = arguments.GetValue(Url) is { } url ? SiteAddress.Parse(url) : SiteAddress.Unknown,
            Only = only,
            IgnoresCache = arguments.GetValue(NoCache),
            Jobs = arguments.GetValue(Jobs),
            Limits = Limits.Read(arguments),
        };
    }
}
