namespace Workbook.Cli.Grading;

/// <summary>
/// Stands in for the ways in which students print while they debug: a notebook's
/// <c>display</c>, and xunit's output. Submissions import it, and it shows nothing.
/// </summary>
public static class SilentOutput
{
    /// <summary>As in xunit. No test runs here, so a submission never gets one.</summary>
    public interface ITestOutputHelper
    {
        void WriteLine(string format, params object?[] args);
    }

#pragma warning disable IDE1006, IDE0060 // The names and parameters are those of the kernel.
    public static Shown display(object? value, params string[] mimeTypes) => new();

    public static Shown Display(this object? value, params string[] mimeTypes) => new();

    public static Shown DisplayAs(this string value, string mimeType) => new();

    public static string HTML(string content) => content;

    public static void Update(this Shown shown, object? updatedValue)
    {
    }
#pragma warning restore IDE1006, IDE0060

    /// <summary>A value that a notebook would show.</summary>
    public sealed class Shown;
}
