using System.Globalization;
using Workbook.Draw;

namespace Workbook.Check;

/// <summary>A short, readable copy of a value. Two are equal if they show the same.</summary>
/// <param name="Text">The whole value in one short line.</param>
internal sealed record FieldValue(string Text)
{
    /// <summary>The first items of a collection; null for any other value.</summary>
    public IReadOnlyList<string>? Items { get; init; }

    /// <summary>The number of all items of a collection.</summary>
    public int Count { get; init; }

    public bool IsInteger { get; init; }

    public bool Equals(FieldValue? other) =>
        other is not null
        && Text == other.Text
        && Count == other.Count
        && (Items ?? []).SequenceEqual(other.Items ?? []);

    public override int GetHashCode() => Text.Length;

    public ReplayView ToView()
    {
        if (Items is null)
        {
            if (IsInteger && long.TryParse(Text, CultureInfo.InvariantCulture, out var number)) return number;
            return Text;
        }

        var hiddenCount = Count - Items.Count;
        if (hiddenCount <= 0) return ReplayView.List(Items);
        return ReplayView.List(Items.Append($"… {Words.Number(hiddenCount)} more"));
    }
}
