using System.Diagnostics;
using System.Text;
using System.Text.Json;
using Workbook.Kernel.Running;
using Workbook.Kernel.Running.Host;

namespace Workbook.Cli.Grading;

/// <summary>
/// A submission's process, seen from the grader: its limits, its reports and its end. Nothing that
/// the process sends can harm the grader.
/// </summary>
internal sealed class SubmissionProcess : IAsyncDisposable
{
    private const int MaxPrograms = 16;
    private const int MaxLineLength = 400;

    /// <summary>128 plus SIGSEGV, as after a stack overflow in native code.</summary>
    private const int InvalidAccessExitCode = 139;

    private const string TamperingMessage =
        "The submission wrote into the grader's own reports, so none of its results count.";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan ExitTimeout = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Code that only waits uses no CPU time, so it needs a limit in real time.
    /// </summary>
    private static readonly TimeSpan IdleTimeout = TimeSpan.FromMinutes(2);

    /// <summary>A process that uses no more CPU time than this counts as idle.</summary>
    private static readonly TimeSpan IdleCpuTime = IdleTimeout / 100;

    private readonly GradeRequest _request;
    private readonly Process _process;
    private readonly Stream _reports;
    private readonly NativeOutput _errors;
    private readonly RunLimits _limits;
    private readonly CancellationToken _limitExceeded;

    private SubmissionProcess(Sandbox sandbox, GradeRequest request, CancellationToken stop)
    {
        var options = new RunOptions
        {
            MemoryLimitBytes = request.Settings.MemoryBytes,
            ProgramLimit = MaxPrograms,
            CellTimeout = Timeout.InfiniteTimeSpan,
        };
        _request = request;
        _process = Process.Start(sandbox.CreateStartInfo(options))!;
        _reports = new BufferedStream(_process.StandardOutput.BaseStream);
        // Only a crash message is wanted from standard error, so all other text is dropped.
        _errors = new NativeOutput(_process.StandardError.BaseStream, Guid.NewGuid().ToString(), _ => { });
        _limits = new RunLimits(() => ProcessTree.Of(_process), options, stop);
        // RunLimits is made for notebooks. To it, the whole process is one long cell.
        _limitExceeded = _limits.BeginCell();
    }

    /// <summary>Tests one copy of the graded class. Even a crash gives a result.</summary>
    /// <param name="request">The submission, and the copy's number.</param>
    /// <param name="scoreToBeat">The tests stop when no more than this many can pass.</param>
    /// <param name="sandbox">Starts the process.</param>
    /// <param name="stop">Ends the process.</param>
    /// <returns>The result, and the places of all copies.</returns>
    /// <exception cref="ProcessKilledException">The submission is not to blame.</exception>
    internal static async Task<(WorkResult Result, IReadOnlyList<string> Copies)> GradeAsync(
        GradeRequest request, int scoreToBeat, Sandbox sandbox, CancellationToken stop)
    {
        var result = new WorkResult(Tests: [], Rule: null, Problem: null, Notes: []);
        var settings = request.Settings;
        IReadOnlyList<string> copies = [];
        var isCompiled = false;
        await using var process = new SubmissionProcess(sandbox, request, stop);
        try
        {
            await process.SendRequestAsync();
            var copiesReport = await process.ReadValidReportAsync(part: null);
            copies = copiesReport.Lines ?? [];
            var compileReport = await process.ReadValidReportAsync(part: null);
            result = result with { Notes = compileReport.Lines ?? [] };
            isCompiled = true;

            foreach (var part in settings.Parts)
            {
                var testsLeft = settings.ListTests().Count() - result.Tests.Count;
                var bestPossibleScore = result.CountPassedTests(settings) + testsLeft;
                if (bestPossibleScore <= scoreToBeat) break;

                var report = await process.ReadValidReportAsync(part);
                result = result with { Tests = [.. result.Tests, .. report.Tests], Rule = report.Rule };
            }

            return (result, copies);
        }
        catch (SubmissionException error)
        {
            return (result with { Problem = error.Message, HasCompileError = !isCompiled }, copies);
        }
        catch (InvalidDataException)
        {
            return (new WorkResult(Tests: [], Rule: null, TamperingMessage, Notes: []), Copies: []);
        }
    }

