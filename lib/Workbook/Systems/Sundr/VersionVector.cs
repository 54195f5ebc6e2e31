using Workbook.Data;

namespace Workbook.Sundr;

/// <summary>
/// Counts the operations that a user has seen from each user and group (§3.3.2), such as <c>A-2
/// B-1</c>. A user or group that is not listed has a count of zero.
/// </summary>
/// <param name="Numbers">The count for each user and group.</param>
public sealed record VersionVector(IReadOnlyDictionary<string, int> Numbers)
{
    /// <summary>The vector before any operation.</summary>
    public static readonly VersionVector None = new(new Dictionary<string, int>());

    /// <summary>The number of operations that the vector counts for a user or group.</summary>
    public int this[string who] => Numbers.GetValueOrDefault(who);

    /// <summary>
    /// Parses <c>A-2 B-1</c>, or the lecture's <c>1,2,2</c>, in which the first number is U1's, the
    /// second U2's and so on.
    /// </summary>
    /// <exception cref="FormatException">The text has neither form.</exception>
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

    /// <summary>Returns a copy with this count for a user or group.</summary>
    public VersionVector With(string who, int number) => new(new Dictionary<string, int>(Numbers) { [who] = number });

    /// <summary>Returns a copy that counts one more operation of a user or group.</summary>
    public VersionVector Next(string who) => With(who, this[who] + 1);

    /// <summary>Whether every count is at most the other vector's count: the paper's ≤.</summary>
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
        string.Join(' ', Numbers.Where(count => count.Value > 0)
            .OrderBy(count => count.Key, StringComparer.Ordinal)
            .Select(count => $"{count.Key}-{count.Value}"));
}
