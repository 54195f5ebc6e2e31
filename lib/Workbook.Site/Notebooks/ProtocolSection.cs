using System.Text.RegularExpressions;

namespace Workbook.Site.Notebooks;

/// <summary>A protocol and its check, from which a page derives switch and skeleton.</summary>
/// <param name="Protocol">A cell with the tag <c>protocol</c>.</param>
/// <param name="Check">The next code cell, which calls <c>Play</c>.</param>
/// <param name="Exercise">The text "Write it yourself" below the check; or null.</param>
internal sealed partial record ProtocolSection(Cell Protocol, Cell Check, Cell? Exercise)
{
    private const string ExerciseStart = "**Write it yourself.**";

    /// <summary>The sections of a notebook, in order.</summary>
    public static IEnumerable<ProtocolSection> In(Notebook notebook) =>
        from entry in notebook.Cells.Index()
        where entry.Item is { Kind: CellKind.Code, WhyNotRun: null } && entry.Item.Has(CellTag.Protocol)
        let rest = notebook.Cells.Skip(entry.Index + 1).SkipWhile(cell => cell.Kind != CellKind.Code).ToList()
        where rest is [{ WhyNotRun: null }, ..] && !rest[0].Has(CellTag.Protocol)
        where rest[0].Source.Contains(".Play(", StringComparison.Ordinal)
        let texts = rest.Skip(1).TakeWhile(cell => cell.Kind == CellKind.Markdown)
        select new ProtocolSection(entry.Item, rest[0], texts.FirstOrDefault(IsExercise));

    /// <summary>The index of the line that the switch removes; -1 if the code has none.</summary>
    public static int FindKeyLine(string code) => Array.FindIndex(code.Split('\n'), KeyLine().IsMatch);

    /// <summary>The protocol without the methods in the exercise's first line; or null.</summary>
    public string? MakeSkeleton()
    {
        if (Exercise is null) return null;
        var names = MethodName().Matches(Exercise.Source.Split('\n')[0]);
        return Skeleton.Of(Protocol.Source, [.. names.Select(name => name.Groups[1].Value)]);
    }

    /// <summary>Copies of the protocol without its key line, and of the check; or none.</summary>
    public Cell[] CopyWithoutKeyLine() => FindKeyLine(Protocol.Source) < 0
        ? []
        : [CopyCell(Protocol) with { Source = KeyLine().Replace(Protocol.Source, "", count: 1) }, CopyCell(Check)];

    private static Cell CopyCell(Cell cell) => cell with { Id = $"copy of {cell.Id}", CopyOf = cell.Id };

    private static bool IsExercise(Cell cell) =>
        cell.Has(CellTag.Exercise) && cell.Source.StartsWith(ExerciseStart, StringComparison.Ordinal);

    [GeneratedRegex(@"^.*\S *// the key line$", RegexOptions.Multiline)]
    private static partial Regex KeyLine();

    [GeneratedRegex(@"`(\w+\.\w+)`")]
    private static partial Regex MethodName();
}
