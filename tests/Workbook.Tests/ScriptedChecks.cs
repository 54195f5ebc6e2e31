using Workbook.Check;

namespace Workbook.Tests;

/// <summary>The checks that every scripted failure must pass.</summary>
internal static class ScriptedChecks
{
    /// <summary>Only the run without the rule fails, and its story names the cause.</summary>
    public static void ShowsItsCause(ScenarioRun without, ScenarioRun with, string cause)
    {
        Assert.Null(with.Message);
        Assert.NotNull(without.Violation);
        var frames = without.Story(with).Frames;
        Assert.InRange(frames.Count, 4, 6);
        Assert.Contains(cause, string.Join(' ', frames.Select(frame => frame.Caption)), StringComparison.Ordinal);
    }
}
