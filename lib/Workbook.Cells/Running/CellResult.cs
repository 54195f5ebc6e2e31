using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Text;
using Microsoft.DotNet.Interactive.Formatting;

namespace Workbook.Cells;

/// <summary>
/// A cell's final value. The kernel would format a bare value without a limit, but it passes a
/// <see cref="FormattedValue"/> on as it is.
/// </summary>
public sealed class CellResult(object? result) : FormattedValue(PlainTextFormatter.MimeType, "")
{
    internal object? Result => result;

    /// <summary>The cell with so many of its final values wrapped, on the same lines.</summary>
    internal static string Wrap(SyntaxTree cell, int count)
    {
        var changes = FinalValue.FindCandidates(cell).Take(count)
            .Select(value => new TextChange(value.Span, WrapExpression(value)));
        return cell.GetText().WithChanges(changes).ToString();
    }

    private static string WrapExpression(SyntaxNode value) =>
        $" new global::{typeof(CellResult).FullName}((object)({value}))";
}
