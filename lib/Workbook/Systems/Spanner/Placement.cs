using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// The group of each record, and the replicas of each group. Spanner's clients ask a location proxy
/// for this (§2). Here it never changes, and the records go to the groups round-robin.
/// </summary>
internal sealed class Placement(
    string[] keys, IReadOnlyList<string> groups, IReadOnlyDictionary<string, IReadOnlyList<NodeId>> membersByGroup)
{
    /// <exception cref="ArgumentException">There is no such record.</exception>
    public string GroupOf(string key)
    {
        var index = Array.IndexOf(keys, key);
        if (index < 0) throw new ArgumentException($"There is no record {key}; there are {Words.List(keys)}.");
        return groups[index % groups.Count];
    }

    public IReadOnlyList<NodeId> MembersOf(string group) => membersByGroup[group];
}
