using Xunit.v3;

namespace Workbook.Site.Tests;

/// <summary>
/// Marks a slow test of the course itself: of its notebooks, or of what their pages show.
/// <c>.ci/run</c> runs these, and <c>.ci/run hosts</c> runs the slow tests without this mark.
/// </summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class CourseTestAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("Category", "Course")];
}
