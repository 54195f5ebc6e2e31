using System.Collections.Immutable;
using Workbook.Sim;

namespace Workbook.Dynamo;

// Two CRDTs from Shapiro and others, INRIA report 7506. Each has a merge that is commutative,
// associative and idempotent. So replicas agree, in whatever order and however often they merge.

/// <summary>
/// An observed-remove set (§3.3.5 of the report). Each add has a unique tag. A remove marks the
/// tags that it has seen, so it can't cancel an add that it has not seen.
/// </summary>
public sealed class ObservedRemoveSet
{
    private static readonly ImmutableSortedSet<string> NoEntries =
        ImmutableSortedSet.Create<string>(StringComparer.Ordinal);

    /// <summary>Each entry is an item with its tag: <c>milk@c1/1</c>.</summary>
    private readonly ImmutableSortedSet<string> _added;

    /// <summary>The entries that a remove has marked.</summary>
    private readonly ImmutableSortedSet<string> _removed;

    private ObservedRemoveSet(ImmutableSortedSet<string> added, ImmutableSortedSet<string> removed)
    {
        _added = added;
        _removed = removed;
    }

    /// <summary>The set without items.</summary>
    public static ObservedRemoveSet Empty { get; } = new(NoEntries, NoEntries);

    /// <summary>The items that have a tag which no remove has marked, sorted.</summary>
    public IReadOnlyList<string> Items => [.. _added.Except(_removed).Select(ItemOf).Distinct()];

    /// <summary>The items of which all tags are marked, sorted.</summary>
    public IReadOnlyList<string> RemovedItems => [.. _removed.Select(ItemOf).Except(Items)];

    /// <summary>Reads the text that <see cref="ToString"/> writes.</summary>
    /// <exception cref="FormatException">The text is no such set.</exception>
    public static ObservedRemoveSet Parse(string text)
    {
        var entries = text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        if (!entries.All(entry => entry.Contains('@')))
            throw new FormatException($"“{text}” is no cart: change a cart only by adding and removing items.");

        var added = entries.Select(entry => entry.TrimStart('-'));
        var removed = entries.Where(entry => entry[0] == '-').Select(entry => entry[1..]);
        return new(NoEntries.Union(added), NoEntries.Union(removed));
    }

    /// <summary>Adds an item, under a tag that no other add has.</summary>
    /// <exception cref="ArgumentException">The item has no name.</exception>
    public ObservedRemoveSet Add(string item, string tag)
    {
        if (string.IsNullOrEmpty(item)) throw new ArgumentException("Give the item a name, such as milk.");
        return new(_added.Add($"{Escape(item)}@{Escape(tag)}"), _removed);
    }

    /// <summary>Marks all tags of the item that this replica has seen.</summary>
    public ObservedRemoveSet Remove(string item) => new(_added, _removed.Union(EntriesOf(item)));

    /// <summary>Unites the tags, and unites the marks.</summary>
    public ObservedRemoveSet Merge(ObservedRemoveSet other) =>
        new(_added.Union(other._added), _removed.Union(other._removed));

    /// <summary>The entries; a marked one has a minus: <c>eggs@c2/1 -milk@c1/1</c>.</summary>
    public override string ToString() =>
        string.Join(' ', _added.Select(entry => _removed.Contains(entry) ? $"-{entry}" : entry));

    /// <summary>Removes an item without a trace, as the Dynamo paper's cart does (§4.4).</summary>
    internal ObservedRemoveSet Forget(string item) => new(_added.Except(EntriesOf(item)), _removed);

    private static string ItemOf(string entry) => Uri.UnescapeDataString(entry[..entry.IndexOf('@')]);

    /// <summary>Escapes the signs that separate or mark entries, as a URL would.</summary>
    private static string Escape(string text)
    {
        var word = text.Replace("%", "%25").Replace(" ", "%20").Replace("@", "%40");
        return word.StartsWith('-') ? $"%2D{word[1..]}" : word;
    }

    private IEnumerable<string> EntriesOf(string item) => _added.Where(entry => ItemOf(entry) == item);
}

/// <summary>
/// A counter that goes up and down (Specification 7 of the report). Each writer changes only its
/// own two totals, and they only grow. So the higher of two totals is the newer one.
/// </summary>
/// <param name="Up">The sum of each writer's increments.</param>
/// <param name="Down">The sum of each writer's decrements.</param>
public sealed record PnCounter(VectorClock Up, VectorClock Down)
{
    /// <summary>The limit leaves room for the sum of many writers' totals.</summary>
    private const long MaxTotal = 1_000_000_000_000_000;

    /// <summary>The counter that nobody has changed.</summary>
    public static PnCounter Zero { get; } = new(VectorClock.Empty, VectorClock.Empty);

    /// <summary>All increments, minus all decrements.</summary>
    public long Value => Up.Entries.Sum(entry => entry.Count) - Down.Entries.Sum(entry => entry.Count);

    /// <summary>Reads the text that <see cref="ToString"/> writes.</summary>
    /// <exception cref="FormatException">The text is no counter.</exception>
    public static PnCounter Parse(string text) => text.Split(" - ") is [var up, var down]
        ? new(VectorClock.Parse(up), VectorClock.Parse(down))
        : throw new FormatException($"“{text}” is no counter: write one like [c1:5] - [c2:1].");

    /// <summary>
    /// Adds any amount. This counter must include all earlier additions of that writer, or else a
    /// merge would lose some of them.
    /// </summary>
    /// <exception cref="ArgumentException">The writer's total would pass 10¹⁵.</exception>
    public PnCounter Add(NodeId writer, long amount) => amount >= 0
        ? this with { Up = IncreaseTotal(Up, writer, amount) }
        : this with { Down = IncreaseTotal(Down, writer, -(Int128)amount) };

    /// <summary>Takes the maximum of each total.</summary>
    public PnCounter Merge(PnCounter other) => new(Up.Merge(other.Up), Down.Merge(other.Down));

    /// <summary><c>[c1:5] - [c2:1]</c></summary>
    public override string ToString() => $"{Up} - {Down}";

    private static VectorClock IncreaseTotal(VectorClock totals, NodeId writer, Int128 amount) =>
        totals[writer] + amount <= MaxTotal
            ? totals.With(writer, totals[writer] + (long)amount)
            : throw new ArgumentException("A writer can count only to 10¹⁵ in each direction: give a smaller amount.");
}
