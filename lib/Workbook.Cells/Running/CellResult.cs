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

    /// <summary>
    /// The cell's text, with the first <paramref name="count"/> candidates for its final value
    /// wrapped in this class. The count lets the caller leave out a last expression of type
    /// <c>void</c>. No line moves.
    /// </summary>
    internal static string Wrap(SyntaxTree cell, int count)
    {
        var changes = FinalValue.FindCandidates(cell).Take(count)
            .Select(value => new TextChange(value.Span, WrapExpression(value)));
        return cell.GetText().WithChanges(changes).ToString();
    }

    private static string WrapExpression(SyntaxNode value) =>
        $" new global::{typeof(CellResult).FullName}((object)({value}))";
}
