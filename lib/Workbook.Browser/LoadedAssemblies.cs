using System.Reflection;
using System.Runtime.Loader;

namespace Workbook.Browser;

/// <summary>
/// The assemblies that came after .NET had started. The libraries and the compiled cells have their
/// own load context, so that a stack trace shows only their frames.
/// </summary>
internal sealed class LoadedAssemblies
{
    private readonly AssemblyLoadContext _context = new("cells");
    private readonly Dictionary<string, Assembly> _assembliesByName = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The parts of this program that have arrived, but are not in use yet.</summary>
    private readonly Dictionary<string, byte[]> _pendingImagesByName = new(StringComparer.OrdinalIgnoreCase);

    private bool _isCompilerLookup;

    internal LoadedAssemblies()
    {
        _context.Resolving += (_, name) => Find(name.Name!) ?? LoadPendingImage(name.Name!);
        AssemblyLoadContext.Default.Resolving += (_, name) => LoadPendingImage(name.Name!);
    }

    /// <summary>The number of parts of this program that have arrived so far.</summary>
    internal int ArrivalCount { get; private set; }

    /// <summary>
    /// Keeps an assembly of this program, to load it on first use. By then, the other assemblies of
    /// the same download (its pack) have arrived, too.
    /// </summary>
    internal void Add(string name, byte[] image)
    {
        _pendingImagesByName[name] = image;
        ArrivalCount++;
    }

    /// <summary>Loads a library or a compiled cell.</summary>
    internal Assembly Load(byte[] image)
    {
        var assembly = _context.LoadFromStream(new MemoryStream(image));
        _assembliesByName[assembly.GetName().Name!] = assembly;
        return assembly;
    }

    /// <summary>A library or a compiled cell.</summary>
    internal Assembly? Find(string name) => _assembliesByName.GetValueOrDefault(name);

    /// <summary>
    /// Finds an assembly without reporting it as missing. The compiler asks for every assembly that
    /// the library refers to, and a report would make the page download them all.
    /// </summary>
    /// <returns>Null if its pack has not arrived, or the trimmer has removed it.</returns>
    internal Assembly? FindForCompiler(string name)
    {
        _isCompilerLookup = true;
        try
        {
            return Find(name) ?? Assembly.Load(name);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
        finally
        {
            _isCompilerLookup = false;
        }
    }

    private Assembly? LoadPendingImage(string name)
    {
        if (_pendingImagesByName.Remove(name, out var image))
            return AssemblyLoadContext.Default.LoadFromStream(new MemoryStream(image));
        if (!_isCompilerLookup) Program.ReportMissingAssembly(name);
        return null;
    }
}
