using Workbook.Check;
using Workbook.Draw;

namespace Workbook.Tests;

/// <summary>Checks a failure that is scripted by hand for a notebook.</summary>
internal static class ScriptedFailure
{
    /// <summary>
    /// It fails only without its rule, and only then is the cause in the picture.
    /// </summary>
    public static void Check(Func<bool, ScenarioRun> play, string headline, string cause)
    {
        var (broken, kept) = (play(false), play(true));
        Assert.Equal(headline, broken.Headline);
        Assert.Contains(broken.SpaceTime().Callouts, NamesCause);
        Assert.Null(kept.Message);
        Assert.DoesNotContain(kept.SpaceTime().Callouts, NamesCause);

        bool NamesCause(Callout callout) => callout.ToString().Contains(cause, StringComparison.Ordinal);
    }
}
