using Workbook.Tests.Systems;

namespace Workbook.Tests.House;

/// <summary>
/// Each rule of the library prevents one kind of mistake, and data/course/mistakes.md says which.
/// </summary>
public sealed class MistakesTests
{
    private const string File = "data/course/mistakes.md";

    [Fact]
    public void Each_rule_of_each_system_has_one_kind_of_mistake()
    {
        var rules = GoldenStoryTests.Tables.Values
            .SelectMany(table => table.Names.Select(rule => $"{table.System}: {rule}")).ToHashSet();
        var sorted = (from line in System.IO.File.ReadLines(Repository.FullPath(File))
                      where line.StartsWith("- ", StringComparison.Ordinal)
                      let parts = line[2..].Split(": ", 2)
                      from rule in parts[1].Split(',', StringSplitOptions.TrimEntries)
                      select $"{parts[0]}: {rule}").ToList();

        Assert.True(rules.Count > 200);
        Complaints.None(
        [
            .. rules.Except(sorted)
                .Select(rule => $"“{rule}” is missing in {File}: enter it under the mistake that it prevents."),
            .. sorted.Except(rules).Select(rule =>
                $"“{rule}” stands in {File}, and no system has that rule: take it out, or write it as the rule table does."),
            .. sorted.CountBy(rule => rule)
                .Where(rule => rule.Value > 1)
                .Select(rule => $"“{rule.Key}” stands in {File} {rule.Value} times; keep one."),
        ]);
    }
}
