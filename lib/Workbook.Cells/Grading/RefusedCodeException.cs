using Microsoft.CodeAnalysis;

namespace Workbook.Cells;

/// <summary>A submission uses code that <see cref="AllowedCode"/> does not allow.</summary>
/// <param name="place">The file or cell, and the line.</param>
/// <param name="name">The type, member or feature.</param>
/// <param name="reason">The words after “which”.</param>
internal sealed class RefusedCodeException(FileLinePositionSpan place, string name, string reason)
    : Exception($"The submission uses {name} ({place.Path}, line {place.StartLinePosition.Line + 1}), which {reason}.")
{
    internal FileLinePositionSpan Place => place;

    /// <summary>The refusal without its place, for a note at that line.</summary>
    internal string Remark => $"The grader refuses {name}, which {reason}.";
}
