using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.InteropServices;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Scripting;

namespace Workbook.Kernel.Notebooks;

/// <summary>
/// Assemblies as references for the compiler. Those of .NET and of this program have 90 MB, so they
/// are mapped into memory, once per process. Others are read, because a build may replace them.
/// </summary>
internal static class AssemblyFiles
{
    /// <summary>The files of .NET and of this program, by assembly name.</summary>
    private static readonly Dictionary<string, string> OwnFilesByName =
        ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!)
            .Split(Path.PathSeparator, StringSplitOptions.RemoveEmptyEntries)
            .DistinctBy(Path.GetFileNameWithoutExtension, StringComparer.OrdinalIgnoreCase)
            .ToDictionary(file => Path.GetFileNameWithoutExtension(file), StringComparer.OrdinalIgnoreCase);

    /// <summary>Parts of .NET that cells may use, although this program does not.</summary>
    private static readonly string[] OnlyForCells =
        ["System.ComponentModel.Annotations", "System.IO.FileSystem.AccessControl", "System.IO.Pipes.AccessControl"];

    private static readonly ConcurrentDictionary<string, PortableExecutableReference> MappedReferencesByFile = new();

    /// <summary>The runtime's assemblies, without those of ASP.NET Core.</summary>
    internal static IEnumerable<PortableExecutableReference> Runtime => OwnFilesByName.Values
        .Where(file => file.StartsWith(RuntimeEnvironment.GetRuntimeDirectory(), StringComparison.OrdinalIgnoreCase))
        .Select(GetReference);

    /// <summary>
    /// The names of the assemblies that cells can use without <c>#r</c>. Cells see their
    /// dependencies, too. This program is left out, or cells would see its Workbook.Engine.
    /// </summary>
    internal static IEnumerable<string> ForCells => typeof(AssemblyFiles).Assembly.GetReferencedAssemblies()
        .Select(assembly => assembly.Name!).Union(OnlyForCells)
        .Where(name => OwnFilesByName.ContainsKey(name) && !IsKernelAssembly(name));

    /// <summary>Whether .NET or this program has an assembly with a file's name.</summary>
    internal static bool IsOwn(string file) => OwnFilesByName.ContainsKey(Path.GetFileNameWithoutExtension(file));

    /// <summary>
    /// Whether .NET or this program has an assembly that loads in a file's place. Only a newer
    /// version would be loaded beside it.
    /// </summary>
    internal static bool IsHidden(string file) =>
        OwnFilesByName.TryGetValue(Path.GetFileNameWithoutExtension(file), out var ownFile)
        && AssemblyName.GetAssemblyName(ownFile).Version >= AssemblyName.GetAssemblyName(file).Version;

    internal static PortableExecutableReference GetReference(string file)
    {
        var ownFile = OwnFilesByName.GetValueOrDefault(Path.GetFileNameWithoutExtension(file));
        if (file != ownFile) return MetadataReference.CreateFromFile(file);
        return MappedReferencesByFile.GetOrAdd(file, MapFile);
    }

    /// <summary>
    /// The file of the library that a symbol comes from; null when a cell declares it.
    /// </summary>
    internal static string? LibraryOf(ISymbol symbol, Compilation compilation) =>
        symbol.ContainingAssembly is { } assembly
            ? (compilation.GetMetadataReference(assembly) as PortableExecutableReference)?.FilePath
            : null;

    /// <summary>Resolves <c>#r</c> as in any script. A path starts at the folder.</summary>
    internal static MetadataReferenceResolver CreateResolver(string folder) =>
        new Resolver(ScriptMetadataResolver.Default.WithBaseDirectory(folder));

    /// <summary>On Windows, a build may move the file aside only if deletion is shared.</summary>
    private static PortableExecutableReference MapFile(string file) => AssemblyMetadata
        .CreateFromStream(File.Open(file, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete))
        .GetReference(filePath: file);

    /// <summary>Cells don't see the kernel's packages, so they can bring their own.</summary>
    private static bool IsKernelAssembly(string assembly) =>
        assembly is "Microsoft.DotNet.Interactive" or "Microsoft.DotNet.Interactive.CSharp" or "System.Reactive";

    private sealed class Resolver(ScriptMetadataResolver fallback) : MetadataReferenceResolver
    {
        /// <summary>Roslyn's alias for an assembly that only other assemblies have named.</summary>
        private const string ImplicitAlias = "<implicit>";

        /// <summary>
        /// The engine is never taken from this program's files, because that copy may be older than
        /// the one beside the library.
        /// </summary>
        private const string EngineName = "Workbook.Engine";

        public override bool ResolveMissingAssemblies => true;

        public override ImmutableArray<PortableExecutableReference> ResolveReference(
            string reference, string? baseFilePath, MetadataReferenceProperties properties) =>
            OwnFilesByName.TryGetValue(reference, out var file)
                ? [GetReference(file).WithProperties(properties)]
                : fallback.ResolveReference(reference, baseFilePath, properties);

        public override PortableExecutableReference? ResolveMissingAssembly(
            MetadataReference definition, AssemblyIdentity referenceIdentity)
        {
            var name = referenceIdentity.Name;
            if (name == EngineName || !OwnFilesByName.TryGetValue(name, out var file))
                return fallback.ResolveMissingAssembly(definition, referenceIdentity);
            if (IsKernelAssembly(name)) return null;
            return GetReference(file).WithAliases([ImplicitAlias]);
        }

        public override bool Equals(object? other) => ReferenceEquals(this, other);

        public override int GetHashCode() => fallback.GetHashCode();
    }
}
