using System.Xml;
using System.Xml.Linq;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Workbook.Cli.Grading;

/// <summary>
/// The project around a C# file: its other files, its usings and its symbols. MSBuild would run a
/// student's commands, so the project file is only read.
/// </summary>
internal sealed class StudentProject
{
    /// <summary>As <c>dotnet test</c> compiles by default.</summary>
    internal static readonly CSharpParseOptions Parsing = new(
        LanguageVersion.Latest,
        DocumentationMode.None,
        preprocessorSymbols:
        [
            "DEBUG", "TRACE", "NET", "NETCOREAPP", $"NET{Environment.Version.Major}_0",
            .. Enumerable.Range(5, Environment.Version.Major - 4).Select(major => $"NET{major}_0_OR_GREATER"),
        ]);

    /// <summary>The namespaces that .NET's templates import.</summary>
    internal static readonly string[] ImplicitUsings =
    [
        "System", "System.Collections.Generic", "System.IO", "System.Linq", "System.Net.Http", "System.Threading",
        "System.Threading.Tasks",
    ];

    private readonly List<SubmittedFile> _projects;
    private readonly List<(BaseTypeDeclarationSyntax Counted, BaseTypeDeclarationSyntax Other)> _doubles = [];

    /// <param name="start">The file that declares the graded class.</param>
    /// <param name="files">The whole submission.</param>
    /// <param name="library">The library, whose own sources are not compiled again.</param>
    internal StudentProject(SubmittedFile start, IReadOnlyList<SubmittedFile> files, LabLibrary library)
    {
        _projects = [.. files.Where(file => file.Name.EndsWith(".csproj", StringComparison.OrdinalIgnoreCase))];
        var own = _projects.Where(project => Folder(project) == HomeOf(start)).ToList();
        var projects = WithReferences(own, library);
        var settings = files.Where(file => file.Kind == FileKind.Project).Except(_projects)
            .Where(file => start.Name.StartsWith(Folder(file), StringComparison.Ordinal))
            .Concat(projects).SelectMany(Elements).ToLookup(element => element.Name.LocalName);
        var homes = projects.Select(Folder).ToHashSet<string?>();
        // A project may link files that lie in no project.
        if (own.Count == 0 || settings["Compile"].Any(item => item.Attribute("Include") is not null)) homes.Add(null);
        var symbols = settings["DefineConstants"].SelectMany(list => list.Value.Split(';', ','))
            .Select(symbol => symbol.Trim()).Where(SyntaxFacts.IsValidIdentifier);
        var code = files.Where(file => file.Kind == FileKind.Code && homes.Contains(HomeOf(file)))
            .OrderByDescending(file => file == start)
            .ThenByDescending(file => Folder(file) == Folder(start))
            .ThenByDescending(file => Folder(file).AsSpan().CommonPrefixLength(Folder(start)))
            // "Times.cs" comes before "Times - Copy.cs" and "old/Times.cs".
            .ThenBy(file => file.Name.Length)
            .Select(file => file with { Text = Sources.WithoutReferences(file.Text) });
        var all = new ProjectSources(
            [.. code], Parsing.WithPreprocessorSymbols(Parsing.PreprocessorSymbolNames.Concat(symbols)));
        var surplus = Surplus(all, own.Any(project => IsLibrary(project, library)) ? library : null);
        // The workbook's own projects have module initializers, which are not the student's.
        if (own.Any(project => FileName(project.Name).StartsWith("Workbook.", StringComparison.Ordinal)))
            surplus.AddRange(ModuleInitializers(all));
        Code = (ProjectSources)all.Without(surplus);
        var hasImplicit = own.Count == 0
            || settings["ImplicitUsings"].LastOrDefault()?.Value.Trim().ToLowerInvariant() is "enable" or "true";
        Usings =
        [
            .. (hasImplicit ? ImplicitUsings : [])
                .Except(settings["Using"].Select(item => (string?)item.Attribute("Remove")).OfType<string>()),
            .. settings["Using"].SelectMany(Imported),
        ];
    }

    /// <summary>The files, in which each type is declared once.</summary>
    internal ProjectSources Code { get; }

    /// <summary>The project's global usings, without the keywords.</summary>
    internal IReadOnlyList<string> Usings { get; }

    /// <summary>A sentence for each of these types that has two different copies.</summary>
    internal IEnumerable<string> NotesOn(IReadOnlySet<string> types) =>
        from pair in _doubles
        let name = pair.Counted.Identifier.ValueText
        where types.Contains(name) && !pair.Counted.IsEquivalentTo(pair.Other, topLevel: false)
        select $"{name} in {pair.Counted.SyntaxTree.FilePath} counted, not the one in {pair.Other.SyntaxTree.FilePath}.";

