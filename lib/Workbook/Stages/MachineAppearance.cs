using Workbook.Draw;
using Workbook.Sim;

namespace Workbook.Stages;

/// <summary>The outline with which a stage draws a machine.</summary>
public enum Shape
{
    /// <summary>A computer with a face.</summary>
    Server,

    /// <summary>A user, who stands for a client.</summary>
    Person,

    /// <summary>A disk or a database.</summary>
    Disk,

    /// <summary>A memory chip.</summary>
    Cache,
}

/// <summary>The emphasis with which a stage draws a machine.</summary>
public enum Emphasis
{
    /// <summary>A calm face.</summary>
    None,

    /// <summary>A busy face: the machine works, or holds something for now.</summary>
    Active,

    /// <summary>A crown: the machine is a leader or a primary.</summary>
    Leader,

    /// <summary>A red ring: the machine is blocked, or it cheats.</summary>
    Alarm,

    /// <summary>A raised sign: the machine asks for votes.</summary>
    Candidate,
}

/// <summary>One small thing that a machine holds: a log entry, a version, a lock.</summary>
/// <param name="Text">A word or two.</param>
/// <param name="Hue">The number of its color; null for gray.</param>
/// <param name="IsTentative">Draws it dashed: not committed yet, or not on disk yet.</param>
public readonly record struct Chip(string Text, int? Hue = null, bool IsTentative = false)
{
    public static implicit operator Chip(string text) => new(text);

    /// <summary>The text; in parentheses when it is tentative.</summary>
    public override string ToString() => IsTentative ? $"({Text})" : Text;
}

/// <summary>The state that a stage shows beside a machine.</summary>
/// <param name="Status">Its role or its work, in a few plain words: <c>leads term 3</c>.</param>
/// <param name="Emphasis">The emphasis with which it is drawn.</param>
/// <param name="Hue">The number of the color for that emphasis.</param>
public sealed record MachineAppearance(string Status, Emphasis Emphasis = Emphasis.None, int Hue = 0)
{
    private const int MaxChips = 6;

    /// <summary>A timeout or lease, in true time. It is drawn as a ring that runs out.</summary>
    public (Instant Since, TimeSpan Length)? Countdown { get; init; }

    internal IReadOnlyList<(string Name, Chip[] Chips)> Rows { get; private init; } = [];

    /// <summary>Adds a named row, unless it is empty. A long row shows only its end.</summary>
    public MachineAppearance With(string name, params IEnumerable<Chip> chips)
    {
        Chip[] row = [.. chips];
        if (row.Length > MaxChips) row = ["…", .. row.TakeLast(MaxChips - 1)];
        return row.Length == 0 ? this : this with { Rows = [.. Rows, (name, row)] };
    }

    /// <summary>The same as fields of a replay.</summary>
    internal IEnumerable<(string Field, ReplayView View)> ToFields()
    {
        yield return ("state", State);
        foreach (var (name, chips) in Rows) yield return (name, ReplayView.List(chips.Select(chip => $"{chip}")));
    }

    private ReplayText State =>
        new(Status, Emphasis == Emphasis.None ? null : Hue) { IsLeader = Emphasis == Emphasis.Leader };

    public override string ToString() => string.Join("; ", ToFields().Select(field => $"{field.Field} {field.View}"));
}
