using System.Text.RegularExpressions;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;

namespace Workbook.Site.Polyglot;

/// <summary>
/// Converts the kernel's errors to the form of our own runner: name, message, and the reader's part
/// of the stack.
/// </summary>
internal static partial class KernelErrors
{
    private const int Told = 5;
    private const int LongestTrace = 20;

    internal static IReadOnlyList<ErrorOutput> From(
        string message, IReadOnlyList<KernelDiagnostic> diagnostics, string source)
    {
        if (diagnostics.Count == 0) return [Thrown(message)];
        var errors = diagnostics.OrderBy(error => (error.Line, error.Column))
            .Take(Told)
            .Select(error => Complaint(error, source))
            .ToList();
        if (diagnostics.Count > Told)
            errors.Add(new ErrorOutput("More", $"The compiler found {diagnostics.Count - Told} more errors.", ""));
        return errors;
    }

    /// <summary>The word at an error's position in a cell.</summary>
    internal static string NameAt(KernelDiagnostic error, string source)
    {
        var line = source.Split('\n').ElementAtOrDefault(error.Line) ?? "";
        return error.Column < line.Length ? Word().Match(line, error.Column).Value : "";
    }

    private static ErrorOutput Complaint(KernelDiagnostic error, string source)
    {
        var line = source.Split('\n').ElementAtOrDefault(error.Line)?.TrimEnd() ?? "";
        var before = string.Concat(line.Take(error.Column).Select(letter => letter == '\t' ? '\t' : ' '));
        var mark = new string('^', Math.Max(1, error.EndColumn - error.Column));
        return new ErrorOutput(error.Code, CompilerErrors.NotInScripts(error.Code, line) ?? error.Message,
            $"line {error.Line + 1}, column {error.Column + 1}\n    {line}\n    {before}{mark}");
    }

    /// <summary>
    /// An exception as .NET writes it: <c>System.InvalidOperationException: boom</c>, and below it
    /// the stack.
    /// </summary>
    private static ErrorOutput Thrown(string message)
    {
        var lines = message.ReplaceLineEndings("\n").Split('\n');
        var frames = lines.Where(line => line.StartsWith("   at ", StringComparison.Ordinal))
            .Select(line => line.Trim())
            .ToList();
        var text = string.Join('\n', lines.TakeWhile(line => !line.StartsWith("   at ", StringComparison.Ordinal)))
            .Trim();
        text = CellErrors.Cut(text);
        // The frames below the last cell belong to the kernel.
        var last = frames.FindLastIndex(frame => frame.Contains("Submission#", StringComparison.Ordinal));
        var trace = string.Join('\n', frames.Take(last < 0 ? frames.Count : last + 1).Take(LongestTrace));
        var match = TypeAndMessage().Match(text);
        return match.Success
            ? new ErrorOutput(match.Groups["name"].Value, match.Groups["message"].Value, trace)
            : new ErrorOutput(
                "Error", text.Length > 0 ? text : "The cell failed, but the kernel gave no reason.", trace);
    }

    [GeneratedRegex(
        @"^([\w.+]+\.)?(?<name>\w+Exception)(`\d+)?( \([^)]*\))?: (?<message>.*)$", RegexOptions.Singleline)]
    private static partial Regex TypeAndMessage();

    [GeneratedRegex(@"\G\w+")]
    private static partial Regex Word();
}
