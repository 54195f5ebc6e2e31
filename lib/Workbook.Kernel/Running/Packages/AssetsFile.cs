using System.Text.Json.Nodes;

namespace Workbook.Kernel.Running.Packages;

/// <summary>
/// Reads what <c>dotnet restore</c> writes: which files of which packages are used, and where they
/// lie.
/// </summary>
internal static class AssetsFile
{
    internal static RestoredPackages Read(string path, IReadOnlyList<string> directives)
    {
        var root = JsonNode.Parse(File.ReadAllText(path))!;
        var folders = root["packageFolders"]!.AsObject().Select(folder => folder.Key).ToList();
        // Two targets: the framework alone, and the framework on this machine, which comes last.
        var target = root["targets"]!.AsObject().Last().Value!.AsObject();
        var assemblies = new List<string>();
        var nativeFolders = new SortedSet<string>(StringComparer.Ordinal);
        foreach (var (name, library) in target)
        {
            if (root["libraries"]?[name]?["path"]?.GetValue<string>() is not { } packagePath) continue;
            foreach (var file in ListFiles(library!, "runtime").Where(IsAssembly))
                assemblies.Add(FindFile(folders, packagePath, file));
            foreach (var file in ListFiles(library!, "native"))
                nativeFolders.Add(Path.GetDirectoryName(FindFile(folders, packagePath, file))!);
        }

        return new RestoredPackages(directives, assemblies, [.. nativeFolders]);
    }

    /// <summary>NuGet marks an empty folder with a file <c>_._</c>, which is left out.</summary>
    private static IEnumerable<string> ListFiles(JsonNode library, string kind) =>
        library[kind]?.AsObject().Select(file => file.Key).Where(file => Path.GetFileName(file) != "_._") ?? [];

    private static bool IsAssembly(string file) => file.EndsWith(".dll", StringComparison.OrdinalIgnoreCase);

    private static string FindFile(List<string> folders, string packagePath, string file)
    {
        var paths = folders.Select(folder => Path.GetFullPath(Path.Combine(folder, packagePath, file))).ToList();
        return paths.Find(File.Exists)
            ?? throw new FileNotFoundException($"{file} of {packagePath} is not in the packages folder.");
    }
}
