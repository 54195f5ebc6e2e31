namespace Workbook.Mutation;

/// <summary>An error in an edit. Lines count from 1.</summary>
internal sealed record CompileError(string File, int Line, string Message);

/// <summary>A change in a function, at a line from 1.</summary>
/// <param name="HasProbe">Whether a run reports that it has come there.</param>
internal sealed record SourcePlace(string File, int Line, bool HasProbe);

/// <summary>A mutant's assembly, or the errors that prevent it.</summary>
/// <param name="Image">The assembly; null if there are errors.</param>
/// <param name="Errors">The first errors.</param>
/// <param name="IsProbed">Whether a run reports that it has reached the edit.</param>
internal sealed record CompiledMutant(byte[]? Image, IReadOnlyList<CompileError> Errors, bool IsProbed)
{
    /// <summary>A reader's changes. A probe reports the index of its own.</summary>
    public IReadOnlyList<SourcePlace> Places { get; init; } = [];

    /// <summary>Whether the edit compiles, but its error is a call that must not run.</summary>
    public bool HasUnknownCall { get; init; }

    /// <summary>The system without the edit; null if that is the library's.</summary>
    public CompiledMutant? Original { get; init; }

    public static CompiledMutant FromErrors(IReadOnlyList<CompileError> errors) =>
        new(Image: null, errors, IsProbed: false);
}