    /// <summary>The declarations that a nearer file has, too, or that are the library's.</summary>
    private List<SyntaxNodeOrToken> Surplus(ProjectSources all, LabLibrary? library)
    {
        List<SyntaxNodeOrToken> surplus = [];
        var types = all.Trees.SelectMany(tree => tree.GetRoot()
                .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax))
            .OfType<BaseTypeDeclarationSyntax>().Where(type => !type.Modifiers.Any(SyntaxKind.FileKeyword));
        foreach (var namesakes in types.GroupBy(FullName))
        {
            var isLibrarys = library?.Assemblies.Any(assembly => assembly.GetType(namesakes.Key) is not null) == true;
            List<BaseTypeDeclarationSyntax> counted = [];
            foreach (var type in namesakes)
            {
                var rival = counted.FirstOrDefault(nearer => Clash(nearer, type));
                if (rival is not null) _doubles.Add((rival, type));
                if (rival is not null || isLibrarys) surplus.Add(type);
                else counted.Add(type);
            }
        }

        return surplus;
    }

    private static IEnumerable<SyntaxNodeOrToken> ModuleInitializers(ProjectSources all) => all.Trees
        .SelectMany(tree => tree.GetRoot().DescendantNodes(node => node is not MethodDeclarationSyntax))
        .OfType<MethodDeclarationSyntax>().Where(ReachableCode.IsModuleInitializer)
        .Select(method => (SyntaxNodeOrToken)method);

    /// <summary>The parts of a partial class belong together, unless they share a member.</summary>
    private static bool Clash(BaseTypeDeclarationSyntax first, BaseTypeDeclarationSyntax second) =>
        first.SyntaxTree != second.SyntaxTree
        && (!first.Modifiers.Any(SyntaxKind.PartialKeyword) || !second.Modifiers.Any(SyntaxKind.PartialKeyword)
            || Members(first).Intersect(Members(second)).Any());

    private static IEnumerable<string> Members(BaseTypeDeclarationSyntax type) => type.ChildNodes()
        .Where(child => child is not MemberDeclarationSyntax member || !member.Modifiers.Any(SyntaxKind.PartialKeyword))
        .Select(child => child switch
        {
            ParameterListSyntax => "(",
            MethodDeclarationSyntax { ExplicitInterfaceSpecifier: null } method =>
                $"{method.Identifier}{method.TypeParameterList}{method.ParameterList}",
            PropertyDeclarationSyntax { ExplicitInterfaceSpecifier: null } property => property.Identifier.Text,
            FieldDeclarationSyntax field => field.Declaration.Variables[0].Identifier.Text,
            _ => null,
        }).OfType<string>();

    private static string FullName(BaseTypeDeclarationSyntax type) =>
        string.Concat(type.Ancestors().OfType<BaseNamespaceDeclarationSyntax>().Reverse()
            .Select(space => $"{space.Name}."))
        + type.Identifier.ValueText + (type is TypeDeclarationSyntax { Arity: > 0 and var arity } ? $"`{arity}" : "");

    private List<SubmittedFile> WithReferences(List<SubmittedFile> own, LabLibrary library)
    {
        List<SubmittedFile> found = [.. own];
        for (var at = 0; at < found.Count; at++)
        {
            var names = Elements(found[at]).Where(element => element.Name.LocalName == "ProjectReference")
                .Select(reference => FileName((string?)reference.Attribute("Include") ?? "")).ToList();
            found.AddRange(
                [.. _projects.Except(found).Where(other => names.Contains(FileName(other.Name)))
                    .Where(other => !IsLibrary(other, library))]);
        }

        return found;
    }

    private static bool IsLibrary(SubmittedFile project, LabLibrary library) =>
        library.Assemblies.Any(assembly => FileName(project.Name) == $"{assembly.GetName().Name}.csproj");

    private static IEnumerable<string> Imported(XElement item)
    {
        var prefix = Setting("Alias") is { } alias ? $"{alias} = "
            : bool.TryParse(Setting("Static"), out var isStatic) && isStatic ? "static " : "";
        return (Setting("Include") ?? "").Split(';', StringSplitOptions.RemoveEmptyEntries)
            .Select(name => prefix + name);

        string? Setting(string name) => (string?)item.Attribute(name) ?? (string?)item.Element(name);
    }

    private static IEnumerable<XElement> Elements(SubmittedFile project)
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
    private string? HomeOf(SubmittedFile file) => _projects.Select(Folder)
        .Where(folder => file.Name.StartsWith(folder, StringComparison.Ordinal)).MaxBy(folder => folder.Length);

    private static string Folder(SubmittedFile file) => file.Name[..(file.Name.LastIndexOf('/') + 1)];

    private static string FileName(string path) => path.Split('/', '\\')[^1];
}
