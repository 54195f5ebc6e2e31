using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;

namespace Workbook.Site.Grading;

/// <summary>
/// Takes the lab's classes out of a submission, with the declarations that they mention.
/// Statements, variables and unrelated classes stay behind: they neither run nor have to compile.
/// </summary>
internal static class Declarations
{
    /// <summary>
    /// Holds the constants and static members that a cell declares outside a class.
    /// </summary>
    private const string Holder = "CellMembers";

    /// <summary>A script may not declare a namespace, but a submitted file may.</summary>
    private const string NamespaceInScript = "CS7021";

    private static readonly CSharpParseOptions Regular = new(LanguageVersion.Latest);

    /// <summary>
    /// The declarations as ordinary C#. Each is on the line where the student put it.
    /// </summary>
    /// <param name="files">The submission.</param>
    /// <param name="classes">The names of the lab's classes.</param>
    /// <param name="imports">The namespaces that need no using directive.</param>
    /// <exception cref="SubmissionException">A class is missing, or has a syntax error.</exception>
    internal static List<SyntaxTree> Of(
        IEnumerable<SubmittedFile> files, IReadOnlyList<string> classes, IEnumerable<string> imports)
    {
        var sources = files.Select(Parse).ToList();
        var declared = sources.SelectMany(Current).ToList();
        var needed = Reachable(declared.ToLookup(pair => pair.Name, pair => pair.Member), classes);
        SubmissionCompiler.RefuseErrors(needed.Select(member => member.SyntaxTree).Distinct()
            .SelectMany(tree => tree.GetDiagnostics()).Where(error => error.Id != NamespaceInScript));
        if (classes.FirstOrDefault(name => declared.All(pair => pair.Name != name)) is { } missing)
            throw new SubmissionException($"The submission has no class {missing}; keep the name from the skeleton.");
        var header = string.Concat(CellEngine.Imports.Concat(imports).Select(name => $"global using {name};"))
            + $"global using static {Holder}; static partial class {Holder};";
        return
        [
            CSharpSyntaxTree.ParseText(header, Regular, "imports", Encoding.UTF8),
            .. from cells in sources
               from tree in cells
               where needed.Any(member => member.SyntaxTree == tree)
               select Rewrite(tree, cells.TakeWhile(earlier => earlier != tree), needed),
        ];
    }

    /// <summary>A tree for each code cell of a notebook, or one for a C# file.</summary>
    private static List<SyntaxTree> Parse(SubmittedFile file)
    {
        if (file.Name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase))
        {
            using var reader = new StreamReader(new MemoryStream(file.Bytes));
            return [CellEngine.Parse(reader.ReadToEnd(), file.Name)];
        }

        try
        {
            return [.. NotebookFile.Read(file.Name, file.Bytes).CellsToRun()
                .Select((cell, index) => CellEngine.Parse(cell.Source, $"{file.Name}, code cell {index + 1}"))];
        }
        catch (NotebookException error)
        {
            throw new SubmissionException(error.Message);
        }
    }

    /// <summary>As in a notebook, a later cell replaces a declaration of the same name.</summary>
    private static IEnumerable<(string Name, MemberDeclarationSyntax Member)> Current(List<SyntaxTree> cells) =>
        from tree in cells
        from member in tree.GetCompilationUnitRoot().Members
        where IsType(member) || member.Modifiers.Any(SyntaxKind.StaticKeyword)
            || member.Modifiers.Any(SyntaxKind.ConstKeyword)
        from name in Names(member)
        group member by name into versions
        from member in versions
        where member.SyntaxTree == versions.Last().SyntaxTree
        select (versions.Key, member);

    private static bool IsType(MemberDeclarationSyntax member) =>
        member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax or BaseNamespaceDeclarationSyntax;

    /// <summary>
    /// Code uses an extension method without naming its class, so its name counts, too.
    /// </summary>
    private static IEnumerable<string> Names(MemberDeclarationSyntax member) => member switch
    {
        BaseNamespaceDeclarationSyntax space => space.Members.SelectMany(Names),
        ExtensionBlockDeclarationSyntax block => block.Members.SelectMany(Names),
        ClassDeclarationSyntax type when type.Modifiers.Any(SyntaxKind.StaticKeyword) =>
            type.Members.SelectMany(Names).Select(name => $".{name}").Append(type.Identifier.ValueText),
        BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
        DelegateDeclarationSyntax type => [type.Identifier.ValueText],
        MethodDeclarationSyntax method => [method.Identifier.ValueText],
        PropertyDeclarationSyntax property => [property.Identifier.ValueText],
        FieldDeclarationSyntax field => field.Declaration.Variables.Select(variable => variable.Identifier.ValueText),
        _ => [],
    };

    private static List<MemberDeclarationSyntax> Reachable(
        ILookup<string, MemberDeclarationSyntax> declared, IEnumerable<string> classes)
    {
        var seen = new HashSet<MemberDeclarationSyntax>();
        var needed = classes.SelectMany(name => declared[name]).Where(seen.Add).ToList();
        for (var at = 0; at < needed.Count; at++)
        {
            var names = needed[at].DescendantNodes().OfType<SimpleNameSyntax>()
                .Concat(Usings(needed[at].SyntaxTree).SelectMany(line => line.DescendantNodes())
                    .OfType<SimpleNameSyntax>())
                .Select(name => name.Identifier.ValueText).Distinct();
            needed.AddRange(names.SelectMany(name => declared[name].Concat(declared[$".{name}"])).Where(seen.Add));
        }

        return needed;
    }

    private static IEnumerable<UsingDirectiveSyntax> Usings(SyntaxTree tree) => tree.GetCompilationUnitRoot().Usings;

    private static SyntaxTree Rewrite(
        SyntaxTree tree, IEnumerable<SyntaxTree> earlierCells, List<MemberDeclarationSyntax> needed)
    {
        var text = new StringBuilder(string.Concat(earlierCells.Append(tree).SelectMany(Usings)
            .OrderBy(line => line.GlobalKeyword.IsKind(SyntaxKind.None))
            .Select(line => line.WithoutTrivia().NormalizeWhitespace().ToString()).Distinct()));
        var lineNumber = 0;
        foreach (var member in tree.GetCompilationUnitRoot().Members.Where(needed.Contains))
        {
            var lines = member.GetLocation().GetLineSpan();
            text.Append('\n', lines.StartLinePosition.Line - lineNumber);
            text.Append(IsType(member) ? member.ToString() : $"static partial class {Holder} {{ {Shared(member)} }}");
            lineNumber = lines.EndLinePosition.Line;
        }

        return CSharpSyntaxTree.ParseText(text.ToString(), Regular, tree.FilePath, Encoding.UTF8);
    }

    /// <summary>In a notebook, every class can use the members that a cell declares.</summary>
    private static MemberDeclarationSyntax Shared(MemberDeclarationSyntax member) => member.WithModifiers(
    [
        SyntaxFactory.Token(SyntaxKind.InternalKeyword).WithTrailingTrivia(SyntaxFactory.Space),
        .. member.WithoutLeadingTrivia().Modifiers.Where(word => !SyntaxFacts.IsAccessibilityModifier(word.Kind())),
    ]);
}
