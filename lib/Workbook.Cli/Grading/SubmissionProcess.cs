using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Workbook.Site.Running;
using Workbook.Site.Running.Host;

namespace Workbook.Cli.Grading;

/// <summary>
/// A submission's process, seen from the grader: its limits, its reports and its end. Nothing that
/// the process sends can harm the grader.
/// </summary>
internal sealed class SubmissionProcess : IAsyncDisposable
{
    private const int MaxPrograms = 16;
    private const int LongestSentence = 400;
    private const string Tampered = "The submission wrote into the grader's own reports, so none of its results count.";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongestFarewell = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Code that only waits uses no CPU time, so it needs a limit in real time.
    /// </summary>
    private static readonly TimeSpan LongestIdle = TimeSpan.FromMinutes(2);

    private readonly GradeRequest _request;
    private readonly Process _process;
    private readonly Stream _reports;
    private readonly NativeOutput _errors;
    private readonly RunLimits _limits;
    private readonly CancellationToken _exceeded;
    private bool _hasDied;

    private SubmissionProcess(Sandbox sandbox, GradeRequest request, CancellationToken stop)
    {
        var options = new RunOptions
        {
            MemoryLimitBytes = request.Settings.MemoryBytes,
            ProgramLimit = MaxPrograms,
            CellTimeout = Timeout.InfiniteTimeSpan,
        };
        _request = request;
        _process = Process.Start(sandbox.StartInfo(options))!;
        _reports = new BufferedStream(_process.StandardOutput.BaseStream);
        _errors = new NativeOutput(_process.StandardError.BaseStream, Guid.NewGuid().ToString(), _ => { });
        _limits = new RunLimits(() => ProcessTree.Of(_process), options, stop);
        _exceeded = _limits.ForCell();
    }

    /// <summary>Tests one copy. Whatever it does, there is a result.</summary>
    /// <param name="request">The submission, and the copy's number.</param>
    /// <param name="toBeat">The tests stop when no more than this many can pass.</param>
    /// <param name="sandbox">Starts the process.</param>
    /// <param name="stop">Ends the process.</param>
    /// <returns>The result, and the places of all copies.</returns>
    internal static async Task<(WorkResult Result, IReadOnlyList<string> Copies)> GradeAsync(
        GradeRequest request, int toBeat, Sandbox sandbox, CancellationToken stop)
    {
        var result = new WorkResult([], null, null, []);
        var settings = request.Settings;
        IReadOnlyList<string> copies = [];
        await using var process = new SubmissionProcess(sandbox, request, stop);
        try
        {
            await process.AskAsync();
            copies = (await process.CheckedAsync(null)).Lines ?? [];
            result = result with { Notes = (await process.CheckedAsync(null)).Lines ?? [] };
            foreach (var part in settings.Parts)
            {
                if (settings.Tests().Count() - result.Tests.Count + result.Passed(settings) <= toBeat) break;
                var report = await process.CheckedAsync(part);
                result = result with { Tests = [.. result.Tests, .. report.Tests], Rule = report.Rule };
            }

            return (result, copies);
        }
        catch (SubmissionException error)
        {
            return (result with { Problem = error.Message, IsDoubtful = process._hasDied }, copies);
        }
        catch (InvalidDataException)
        {
            return (new WorkResult([], null, Tampered, []), []);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _limits.Dispose();
        var tree = ProcessTree.Of(_process);
        tree.Kill();
        OwnProcessGroup.End(_process.Id);
        if (OperatingSystem.IsLinux()) _process.Kill();
        else ProcessTree.End(_process);
        await _process.WaitForExitAsync();
        await tree.WaitForExitAsync();
        _process.StandardInput.BaseStream.Dispose();
        _process.StandardOutput.Dispose();
        _process.StandardError.Dispose();
        _process.Dispose();
    }

    /// <summary>
    /// One line of limited length, without characters that would steer a terminal or reverse the
    /// text behind them.
    /// </summary>
    internal static string Line(string text) =>
        string.Concat(text.EnumerateRunes().Take(LongestSentence)
            .Select(letter => Steers(letter) ? " " : letter.ToString()))
        + (text.EnumerateRunes().Skip(LongestSentence).Any() ? "…" : "");

    private static bool Steers(Rune letter) =>
        Rune.IsControl(letter) || letter.Value is (>= 0x2028 and <= 0x202e) or (>= 0x2066 and <= 0x2069);

    private async Task AskAsync()
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(
                JsonSerializer.Serialize(_request, GradeJson.Default.GradeRequest));
        }
        catch (IOException)
        {
            // The process has died, and the end of its reports will show that.
        }
    }

    private async Task<GradeReport> CheckedAsync(GradedPart? part)
    {
        var report = await NextAsync(part);
        if (report.Problem is { } problem) throw new SubmissionException(problem);
        return report.Tests.Select(test => test?.Name).SequenceEqual(part?.Tests ?? [])
            && report.Tests.All(test => test.Part == part?.Name)
            ? report
            : throw new InvalidDataException();
    }

    /// <summary>Waits for the report on a part, or on compiling when the part is null.</summary>
    private async Task<GradeReport> NextAsync(GradedPart? part)
    {
        var where = part is null ? "while it was compiled" : $"in part {part.Name}";
        var allowed = _request.Settings.TimeFor(part);
        var reading = Task.Factory.StartNew(() => ReportLines.Read(_reports), TaskCreationOptions.LongRunning);
        var start = ProcessTree.Of(_process).CpuTime();
        var progress = start;
        var idle = TimeSpan.Zero;
        while (await Task.WhenAny(reading, Task.Delay(PollInterval)) != reading)
        {
            RefuseExcess(where);
            var used = ProcessTree.Of(_process).CpuTime();
            if (used - start > allowed)
                throw new SubmissionException(
                    $"The submission was stopped {where}: it used more than {Durations.Seconds(allowed)} of CPU time.");
            (progress, idle) = used - progress > LongestIdle / 100 ? (used, default) : (progress, idle + PollInterval);
            if (idle > LongestIdle)
                throw new SubmissionException($"The submission was stopped {where}: it waits and never goes on.");
        }

        return await reading ?? throw await DeathAsync(where);
    }

    private void RefuseExcess(string where)
    {
        _limits.Stop.ThrowIfCancellationRequested();
        if (!_exceeded.IsCancellationRequested) return;
        throw _limits.Verdict()?.Name == "ProgramLimit"
            ? new SubmissionException($"The submission was stopped {where}: it started too many programs.")
            : OutOfMemory(where);
    }

    private async Task<SubmissionException> DeathAsync(string where)
    {
        await Task.WhenAny(Task.WhenAll(_process.WaitForExitAsync(), _errors.Ended), Task.Delay(LongestFarewell));
        RefuseExcess(where);
        var exitCode = _process.HasExited ? _process.ExitCode : 0;
        _hasDied = exitCode != SubmissionProgram.OutOfMemory;
        var death = ProcessDeath.Explain(null, exitCode, _errors.Ended.IsCompleted ? _errors.LastOutput : "");
        return death.Name switch
        {
            _ when exitCode == SubmissionProgram.OutOfMemory => OutOfMemory(where),
            "OutOfMemory" => OutOfMemory(where),
            "StackOverflow" or "Crash" =>
                new($"The submission crashed {where}: {char.ToLowerInvariant(death.Message[0])}{death.Message[1..]}"),
            _ => new($"The submission's process ended {where}, before the tests were over."),
        };
    }

    private SubmissionException OutOfMemory(string where) => new(
        $"The submission was stopped {where}: it used more than {ByteSize.Text(_request.Settings.MemoryBytes)} of memory.");
}
