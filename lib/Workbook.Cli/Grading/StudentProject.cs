using System.Reflection;
using System.Xml;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Cells;

namespace Workbook.Cli.Grading;

/// <summary>
/// The project around a C# file: its other files, its usings and its symbols. MSBuild would run a
/// student's commands, so the project file is only read.
/// </summary>
internal sealed class StudentProject
{
    /// <summary>As <c>dotnet test</c> compiles by default.</summary>
    internal static readonly CSharpParseOptions ParseOptions =
        new(LanguageVersion.Latest, DocumentationMode.None, preprocessorSymbols: ListDefaultSymbols());

    /// <summary>The namespaces that .NET's templates import.</summary>
    internal static readonly string[] ImplicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading",
        "System.Threading.Tasks",
    ];

    private readonly List<SubmittedFile> _projects;
    private readonly List<(BaseTypeDeclarationSyntax Winner, BaseTypeDeclarationSyntax Duplicate)> _duplicates = [];

    /// <param name="mainFile">The file that declares the graded class.</param>
    /// <param name="files">The whole submission.</param>
    /// <param name="library">The library, whose own sources are not compiled again.</param>
    internal StudentProject(SubmittedFile mainFile, IReadOnlyList<SubmittedFile> files, Assembly[] library)
    {
        _projects = [.. files.Where(file => file.Name.EndsWith(".csproj", StringComparison.OrdinalIgnoreCase))];
        var ownProjects = _projects.FindAll(project => FolderOf(project) == ProjectFolderOf(mainFile));
        var hasProjectFile = ownProjects.Count > 0;
        var projects = WithReferences(ownProjects, library);
        var settings = ReadSettings(mainFile, files, projects);

        var projectFolders = projects.Select(FolderOf).ToHashSet<string?>();
        // A project may link files that lie in no project. Their project folder is null.
        var hasLinkedFiles = settings["Compile"].Any(item => item.Attribute("Include") is not null);
        if (!hasProjectFile || hasLinkedFiles) projectFolders.Add(null);

        var codeFiles = files
            .Where(file => file.Kind == FileKind.Code && projectFolders.Contains(ProjectFolderOf(file)));
        var code = SortNearestFirst(codeFiles, mainFile)
            .Select(file => file with { Text = Sources.WithoutReferences(file.Text) });
        var sources = new ProjectSources([.. code], ReadParseOptions(settings));

        var isInLibrary = ownProjects.Any(project => IsLibrary(project, library));
        var redundantCode = FindRedundantTypes(sources, isInLibrary ? library : null);
        // The workbook's own projects have module initializers, which are not the student's.
        if (ownProjects.Any(project => FileNameOf(project.Name).StartsWith("Workbook.", StringComparison.Ordinal)))
            redundantCode.AddRange(FindModuleInitializers(sources));

        Code = (ProjectSources)sources.Without(redundantCode);
        Usings = ReadUsings(settings, hasProjectFile);
    }

    /// <summary>The files, in which each type is declared once.</summary>
    internal ProjectSources Code { get; }

    /// <summary>The project's global usings, without the keywords.</summary>
    internal IReadOnlyList<string> Usings { get; }

    /// <summary>A sentence for each of these types that has two different copies.</summary>
    internal IEnumerable<string> DescribeDuplicates(IReadOnlySet<string> types)
    {
        foreach (var (winner, duplicate) in _duplicates)
        {
            var name = winner.Identifier.ValueText;
            if (!types.Contains(name) || winner.IsEquivalentTo(duplicate, topLevel: false)) continue;

            yield return
                $"{name} in {winner.SyntaxTree.FilePath} counted, not the one in {duplicate.SyntaxTree.FilePath}.";
        }
    }

    private static List<string> ListDefaultSymbols()
    {
        const int FirstNetVersion = 5;
        var currentVersion = Environment.Version.Major;
        List<string> symbols = ["DEBUG", "TRACE", "NET", "NETCOREAPP", $"NET{currentVersion}_0"];
        for (var version = FirstNetVersion; version <= currentVersion; version++)
            symbols.Add($"NET{version}_0_OR_GREATER");
        return symbols;
    }

    /// <summary>The XML elements of the projects and of the .props files above, by name.</summary>
    private ILookup<string, XElement> ReadSettings(
        SubmittedFile mainFile, IReadOnlyList<SubmittedFile> files, List<SubmittedFile> projects)
    {
        var propsFiles = files.Where(file => file.Kind == FileKind.Project).Except(_projects);
        var propsAbove = propsFiles.Where(file => mainFile.Name.StartsWith(FolderOf(file), StringComparison.Ordinal));
        return propsAbove.Concat(projects).SelectMany(ReadElements).ToLookup(element => element.Name.LocalName);
    }

    private static CSharpParseOptions ReadParseOptions(ILookup<string, XElement> settings)
    {
        var symbols = settings["DefineConstants"]
            .SelectMany(list => list.Value.Split(';', ','))
            .Select(symbol => symbol.Trim())
            .Where(SyntaxFacts.IsValidIdentifier);
        return ParseOptions.WithPreprocessorSymbols(ParseOptions.PreprocessorSymbolNames.Concat(symbols));
    }

    private static List<string> ReadUsings(ILookup<string, XElement> settings, bool hasProjectFile)
    {
        var addedUsings = settings["Using"].SelectMany(ReadUsingItem);
        var implicitSetting = settings["ImplicitUsings"].LastOrDefault()?.Value.Trim().ToLowerInvariant();
        var hasImplicitUsings = !hasProjectFile || implicitSetting is "enable" or "true";
        if (!hasImplicitUsings) return [.. addedUsings];

        var removedUsings = settings["Using"].Attributes("Remove").Select(attribute => attribute.Value);
        return [.. ImplicitUsings.Except(removedUsings), .. addedUsings];
    }

    private static IEnumerable<SubmittedFile> SortNearestFirst(IEnumerable<SubmittedFile> files, SubmittedFile mainFile)
    {
        var mainFolder = FolderOf(mainFile);
        return files
            .OrderByDescending(file => file == mainFile)
            .ThenByDescending(file => FolderOf(file) == mainFolder)
            .ThenByDescending(file => FolderOf(file).AsSpan().CommonPrefixLength(mainFolder))
            // "Times.cs" comes before "Times - Copy.cs" and "old/Times.cs".
            .ThenBy(file => file.Name.Length);
    }

    /// <summary>
    /// The type declarations to erase: those that a file nearer to the main file has, too, and
    /// those that the library has, if it is given. The sources are sorted nearest first.
    /// </summary>
    private List<SyntaxNodeOrToken> FindRedundantTypes(ProjectSources sources, Assembly[]? library)
    {
        List<SyntaxNodeOrToken> redundantCode = [];
        var types = sources.Trees
            .SelectMany(FindTopLevelTypes)
            .Where(type => !type.Modifiers.Any(SyntaxKind.FileKeyword));
        foreach (var sameNameTypes in types.GroupBy(FullNameOf))
        {
            var isLibraryType = library is not null
                && library.Any(assembly => assembly.GetType(sameNameTypes.Key) is not null);
            List<BaseTypeDeclarationSyntax> winners = [];
            foreach (var type in sameNameTypes)
            {
                var winner = winners.FirstOrDefault(nearer => AreInConflict(nearer, type));
                if (winner is not null) _duplicates.Add((winner, type));
                if (winner is not null || isLibraryType) redundantCode.Add(type);
                else winners.Add(type);
            }
        }

        return redundantCode;
    }

    private static IEnumerable<BaseTypeDeclarationSyntax> FindTopLevelTypes(SyntaxTree tree) => tree.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
        .OfType<BaseTypeDeclarationSyntax>();

    private static IEnumerable<SyntaxNodeOrToken> FindModuleInitializers(ProjectSources sources) => sources.Trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes(node => node is not MethodDeclarationSyntax))
        .OfType<MethodDeclarationSyntax>().Where(ReachableCode.IsModuleInitializer)
        .Select(method => (SyntaxNodeOrToken)method);

    /// <summary>The parts of a partial class belong together, unless they share a member.</summary>
    private static bool AreInConflict(BaseTypeDeclarationSyntax first, BaseTypeDeclarationSyntax second)
    {
        if (first.SyntaxTree == second.SyntaxTree) return false;
        if (!IsPartial(first) || !IsPartial(second)) return true;
        return ListMemberSignatures(first).Intersect(ListMemberSignatures(second)).Any();
    }

    private static bool IsPartial(SyntaxNode node) =>
        node is MemberDeclarationSyntax member && member.Modifiers.Any(SyntaxKind.PartialKeyword);

    private static IEnumerable<string> ListMemberSignatures(BaseTypeDeclarationSyntax type) =>
        type.ChildNodes().Where(child => !IsPartial(child)).Select(SignatureOf).OfType<string>();

    private static string? SignatureOf(SyntaxNode member) => member switch
    {
        ParameterListSyntax => "primary constructor",
        MethodDeclarationSyntax { ExplicitInterfaceSpecifier: null } method =>
            $"{method.Identifier}{method.TypeParameterList}{method.ParameterList}",
        PropertyDeclarationSyntax { ExplicitInterfaceSpecifier: null } property => property.Identifier.Text,
        FieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier.Text,
        _ => null,
    };

    /// <summary>The name that reflection uses: <c>Workbook.Sim.Journal`1</c>.</summary>
    private static string FullNameOf(BaseTypeDeclarationSyntax type)
    {
        var name = type.Identifier.ValueText;
        if (type is TypeDeclarationSyntax { Arity: > 0 } genericType) name += $"`{genericType.Arity}";
        foreach (var outer in type.Ancestors().OfType<BaseNamespaceDeclarationSyntax>()) name = $"{outer.Name}.{name}";
        return name;
    }

    /// <summary>These projects and all that they refer to, directly or not.</summary>
    private List<SubmittedFile> WithReferences(List<SubmittedFile> ownProjects, Assembly[] library)
    {
        List<SubmittedFile> projects = [.. ownProjects];
        for (var index = 0; index < projects.Count; index++)
        {
            var referencedNames = ReadElements(projects[index])
                .Where(element => element.Name.LocalName == "ProjectReference")
                .Attributes("Include")
                .Select(path => FileNameOf(path.Value))
                .ToList();
            var newProjects = _projects.Except(projects)
                .Where(project => referencedNames.Contains(FileNameOf(project.Name)) && !IsLibrary(project, library))
                .ToList();
            projects.AddRange(newProjects);
        }

        return projects;
    }

    private static bool IsLibrary(SubmittedFile project, Assembly[] library) =>
        library.Any(assembly => FileNameOf(project.Name) == $"{assembly.GetName().Name}.csproj");

    private static IEnumerable<string> ReadUsingItem(XElement item)
    {
        var names = (GetSetting("Include") ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries);
        if (GetSetting("Alias") is { } alias) return names.Select(name => $"{alias} = {name}");
        if (bool.TryParse(GetSetting("Static"), out var isStatic) && isStatic)
            return names.Select(name => $"static {name}");
        return names;

        string? GetSetting(string name) => (string?)item.Attribute(name) ?? (string?)item.Element(name);
    }

    private static IEnumerable<XElement> ReadElements(SubmittedFile project)
    {
        try
        {
            return XDocument.Parse(project.Text).Descendants();
        }
        catch (XmlException)
        {
            // The code may still compile with the usual settings.
            return [];
        }
    }

    /// <summary>The folder of the nearest project above a file; null without one.</summary>
    private string? ProjectFolderOf(SubmittedFile file) => _projects.Select(FolderOf)
        .Where(folder => file.Name.StartsWith(folder, StringComparison.Ordinal)).MaxBy(folder => folder.Length);

    private static string FolderOf(SubmittedFile file) => file.Name[..(file.Name.LastIndexOf('/') + 1)];

    private static string FileNameOf(string path) => path.Split('/', '\\')[^1];
}
