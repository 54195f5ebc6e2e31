using System.Text.RegularExpressions;
using Workbook.Cells;

namespace Workbook.Kernel.Running.Host;

/// <summary>The C# of a <see cref="CellPart"/>, and its place in the notebook.</summary>
/// <param name="Cell">The cell's index; null for code that stands in for a magic command.</param>
/// <param name="Start">The part's position in the cell.</param>
/// <param name="Source">The code, after blanks that keep all lines and positions.</param>
internal sealed partial record DraftPart(int? Cell, int Start, string Source)
{
    internal static IEnumerable<DraftPart> SplitCell(string source, int cell, string folder)
    {
        var blanks = "";
        // The added line gives the cursor a part, even in an empty cell or below a command.
        foreach (var part in CellPart.Of(source + "\n"))
        {
            if (part.Magic is null) yield return new(cell, blanks.Length, blanks + part.Text);
            if (part.Magic == "#!import")
            {
                foreach (var code in CellImports.ListCode(part.Text, folder))
                    yield return new(Cell: null, Start: 0, code);
            }

            // These commands declare a variable whose type is known only at run time. Declare it
            // with a type that does not exist, because the compiler then accepts any use of it.
            var declaresVariable = part.Magic is "#!set" or "#!share";
            if (declaresVariable && SharedVariablePattern().Match(part.Text) is { Success: true } shared)
                yield return new(Cell: null, Start: 0, $"TypeOfSharedValue {shared.Groups["name"].Value};");
            blanks += string.Concat(part.Text.Select(letter => letter == '\n' ? '\n' : ' '));
        }
    }

    /// <summary>
    /// The variable's name: after <c>--name</c> or <c>--as</c>, or else the argument of
    /// <c>#!share</c>.
    /// </summary>
    [GeneratedRegex(@"#!.*--(name|as) +\x22?(?<name>\w+)|#!share( +--\S+ +\S+)* +(?<name>\w+)")]
    private static partial Regex SharedVariablePattern();
}
