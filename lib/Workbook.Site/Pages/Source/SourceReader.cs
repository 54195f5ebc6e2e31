using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;
using Workbook.Cells;
using Workbook.Kernel.Notebooks;
using Workbook.Kernel.Sources;

namespace Workbook.Site.Pages;

/// <summary>
/// Makes pages of source files, on any thread. A project's files are compiled together, once, so
/// that names from other files are known.
/// </summary>
internal sealed partial class SourceReader
{
    /// <summary>The namespaces that the SDK imports into each file of a project.</summary>
    private const string Imports = """
        global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq;
        global using System.Net.Http; global using System.Threading; global using System.Threading.Tasks;
        """;

    private readonly string _root;
    private readonly ConcurrentDictionary<string, Lazy<Compilation>> _projectsByFolder = new(StringComparer.Ordinal);

    /// <param name="root">The repository's folder.</param>
    public SourceReader(string root) => _root = root;

    /// <summary>The markup in a documentation comment. A reference keeps its name.</summary>
    [GeneratedRegex(@"\s*///\s?|<[^>]*?(?:cref|name)=""(?:\w:)?([^""]*)""\s*/>|</?\w+[^>]*>")]
    private static partial Regex DocumentationMarkupRegex();

    /// <summary>The page of a file.</summary>
    /// <param name="path">The file, from the repository's folder on.</param>
    /// <param name="code">Its text.</param>
    public SourcePage Read(string path, string code)
    {
        var text = NormalizeLines(code);
        var model = ModelOf(path, text);
        var spans = CodeColors.Of(model.SyntaxTree.GetRoot(), new SourceColors(model).ColorOf);
        var lines = CodePainter.Paint(text, new TextSpan(0, text.Length), spans, isByLine: true);
        return new SourcePage(path, lines.Split('\n'), [.. IndexTypes(path, model.SyntaxTree.GetRoot())]);
    }

    private static IEnumerable<SearchRecord> IndexTypes(string path, SyntaxNode root)
    {
        var types = root.DescendantNodes().OfType<BaseTypeDeclarationSyntax>();
        foreach (var type in types.Where(type => type is not ExtensionBlockDeclarationSyntax))
        {
            var name = $"{KeywordOf(type)} {type.Identifier.ValueText}";
            var id = $"L{LineOf(type.Identifier)}";
            var members = ListMembers(type).DistinctBy(member => member.ValueText);
            yield return new SearchRecord(
                SourcePlace.PageOf(path), Path.GetFileName(path), name, id, ReadSummary(type), Code: "")
            {
                Members = string.Join(' ', members.Select(member => $"{member.ValueText}:{LineOf(member)}")),
            };
        }
    }

    /// <summary>The names of a type's methods and public properties.</summary>
    private static IEnumerable<SyntaxToken> ListMembers(SyntaxNode type) =>
        type.ChildNodes().SelectMany(member => member switch
        {
            MethodDeclarationSyntax method => [method.Identifier],
            PropertyDeclarationSyntax property when property.Modifiers.Any(SyntaxKind.PublicKeyword) =>
                [property.Identifier],
            ExtensionBlockDeclarationSyntax => ListMembers(member),
            _ => [],
        });

    private static int LineOf(SyntaxToken name) => name.GetLocation().GetLineSpan().StartLinePosition.Line + 1;

    private static string KeywordOf(BaseTypeDeclarationSyntax type) => type switch
    {
        EnumDeclarationSyntax => "enum",
        RecordDeclarationSyntax => "record",
        StructDeclarationSyntax => "struct",
        InterfaceDeclarationSyntax => "interface",
        UnionDeclarationSyntax => "union",
        _ => "class",
    };

    private static string ReadSummary(BaseTypeDeclarationSyntax type)
    {
        const string startTag = "<summary>";
        const string endTag = "</summary>";
        var comment = type.GetLeadingTrivia().ToFullString();
        var start = comment.IndexOf(startTag, StringComparison.Ordinal);
        var end = comment.IndexOf(endTag, StringComparison.Ordinal);
        if (start < 0 || end < start) return "";

        var summary = comment[(start + startTag.Length)..end];
        return DocumentationMarkupRegex().Replace(summary, GetNameOrSpace).Trim();

        static string GetNameOrSpace(Match markup) => markup.Groups[1].Success ? markup.Groups[1].Value : " ";
    }

    private static string NormalizeLines(string code) => code.ReplaceLineEndings("\n").TrimEnd('\n');

    private static SyntaxTree Parse(string path, string code) =>
        CSharpSyntaxTree.ParseText(NormalizeLines(code), new(LanguageVersion.Preview, DocumentationMode.None), path);

    private SemanticModel ModelOf(string path, string text)
    {
        var project = ProjectOf(Path.GetDirectoryName(path) ?? "");
        var fullPath = Path.Combine(_root, path);
        var oldTree = project.SyntaxTrees.FirstOrDefault(tree => tree.FilePath == fullPath);
        if (oldTree?.ToString() == text) return project.GetSemanticModel(oldTree);

        // The file has changed since the project was read, or belongs to none.
        var tree = Parse(fullPath, text);
        project = oldTree is null ? project.AddSyntaxTrees(tree) : project.ReplaceSyntaxTree(oldTree, tree);
        return project.GetSemanticModel(tree);
    }

    /// <summary>The nearest project upwards; where there is none, one without files.</summary>
    private Compilation ProjectOf(string folder)
    {
        var fullPath = Path.Combine(_root, folder);
        var file = Directory.EnumerateFiles(fullPath, "*.csproj").FirstOrDefault();
        if (file is null && folder.Length > 0) return ProjectOf(Path.GetDirectoryName(folder) ?? "");

        var project = new Lazy<Compilation>(() => LoadProject(fullPath, file));
        return _projectsByFolder.GetOrAdd(fullPath, project).Value;
    }

    private static CSharpCompilation LoadProject(string folder, string? file)
    {
        // Under its own name, the library sees the engine's internal members.
        var name = Path.GetFileNameWithoutExtension(file) ?? "Source";
        var project = CSharpCompilation.Create(name, [Parse("", Imports)], AssemblyFiles.Runtime);
        if (file is null) return project;

        var trees = ListSourceFiles(folder).Select(source => Parse(source, File.ReadAllText(source)));
        var references = FindDependencies(folder, $"{name}.dll").Select(path => MetadataReference.CreateFromFile(path));
        return project.AddSyntaxTrees(trees).AddReferences(references);
    }

    /// <summary>The C# files of a project's folder, without those that builds write.</summary>
    internal static IEnumerable<string> ListSourceFiles(string folder) =>
        Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
            .Where(source => !IsBuildOutput(Path.GetRelativePath(folder, source)));

    private static bool IsBuildOutput(string path) =>
        path.Split(Path.DirectorySeparatorChar).Any(segment => segment is "bin" or "obj");

    /// <summary>The libraries that a project was built with.</summary>
    private static IEnumerable<string> FindDependencies(string folder, string name)
    {
        var output = Path.Combine(folder, "bin");
        if (!Directory.Exists(output)) return [];

        var builds = Directory.EnumerateFiles(output, name, SearchOption.AllDirectories);
        var newestBuild = builds.MaxBy(File.GetLastWriteTimeUtc);
        if (newestBuild is null) return [];

        return Directory.EnumerateFiles(Path.GetDirectoryName(newestBuild)!, "*.dll")
            .Where(library => Path.GetFileName(library) != name);
    }
}
