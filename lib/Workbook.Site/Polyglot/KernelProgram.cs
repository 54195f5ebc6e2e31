using Workbook.Site.Notebooks;
using Workbook.Site.Running;

namespace Workbook.Site.Polyglot;

/// <summary>
/// The program in <c>lib/Workbook.Kernel</c>. Few readers need it, so an ordinary build skips it.
/// It is built on first use, and again when it has changed.
/// </summary>
internal static class KernelProgram
{
    private const string Name = "Workbook.Kernel";
    private static readonly SemaphoreSlim Building = new(1);

    /// <summary>The program's file.</summary>
    /// <param name="tell">Receives a notice when it must be built first.</param>
    /// <param name="cancellationToken">Cancels the build.</param>
    /// <exception cref="EngineException">It can't be built.</exception>
    internal static async Task<string> GetAsync(
        Action<string>? tell = null, CancellationToken cancellationToken = default)
    {
        var folder = Folder();
        var program = Path.Combine(folder, "bin", "Release", "net10.0", $"{Name}.dll");
        await Building.WaitAsync(cancellationToken);
        try
        {
            if (!IsNewest(program, folder))
            {
                tell?.Invoke("Building .NET Interactive's kernel, once…");
                await BuildAsync(folder, cancellationToken);
            }

            return program;
        }
        finally
        {
            Building.Release();
        }
    }

    private static string Folder() => RepositoryRoot.Around(AppContext.BaseDirectory) is { } root
        ? Path.Combine(root, "lib", Name)
        : throw new EngineException(
            "Only a clone of the workbook's repository can build the polyglot engine: leave out --engine, or use a clone's program.");

    private static bool IsNewest(string program, string folder) =>
        File.Exists(program) && Directory.EnumerateFiles(folder)
            .Where(file => Path.GetExtension(file) is ".cs" or ".csproj")
            .All(file => File.GetLastWriteTimeUtc(file) <= File.GetLastWriteTimeUtc(program));

    private static async Task BuildAsync(string folder, CancellationToken cancellationToken)
    {
        var build = DotNet.Command(folder, "build", "-c", "Release", "-clp:NoSummary");
        if (await build.RunAsync(Timeout.InfiniteTimeSpan, cancellationToken) is not (not 0, var output, var errors))
            return;
        var said = $"{output}\n{errors}".Trim().Split('\n')[0].Trim();
        throw new EngineException($"The polyglot engine could not be built from lib/{Name}: {said}");
    }
}
