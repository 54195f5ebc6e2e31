using Workbook.Check;

namespace Workbook.Tests.Systems;

/// <summary>The scenarios in which a message or a crash comes at the worst moment.</summary>
public sealed class RaceTests
{
    public static TheoryData<string> Names =>
        [.. Scenarios.All.Keys.Where(name => name.Contains("Races.", StringComparison.Ordinal))];

    [Theory, MemberData(nameof(Names))]
    public void No_property_breaks_in_a_race(string name)
    {
        var explored = Explore.Seeds(Seeds.Count(10), Scenarios.All[name], name);

        Assert.True(explored.Violations.Count == 0, $"{explored}");
    }
}
