using Workbook.Site.Polyglot;
using Workbook.Site.Running;

namespace Workbook.Site.Publishing;

/// <summary>What runs notebooks: this program's own runner, or .NET Interactive's kernel.</summary>
/// <param name="Key">Tells this engine, in this version, from others: what they make of a notebook
/// may differ.</param>
/// <param name="Run">Runs a notebook.</param>
public sealed record NotebookEngine(string Key, RunNotebook Run)
{
    /// <summary>The runner of this program.</summary>
    public static NotebookEngine Own { get; } = new("", NotebookRunner.RunAsync);

    /// <summary>
    /// The C# kernel of .NET Interactive, which is built first where it has not been yet.
    /// </summary>
    /// <param name="tell">Told when that takes a while.</param>
    /// <param name="cancellationToken">Gives it up.</param>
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
