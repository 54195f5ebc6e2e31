using System.Collections.Concurrent;
using Microsoft.CodeAnalysis;

namespace Workbook.Kernel.Sources;

/// <summary>
/// Finds the line of the repository that declares a type or member of a library. The library's PDB
/// names the files; the line is that of the declaration in the file as it is now, not that of the
/// first statement, which is all that a PDB knows.
/// </summary>
/// <remarks>Safe to ask from several threads. Each library and file is read once.</remarks>
internal sealed class SourceLinks
{
    private readonly string _root;
    private readonly ConcurrentDictionary<string, LibraryDocuments?> _libraries = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, SourceFile?> _files = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string?> _repositoryPaths = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<(string Library, string Id), SourcePlace?> _placesBySymbol = new();

    /// <param name="root">The repository's folder; files outside it have no page.</param>
    public SourceLinks(string root) => _root = Path.TrimEndingDirectorySeparator(Path.GetFullPath(root));

    /// <summary>
    /// The place where a symbol is declared; null when its library has no PDB, or the file is not
    /// in the repository.
    /// </summary>
    /// <param name="symbol">A type or member.</param>
    /// <param name="library">The file of the library that holds it.</param>
    public SourcePlace? Find(ISymbol symbol, string library)
    {
        var definition = (symbol as IMethodSymbol)?.ReducedFrom ?? symbol;
        definition = definition.OriginalDefinition;
        return definition.GetDocumentationCommentId() is { } id
            ? _placesBySymbol.GetOrAdd((library, id), _ => FindUncached(definition, library))
            : null;
    }

    private SourcePlace? FindUncached(ISymbol symbol, string library)
    {
        var type = symbol as INamedTypeSymbol ?? symbol.ContainingType;
        if (type is null || _libraries.GetOrAdd(library, LibraryDocuments.Read) is not { } documents) return null;
        var method = symbol is IPropertySymbol property
            ? property.GetMethod ?? property.SetMethod
            : symbol as IMethodSymbol;
        var body = method is null ? null : documents.BodyOf(method.MetadataToken);

        // A partial type has several files. The one with the method's body is searched first, and
        // then the one that is named after the type.
        var files = documents.FilesOf(type.MetadataToken)
            .OrderByDescending(file => file == body?.File)
            .ThenByDescending(file => Path.GetFileNameWithoutExtension(NormalizeSlashes(file)) == type.Name)
            .ToList();
        foreach (var file in files)
        {
            if (_repositoryPaths.GetOrAdd(file, FindInRepository) is not { } path) continue;

            var source = _files.GetOrAdd(path, Parse);
            var bodyLine = file == body?.File ? body?.Line : null;
            if (source?.LineOf(symbol, bodyLine) is not { } line) continue;

            // A client's call only keeps the record. Its seealso tag names the protocol's method.
            var place = new SourcePlace(path, line);
            var protocol = path.EndsWith(".Calls.cs", StringComparison.Ordinal) ? source.SeeAlsoAt(line) : null;
            return protocol is null ? place : FindMethods(protocol, files).FirstOrDefault(place);
        }

        return null;
    }

    private IEnumerable<SourcePlace> FindMethods(string name, IEnumerable<string> files) =>
        from file in files
        let path = _repositoryPaths.GetOrAdd(file, FindInRepository)
        where path is not null
        from line in _files.GetOrAdd(path, Parse)?.LinesOfMethods(name) ?? []
        select new SourcePlace(path, line);

    /// <summary>
    /// The path from the repository's folder on; a library that was built elsewhere is matched by
    /// the end of its paths.
    /// </summary>
    private string? FindInRepository(string file)
    {
        var parts = NormalizeSlashes(file).Split('/', StringSplitOptions.RemoveEmptyEntries);
        if (parts.Contains("..") || parts.Contains("obj")) return null;
        for (var start = 0; start < parts.Length - 1; start++)
        {
            var path = string.Join('/', parts[start..]);
            // Path.Combine would drop the root before a path that begins with a drive, such as C:.
            if (File.Exists(Path.Join(_root, path))) return path;
        }

        return null;
    }

    private SourceFile? Parse(string path)
    {
        try
        {
            return new SourceFile(File.ReadAllText(Path.Combine(_root, path)));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    private static string NormalizeSlashes(string path) => path.Replace('\\', '/');
}

/// <summary>A line of a source file of the repository.</summary>
/// <param name="Path">The file, from the repository's folder on, with slashes.</param>
/// <param name="Line">The line, from 1.</param>
internal sealed record SourcePlace(string Path, int Line)
{
    /// <summary>The folder of the site that holds the pages of source files.</summary>
    public const string Folder = "source/";

    /// <summary>The address of the line on the site, relative to the site's folder.</summary>
    public string Href => $"{PageOf(Path)}#L{Line}";

    /// <summary>The address of a file's page, relative to the site's folder.</summary>
    public static string PageOf(string path) =>
        Folder + string.Join('/', path.Split('/').Select(Uri.EscapeDataString)) + ".html";
}
