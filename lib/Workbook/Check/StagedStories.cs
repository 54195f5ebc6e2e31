using Workbook.Draw;

namespace Workbook.Check;

/// <summary>Lets a table of rules tell the failures that a notebook stages by hand.</summary>
internal static class StagedStories
{
    /// <summary>Plays a scene without the rule and with it, and tells the difference.</summary>
    public static Story Tell<TRules>(this RuleTable<TRules> table, string rule, Func<TRules?, SceneRun> scene)
        where TRules : class, new() => scene(table[rule].Without).Story(scene(new TRules()));
}
