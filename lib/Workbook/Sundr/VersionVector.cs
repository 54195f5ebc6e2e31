using Workbook.Data;

namespace Workbook.Sundr;

/// <summary>
/// Counts the operations that a user has seen from each user and group (§3.3.2), such as <c>A-2
/// B-1</c>. A user or group that is not listed has a count of zero.
/// </summary>
/// <param name="Numbers">The number of each.</param>
public sealed record VersionVector(IReadOnlyDictionary<string, int> Numbers)
{
    /// <summary>Nobody has done anything.</summary>
    public static readonly VersionVector None = new(new Dictionary<string, int>());

    /// <summary>How many of this user's or group's operations are in it.</summary>
    public int this[string who] => Numbers.GetValueOrDefault(who);

    /// <summary>
    /// Reads <c>A-2 B-1</c>, or the lecture's <c>1,2,2</c>, in which the first number is U1's, the
    /// second U2's and so on.
    /// </summary>
    /// <exception cref="FormatException">It is neither.</exception>
    public static VersionVector Parse(string text)
    {
        var parts = text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        var vector = None;
        foreach (var (part, index) in parts.Select((part, index) => (part, index)))
        {
            var dash = part.IndexOf('-');
            if (!int.TryParse(part[(dash + 1)..], out var number)
                || number < 0
                || dash == 0
                || text.Contains(',') == dash > 0)
            {
                throw new FormatException($"“{text}” is no version vector: write “A-2 B-1”, or “2,1”.");
            }

            vector = vector.With(dash < 0 ? $"U{index + 1}" : part[..dash], number);
        }

        return vector;
    }

    /// <summary>The same with that number for one of them.</summary>
    public VersionVector With(string who, int number) => new(new Dictionary<string, int>(Numbers) { [who] = number });

    /// <summary>The same with one more operation of one of them.</summary>
    public VersionVector Next(string who) => With(who, this[who] + 1);

    /// <summary>Whether no number here is higher than there: the paper's ≤.</summary>
    public bool IsWithin(VersionVector other)
    {
        foreach (var (who, number) in Numbers)
        {
            if (number > other[who]) return false;
        }

        return true;
    }

    /// <summary>
    /// Whether the vectors are compatible: one is at least as large in every counter.
    /// </summary>
    public bool IsComparableTo(VersionVector other) => IsWithin(other) || other.IsWithin(this);

    /// <inheritdoc/>
    public bool Equals(VersionVector? other) => other is not null && IsWithin(other) && other.IsWithin(this);

    /// <inheritdoc/>
    public override int GetHashCode() => (int)StableHash.Of(ToString());

    /// <summary><c>A-2 B-1</c></summary>
    public override string ToString() =>
        string.Join(' ', Numbers.Where(one => one.Value > 0).OrderBy(one => one.Key, StringComparer.Ordinal).Select(
            one => $"{one.Key}-{one.Value}"));
}
