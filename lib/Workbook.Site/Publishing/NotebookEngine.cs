using Workbook.Site.Polyglot;
using Workbook.Site.Running;

namespace Workbook.Site.Publishing;

/// <summary>
/// An engine that runs notebooks: this program's own runner, or .NET Interactive's kernel.
/// </summary>
/// <param name="Key">
/// Identifies the engine and its version, because another one may give other results.
/// </param>
/// <param name="Run">Runs a notebook.</param>
public sealed record NotebookEngine(string Key, RunNotebook Run)
{
    /// <summary>The runner of this program.</summary>
    public static NotebookEngine Own { get; } = new("", NotebookRunner.RunAsync);

    /// <summary>
    /// The C# kernel of .NET Interactive, which is built first where it has not been yet.
    /// </summary>
    /// <param name="tell">Receives a notice when the kernel must be built first.</param>
    /// <param name="cancellationToken">Cancels the build.</param>
    /// <exception cref="EngineException">It can't be built.</exception>
    public static async Task<NotebookEngine> PolyglotAsync(
        Action<string>? tell = null, CancellationToken cancellationToken = default)
    {
        var program = await KernelProgram.GetAsync(tell, cancellationToken);
        return new($"polyglot {File.GetLastWriteTimeUtc(program).Ticks}", new PolyglotRunner(program).RunAsync);
    }

    /// <summary>The names by which engines are chosen.</summary>
    public static IReadOnlyList<string> Names { get; } = ["own", "polyglot"];

    /// <summary>The engine with a name.</summary>
    /// <inheritdoc cref="PolyglotAsync"/>
    /// <exception cref="EngineException">There is none, or it can't be built.</exception>
    public static async Task<NotebookEngine> NamedAsync(
        string name, Action<string>? tell = null, CancellationToken cancellationToken = default) =>
        name switch
        {
            "own" => Own,
            "polyglot" => await PolyglotAsync(tell, cancellationToken),
            _ => throw new EngineException($"There is no engine {name}; choose from {string.Join(" and ", Names)}."),
        };
}
