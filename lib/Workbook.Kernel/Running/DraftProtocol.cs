namespace Workbook.Kernel.Running;

/// <summary>Answer a question about a notebook's text, without running any of it.</summary>
/// <param name="Topic">The kind of answer.</param>
/// <param name="Cells">The C# cells from the top. The question is about the last one.</param>
/// <param name="Position">The cursor in that cell, in UTF-16 code units.</param>
internal sealed record AskAboutDraft(DraftTopic Topic, IReadOnlyList<string> Cells, int Position) : HostRequest;

internal enum DraftTopic
{
    Complete,
    Explain,
    Signatures,
    Definition,
    Errors,
}

/// <summary>The overloads of the call around the cursor, and the index of the best one.</summary>
internal sealed record SignaturesFound(IReadOnlyList<CodeSignature> Signatures, int Active) : HostAnswer;

/// <summary>An overload. Each parameter is a part of its text.</summary>
internal sealed record CodeSignature(
    string Text, string? Summary, IReadOnlyList<string> Parameters, int ActiveParameter);

/// <summary>A place in a file, or else in a cell. All numbers start at 0.</summary>
internal sealed record DefinitionFound(string? File, int? Cell, int Line, int Column) : HostAnswer;

/// <summary>The compiler's errors in a cell.</summary>
internal sealed record ErrorsFound(IReadOnlyList<CodeError> Errors) : HostAnswer;

/// <summary>An error or a warning, and the text that it is about.</summary>
internal sealed record CodeError(int Start, int End, string Code, string Message, bool IsWarning);
