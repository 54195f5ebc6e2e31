using System.Collections.Immutable;
using System.Reflection;
using System.Reflection.Metadata;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;

namespace Workbook.Browser;

/// <summary>
/// Keeps assemblies in memory. The compiler needs them because its references would otherwise be
/// files. The runtime asks for them when a cell calls another cell or the library. They have their
/// own load context, so that a stack trace shows only their frames.
/// </summary>
internal sealed class CellAssemblies : MetadataReferenceResolver
{
    private readonly AssemblyLoadContext _context = new("cells");
    private readonly Dictionary<string, Assembly> _loaded = new(StringComparer.OrdinalIgnoreCase);
    private readonly Dictionary<Assembly, PortableExecutableReference> _references = [];

    internal CellAssemblies() => _context.Resolving += (_, name) => _loaded.GetValueOrDefault(name.Name!);

    public override bool ResolveMissingAssemblies => true;

    internal Assembly Load(byte[] image)
    {
        var assembly = _context.LoadFromStream(new MemoryStream(image));
        return _loaded[assembly.GetName().Name!] = assembly;
    }

    /// <summary>
    /// A reference for the compiler, made from the bytes that the runtime has loaded.
    /// </summary>
    internal unsafe PortableExecutableReference Reference(Assembly assembly)
    {
        if (_references.TryGetValue(assembly, out var known)) return known;
        if (!assembly.TryGetRawMetadata(out var bytes, out var length))
            throw new InvalidOperationException($"{assembly.GetName().Name} has no metadata in memory.");
        var metadata = AssemblyMetadata.Create(ModuleMetadata.CreateFromMetadata((nint)bytes, length));
        return _references[assembly] = metadata.GetReference(display: assembly.GetName().Name);
    }

    /// <summary>
    /// <c>#r "../lib/…/Workbook.dll"</c> means the library of that name that the page has brought.
    /// </summary>
    public override ImmutableArray<PortableExecutableReference> ResolveReference(
        string reference, string? baseFilePath, MetadataReferenceProperties properties) =>
        _loaded.TryGetValue(Path.GetFileNameWithoutExtension(reference), out var found) ? [Reference(found)] : [];

    public override PortableExecutableReference? ResolveMissingAssembly(
        MetadataReference definition, AssemblyIdentity referenceIdentity)
    {
        try
        {
            return Reference(
                _loaded.GetValueOrDefault(referenceIdentity.Name) ?? Assembly.Load(referenceIdentity.Name));
        }
        catch (FileNotFoundException)
        {
            // The assembly was trimmed away, because nothing calls it.
            return null;
        }
    }

    public override bool Equals(object? other) => ReferenceEquals(this, other);

    public override int GetHashCode() => System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(this);
}
