namespace Workbook.Spark.Apps;

/// <summary>
/// Says where an <see cref="EdgeList"/> finds its weights. Pass a column's name, its number from 1,
/// or <c>false</c> for none. <c>true</c> means the name <c>weight</c>.
/// </summary>
public sealed class WeightColumn
{
    /// <summary>The column that is used without an option, as in networkx.</summary>
    internal const string UsualName = "weight";

    private WeightColumn()
    {
    }

    internal string? Name { get; private init; }

    internal int? Number { get; private init; }

    /// <summary>The column, or networkx's attribute, with this name.</summary>
    public static implicit operator WeightColumn(string name) => new() { Name = name };

    /// <summary>The column with this number, counted from 1.</summary>
    public static implicit operator WeightColumn(int number) => new() { Number = number };

    /// <summary>The column named <c>weight</c>, or no weights.</summary>
    public static implicit operator WeightColumn(bool hasWeights) => new() { Name = hasWeights ? UsualName : null };
}
