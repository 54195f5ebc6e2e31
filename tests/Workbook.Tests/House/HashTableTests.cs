using System.Text.RegularExpressions;

namespace Workbook.Tests.House;

/// <summary>A click in a lecture lands on the paper's idea, and not on a hash table.</summary>
public sealed partial class HashTableTests
{
    /// <summary>The linearizability checker is no lecture, and needs its compact table.</summary>
    private const string CheckersTable = "lib/Workbook/Check/Linearizable/Situations.cs";

    [Fact]
    public void No_lecture_has_a_hash_table_of_its_own() =>
        Complaints.None(
            from file in Repository.Under("lib/Workbook", ".cs")
            where file != CheckersTable
            from line in Repository.Lines(file)
            where SlotSearch().IsMatch(line.Text)
            select $"{file}({line.Number}) searches the slots of a hash table: use a Dictionary.");

    [Fact]
    public void The_search_for_hash_tables_finds_the_one_of_the_checker() =>
        Assert.Matches(SlotSearch(), Repository.Text(CheckersTable));

    /// <summary>A step to the next slot under a mask, or an array that a hash indexes.</summary>
    [GeneratedRegex(@"\+ 1\) & _?\w*mask|\[[^\]]*hash\w*(\(\))?\)? [&%] ", RegexOptions.IgnoreCase)]
    private static partial Regex SlotSearch();
}
