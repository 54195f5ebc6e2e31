using System.Reflection;
using System.Runtime.Loader;

namespace Workbook.Browser;

/// <summary>
/// The libraries and the compiled cells. The runtime asks for them when a cell calls another cell
/// or a library. They have their own load context, so that a stack trace shows only their frames.
/// </summary>
internal sealed class LoadedAssemblies
{
    private readonly AssemblyLoadContext _context = new("cells");
    private readonly Dictionary<string, Assembly> _loaded = new(StringComparer.OrdinalIgnoreCase);

    internal LoadedAssemblies() => _context.Resolving += (_, name) => Find(name.Name!);

    internal Assembly Load(byte[] image)
    {
        var assembly = _context.LoadFromStream(new MemoryStream(image));
        return _loaded[assembly.GetName().Name!] = assembly;
    }

    internal Assembly? Find(string name) => _loaded.GetValueOrDefault(name);
}
