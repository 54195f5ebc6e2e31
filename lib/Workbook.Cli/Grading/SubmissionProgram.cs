using System.Text.Json;
using Workbook.Cells;
using Workbook.Kernel.Running.Host;

namespace Workbook.Cli.Grading;

/// <summary>The process in which one submission is compiled and tested.</summary>
internal static class SubmissionProgram
{
    /// <summary>The only argument of that process. The request comes on standard input.</summary>
    public const string Command = "grade-submission";

    /// <summary>The exit code when the heap is full.</summary>
    internal const int OutOfMemoryExitCode = 86;

    /// <summary>The exit code when the submission exits. Its own could imitate a kill.</summary>
    internal const int OwnExitCode = 87;

    /// <summary>Serves one request.</summary>
    /// <returns>The exit code.</returns>
    public static int Run()
    {
        OwnProcessGroup.Create();
        var input = new StreamReader(Console.OpenStandardInput());
        var output = Console.OpenStandardOutput();
        // Without a request, the grader only wants to know that this process can start.
        if (input.ReadLine() is not { } line) return 0;
        var request = JsonSerializer.Deserialize(line, GradeJson.Default.GradeRequest)!;

        Console.SetIn(TextReader.Null);
        Console.SetOut(TextWriter.Null);
        Console.SetError(TextWriter.Null);
        DebugAssertions.Enable();
        ExitWhenGraderExits(input);
        // A full heap ends the process at once. Otherwise the lab would catch the exception, and
        // blame whichever server happened to allocate last.
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
        {
            if (thrown.Exception is OutOfMemoryException) Environment.Exit(OutOfMemoryExitCode);
        };
        AppDomain.CurrentDomain.ProcessExit += (_, _) =>
        {
            if (Environment.ExitCode != OutOfMemoryExitCode) Environment.ExitCode = OwnExitCode;
        };

        try
        {
            var compiler = new SubmissionCompiler(request);
            var copies = compiler.FindCopies();
            ReportLines.Write(output, new GradeReport([], Lines: [.. copies.Select(copy => copy.Place)]));
            var work = compiler.Load(copies[request.Copy]);
            ReportLines.Write(output, new GradeReport([], Lines: work.Notes));
            foreach (var report in GradedLabs.RunTests(request.Settings, work)) ReportLines.Write(output, report);
        }
        catch (SubmissionException error)
        {
            ReportLines.Write(output, new GradeReport([], Problem: error.Message));
        }

        return 0;
    }

    /// <summary>The input ends when the grader is gone, even if it was killed.</summary>
    private static void ExitWhenGraderExits(TextReader input)
    {
        var watcher = new Thread(WaitAndExit) { IsBackground = true };
        watcher.Start();

        void WaitAndExit()
        {
            input.ReadToEnd();
            // Under bubblewrap, this is the namespace's first process, which can't kill itself.
            if (OperatingSystem.IsLinux() && Environment.ProcessId == 1) Environment.Exit(1);
            OwnProcessGroup.End();
        }
    }
}
