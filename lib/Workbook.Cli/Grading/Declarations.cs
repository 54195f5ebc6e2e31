using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Workbook.Site.Notebooks;
using Workbook.Site.Running.Host;

namespace Workbook.Cli.Grading;

/// <summary>
/// Takes the lab's classes out of a submission, with the declarations that they mention.
/// Statements, variables and unrelated classes stay behind: they neither run nor have to compile.
/// </summary>
internal static class Declarations
{
    /// <summary>Holds a cell's declarations, as the class of a script does.</summary>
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
        List<string> damaged = [];
        var sources = files.Select(file => Parse(file, damaged)).ToList();
        var declared = Current(sources)
            .SelectMany(member => Names(member).Concat(Extensions(member)), (member, name) => (member, name))
            .ToLookup(pair => pair.name, pair => pair.member);
        var needed = Reachable(declared, classes);
        SubmissionCompiler.RefuseErrors(needed.Select(member => member.SyntaxTree).Distinct()
            .SelectMany(tree => tree.GetDiagnostics()).Where(error => error.Id != NamespaceInScript));
        if (classes.FirstOrDefault(name => !declared.Contains(name)) is { } missing)
            throw new SubmissionException(damaged.FirstOrDefault()
                ?? $"The submission has no class {missing}; keep the name from the skeleton.");
        var header = string.Concat(CellLanguage.Imports.Concat(imports).Select(name => $"global using {name};"))
            + Text(sources.SelectMany(cells => cells).SelectMany(Usings).Where(IsGlobal))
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
    private static List<SyntaxTree> Parse(SubmittedFile file, List<string> damaged)
    {
        if (IsFile(file.Name))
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
            damaged.Add(error.Message);
            return [];
        }
    }

    private static bool IsFile(string name) => name.EndsWith(".cs", StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// A later cell replaces a declaration, as in a notebook. A C# file replaces a notebook's,
    /// because a student who works in a file may hand in the untouched skeleton beside it.
    /// </summary>
    private static IEnumerable<MemberDeclarationSyntax> Current(List<List<SyntaxTree>> sources)
    {
        var latest = (
            from cells in sources
            from versions in cells.SelectMany(Members).GroupBy(Signature)
            from member in versions
            where member.SyntaxTree == versions.Last().SyntaxTree
            select member).ToList();
        var inFiles = latest.Where(member => IsFile(member.SyntaxTree.FilePath)).Select(Signature).ToHashSet();
        return latest.Where(member => IsFile(member.SyntaxTree.FilePath) || !inFiles.Contains(Signature(member)));
    }

    /// <summary>The types, constants and static members, also those inside namespaces.</summary>
    private static IEnumerable<MemberDeclarationSyntax> Members(SyntaxTree tree) => tree.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
        .OfType<MemberDeclarationSyntax>()
        .Where(member => member is BaseTypeDeclarationSyntax or DelegateDeclarationSyntax
            || member.Modifiers.Any(SyntaxKind.StaticKeyword) || member.Modifiers.Any(SyntaxKind.ConstKeyword));

    /// <summary>Overloads of a method do not replace each other.</summary>
    private static string Signature(MemberDeclarationSyntax member) => string.Join(' ', Names(member).Concat(
        (member as MethodDeclarationSyntax)?.ParameterList.Parameters.Select(parameter => $"{parameter.Type}") ?? []));

    private static IEnumerable<string> Names(MemberDeclarationSyntax member) => member switch
    {
        BaseTypeDeclarationSyntax type => [type.Identifier.ValueText],
        DelegateDeclarationSyntax type => [type.Identifier.ValueText],
        MethodDeclarationSyntax method => [method.Identifier.ValueText],
        PropertyDeclarationSyntax property => [property.Identifier.ValueText],
        FieldDeclarationSyntax field => field.Declaration.Variables.Select(variable => variable.Identifier.ValueText),
        _ => [],
    };

    /// <summary>Code uses an extension without naming its class, so its name counts, too.</summary>
    private static IEnumerable<string> Extensions(MemberDeclarationSyntax member) =>
        (member as ClassDeclarationSyntax)?.Members.SelectMany(inner => inner switch
        {
            ExtensionBlockDeclarationSyntax block => block.Members.SelectMany(Names),
            _ => IsExtension(inner) ? Names(inner) : [],
        }) ?? [];

    private static bool IsExtension(MemberDeclarationSyntax member) =>
        member is MethodDeclarationSyntax { ParameterList.Parameters: [var first, ..] }
        && first.Modifiers.Any(SyntaxKind.ThisKeyword);

    private static List<MemberDeclarationSyntax> Reachable(
        ILookup<string, MemberDeclarationSyntax> declared, IEnumerable<string> classes)
    {
        var seen = new HashSet<MemberDeclarationSyntax>();
        var needed = classes.SelectMany(name => declared[name]).Where(seen.Add).ToList();
        for (var at = 0; at < needed.Count; at++)
        {
            var names = needed[at].DescendantNodes()
                .Concat(Usings(needed[at].SyntaxTree).SelectMany(line => line.DescendantNodes()))
                .OfType<SimpleNameSyntax>().Select(name => name.Identifier.ValueText).Distinct();
            needed.AddRange(names.SelectMany(name => declared[name]).Where(seen.Add));
        }

        return needed;
    }

    private static IEnumerable<UsingDirectiveSyntax> Usings(SyntaxTree tree) => tree.GetRoot()
        .DescendantNodes(node => node is CompilationUnitSyntax or BaseNamespaceDeclarationSyntax)
        .OfType<UsingDirectiveSyntax>();

    private static bool IsGlobal(UsingDirectiveSyntax line) => !line.GlobalKeyword.IsKind(SyntaxKind.None);

    /// <summary>Using directives in one line. Of two equal aliases, the last counts.</summary>
    private static string Text(IEnumerable<UsingDirectiveSyntax> usings) => string.Concat(usings
        .Select(line => line.WithoutTrivia().NormalizeWhitespace())
        .GroupBy(line => $"{line.Alias ?? (SyntaxNode)line}", (_, same) => same.Last()));

    private static SyntaxTree Rewrite(
        SyntaxTree tree, IEnumerable<SyntaxTree> earlierCells, List<MemberDeclarationSyntax> needed)
    {
        var usings = earlierCells.Append(tree).SelectMany(Usings);
        var text = new StringBuilder(Text(usings.Where(line => !IsGlobal(line))));
        var lineNumber = 0;
        foreach (var member in Members(tree).Where(needed.Contains))
        {
            var lines = member.GetLocation().GetLineSpan();
            text.Append('\n', lines.StartLinePosition.Line - lineNumber).Append(InItsPlace(member));
            lineNumber = lines.EndLinePosition.Line;
        }

        return CSharpSyntaxTree.ParseText(text.ToString(), Regular, tree.FilePath, Encoding.UTF8);
    }

    /// <summary>
    /// Inside the holder, a cell's own names hide imported ones. Namespaces and classes with
    /// extensions can't be in there.
    /// </summary>
    private static string InItsPlace(MemberDeclarationSyntax member)
    {
        var spaces = member.Ancestors().OfType<BaseNamespaceDeclarationSyntax>().Select(space => space.Name).Reverse();
        if (string.Join('.', spaces) is { Length: > 0 } name) return $"namespace {name} {{ {member} }}";
        var bare = member.WithoutTrivia();
        var shared = bare.WithModifiers(
        [
            SyntaxFactory.Token(SyntaxKind.InternalKeyword).WithTrailingTrivia(SyntaxFactory.Space),
            .. bare.Modifiers.Where(word => !SyntaxFacts.IsAccessibilityModifier(word.Kind())),
        ]);
        return Extensions(member).Any() ? $"{shared}" : $"static partial class {Holder} {{ {shared} }}";
    }
}
