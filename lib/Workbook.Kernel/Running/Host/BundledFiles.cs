using Workbook.Kernel.Notebooks;

namespace Workbook.Kernel.Running.Host;

/// <summary>
/// Lets a notebook run outside the repository. A downloaded lecture names the library by a path
/// that leads nowhere there, so it gets the copy that lies beside this program.
/// </summary>
/// <param name="folder">The notebook's folder.</param>
internal sealed class BundledFiles(string folder)
{
    /// <summary>In a clone, a missing file is a mistake that a copy would only hide.</summary>
    private readonly bool _isOutsideClone = RepositoryRoot.FindOrNull(folder) is null;

    /// <summary>The library for a notebook that names none: the clone's, or the copy.</summary>
    internal string NearestLibrary => RepositoryRoot.FindOrNull(folder) is { } root
        ? LibraryFiles.PathIn(root)
        : Path.Combine(AppContext.BaseDirectory, "Workbook.dll");

    /// <summary>The library, if a <c>#r</c> names it without a valid path; or null.</summary>
    internal string? FindLibrary(string reference)
    {
        if (!LibraryFiles.IsWorkbook(reference)) return null;
        var isBareFileName = reference == Path.GetFileName(reference);
        if (!_isOutsideClone && !isBareFileName) return null;
        if (Path.Exists(Path.Combine(folder, reference))) return null;
        return File.Exists(NearestLibrary) ? NearestLibrary : null;
    }
}
