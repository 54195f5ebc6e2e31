using System.CommandLine;
using Workbook.Site.Notebooks;
using Workbook.Site.Publishing;
using Workbook.Site.Running;

namespace Workbook.Cli.Commands;

/// <summary><c>workbook render</c>: runs the notebooks and publishes the course site.</summary>
internal static class RenderCommand
{
    private const string OldSiteKept = "The old site is unchanged. `workbook serve` shows the pages that failed.";

    private const string ExamplesReady = "The first page and its examples are ready: reload, and they are live.";

    private const int Failed = 1;
    private const int NotTried = 2;
    private const int Interrupted = 130;
    private const int MaxJobs = 256;

    private static readonly Option<string?> Output = new("--output", "-o")
    {
        Description = "The site's folder. Default: site in the course's folder.",
        HelpName = "DIR",
    };
    private static readonly Option<string[]> Only = new("--only")
    {
        Description = "Run only this notebook and keep the other pages. You can repeat this option.",
        HelpName = "NAME",
    };
    private static readonly Option<bool> NoCache = new("--no-cache")
    {
        Description = "Run every notebook again, even if it has not changed.",
    };

    private static readonly Option<bool> Strict = new("--strict")
    {
        Description = "Fail on every warning, such as a dead link. Use this before you publish.",
    };

    private static readonly Option<string?> Url = new("--url")
    {
        Description = "The site's public address, for link previews and the sitemap. Default: that in course.yml.",
        HelpName = "ADDRESS",
    };

    private static readonly Option<int> Jobs = new("--jobs", "-j")
    {
        Description = "How many notebooks run at once. Each needs a core and some memory.",
        HelpName = "N",
        DefaultValueFactory = _ => Parallelism.Jobs(),
    };

    private static readonly LimitOptions Limits = new();

    public static Command Create()
    {
        Jobs.Validators.Add(result =>
        {
            if (result is { Tokens: [{ Value: var text }] }
                && !(int.TryParse(text, out var number) && number is >= 1 and <= MaxJobs))
            {
                result.AddError($"--jobs takes a whole number from 1 to {MaxJobs}, not '{text}'.");
            }
        });
        var command = new Command(
            "render", "Run all notebooks and publish the course site. "
            + "Exit code: 0 nothing failed, 1 a cell or a page failed, or --strict met a warning, "
            + "2 the render could not start or write the site, 130 interrupted.")
        {
            CourseArgument.Folder, Output, Url, Only, NoCache, Strict, Jobs,
        };
        Limits.AddTo(command);
        command.SetAction(RenderAsync);
        return command;
    }

    private static async Task<int> RenderAsync(ParseResult arguments, CancellationToken cancellationToken)
    {
        // An interrupt is a cancellation only after the first await. Before that, it would end the
        // program at once.
        await Task.Yield();
        var interrupted = "Interrupted; the site is unchanged.";
        try
        {
            var options = Options(arguments) with
            {
                Reader = new WaitingReader(Invite)
                {
                    PlotsReady = page => RenderScreen.Say($"The five examples have their plots: open {page}"),
                    ExamplesReady = () => RenderScreen.Say(ExamplesReady),
                },
            };
            var renderer = new SiteRenderer(options);
            var result = await RenderScreen.ShowAsync(
                progress => renderer.RenderAsync(progress, cancellationToken));
            foreach (var line in result.PublishedFiles.Select(file => $"Also published: {file}").Concat(result.Notes))
                Console.WriteLine(RenderScreen.Harmless(line));
            foreach (var line in result.Warnings.Select(warning => $"Warning: {warning}").Concat(result.Failures))
                await Console.Error.WriteLineAsync(RenderScreen.Harmless(line));
            Console.WriteLine(result.KeptOldSite ? OldSiteKept : Path.Combine(result.Site, "index.html"));
            Console.WriteLine(result.Summary);
            return result.Failed == 0 ? 0 : Failed;
        }
        catch (Exception error) when (error is SiteException or EngineException)
        {
            await Console.Error.WriteLineAsync(error.Message);
            return NotTried;
        }
        catch (OperationCanceledException)
        {
            await Console.Error.WriteLineAsync(interrupted);
            return Interrupted;
        }

        void Invite(string page)
        {
            interrupted = "Interrupted; the site is unfinished. Render again to finish it.";
            RenderScreen.Say($"Open {page} now. Each lecture appears there as soon as it is ready.");
        }
    }

    private static RenderOptions Options(ParseResult arguments) => CourseArgument.Read(arguments) with
    {
        KeepsOldSiteOnFailure = true,
        IsStrict = arguments.GetValue(Strict),
        Output = arguments.GetValue(Output),
        Address = arguments.GetValue(Url) is { } url ? SiteAddress.Parse(url) : SiteAddress.Unknown,
        Only = arguments.GetValue(Only) ?? [],
        IgnoresCache = arguments.GetValue(NoCache),
        Jobs = arguments.GetValue(Jobs),
        Limits = Limits.Read(arguments),
    };
}