    public async ValueTask DisposeAsync()
    {
        _limits.Dispose();
        var tree = ProcessTree.Of(_process);
        tree.KillDescendants();
        OwnProcessGroup.End(_process.Id);
        if (OperatingSystem.IsLinux()) _process.Kill();
        else ProcessTree.KillTree(_process);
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
    internal static string ToSafeLine(string text)
    {
        var letters = text.EnumerateRunes().Take(MaxLineLength);
        var line = string.Concat(letters.Select(letter => IsUnsafeToPrint(letter) ? " " : letter.ToString()));
        var isTruncated = text.EnumerateRunes().Skip(MaxLineLength).Any();
        return isTruncated ? line + "…" : line;
    }

    private static bool IsUnsafeToPrint(Rune letter)
    {
        var isLineBreak = letter.Value is 0x2028 or 0x2029;
        var changesDirection = letter.Value is (>= 0x202a and <= 0x202e) or (>= 0x2066 and <= 0x2069);
        return Rune.IsControl(letter) || isLineBreak || changesDirection;
    }

    private async Task SendRequestAsync()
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

    private async Task<GradeReport> ReadValidReportAsync(GradedPart? part)
    {
        var report = await WaitForReportAsync(part);
        if (report.Problem is { } problem) throw new SubmissionException(problem);

        var reportedNames = report.Tests.Select(test => test?.Name);
        if (!reportedNames.SequenceEqual(part?.Tests ?? [])) throw new InvalidDataException();
        if (report.Tests.Any(test => test.Part != part?.Name)) throw new InvalidDataException();
        return report;
    }

    /// <summary>Waits for the report on a part, or on compiling when the part is null.</summary>
    private async Task<GradeReport> WaitForReportAsync(GradedPart? part)
    {
        var phase = part is null ? "while it was compiled" : $"in part {part.Name}";
        var cpuLimit = _request.Settings.CpuLimitFor(part);
        var reading = Task.Factory.StartNew(() => ReportLines.Read(_reports), TaskCreationOptions.LongRunning);
        var cpuAtStart = ProcessTree.Of(_process).GetCpuTime();
        var cpuWhenLastActive = cpuAtStart;
        var idleTime = TimeSpan.Zero;

        while (true)
        {
            var firstToFinish = await Task.WhenAny(reading, Task.Delay(PollInterval));
            if (firstToFinish == reading) break;

            ThrowIfOverLimit(phase);
            var cpuNow = ProcessTree.Of(_process).GetCpuTime();
            if (cpuNow - cpuAtStart > cpuLimit)
                throw new SubmissionException($"The submission was stopped {phase}: "
                    + $"it used more than {Durations.FormatSeconds(cpuLimit)} of CPU time.");

            idleTime += PollInterval;
            if (cpuNow - cpuWhenLastActive > IdleCpuTime)
            {
                cpuWhenLastActive = cpuNow;
                idleTime = TimeSpan.Zero;
            }

            if (idleTime > IdleTimeout)
                throw new SubmissionException($"The submission was stopped {phase}: it waits and never goes on.");
        }

        var report = await reading;
        if (report is null) throw await ExplainExitAsync(phase);
        return report;
    }

    private void ThrowIfOverLimit(string phase)
    {
        _limits.Stop.ThrowIfCancellationRequested();
        if (!_limitExceeded.IsCancellationRequested) return;
        throw _limits.GetLimitError()?.Name == RunLimits.ProgramLimitError
            ? new SubmissionException($"The submission was stopped {phase}: it started too many programs.")
            : CreateMemoryError(phase);
    }

    /// <summary>The submission is blamed only for an end that it has certainly caused.</summary>
    private async Task<Exception> ExplainExitAsync(string phase)
    {
        var exit = Task.WhenAll(_process.WaitForExitAsync(), _errors.Completion);
        await Task.WhenAny(exit, Task.Delay(ExitTimeout));
        ThrowIfOverLimit(phase);

        var exitCode = _process.HasExited ? _process.ExitCode : 0;
        if (exitCode == SubmissionProgram.OutOfMemoryExitCode) return CreateMemoryError(phase);

        var lastOutput = _errors.Completion.IsCompleted ? _errors.CrashMessage : "";
        var cause = ProcessDeath.Explain(lastReport: null, exitCode, lastOutput);
        return cause.Name switch
        {
            ProcessDeath.OutOfMemoryError => CreateMemoryError(phase),
            ProcessDeath.StackOverflowError or ProcessDeath.CrashError =>
                new SubmissionException($"The submission crashed {phase}: {Uncapitalize(cause.Message)}"),
            _ when lastOutput.Length > 0 || exitCode is SubmissionProgram.OwnExitCode or InvalidAccessExitCode =>
                new SubmissionException($"The submission's process ended {phase}, before the tests were over."),
            _ => new ProcessKilledException(),
        };

        static string Uncapitalize(string sentence) => char.ToLowerInvariant(sentence[0]) + sentence[1..];
    }

    private SubmissionException CreateMemoryError(string phase)
    {
        var limit = ByteSize.Format(_request.Settings.MemoryBytes);
        return new($"The submission was stopped {phase}: it used more than {limit} of memory.");
    }
}
