using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Spanner;

/// <summary>
/// The group of each record, and the replicas of each group. Spanner's clients ask a location proxy
/// for this (§2). Here it never changes, and the records go to the groups round-robin.
/// </summary>
internal sealed class Placement(
    string[] keys, IReadOnlyList<string> groups, IReadOnlyDictionary<string, IReadOnlyList<NodeId>> members)
{
    /// <exception cref="ArgumentException">There is no such record.</exception>
    public string GroupOf(string key) => Array.IndexOf(keys, key) is >= 0 and var place
        ? groups[place % groups.Count]
        : throw new ArgumentException($"There is no record {key}; there are {Words.List(keys)}.");

    public IReadOnlyList<NodeId> Members(string group) => members[group];
}
