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
    public int this[string name] => Numbers.GetValueOrDefault(name);

    /// <summary>
    /// Parses <c>A-2 B-1</c>, or the lecture's <c>1,2,2</c>, in which the first number is U1's, the
    /// second U2's and so on.
    /// </summary>
    /// <exception cref="FormatException">The text has neither form.</exception>
    public static VersionVector Parse(string text)
    {
        var parts = text.Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
        var hasCommas = text.Contains(',');
        var vector = None;
        foreach (var (index, part) in parts.Index())
        {
            var dash = part.IndexOf('-');
            var hasName = dash > 0;
            var isWellFormed = hasCommas ? dash == -1 : hasName;
            if (!isWellFormed || !int.TryParse(part[(dash + 1)..], out var number) || number < 0)
                throw new FormatException($"“{text}” is no version vector: write “A-2 B-1”, or “2,1”.");

            var name = hasName ? part[..dash] : $"U{index + 1}";
            vector = vector.With(name, number);
        }

        return vector;
    }

    /// <summary>Returns a copy with this count for a user or group.</summary>
    public VersionVector With(string name, int number) =>
        new(new Dictionary<string, int>(Numbers) { [name] = number });

    /// <summary>Returns a copy that counts one more operation of a user or group.</summary>
    public VersionVector Increment(string name) => With(name, this[name] + 1);

    /// <summary>Whether every count is at most the other vector's count: the paper's ≤.</summary>
    public bool IsWithin(VersionVector other)
    {
        foreach (var (name, number) in Numbers)
        {
            if (number > other[name]) return false;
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
    public override string ToString()
    {
        var parts = Numbers
            .Where(count => count.Value > 0)
            .OrderBy(count => count.Key, StringComparer.Ordinal)
            .Select(count => $"{count.Key}-{count.Value}");
        return string.Join(' ', parts);
    }
}
