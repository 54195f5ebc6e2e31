using System.Reflection;
using System.Runtime.Loader;
using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Holds the workbook's library and the assemblies beside it, each once. Roslyn's own loader would
/// load a file a second time when two assemblies ask for different versions of it, as Plotly.NET's
/// do with FSharp.Core. The types of the two copies would not fit together.
/// </summary>
internal sealed class LibraryContext : AssemblyLoadContext
{
    private readonly string _folder;

    /// <param name="file">The path of <c>Workbook.dll</c>.</param>
    internal LibraryContext(string file)
        : base("library")
    {
        _folder = Path.GetDirectoryName(file)!;
        Library = LoadFromAssemblyPath(file);
    }

    internal Assembly Library { get; }

    /// <summary>The library, and all assemblies beside it that its cells can use.</summary>
    internal IReadOnlyList<Assembly> LoadAll() =>
    [
        .. LibraryFiles.WithDependencies(Library.Location)
            .Where(file => !AssemblyFiles.IsOwn(file))
            .Select(LoadFromAssemblyPath),
    ];

    /// <summary>Cells share this program's own assemblies, so the library must, too.</summary>
    protected override Assembly? Load(AssemblyName assemblyName)
    {
        var file = Path.Combine(_folder, $"{assemblyName.Name}.dll");
        return File.Exists(file) && !AssemblyFiles.IsOwn(file) ? LoadFromAssemblyPath(file) : null;
    }
}
